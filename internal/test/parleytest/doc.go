// Package parleytest has the helpers that tests of the program share: it builds and starts the program, and provides
// ports, secrets and waits.
package parleytest
