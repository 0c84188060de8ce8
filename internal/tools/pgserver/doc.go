// Package pgserver runs a PostgreSQL server of this machine's installation, for tests and drills: in a temporary
// folder, without a port. If its user is root, which PostgreSQL refuses, the server runs as nobody.
package pgserver
