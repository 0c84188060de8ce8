package store

import (
	"context"
	"time"

	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/retry"
)

// Events that expire in the log lose their content in the database by their rows. Those that were copied from another
// region have no rows, so the writer looks for them.

const (
	// expireInterval is the pause between two rounds over all conversations of a shard.
	expireInterval = 12 * time.Hour
	// expireDelay is the pause before the first round of a leader.
	expireDelay = 10 * time.Minute
	// expirePause is the pause after each statement, and after each page of conversations.
	expirePause = 100 * time.Millisecond
	// expirePage is how many conversations are examined at a time.
	expirePage = 200
)

// expireOlderEvents runs expireRound regularly. It returns only after an error.
func (w *writer) expireOlderEvents(ctx context.Context) error {
	for wait := expireDelay; retry.Sleep(ctx, wait); wait = expireInterval {
		if err := w.expireRound(ctx); err != nil {
			return err
		}
	}
	return ctx.Err()
}

// expireRound removes the content of the expired events below the history starts of the shard's conversations.
func (w *writer) expireRound(ctx context.Context) error {
	for after := (event.Conv{}); retry.Sleep(ctx, expirePause); {
		var found []state.Expiring
		err := w.shard.ReadAsLeader(ctx, func(l commitlog.LeaderView) (err error) {
			found, after, err = l.ExpiringConversations(after, expirePage)
			return err
		})
		for _, x := range found {
			for more := len(x.Older) > 0; more && err == nil; retry.Sleep(ctx, expirePause) {
				more, err = w.expireSome(ctx, x)
			}
		}
		if err != nil || after.IsZero() {
			return err
		}
	}
	return ctx.Err()
}

// expireSome removes the content of at most rowsAtOnce events, and reports whether there may be more.
func (w *writer) expireSome(ctx context.Context, x state.Expiring) (more bool, err error) {
	ctx, cancel := context.WithTimeout(ctx, writeTimeout)
	defer cancel()
	var origins []string
	var seqs []int64
	for _, p := range x.Older {
		origins, seqs = append(origins, p.Origin), append(seqs, int64(p.Seq)) //nolint:gosec // at most event.MaxSeq
	}
	err = w.s.query(ctx, func(ctx context.Context, queries map[string]string) error {
		tag, err := w.s.pool.Exec(ctx, queries["expired"], w.s.cfg.Region, x.Conv, origins, seqs, x.Before, rowsAtOnce)
		more = tag.RowsAffected() == rowsAtOnce
		return err
	})
	return more, err
}
