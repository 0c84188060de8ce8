//go:build !unix

package logqueue

import (
	"io"
	"os"
)

// Stderr is standard error, which is never diverted on this system.
type Stderr struct{ io.Writer }

// OpenStderr returns standard error.
func OpenStderr() (*Stderr, error) { return &Stderr{os.Stderr}, nil }

// Restore does nothing.
func (*Stderr) Restore() {}
