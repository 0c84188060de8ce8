package geodns

import (
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strings"
)

var (
	// host matches a DNS name without a trailing dot.
	host = regexp.MustCompile(`^([a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?\.)+[a-z][a-z0-9-]*[a-z0-9]$`)
	// recordName also matches labels with underscores, which only hosts can't have.
	recordName = regexp.MustCompile(`^([a-z0-9_]([a-z0-9_-]{0,61}[a-z0-9])?\.)+[a-z][a-z0-9-]*[a-z0-9]$`)
)

const (
	maxName = 253
	// maxZoneName leaves space for the name of a region.
	maxZoneName = 220
)

// fieldError is an invalid value in a zone, with its key in the file that Load reads.
type fieldError struct {
	key, problem string
}

func (e fieldError) Error() string { return e.key + ": " + e.problem }

// invalid returns a fieldError.
func invalid(key, format string, args ...any) error {
	return fieldError{key, fmt.Sprintf(format, args...)}
}

// check returns a fieldError for each invalid value of a zone.
func (z Zone) check() []error {
	if !host.MatchString(z.Name) || len(z.Name) > maxZoneName {
		return []error{invalid("zone", "%q: want a name such as chat.example.net", z.Name)}
	}

	errs := slices.Concat(z.checkNameServers(), z.checkRegions(), z.checkChallenge())
	if z.Check != "" && !isCheckURL(z.Check) {
		errs = append(errs, invalid("check", "%q: want a URL such as https://chat.example.net/readyz", z.Check))
	}
	return errs
}

// isCheckURL reports whether text is an HTTP URL that needs no escaping in the zone.
func isCheckURL(text string) bool {
	u, err := url.Parse(text)
	if err != nil {
		return false
	}
	return (u.Scheme == "http" || u.Scheme == "https") && u.Host != "" && !strings.ContainsAny(text, "'\"\\% ")
}

func (z Zone) checkNameServers() (errs []error) {
	if len(z.NS) == 0 {
		return []error{invalid("name_servers",
			"no name servers: want the servers that the zone is delegated to, such as ns1.example.net")}
	}

	for i, ns := range z.NS {
		key := fmt.Sprintf("name_servers[%d]", i)
		hasSameRecords := func(other NameServer) bool { return other.Name == ns.Name && len(other.Addresses) > 0 }
		switch {
		case !host.MatchString(ns.Name) || len(ns.Name) > maxName:
			errs = append(errs, invalid(key+".name", "%q: want a name such as ns1.example.net", ns.Name))
		case len(ns.Addresses) == 0:
		case !z.contains(ns.Name):
			errs = append(errs, invalid(key+".addresses", "%s is outside %s: want no addresses", ns.Name, z.Name))
		case z.isForClients(ns.Name):
			errs = append(errs, invalid(key+".name", "clients connect to %s: want another name, such as ns1.%s",
				ns.Name, z.Name))
		case slices.ContainsFunc(z.NS[:i], hasSameRecords):
			errs = append(errs, invalid(key+".name", "duplicate name server %s", ns.Name))
		}
	}
	return errs
}

func (z Zone) checkRegions() (errs []error) {
	if len(z.Regions) == 0 {
		return []error{invalid("regions", "no regions: want at least one")}
	}

	for i, r := range z.Regions {
		if slices.ContainsFunc(z.Regions[:i], func(other Region) bool { return other.Name == r.Name }) {
			errs = append(errs, invalid(fmt.Sprintf("regions[%d].name", i), "duplicate region %s", r.Name))
		}
	}
	return errs
}

func (z Zone) checkChallenge() []error {
	const key = "acme_challenge"
	target := z.ACMEChallenge
	if target == "" {
		return nil
	}
	if !recordName.MatchString(target) || len(target) > maxName || z.contains(target) {
		return []error{invalid(key, "%q: want a name outside %s, such as chat.acme.example.net", target, z.Name)}
	}

	for _, r := range z.Regions {
		if name := "_acme-challenge." + r.Name + "." + z.Name; len(name) > maxName {
			return []error{invalid(key, "%s is too long: want at most %d characters", name, maxName)}
		}
	}
	return nil
}

// contains reports whether a name is inside the zone.
func (z Zone) contains(name string) bool {
	return name == z.Name || strings.HasSuffix(name, "."+z.Name)
}

// isForClients reports whether a name is the shared name or a region's.
func (z Zone) isForClients(name string) bool {
	return name == z.Name || slices.ContainsFunc(z.Regions, func(r Region) bool { return name == r.Name+"."+z.Name })
}

// UnresolvableNameServers returns the names of the servers that are inside the zone, but have no address there.
func (z Zone) UnresolvableNameServers() (names []string) {
	for _, ns := range z.NS {
		if len(ns.Addresses) == 0 && z.contains(ns.Name) && !z.isForClients(ns.Name) {
			names = append(names, ns.Name)
		}
	}
	return names
}
