package edge

import "net/http"

func (s *Server) checkDNS(r *http.Request) error { return s.checkInService() }
