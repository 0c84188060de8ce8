package state

import (
	"errors"

	"github.com/parley-chat/parley/region/commitlog/internal/authority"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// Apply keeps the ledgers of the rooms that it has judged, so that a new decision only requires recomputing the
// verdicts that it may affect. They are a cache: a ledger that is read again from the stored decisions gives the same
// verdicts.

// maxCachedChanges bounds the changes of rights in the cached ledgers, unless a single room has more.
const maxCachedChanges = 100_000

func (s *State) clearLedgers() {
	s.ledgers = nil
	s.changeCount = 0
}

// addToLedger adds a new decision to the room's ledger, if that is cached.
func (s *State) addToLedger(conv event.Conv, d *logpb.Decision) {
	if ledger := s.ledgers[conv]; ledger == nil || !ledger.Add(d) {
		delete(s.ledgers, conv)
		return
	}
	s.countChanges(conv, len(d.GetChanges()))
}

// countChanges records that the ledger of a room has grown. If the cache is full, it drops all other ledgers.
func (s *State) countChanges(conv event.Conv, n int) {
	s.changeCount += n
	if s.changeCount > maxCachedChanges {
		ledger := s.ledgers[conv]
		s.ledgers = map[event.Conv]*authority.Ledger{conv: ledger}
		s.changeCount = ledger.CountChanges()
	}
}

// judge brings the verdicts on a room's decisions up to date, and stores them. It returns the room's ledger, and the
// rights of the changes that have a new verdict. The caller must make the room agree with the new verdicts.
func (t *txn) judge(c *conversation) (ledger *authority.Ledger, flipped []authority.Right, err error) {
	ledger = t.s.ledgers[c.id]
	if ledger == nil {
		decisions, err := t.allDecisions(c.id)
		if err != nil {
			return nil, nil, err
		}

		if t.s.ledgers == nil {
			t.s.ledgers = make(map[event.Conv]*authority.Ledger)
		}
		ledger = authority.NewLedger(decisions)
		ledger.HeedsGaps = t.version >= versionUnseen
		ledger.HeedsInheritance = t.version >= versionInheritance
		ledger.SkipsSpareGrants = t.version >= versionSpareGrants
		t.s.ledgers[c.id] = ledger
		t.s.countChanges(c.id, ledger.CountChanges())
	}

	var stored *logpb.Decision
	for _, x := range ledger.Resolve(t.needsOf) {
		flipped = append(flipped, authority.RightOf(x.RightChange))
		if x.Of != stored {
			stored = x.Of
			err = errors.Join(err, t.put(decisionKey(c.id, x.Of), x.Of))
		}
	}
	return ledger, flipped, err
}
