package rpc

import (
	"context"
	"sync"
	"time"

	"google.golang.org/grpc"

	"github.com/parley-chat/parley/internal/transport"
)

// On a narrow link, the calls of a connection queue behind each other's messages, in gRPC, the kernel and proxies. A
// call that receives nothing may be waiting in that queue, or its server may be stuck. Echoes tell the two apart,
// because they pass through the same queue: once an echo is back, everything that the server had ready before it has
// begun to arrive. Echoes also keep the server from closing the connection while its pings wait in the queue.

const (
	// responseTime is how long a server may take for the next message of a call, for that call to count as queued.
	responseTime = 4 * time.Second
	// maxWritePause is how long a full send buffer may take to accept more of an upload.
	maxWritePause = 3 * time.Second
	// maxRetransmission is how long a congested connection may be silent. A full queue drops packets, and delays their
	// retransmission.
	maxRetransmission = 4500 * time.Millisecond
	// minQueueDelay is the time in routers from which a missing heartbeat counts as congestion.
	minQueueDelay = 150 * time.Millisecond
	// echoTimeout bounds the number of unanswered echoes.
	echoTimeout = 5 * time.Minute
)

// backlog follows the queue of a connection. Only one goroutine may use it. Its echoes run on their own.
type backlog struct {
	client *grpc.ClientConn
	conn   *monitoredConn

	updatedAt   time.Time
	receivedAt  time.Time // the latest update that has seen a sign of life
	congestedAt time.Time
	sentLargeAt time.Time // the latest update that has seen a large message leave
	echoedAt    time.Time // when the latest echo was sent
	// isHeldUp is set while the server's data arrives, but the client's is late. A backlog on another connection does
	// that by filling the queue in one direction.
	isHeldUp bool

	mu         sync.Mutex
	caughtUpTo time.Time // when the latest echo that is back was sent
}

// update takes the traffic of one interval. It returns whether the server has shown a sign of life, and whether data
// has to wait on the way.
func (b *backlog) update(ctx context.Context) (isAlive, isCongested bool) {
	t, now := b.conn.takeTraffic(), time.Now()
	b.isHeldUp = t.hasReceived && t.isSendLate

	if t.hasSentLarge {
		b.sentLargeAt = now
	}
	hasHeartbeats := b.conn.hasHeartbeats.Load()
	if !hasHeartbeats && now.Sub(b.sentLargeAt) < maxWritePause {
		t.hasReceived = true // the network accepts an upload, behind which the request for heartbeats has to wait
	}

	isCongested = b.reportProgress(ctx, t, now)
	if t.hasReceived {
		b.receivedAt = now
	} else if hasHeartbeats && transport.QueueDelay(b.conn.Conn) >= minQueueDelay {
		isCongested = true // perhaps by other connections
	}

	if isCongested {
		b.congestedAt = now
	}
	b.updatedAt = now
	return t.hasReceived, isCongested
}

// isLoaded reports whether the latest update has seen a transfer under way, or signs of one on another connection.
func (b *backlog) isLoaded() bool { return b.echoedAt.Equal(b.updatedAt) || b.isHeldUp }

// mayBeRetransmitting reports whether a full queue could explain the connection's silence so far.
func (b *backlog) mayBeRetransmitting() bool {
	isBusy := time.Since(b.congestedAt) < 2*maxRetransmission || b.conn.isInsideMessage.Load()
	return isBusy && time.Since(b.receivedAt) < maxRetransmission
}

// reportProgress reports the progress of the calls while a transfer is under way. It returns whether the queue is
// moving, but takes longer than an interval.
func (b *backlog) reportProgress(ctx context.Context, t traffic, now time.Time) (isCongested bool) {
	b.mu.Lock()
	caughtUpTo := b.caughtUpTo
	b.mu.Unlock()

	// A server that receives nothing closes the connection, so even its heartbeats show that an upload advances.
	isSending := t.hasSentLarge || (t.hasReceived && b.sentLargeAt.After(caughtUpTo))
	if !t.isReceiving && !isSending {
		return false
	}

	isCongested = b.echoedAt.After(caughtUpTo)
	if isCongested {
		b.conn.calls.reportMovedSince(caughtUpTo.Add(-responseTime))
	} else {
		b.conn.calls.reportMovedSince(b.updatedAt)
	}

	b.echoedAt = now
	go b.echo(ctx, now)
	return isCongested
}

func (b *backlog) echo(ctx context.Context, sentAt time.Time) {
	ctx, cancel := context.WithTimeout(ctx, echoTimeout)
	defer cancel()
	if !echo(ctx, b.client) {
		return
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	if sentAt.After(b.caughtUpTo) {
		b.caughtUpTo = sentAt
	}
}
