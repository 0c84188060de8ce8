package report

import (
	"maps"
	"slices"
	"time"

	"github.com/parley-chat/parley/cluster/report/internal/reportpb"
	"github.com/parley-chat/parley/internal/transport"
)

// PeerAuthority is the Sources.Certificates key for the certificate authority that signed the node's peer.tls
// certificate.
const PeerAuthority = "peer_authority"

// The renewal of a certificate is overdue when less than renewDays and less than renewShare of its lifetime remain.
// Renewal tools act when a third of the lifetime remains, or earlier. ParleyCertificateEnds uses the same share.
const renewDays, renewShare = 30, 0.3

// Certificate is the validity period of a node's certificate.
type Certificate struct {
	Setting string    `json:"setting"`         // in the configuration: edge.tls, peer.tls or peer.tls.ca_file
	Starts  time.Time `json:"starts,omitzero"` // zero if the node runs a version that does not report it
	Ends    time.Time `json:"ends"`
	Days    int       `json:"days"` // remaining whole days; 0 or less once expired
}

// IsRenewalOverdue reports whether the certificate should have been replaced by now.
func (c Certificate) IsRenewalOverdue(now time.Time) bool {
	return c.Days < renewDays &&
		(c.Starts.IsZero() || c.Ends.Sub(now).Seconds() < renewShare*c.Ends.Sub(c.Starts).Seconds())
}

func encodeCertificates(byUse map[string]transport.Validity) (all []*reportpb.Certificate) {
	for _, use := range slices.Sorted(maps.Keys(byUse)) {
		setting := use + ".tls"
		if use == PeerAuthority {
			setting = "peer.tls.ca_file"
		}
		all = append(all, &reportpb.Certificate{
			Setting: setting,
			Starts:  byUse[use].Start.Unix(),
			Ends:    byUse[use].End.Unix(),
		})
	}
	return all
}

func decodeCertificates(encoded []*reportpb.Certificate) (all []Certificate) {
	for _, x := range encoded {
		ends := time.Unix(x.GetEnds(), 0).UTC()
		c := Certificate{Setting: x.GetSetting(), Ends: ends, Days: int(time.Until(ends).Hours()) / 24}
		if x.GetStarts() != 0 {
			c.Starts = time.Unix(x.GetStarts(), 0).UTC()
		}
		all = append(all, c)
	}
	return all
}
