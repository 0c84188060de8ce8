package node

import (
	"context"
	"fmt"
	"io"
	"time"

	"github.com/parley-chat/parley/internal/server/admin"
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

// printSetupHint says how to create the first administrator, if the installation needs one. It prints no link, because
// service managers and container runtimes log a node's output.
func (n *Node) printSetupHint(ctx context.Context, w io.Writer) {
	if !n.edge.HasAccounts() {
		return
	}

	var administrators []string
	err := retry.Until(ctx, func() (isDone bool, err error) {
		administrators, err = n.region.Logins.Administrators(ctx)
		return err == nil, err
	})
	if err != nil || len(administrators) > 0 {
		return
	}

	command := "parley admin setup-link"
	if url := admin.LocalURL(n.listeners.Admin.Addr().String()); url != admin.DefaultURL {
		command += " --admin " + url
	}
	_, _ = fmt.Fprintf(w, "To create the first administrator, run %s\n", command) // the reader may have left
}
