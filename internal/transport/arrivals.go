package transport

import (
	"iter"
	"net"
	"sync/atomic"
)

// Arrivals returns a number that rises whenever data arrives below a dialed connection. TLS and tunnels pass data on
// in whole records, each of which can take seconds on a narrow link, and TCP holds back what follows a lost packet.
// A layer takes part by having a method Arrivals.
func Arrivals(conn net.Conn) (sum uint64) {
	for layer := range layersOf(conn) {
		if counter, ok := layer.(interface{ Arrivals() uint64 }); ok {
			sum += counter.Arrivals()
		}
	}
	return sum + uint64(countersOf(conn).outOfOrder)
}

// layersOf yields a connection, and those that it wraps.
func layersOf(conn net.Conn) iter.Seq[net.Conn] {
	return func(yield func(net.Conn) bool) {
		for yield(conn) {
			wrapper, ok := conn.(interface{ NetConn() net.Conn })
			if !ok {
				return
			}
			conn = wrapper.NetConn()
		}
	}
}

// arrivalCounter is the connection below TLS.
type arrivalCounter struct {
	net.Conn

	reads atomic.Uint64
}

// Read implements net.Conn.
func (c *arrivalCounter) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	if n > 0 {
		c.reads.Add(1)
	}
	return n, err
}

// Arrivals returns the number of reads that have returned data.
func (c *arrivalCounter) Arrivals() uint64 { return c.reads.Load() }

// NetConn returns the connection below.
func (c *arrivalCounter) NetConn() net.Conn { return c.Conn }
