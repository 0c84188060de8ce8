// Package pushtest is a push service for tests. It checks what browsers and push services check: the signature, and the
// encryption.
package pushtest
