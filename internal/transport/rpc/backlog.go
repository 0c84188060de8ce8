package rpc

import (
	"context"
	"sync"
	"time"

	"google.golang.org/grpc"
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
	// echoTimeout bounds the number of unanswered echoes.
	echoTimeout = 5 * time.Minute
)

// backlog follows the queue of a connection. Only one goroutine may call update.
type backlog struct {
	conn  *grpc.ClientConn
	calls *observedCalls

	updatedAt   time.Time
	sentLargeAt time.Time // the latest update that has seen a large message leave
	echoedAt    time.Time // when the latest echo was sent

	mu         sync.Mutex
	caughtUpTo time.Time // when the latest echo that is back was sent
}

// update takes the traffic of one interval. While a transfer is under way, it reports the progress of the calls. It
// returns whether the queue is moving, but takes longer than the interval.
func (b *backlog) update(ctx context.Context, t traffic) (isCongested bool) {
	previous, now := b.updatedAt, time.Now()
	b.updatedAt = now
	if t.hasSentLarge {
		b.sentLargeAt = now
	}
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
		b.calls.reportMovedSince(caughtUpTo.Add(-responseTime))
	} else {
		b.calls.reportMovedSince(previous)
	}
	b.echoedAt = now
	go b.echo(ctx, now)
	return isCongested
}

// isUploading reports whether the network has just accepted a part of a large message.
func (b *backlog) isUploading() bool { return time.Since(b.sentLargeAt) < maxWritePause }

func (b *backlog) echo(ctx context.Context, sentAt time.Time) {
	ctx, cancel := context.WithTimeout(ctx, echoTimeout)
	defer cancel()
	if !echo(ctx, b.conn) {
		return
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	if sentAt.After(b.caughtUpTo) {
		b.caughtUpTo = sentAt
	}
}
