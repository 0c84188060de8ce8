package wan

import (
	"bytes"
	"context"
	"io"
	"sync"
	"time"
)

// chunkCost is added to the size of each chunk, so that a stream of single bytes is limited as well.
const chunkCost = 64

// direction is one direction of a connection.
type direction struct {
	route    *route
	capacity int

	mu       sync.Mutex
	changed  sync.Cond
	inFlight []chunk
	size     int // size of the data in flight
}

// chunk is a part of the stream, or its end.
type chunk struct {
	data []byte
	end  error
	sent time.Time
}

func newDirection(r *route, capacity int) *direction {
	l := &direction{route: r, capacity: capacity}
	l.changed.L = &l.mu
	return l
}

// copy copies the data of src to dst with the delay until src ends, and returns the reason. If dst fails or the
// network is closed, it calls refused and discards the rest.
func (d *direction) copy(ctx context.Context, dst io.Writer, src io.Reader, refused func()) error {
	sending, stopSending := context.WithCancel(ctx)
	defer stopSending()
	go d.readFrom(sending, src)

	for {
		c := d.pop()
		err := d.route.waitArrival(ctx, c.sent)
		if err == nil && len(c.data) > 0 {
			_, err = dst.Write(c.data)
		}
		if err != nil {
			stopSending() // what is discarded needs no bandwidth
			refused()
			dst = io.Discard
		}
		if c.end != nil {
			return c.end
		}
	}
}

// readFrom reads src until it ends, and puts the data in flight.
func (d *direction) readFrom(ctx context.Context, src io.Reader) {
	buffer := make([]byte, 64<<10)
	for {
		n, err := src.Read(buffer)
		for data := bytes.Clone(buffer[:n]); len(data) > 0; {
			taken, sent := d.route.transmit(ctx, len(data))
			d.push(chunk{data: data[:taken], sent: sent})
			data = data[taken:]
		}
		if err != nil {
			d.push(chunk{end: err, sent: time.Now()})
			return
		}
	}
}

// push adds a chunk. It blocks while too much data is in flight, which also blocks the sender.
func (d *direction) push(c chunk) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for d.size >= d.capacity {
		d.changed.Wait()
	}
	d.inFlight = append(d.inFlight, c)
	d.size += len(c.data) + chunkCost
	d.changed.Signal()
}

func (d *direction) pop() chunk {
	d.mu.Lock()
	defer d.mu.Unlock()
	for len(d.inFlight) == 0 {
		d.changed.Wait()
	}
	c := d.inFlight[0]
	d.inFlight[0] = chunk{}
	d.inFlight = d.inFlight[1:]
	d.size -= len(c.data) + chunkCost
	d.changed.Signal()
	return c
}
