package state

import (
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// debate is a room in which 100 people in two regions have written 300 messages after a first one.
type debate struct {
	*testRegions

	room    event.Conv
	ids     []event.ID
	authors map[event.ID]string
}

func newDebate(t testing.TB, isThread bool) *debate {
	d := &debate{testRegions: newTestRegions(quiet{t}, "aa", "bb")}
	var users []string
	for i := range 100 {
		users = append(users, fmt.Sprintf("%c%d", "ab"[i%2], i))
	}
	aa := d.at("aa")
	d.room = aa.room(users...)
	aa.keep(nil, 1)
	root := aa.say(d.room, "a0", "root")
	d.ids, d.authors = []event.ID{root}, map[event.ID]string{root: "a0"}
	d.replicateAll(true)

	for i := range 300 {
		user := users[i%len(users)]
		cmd := hiddenReply(d.room, user, fmt.Sprint(i), root)
		if !isThread {
			cmd.PostEvent.RefOrigin, cmd.PostEvent.RefSeq, cmd.PostEvent.InThread = "", 0, false
		}
		id := d.sites[i%2].do(cmd)
		d.ids, d.authors[id] = append(d.ids, id), user
	}
	d.replicateAll(true)
	return d
}

// bulkDeletions are the ways in which all messages of a debate end.
var bulkDeletions = map[string]func(*debate){
	"expiry": func(d *debate) {
		for _, s := range d.sites {
			s.wait(2 * dayMillis)
		}
	},
	"erasure": func(d *debate) {
		d.at("aa").applyMany(len(d.ids), func(i int) *logpb.Command {
			return &logpb.Command{EraseEvents: &logpb.EraseEvents{
				Conv: d.room[:], User: d.authors[d.ids[i]], Events: logpb.FromIDs(d.ids[i : i+1]),
			}}
		})
	},
	"latest first": func(d *debate) {
		slices.Reverse(d.ids[1:])
		d.at("aa").applyMany(len(d.ids), func(i int) *logpb.Command {
			id := d.ids[i]
			e := &event.Event{Conv: d.room, From: d.authors[id], Key: id.String(), Kind: event.KindDelete, Ref: id}
			return &logpb.Command{PostEvent: logpb.FromEvent(e)}
		})
	},
}

// rowsOf returns how many rows a deletion causes in both regions.
func (d *debate) rowsOf(deleteAll func(*debate)) int {
	before := len(d.at("aa").live) + len(d.at("bb").live)
	deleteAll(d)
	d.replicateAll(true)
	return len(d.at("aa").live) + len(d.at("bb").live) - before
}

func TestDeletingAThreadWritesAtMostTwiceTheRowsOfPlainMessages(t *testing.T) {
	for name, deleteAll := range bulkDeletions {
		t.Run(name, func(t *testing.T) {
			plain, thread := newDebate(t, false), newDebate(t, true)
			defer plain.close()
			defer thread.close()

			require.LessOrEqual(t, thread.rowsOf(deleteAll), 2*plain.rowsOf(deleteAll))
			for _, s := range thread.sites {
				s.requireKept(thread.room)
			}
			require.Zero(t, thread.at("aa").threadKeys())
		})
	}
}

func BenchmarkBulkDeletion(b *testing.B) {
	for name, deleteAll := range bulkDeletions {
		for _, isThread := range []bool{false, true} {
			b.Run(fmt.Sprintf("%s/thread=%t", name, isThread), func(b *testing.B) {
				b.ReportAllocs()
				for range b.N {
					b.StopTimer()
					d := newDebate(b, isThread)
					b.StartTimer()
					b.ReportMetric(float64(d.rowsOf(deleteAll)), "rows/op")
					b.StopTimer()
					d.close()
				}
			})
		}
	}
}

// Each operation is a reply that 100 followers read.
func BenchmarkReplyThatAllFollowersRead(b *testing.B) {
	d := newDebate(b, true)
	defer d.close()
	aa := d.at("aa")
	b.ReportAllocs()
	for b.Loop() {
		aa.do(hiddenReply(d.room, "a0", fmt.Sprint("reply ", len(aa.log)), d.ids[0]))
		c, err := aa.conversation(d.room)
		require.NoError(b, err)
		upto := logpb.ToIDs(logpb.FromCursor(c.heads))
		aa.applyMany(100, func(i int) *logpb.Command {
			return markThread(d.room, d.authors[d.ids[1+i]], d.ids[0], nil, upto...)
		})
	}
}
