package edge

import (
	"net/http"
	"net/url"
)

// checkDNS returns why GeoDNS should not send clients to this node, if r is a request for /readyz?dns. The node is
// still ready, because load balancers and restarts depend on that.
func (s *Server) checkDNS(r *http.Request) error {
	if !r.URL.Query().Has("dns") {
		return nil
	}
	if err := s.checkInService(); err != nil {
		return err
	}

	if s.cfg.CheckCertificate == nil {
		return nil
	}
	return s.cfg.CheckCertificate((&url.URL{Host: r.Host}).Hostname())
}
