package store

import (
	"context"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"

	"github.com/parley-chat/parley/internal/test/regiontest"
	"github.com/parley-chat/parley/internal/test/storetest"
	"github.com/parley-chat/parley/region"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/history"
	"github.com/parley-chat/parley/region/peers"
	"github.com/parley-chat/parley/region/querypb"
)

// startOtherRegion is another region with events from before this one had a replica.
type startOtherRegion struct {
	peers.Links
	said []*event.Event
}

func (*startOtherRegion) Names() []string { return []string{"eu-west"} }

func (*startOtherRegion) Info(string) peers.Info { return peers.Info{} }

func (o *startOtherRegion) Conn(at string) (grpc.ClientConnInterface, error) {
	return servePages(at, o.Page)
}

func (o *startOtherRegion) Page(_ context.Context, _ string, _ event.Conv, q history.Request) (history.Page, error) {
	page := history.Page{}
	for _, e := range o.said {
		if e.Seq > q.After.Get(e.Origin) && e.Seq <= q.Upto.Get(e.Origin) {
			page.Events = append(page.Events, e)
		}
	}
	return page, nil
}

func (s *testRegion) take(conv event.Conv, batch *logpb.ReplicationBatch) {
	s.t.Helper()
	r, err := s.ShardOf(conv).Replicate(s.t.Context(), batch)
	require.NoError(s.t, err)
	require.Nil(s.t, r.Refusal)
}

const origin = "eu-west.1"

// introduced returns a region that has a replica of a room with earlier events of another region. Ann's home is this
// region, and eva's is the other one.
func introduced(t *testing.T, url string, said ...event.Event) (us *testRegion, others *startOtherRegion, room event.Conv) {
	migrate(t, url)
	us = newTestRegion(t, "us-east", url)
	others, room = introduce(us, said...)
	return us, others, room
}

// introduce is introduced for a region that exists.
func introduce(us *testRegion, said ...event.Event) (others *startOtherRegion, room event.Conv) {
	others, room = &startOtherRegion{}, event.NewRoom()
	for i, e := range said {
		others.said = append(others.said, far(room, i+1, e))
	}
	us.Region = region.New("us-east", us.Shards(), others)
	us.take(room, &logpb.ReplicationBatch{Origin: origin, Reconciliation: &logpb.Reconciliation{Done: true}})
	eva, ann := &logpb.Member{User: "eva", Home: "eu-west", Role: event.RoleOwner}, &logpb.Member{User: "ann", Home: "us-east", Role: event.RoleOwner}
	us.take(room, &logpb.ReplicationBatch{Origin: origin, Upto: 1, Items: []*logpb.ReplicationItem{{Snapshot: &logpb.ConversationSnapshot{
		Conv: room[:], Kind: event.ConvRoom, Heads: logpb.FromCursor(event.Cursor{{Origin: origin, Seq: uint64(len(said))}}), Ts: int64(len(said)),
		Memberships: []*logpb.Membership{{Member: eva, Origin: origin}, {Member: ann, Origin: origin}},
	}}}})
	return others, room
}

// far returns an event of the other region.
func far(room event.Conv, seq int, e event.Event) *event.Event {
	e.Conv, e.Origin, e.Seq, e.Stamp, e.From, e.Key = room, origin, uint64(seq), event.Stamp{TS: int64(seq)}, "eva", event.NewRoom().String()
	return &e
}

// copied waits until all older events are in the database.
func (s *testRegion) copied(st *Store, url string) {
	s.t.Helper()
	s.written(st)
	for len(rows(s.t, url, "SELECT done FROM older WHERE missing IS NULL")) > 0 { // polls the table
	}
}

// copyAsBefore writes events straight into the database, as releases before entry version 8 did with those from before
// the region had a replica.
func (s *testRegion) copyAsBefore(st *Store, events []*event.Event) {
	s.t.Helper()
	s.written(st)
	c := newChanges(s.cfg.Region)
	for _, e := range events {
		c.events[eventID{e.Conv, e.ID()}] = e
	}

	number := events[0].Conv.Shard(len(s.Shards()))
	require.NoError(s.t, (*st.writers.Load())[number].checkEncryption(s.t.Context()))
	require.NoError(s.t, st.encrypt(c))
	require.NoError(s.t, st.transact(s.t.Context(), func(b *pgx.Batch, queries map[string]string) {
		c.queue(b, queries, number)
	}))
}

// Deletions reach the rows that the log has yet to take over.
func TestDeletionsReachOlderEvents(t *testing.T) {
	t.Parallel()
	url := storetest.Database(t)
	us, others, room := introduced(
		t, url, event.Event{Kind: event.KindMessage, Text: "kept"}, event.Event{Kind: event.KindMessage, Text: "first"},
		event.Event{Kind: event.KindMessage, Text: "second"}, event.Event{Kind: event.KindEdit, Text: "better", Ref: event.ID{Origin: origin, Seq: 3}},
	)
	remove := func(seq uint64) {
		us.do(room, &logpb.Command{PostEvent: &logpb.Event{
			Conv: room[:], From: "ann", Key: event.NewRoom().String(), Kind: event.KindDelete, RefOrigin: origin, RefSeq: seq,
		}})
	}
	st := us.open()
	defer func() { require.NoError(t, st.Close()) }()
	texts := func() []string {
		return rows(t, url, "SELECT text FROM events WHERE region = 'us-east' AND origin = 'eu-west.1' ORDER BY ts")
	}
	us.copyAsBefore(st, others.said)
	remove(2)
	us.written(st)
	require.Equal(t, []string{"kept", "", "second", "better"}, texts())
	remove(3)
	us.written(st)
	require.Equal(t, []string{"kept", "", "", ""}, texts())
}

// A conversation that has left the region with its last member is written completely when another user joins.
func TestReturnedConversationIsWrittenWhole(t *testing.T) {
	t.Parallel()
	url := storetest.Database(t)
	us, others, room := introduced(t, url, event.Event{Kind: event.KindMessage, Text: "old"})
	st := us.open()
	defer func() { require.NoError(t, st.Close()) }()
	id := us.say(room, "ann", "mine")
	mine, err := us.ShardOf(room).Event(t.Context(), room, id)
	require.NoError(t, err)
	others.said = append(others.said, mine)
	meet, err := us.UserShard("ann").AppendSync(t.Context(), &logpb.Command{RegisterUser: &logpb.UserHome{User: "ann", Home: "us-east"}})
	require.NoError(t, err)
	require.Nil(t, meet.Refusal)
	for _, u := range []*logpb.UserHome{{User: "ann", Home: "us-east", NextHome: "eu-west", Moves: 1}, {User: "ann", Home: "eu-west", Moves: 2}} {
		for _, shard := range us.Shards() {
			r, err := shard.AppendSync(t.Context(), &logpb.Command{MoveUser: u})
			require.NoError(t, err)
			require.Nil(t, r.Refusal)
		}
	}
	heads := logpb.FromCursor(event.Cursor{{Origin: origin, Seq: 1}}.With(id.Origin, id.Seq))
	us.do(room, &logpb.Command{DropReplica: &logpb.DropReplica{Conv: room[:], HistoryRegion: "eu-west", Upto: heads}})
	us.written(st)
	require.Empty(t, rows(t, url, "SELECT text FROM events UNION ALL SELECT member FROM members"))

	meanwhile := far(room, 2, event.Event{Kind: event.KindMessage, Text: "meanwhile"})
	join := far(room, 3, event.Event{Kind: event.KindJoin, Text: "al", Members: []event.Member{{User: "al", Home: "us-east", Role: event.RoleMember}}})
	us.take(room, &logpb.ReplicationBatch{Origin: origin, After: 1, Upto: 2, Items: []*logpb.ReplicationItem{{Event: logpb.FromEvent(meanwhile)}, {Event: logpb.FromEvent(join), Destinations: []string{"us-east"}}}})
	us.backfill(room)
	us.copied(st, url)
	require.Equal(t, []string{"al", "ann", "eva"}, rows(t, url, "SELECT member FROM members ORDER BY 1"))
	require.ElementsMatch(t, []string{"old", "mine", "meanwhile", "al"}, rows(t, url, "SELECT text FROM events"))
}

// The deletion may name the message or its dup.
func TestDeletionsReachAllCopiesOfOlderEvents(t *testing.T) {
	t.Parallel()
	var said []event.Event
	for first := uint64(1); first < 9; first += 3 {
		said = append(said,
			event.Event{Kind: event.KindMessage, Text: "old"},
			event.Event{Kind: event.KindDup, Ref: event.ID{Origin: origin, Seq: first}},
			event.Event{Kind: event.KindEdit, Text: "new", Ref: event.ID{Origin: origin, Seq: first + 1}},
		)
	}
	url := storetest.Database(t)
	us, others, room := introduced(t, url, said...)
	st := us.open()
	defer func() { require.NoError(t, st.Close()) }()
	us.copyAsBefore(st, others.said)
	for _, seq := range []uint64{1, 5} {
		us.do(room, &logpb.Command{PostEvent: &logpb.Event{
			Conv: room[:], From: "ann", Key: event.NewRoom().String(), Kind: event.KindDelete, RefOrigin: origin, RefSeq: seq,
		}})
	}
	us.written(st)
	require.Equal(t, []string{"7", "9"}, rows(t, url, "SELECT seq::text FROM events WHERE text <> '' ORDER BY ts"))
}

func TestRepeatedReadsOfMissingContentWriteOnce(t *testing.T) {
	t.Parallel()
	url := storetest.Database(t)
	migrate(t, url)
	st, err := Open(newTestRegion(t, "us-east", url).cfg)
	require.NoError(t, err)
	defer func() { require.NoError(t, st.Close()) }()

	room := event.NewRoom()
	for _, written := range []int{1, 0} {
		st.ReportMissing(t.Context(), 0, room)
		require.Len(t, rows(t, url, "DELETE FROM older RETURNING done"), written)
	}
}

// servePages returns the connection to a region that responds to requests for pages.
func servePages(
	at string, read func(context.Context, string, event.Conv, history.Request) (history.Page, error),
) (grpc.ClientConnInterface, error) {
	answer := func(ctx context.Context, conv event.Conv, q history.Request) (history.Page, error) {
		return read(ctx, at, conv, q)
	}
	return regiontest.Answer(func(ctx context.Context, q *querypb.PageRequest) (*querypb.PageReply, error) {
		return history.ServePage(ctx, q, answer)
	})
}
