package routing

import (
	"context"
	"time"

	"github.com/parley-chat/parley/internal/util/progress"
	"github.com/parley-chat/parley/internal/util/retry"
)

// A tunnel with too small an MTU may drop large packets without telling their sender. A connection then stalls at its
// first long message, while new connections and ordinary probes succeed. Padding every probe would cost gigabytes a
// month. So a router tests its direct link only after a stall, and on connections that carry nothing else.

const (
	// fullPacket is the padding that fills an Ethernet frame, and jumboPacket the padding that fills a jumbo frame.
	fullPacket, jumboPacket = 1500, 9000
	// packetTestPause is the minimum time between two tests of a link.
	packetTestPause = 5 * time.Second
	// packetPatience is how long a test waits for a connection, and for the bytes of a padded probe.
	packetPatience = 5 * time.Second
	// maxPacketTests is how many tests a node runs at a time, for the same reason as maxSearches.
	maxPacketTests = 2
)

// packetVerdict is the result of a test.
type packetVerdict int

const (
	packetsUnknown packetVerdict = iota // small packets are lost or late too
	packetsPass
	packetsDropped
)

// DirectDropsLargePackets reports whether the direct link answers, but drops large packets.
func (r *Router) DirectDropsLargePackets() bool {
	return r.direct.dropsLargePackets.Load() && !r.direct.addresses.isUnreachable()
}

// noteStall asks for a test of the packet size, if the path is the direct link.
func (p *path) noteStall() {
	select {
	case p.stalled <- struct{}{}:
	default:
	}
}

// watchPacketSize tests the direct link after each stall, and for as long as it drops large packets, until ctx ends.
func (r *Router) watchPacketSize(ctx context.Context) {
	for ; ctx.Err() == nil; retry.Sleep(ctx, packetTestPause) {
		wasDropping := r.direct.dropsLargePackets.Load()
		if !wasDropping {
			select {
			case <-r.direct.stalled:
			case <-ctx.Done():
				return
			}
		}

		r.isTestingPackets.Store(true)
		verdict := r.testPacketSize(ctx)
		if verdict == packetsDropped && !wasDropping {
			verdict = r.testPacketSize(ctx) // a single connection may fail for other reasons
		}

		switch {
		case verdict == packetsDropped && !wasDropping:
			r.direct.dropsLargePackets.Store(true)
			r.pace.Suspect()
			r.log.Warn("link drops large packets, probably in a tunnel with a smaller MTU: " +
				"lower the nodes' MTU, clamp the TCP MSS, or allow ICMP for path MTU discovery")
		case verdict == packetsPass && wasDropping:
			r.direct.dropsLargePackets.Store(false)
			r.log.Info("link carries large packets again")
		}
		r.isTestingPackets.Store(false)
	}
}

// testPacketSize sends a padded probe on one new connection, and ordinary probes on a second connection meanwhile.
func (r *Router) testPacketSize(ctx context.Context) packetVerdict {
	if r.table.packetTests.Acquire(ctx, 1) != nil {
		return packetsUnknown
	}
	defer r.table.packetTests.Release(1)

	address := r.direct.addresses.fromConnected()[0]
	small := r.connectForTest(ctx, address)
	if small == nil {
		return packetsUnknown
	}
	defer small.close()
	large := r.connectForTest(ctx, address)
	if large == nil {
		return packetsUnknown
	}
	defer large.close()

	paddedCtx, cancel := progress.WithTimeout(ctx, packetPatience)
	defer cancel()
	padded := make(chan error, 1)
	go func() { padded <- large.probe(paddedCtx, "", jumboPacket) }() // ends with paddedCtx

	for hasFailed := false; !hasFailed; {
		select {
		case err := <-padded:
			if err == nil {
				return packetsPass
			}
			hasFailed = true
		case <-time.After(probeInterval):
		}
		if !r.isCalm(ctx, small) {
			return packetsUnknown
		}
	}

	return packetsDropped
}

// isCalm reports whether an ordinary probe is about as fast as the fastest so far. Otherwise the link is interrupted,
// or has a full queue, which drops packets too.
func (r *Router) isCalm(ctx context.Context, p *path) bool {
	if p.probe(ctx, "", 0) != nil {
		return false
	}
	shortest := p.health().shortest
	if known := r.direct.health().shortest; known > 0 {
		shortest = min(shortest, known)
	}
	return p.health().latest <= shortest+minStall
}

// connectForTest returns a direct path that has answered an ordinary probe, or nil.
func (r *Router) connectForTest(ctx context.Context, address string) *path {
	p, err := newPath(r.meter.secured(), r.to, "", []string{address}, newPace(newAttention()))
	if err != nil {
		return nil
	}

	ctx, cancel := context.WithTimeout(ctx, packetPatience)
	defer cancel()
	if p.probe(ctx, "", 0) != nil {
		p.close()
		return nil
	}
	return p
}
