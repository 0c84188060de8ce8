//go:build !linux

package transport

import (
	"errors"
	"syscall"
)

func readTCPCounters(syscall.RawConn) (tcpCounters, error) {
	return tcpCounters{}, errors.ErrUnsupported
}

func limitUnsent(syscall.RawConn, int) {}

func preferBBR(syscall.RawConn) {}

func usesBBR(syscall.RawConn) bool { return false }
