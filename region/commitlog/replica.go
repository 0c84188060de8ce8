package commitlog

import (
	"context"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

// Replica reads this voter's own copy of a shard, whichever voter leads it. The copy may lag behind the leader's.
type Replica struct{ s *Shard }

// Replica returns this voter's copy of the shard.
func (s *Shard) Replica() Replica { return Replica{s} }

// Dir returns the folder with the shard's data.
func (s *Shard) Dir() string { return s.dir }

// Read calls f with a reader of the present state. f must not keep the reader. Read returns ErrUnavailable if the shard
// is closed.
func (r Replica) Read(f func(state.Reader) error) error {
	if !r.s.acquire() {
		return ErrUnavailable
	}
	defer r.s.release()
	return f(r.s.state.Reader)
}

// IsLeading reports whether this voter leads the shard. It then has applied all entries of earlier leaders.
func (r Replica) IsLeading() bool { return r.s.currentLeader() != nil }

// LastRow returns the number of the last row that this voter has applied.
func (r Replica) LastRow() uint64 { return r.s.tail.lastRow() }

// Rows returns at most limit rows after the given row, and the number of the last row. If the next row was removed, it
// returns state.ErrCompacted.
func (r Replica) Rows(after uint64, limit int) (rows []*state.Row, last uint64, err error) {
	err = r.Read(func(reader state.Reader) error {
		last = r.s.tail.lastRow()
		r.s.tail.keepAfter(after)

		var isCached bool
		rows, isCached = r.s.tail.rowsAfter(after, limit)
		if isCached {
			return nil
		}

		rows, err = reader.Rows(after, limit)
		if err == nil && len(rows) == 0 {
			err = state.ErrCompacted
		}
		return err
	})
	return rows, last, err
}

// Index finds messages of a shard by their words. See package search.
type Index interface {
	// Find returns messages that a user may read. The reader has the present state of the shard.
	Find(ctx context.Context, r state.Reader, q Search) (Found, error)
}

// Search selects messages of the conversations of a user.
type Search struct {
	User  string
	Query string       // see search.Check
	Convs []event.Conv // only these conversations; none for all
	Best  bool         // the best matches first, otherwise the latest
	After []byte       // the sort key of the last message of the previous page; nil for the first page
	Limit int
	// AskedRegions are the regions through which the search has passed. Their messages are not searched again.
	AskedRegions []string
}

// Found holds the messages that match a search, in the requested order.
type Found struct {
	Messages []FoundMessage
	More     bool
	// Failure says why the index cannot be used now. It is empty otherwise.
	Failure string
	// Refusal says what is wrong with the query. It is nil otherwise.
	Refusal *coded.Error
	// IsIncomplete means that the index lacks messages: it is being built, or is behind the log.
	IsIncomplete bool
	// HasConversation means that the user has a conversation with the name in the query.
	HasConversation bool
	// Earlier lists, by history region, the conversations in which that region must search the messages from before the
	// history start.
	Earlier map[string][]event.Conv
}

// FoundMessage is a message and its latest edit. The content of both may be in the database only.
type FoundMessage struct {
	Message *event.Event
	Edit    *event.Event // or nil
	SortKey []byte       // orders the results of a search, by its bytes
}

// SetIndex sets the index of the shard on this voter; nil removes it.
func (s *Shard) SetIndex(x Index) {
	if x == nil {
		s.index.Store(nil)
		return
	}
	s.index.Store(&x)
}

// Search finds messages with the index of this voter.
func (l LeaderView) Search(ctx context.Context, q Search) (Found, error) {
	x := l.shard.index.Load()
	if x == nil {
		return Found{Failure: "node " + l.shard.name + " has no search index"}, nil
	}
	return (*x).Find(ctx, l.Reader, q)
}
