package transport

import (
	"cmp"
	"crypto/x509"
	"crypto/x509/pkix"
	"fmt"
	"regexp"
)

// regionalName matches the common name of an authority that is bound to one region. The name is the binding, because
// the authorities on AWS have always had it and can't be reissued with a name constraint. It can be trusted: the
// operator has put the authority in ca_file, or an authority above it has signed the name.
var regionalName = regexp.MustCompile(`^Parley nodes of ([a-z][a-z0-9-]*)$`)

// regionOfAuthority returns the region that an authority is bound to, or "" if all regions share it.
func regionOfAuthority(name pkix.Name) string {
	if match := regionalName.FindStringSubmatch(name.CommonName); match != nil {
		return match[1]
	}
	return ""
}

// checkAuthorities returns an error unless the authorities of one of the verified chains may all vouch for the node.
// It checks whole chains, so that a region's authority gains nothing by signing another authority.
func checkAuthorities(named Identity, chains [][]*x509.Certificate) (err error) {
	for _, chain := range chains {
		if err = checkChainRegion(named, chain); err == nil {
			return nil
		}
	}
	return err
}

// checkChainRegion returns an error if the chain has an authority that is bound to another region than the node's.
func checkChainRegion(named Identity, chain []*x509.Certificate) error {
	for _, cert := range chain {
		if region := regionOfAuthority(cert.Subject); region != "" && region != named.validRegion() {
			return fmt.Errorf("the CA %q signs only for region %s: want a certificate from the CA of the node's region",
				cert.Subject.CommonName, region)
		}
	}
	return nil
}

// validRegion returns the only region in which the certificate is valid, or "" if it is valid in all.
func (i Identity) validRegion() string { return cmp.Or(i.Region, i.issuerRegion) }
