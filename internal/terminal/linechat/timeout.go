package linechat

import (
	"context"
	"errors"
	"fmt"

	"github.com/parley-chat/parley/edge/client"
)

// closeAfterTimeout closes the client once it has had no connection for Config.Timeout, and returns the reason. It
// returns nil if the client ends first.
func (c *Chat) closeAfterTimeout() error {
	for c.cfg.Timeout > 0 {
		ctx, cancel := context.WithTimeout(context.Background(), c.cfg.Timeout)
		_, err := c.client.Connected(ctx)
		cancel()
		if errors.Is(err, context.DeadlineExceeded) {
			c.client.Close()
			return fmt.Errorf("no connection for %s: %w", c.cfg.Timeout, err)
		}

		select {
		case <-c.lost:
		case <-c.client.Done():
			return nil
		}
	}
	return nil
}

// signalingLoss returns a handler that tells closeAfterTimeout about a lost connection, and then calls next.
func (c *Chat) signalingLoss(next func(client.State)) func(client.State) {
	return func(s client.State) {
		if s.Welcome == nil {
			select {
			case c.lost <- struct{}{}:
			default:
			}
		}
		next(s)
	}
}
