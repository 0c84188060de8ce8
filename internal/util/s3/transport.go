package s3

import (
	"context"
	"net"
	"net/http"
	"time"

	"github.com/minio/minio-go/v7"

	"github.com/parley-chat/parley/internal/transport"
	"github.com/parley-chat/parley/internal/util/progress"
)

const (
	// stallTimeout is how long a request may send and receive nothing.
	stallTimeout = time.Minute
	// maxUnsentBytes is how much the kernel may queue. It would otherwise accept megabytes, and hide their progress.
	maxUnsentBytes = 32 << 10
)

// DialFunc opens a connection, as net.Dialer.DialContext does.
type DialFunc func(ctx context.Context, network, address string) (net.Conn, error)

// newTransport returns a transport that reports the progress of each request to its context. dial may be nil.
func newTransport(isSecure bool, dial DialFunc) (http.RoundTripper, error) {
	base, err := minio.DefaultTransport(isSecure)
	if err != nil {
		return nil, err
	}

	if dial == nil {
		dial = base.DialContext
	}
	base.DialContext = func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := dial(ctx, network, address)
		if err == nil {
			transport.LimitUnsent(conn, maxUnsentBytes)
		}
		return conn, err
	}

	return progress.RoundTripper{Base: base, Timeout: stallTimeout}, nil
}
