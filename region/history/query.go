package history

import (
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

// Query selects a page of a conversation. The method that reads it decides what happens to missing parts.
type Query struct {
	// Forward selects the oldest events that After does not cover, from Before on if that is set. Otherwise the page
	// has the newest events before Before, or the newest of all if Before is zero.
	Forward   bool
	After     event.Cursor
	Before    event.ID
	Upto      event.Cursor // selects only events that this cursor covers; nil selects all
	LocalOnly bool         // selects only events above the history start
	Limit     int          // maximum number of events
	Bytes     int          // maximum size, but a page may have one larger event; 0 means no limit
	Member    string       // the user who asks. The query fails if they are not a member; "" for no check

	Thread       event.ID // selects only the events of the thread to which this event belongs
	CountReplies bool     // sets Page.Replies and Page.Threads

	// Select pages by entries, and sets Page.Changes.
	Select state.Selection
	// ReactionsTo makes a backward query with Select return the standing reactions to an event instead.
	ReactionsTo event.ID

	// Messages selects these messages instead, in this order and with their latest text. Deleted ones are left out. Of
	// the other fields only Limit (0 means no limit), Bytes, Member and LocalOnly apply.
	Messages []event.ID
}

// isSequence reports whether a query selects every event after a cursor.
func (q Query) isSequence() bool {
	return q.Forward && q.Thread.IsZero() && q.Select == state.AllEvents
}

// Request is a Query on its way through the regions.
type Request struct {
	Query

	Purpose      Purpose
	AskedRegions []string    // those through which it has passed. None of them is asked again
	BeforeAt     event.Place // the place of Before, once a region has found it
	Wanted       []event.ID  // the events of a forward page whose content ForContent looks for
}

// Purpose says why a region asks another for a page. Links carry the numbers.
type Purpose uint32

// The purposes.
const (
	ForCopy     Purpose = iota // the page is whole, or the request fails
	ForPerson                  // the page may be cut
	ForBackfill                // as ForCopy, and what the page lacks will be recorded as lost
	ForContent                 // as ForCopy, but the rows of a dropped replica count too
	ForLink                    // as ForCopy, but it waits for no restore, because a reconciliation fills gaps later

	// ForLinkWithoutContent is ForLink without the database, so trimmed events stay as they are.
	ForLinkWithoutContent
)

// Page is the result of a Query: events in order, the oldest first.
type Page struct {
	Events   []*event.Event
	More     bool        // there are further events in the direction of the query
	BeforeAt event.Place // the place of Query.Before
	Thread   event.ID    // the first event of the thread that Query.Thread selects
	// Replies has the number of replies to each event, by its ID. Events without replies are missing. The region that
	// counts may not have received the latest replies yet.
	Replies map[event.ID]int
	// Threads describes the threads of those events and of Thread, as Query.Member sees them.
	Threads []*logpb.ThreadView
	// Changes has the changes of each of Events, in the same order, if the query selects entries.
	Changes []state.Changes
	// IsDeleted means that the page is empty because the room was deleted. Only this region's pages say so.
	IsDeleted bool
	// IsCut means that the next event is out of reach, and implies More. History.Page never cuts a page.
	IsCut bool
	// Skipped lists those of Query.Messages that History.ReadPromptly has left out, because they are out of reach.
	Skipped []event.ID
	// IsFromReplica means that the region considers its replica current, and that its heads cover Query.Upto.
	IsFromReplica bool
	// HasWholeHistory means that the region has no history start.
	HasWholeHistory bool
	// AwaitsDump means that a page ForBackfill lacks content that an operator may still restore from a dump.
	AwaitsDump bool
}
