package state

import (
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// While a link fetches a conversation's missing events, it reads ahead and writes what doesn't depend on them: see
// link/read_ahead.go. A link therefore has two positions:
//
//   - The region has everything up to LinkPosition.row. The link resumes from there, and whatever waits for a region to
//     catch up compares that row.
//   - The region has read nothing beyond FurthestRead. That is the row that a rollback must not have lost, and that
//     other regions ask about when the log is lost.

// replicateAhead writes items from beyond the position p, which doesn't move.
func (t *txn) replicateAhead(from string, p *logpb.LinkPosition, batch *logpb.ReplicationBatch) (Result, error) {
	if !SameLog(p.GetOrigin(), batch.GetOrigin()) {
		return refuse(coded.WrongPosition, "the commit log has no position in %s to read ahead of",
			batch.GetOrigin()), nil
	}

	if refusal, err := t.writeItems(from, batch); refusal != nil || err != nil {
		return Result{Refusal: refusal}, err
	}

	if batch.GetAhead() <= FurthestRead(p).GetRow() {
		return Result{}, nil
	}
	p.Ahead = &logpb.LinkPosition{Origin: batch.GetOrigin(), Row: batch.GetAhead(), Tenure: batch.GetTenure()}
	return Result{}, t.put(linkKey(from), p)
}

// FurthestRead returns how far a link has read, including rows of which it has only written a part so far.
func FurthestRead(p *logpb.LinkPosition) *logpb.LinkPosition {
	if ahead := p.GetAhead(); ahead.GetRow() > p.GetRow() && SameLog(ahead.GetOrigin(), p.GetOrigin()) {
		return ahead
	}
	return p
}

// MayOvertake reports whether an item may be written before earlier items of the skipped conversations.
//
// A user's home record must wait, because its arrival tells a region that it has everything that the user wrote
// earlier. Notices must wait too: they depend on home records, and can refer to events in any conversation.
func MayOvertake(item *logpb.ReplicationItem, skipped map[event.Conv]bool) bool {
	if item.GetEnvelope() != nil {
		switch _, record := carriedBy(item.GetEnvelope(), Version); record.(type) {
		case *logpb.UserHome, *logpb.Notices:
			return false
		}
	}
	return !item.GetReconcile() && !skipped[ConvOf(item, Version)]
}
