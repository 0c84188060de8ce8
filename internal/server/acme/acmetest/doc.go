// Package acmetest runs Pebble, the test server of Let's Encrypt, on loopback.
package acmetest
