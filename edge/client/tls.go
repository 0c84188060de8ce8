package client

import "crypto/tls"

// withoutHTTP2 returns a copy of c, which may be nil, that negotiates HTTP/1.1. WebSockets need that, and so does
// replacing a dead connection by canceling its request. An http.Transport that shares c may have added HTTP/2 to it.
func withoutHTTP2(c *tls.Config) *tls.Config {
	if c == nil {
		return &tls.Config{MinVersion: tls.VersionTLS12} // a transport without a configuration would offer HTTP/2
	}
	c = c.Clone()
	c.NextProtos = nil
	return c
}
