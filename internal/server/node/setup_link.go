package node

import (
	"context"
	"fmt"
	"io"
	"time"

	"github.com/parley-chat/parley/internal/util/retry"
)

// SetupLink returns a one-time link that creates the first administrator, or "" if there is one or built-in accounts
// are off. It waits until the region can tell, or until ctx is done. The node must have started.
func (n *Node) SetupLink(ctx context.Context) (string, error) {
	const attemptTimeout = 10 * time.Second
	for delays := retry.New(50*time.Millisecond, 10*time.Second); ; {
		attempt, cancel := context.WithTimeout(ctx, attemptTimeout)
		link, err := n.edge.SetupLink(attempt)
		cancel()
		if err == nil || !delays.Wait(ctx) {
			return link, err
		}
		n.log.Debug("cannot create a setup link yet", "err", err)
	}
}

// printSetupLink prints the link that creates the first administrator, if the installation needs one. It is a secret,
// so it stays out of the node's logging.
func (n *Node) printSetupLink(ctx context.Context, w io.Writer) {
	if link, _ := n.SetupLink(ctx); link != "" {
		_, _ = fmt.Fprintf(w, "To create the first administrator, open %s\n", link) // the reader may have left
		if warning := n.loaded.acme.Warning(); warning != "" {
			_, _ = fmt.Fprintf(w, "Warning: %s\n", warning)
		}
	}
}
