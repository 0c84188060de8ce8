// Package powerdnstest runs a real PowerDNS on loopback with the files of parley geodns, and queries it for clients in
// different places.
package powerdnstest
