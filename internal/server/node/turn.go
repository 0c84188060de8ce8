package node

import (
	"context"
	"fmt"

	"github.com/parley-chat/parley/internal/server/turn"
)

// minTURNSecret is the minimum length of the secret in turn.secret_file. Users could guess a short one offline, from
// their own credentials.
const minTURNSecret = 32

// turnPart issues credentials for the region's TURN relays, and runs one if turn.listen is set.
func turnPart(n *Node) part {
	return part{
		start: func(ctx context.Context) (err error) {
			n.turn, err = turn.Start(ctx, turn.Config{
				Settings: n.cfg.TURN,
				Secret:   n.loaded.turnSecret,
				TLS:      n.loaded.edgeTLS(),
				Metrics:  n.metrics.labeled,
				Logger:   n.log,

				URL:       n.cfg.Edge.Advertise,
				IsRevoked: n.region.Accounts.AreTokensRevoked,
			})
			return err
		},
		reload: func(r *reload) {
			n.turn.Update(r.next.TURN, r.loaded.turnSecret)
			inUse, next := &r.inUse.TURN, r.next.TURN
			inUse.URLs = next.URLs
			inUse.SecretFile = next.SecretFile
			inUse.Always = next.Always
			inUse.Allow = next.Allow
			inUse.AllocationsPerUser, inUse.BytesPerSecond = next.AllocationsPerUser, next.BytesPerSecond
			r.claim("turn.urls", "turn.secret_file", "turn.always", "turn.allow",
				"turn.allocations_per_user", "turn.bytes_per_second")
		},
		close: func() error { return n.turn.Close() },
	}
}

// readTURNSecret returns the secret in a file, or "" if file is "". Like a key for tokens, it is the whole text,
// with any # in it: other nodes and relays must read the same secret.
func readTURNSecret(file string) (string, error) {
	secret, err := readOptionalFile(file)
	if err == nil && file != "" && len(secret) < minTURNSecret {
		return "", fmt.Errorf("%s has %d characters: want at least %d, such as the output of openssl rand -hex 32",
			file, len(secret), minTURNSecret)
	}
	return secret, err
}
