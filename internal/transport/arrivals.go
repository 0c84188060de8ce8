package transport

import (
	"encoding/binary"
	"iter"
	"net"
	"sync/atomic"
)

// Progress counts what has crossed a dialed connection.
type Progress struct {
	// Arrivals rises whenever data arrives below the connection. TLS and tunnels pass data on in whole records, each of
	// which can take seconds on a narrow link, and TCP holds back what follows a lost packet. A layer takes part by
	// having a method Arrivals.
	Arrivals uint64
	// Written is how many bytes have been written to the socket, and Acknowledged is how many of them the other end has
	// acknowledged. Both are 0 on systems other than Linux.
	Written, Acknowledged uint64
}

// ProgressOf returns the current counts of a dialed connection.
func ProgressOf(conn net.Conn) Progress {
	socket := countersOf(conn)
	p := Progress{Arrivals: uint64(socket.outOfOrder), Written: socket.bytesWritten, Acknowledged: socket.bytesAcked}
	for layer := range layersOf(conn) {
		if counter, ok := layer.(interface{ Arrivals() uint64 }); ok {
			p.Arrivals += counter.Arrivals()
		}
	}
	return p
}

// IsInsideRecord reports whether a dialed connection has received only a part of its latest TLS record.
func IsInsideRecord(conn net.Conn) bool {
	for layer := range layersOf(conn) {
		if counter, ok := layer.(*arrivalCounter); ok {
			return counter.isInsideRecord.Load()
		}
	}
	return false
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

	reads          atomic.Uint64
	isInsideRecord atomic.Bool

	// Only for Read.
	header []byte // the beginning of the next record's header
	left   int    // how many bytes of the current record are still to come
}

// Read implements net.Conn.
func (c *arrivalCounter) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	if n > 0 {
		c.reads.Add(1)
		c.scan(p[:n])
	}
	return n, err
}

// scan follows the boundaries of TLS records. Each header ends with the record's length.
func (c *arrivalCounter) scan(data []byte) {
	const headerBytes = 5
	for len(data) > c.left {
		c.header = append(c.header, data[c.left])
		data, c.left = data[c.left+1:], 0
		if len(c.header) == headerBytes {
			c.left = int(binary.BigEndian.Uint16(c.header[headerBytes-2:]))
			c.header = c.header[:0]
		}
	}
	c.left -= len(data)
	c.isInsideRecord.Store(c.left > 0 || len(c.header) > 0)
}

// Arrivals returns the number of reads that have returned data.
func (c *arrivalCounter) Arrivals() uint64 { return c.reads.Load() }

// NetConn returns the connection below.
func (c *arrivalCounter) NetConn() net.Conn { return c.Conn }
