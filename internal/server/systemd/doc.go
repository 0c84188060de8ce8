// Package systemd lets a node work well as a systemd service: it reports the end of the start, gives the journal the
// priority of each line, and explains the sandbox. Outside systemd, it changes nothing.
package systemd
