package history_test

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/regiontest"
	"github.com/parley-chat/parley/region"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/history"
	"github.com/parley-chat/parley/region/shard"
)

// lateRegion is a region with one shard, which joins rooms of bb late. It is also its own database.
type lateRegion struct {
	history.Database

	t       *testing.T
	shard   shard.Shard
	history *history.History
	others  regionsWithContent
	rows    []*event.Event // in the database
	linked  uint64         // the position in bb's log

	isRestoring bool
}

func newLateRegion(t *testing.T, sh shard.Shard) *lateRegion {
	r := &lateRegion{t: t, shard: sh}
	r.history = region.New("aa", shard.Set{sh}, &r.others).History
	r.history.SetDatabase(r)
	r.replicate(&logpb.ReplicationBatch{Reconciliation: &logpb.Reconciliation{Done: true}})
	return r
}

func (r *lateRegion) OlderPage(context.Context, *state.View, int) (history.Page, error) {
	return history.Page{Events: r.rows}, nil
}

func (r *lateRegion) IsRestoring(context.Context, *logpb.Bootstrap) (bool, error) {
	return r.isRestoring, nil
}

func (r *lateRegion) replicate(batch *logpb.ReplicationBatch) {
	batch.Origin = "bb.1"
	result, err := r.shard.Replicate(r.t.Context(), batch)
	require.NoError(r.t, err)
	require.Nil(r.t, result.Refusal)
}

// join starts the replica of a new room after its only message, which it returns.
func (r *lateRegion) join(author string, stamp int64) (*state.View, *event.Event) {
	room := event.NewRoom()
	r.replicate(&logpb.ReplicationBatch{After: r.linked, Upto: r.linked + 1, Items: []*logpb.ReplicationItem{{
		Snapshot: &logpb.ConversationSnapshot{
			Conv: room[:], Kind: event.ConvRoom, Heads: []*logpb.Pos{{Origin: "bb.1", Seq: 1}}, Ts: stamp,
			Memberships: []*logpb.Membership{{
				Member: &logpb.Member{User: "amy", Home: "aa", Role: event.RoleOwner}, Origin: "bb.1",
			}},
		},
	}}})
	r.linked++

	view, err := r.shard.Conversation(r.t.Context(), room)
	require.NoError(r.t, err)
	return view, &event.Event{
		Conv: room, Origin: "bb.1", Seq: 1, Stamp: event.Stamp{TS: stamp},
		From: author, Key: "one", Kind: event.KindMessage, Text: "one",
	}
}

// keepsText reports whether a message that only the database has returns to the log with its text.
func (r *lateRegion) keepsText(author string, stamp int64) bool {
	view, e := r.join(author, stamp)
	r.rows = []*event.Event{e}
	require.NoError(r.t, r.history.BackfillPage(r.t.Context(), r.shard, view))

	e, err := r.shard.Event(r.t.Context(), e.Conv, e.ID())
	require.NoError(r.t, err)
	return e.HasContent()
}

func (r *lateRegion) auditErasure(user string, at int64, isFinished bool, failure string) {
	regiontest.Execute(r.t, r.shard, &logpb.Command{Audit: &logpb.AuditEntry{
		Time: at * 1000, Id: user, Action: "/erase", Request: `{"user":"` + user + `"}`,
		IsFinished: isFinished, Error: failure,
	}})
}

func (r *lateRegion) putAccount(user string, deactivated, reactivated int64) {
	account := &logpb.Account{User: user, Deactivated: deactivated, Reactivated: reactivated}
	regiontest.Execute(r.t, r.shard, &logpb.Command{PutAccount: account})
}

func TestOnlyErasuresThatBeganApplyToReturningEvents(t *testing.T) {
	r, now := newLateRegion(t, regiontest.Open(t, 1, nil)[0]), time.Now().UnixMilli()
	for _, c := range []struct {
		user       string
		isFinished bool
		failure    string
		isKept     bool
	}{
		{"succeeded", true, "", false},
		{"region-down", true, "the erasure in bb is incomplete: unavailable", false},
		{"two-errors", true, "no leader\nthe erasure in eu-west is incomplete: unavailable", false},
		{"unreadable", true, "read " + event.NewRoom().String() + ": unavailable", false},
		{"topics", true, "erase topics: not supported", false},
		{"refused", true, "You can't do this to your own account.", true},
		{"misspelled", true, `json: unknown field "dry_run"`, true},
		{"quoted", true, `json: unknown field "erase topics: "`, true},
		{"no-leader", true, "deactivate no-leader: unavailable", true},
		{"unknown", false, "", true},
	} {
		t.Run(c.user, func(t *testing.T) {
			r.t = t
			r.auditErasure(c.user, now, c.isFinished, c.failure)
			r.putAccount(c.user, now, 0)
			require.Equal(t, c.isKept, r.keepsText(c.user, now-1))
		})
	}
}

func TestErasureCoversLaterStampsUntilAReactivation(t *testing.T) {
	r, now := newLateRegion(t, regiontest.Open(t, 1, nil)[0]), time.Now().UnixMilli()
	r.auditErasure("ann", now, true, "")
	r.putAccount("ann", now, now-10)
	require.False(t, r.keepsText("ann", now+20))
	require.False(t, r.keepsText("ann:bot", now+20))

	r.isRestoring = true
	require.True(t, r.keepsText("ann", now+20), "the database may have a reactivation")
	r.isRestoring = false

	r.putAccount("ann", now, now+10)
	require.True(t, r.keepsText("ann", now+20))

	r.putAccount("ann", now+30, now+10)
	require.True(t, r.keepsText("ann", now+20), "a deactivation erases nothing")
	require.False(t, r.keepsText("ann", now-1))
}

// watchedShard counts the lists that are read from a shard, and can fail its feeds.
type watchedShard struct {
	shard.Client
	lists   int
	feedErr error
}

func (s *watchedShard) Query(ctx context.Context, q shard.Query) error {
	if q.Request().GetList() != nil {
		s.lists++
	}
	return s.Client.Query(ctx, q)
}

func (s *watchedShard) Feed(ctx context.Context, after uint64, region string) (shard.Feed, error) {
	if s.feedErr != nil {
		return nil, s.feedErr
	}
	return s.Client.Feed(ctx, after, region)
}

func TestAuditLogIsReadOnceAndThenFollowed(t *testing.T) {
	sh := &watchedShard{Client: regiontest.Open(t, 1, nil)[0]}
	r, now := newLateRegion(t, shard.Shard{Client: sh}), time.Now().UnixMilli()
	r.auditErasure("ann", now, true, "")
	r.auditErasure("ben", now, false, "")
	require.True(t, r.keepsText("ben", 1))

	r.auditErasure("ben", now, true, "")
	r.auditErasure("eva", now-time.Hour.Milliseconds(), true, "") // as after a partition
	for _, user := range []string{"ann", "ben", "eva"} {
		require.False(t, r.keepsText(user, 1), user)
	}
	require.Equal(t, 1, sh.lists)

	sh.feedErr = shard.ErrCompacted
	r.auditErasure("ida", now, true, "")
	require.False(t, r.keepsText("ida", 1))
}
