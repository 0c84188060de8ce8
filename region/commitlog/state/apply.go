package state

import (
	"errors"
	"fmt"

	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// Entry is an entry with its index in Raft's log. Decoded is nil for Raft's own entries.
type Entry struct {
	Index   uint64
	Decoded *logpb.Entry
}

// Result is the outcome of a command or of a replication batch.
type Result struct {
	Refusal *coded.Error // nil if it was accepted

	// ID and Stamp identify the event that was written. If Dup is set, they identify the earlier event with the same
	// idempotency key. ID is zero if no event was necessary.
	ID    event.ID
	Stamp event.Stamp
	Dup   bool

	Home string // for RegisterUser and MoveUser: the user's home region

	// Progress is the last row examined by a TrimContent, the last row removed by a Compact, or the number of events
	// that a DropReplica, an EraseEvents or an indexing pass over older data has processed. For Joins it is the number
	// of members.
	Progress uint64
}

// Missing is the cause of a refusal with the code coded.MissingEvents.
type Missing struct {
	Conv event.Conv
	// Have is the log's current cursor in Conv, and Want is the cursor that it must reach first.
	Have, Want event.Cursor
	// UnknownConversation is set if the log does not have the conversation at all.
	UnknownConversation bool
}

// Error names the conversation.
func (m *Missing) Error() string {
	return "events of " + m.Conv.String() + " are missing in this region"
}

// refuse returns a refusal that names the field. No command depends on a refusal's text, so voters of different
// versions may word it differently.
func refuse(code coded.Code, format string, args ...any) Result {
	return Result{Refusal: coded.Errorf(code, format, args...)}
}

// refuseWith returns a refusal that a chat user can cause.
func refuseWith(code coded.Code, text sentence.Text) Result {
	return Result{Refusal: coded.New(code, text)}
}

// Apply applies entries in the order of the log, in a single write. It returns the results of each entry, in the
// order of its commands, and the rows written. After an error the state must not be used.
func (s *State) Apply(entries []Entry) (results [][]Result, rows []*Row, err error) {
	t := newTxn(s)
	defer func() { err = errors.Join(err, t.close()) }()

	results = make([][]Result, len(entries))
	for i, e := range entries {
		if e.Index <= s.meta.GetApplied() || e.Decoded == nil {
			continue
		}
		t.index = e.Index
		if results[i], err = t.applyEntry(e.Decoded); err != nil {
			return nil, nil, fmt.Errorf("apply entry %d: %w", e.Index, err)
		}
	}

	last := entries[len(entries)-1].Index
	if last <= s.meta.GetApplied() {
		return results, nil, nil
	}
	if err := t.commit(last); err != nil {
		return nil, nil, fmt.Errorf("apply entries up to %d: %w", last, err)
	}
	return results, t.rows, nil
}

func (t *txn) applyEntry(e *logpb.Entry) ([]Result, error) {
	if e.GetVersion() > Version {
		return nil, fmt.Errorf("entry version %d: this binary supports up to %d: upgrade it", e.GetVersion(), Version)
	}

	t.now = e.GetNow()
	t.receivedAt = e.GetReceivedAt()
	t.version = e.GetVersion()
	if t.version >= versionUpgrades && t.version > t.s.meta.GetVersion() {
		t.s.clearLedgers()
		if err := t.reconcileWithAll(); err != nil { // earlier versions ignored some changes from other regions
			return nil, err
		}
	}
	if t.version >= versionUpgrades && t.s.meta.GetVersion() < versionUpgrades {
		t.s.meta.Unindexed = []byte{tableEvent}
	}
	t.startSweep()
	t.recordEarlierDeletions()
	t.s.meta.Version = max(t.s.meta.GetVersion(), t.version)

	if b := e.GetBootstrap(); b != nil {
		return nil, t.bootstrap(b)
	}
	if t.s.meta.GetBootstrap() == nil {
		return nil, fmt.Errorf("entry precedes the commit log's bootstrap entry")
	}
	if err := t.beginTenure(e.GetTenure()); err != nil {
		return nil, err
	}

	if batch := e.GetReplicated(); batch != nil {
		r, err := t.replicate(batch)
		return []Result{r}, errors.Join(err, t.reviewInvitations(), t.writeReadMarkRows())
	}

	results := make([]Result, len(e.GetCommands()))
	for i, cmd := range e.GetCommands() {
		if r := t.s.meta.GetRollback(); r != nil {
			results[i] = refuseForRollback(r)
			continue
		}

		if t.version >= versionAcceptedBy {
			t.acceptedBy = cmd.GetAcceptedBy()
		}
		var err error
		if results[i], err = t.applyOnce(cmd); err != nil {
			return nil, err
		}
		t.acceptedBy = ""
		t.basis = nil
		t.keepsInvitations = false

		if err := t.reviewInvitations(); err != nil {
			return nil, err
		}
	}
	return results, t.writeReadMarkRows()
}

func (t *txn) origin() string { return t.s.meta.GetBootstrap().GetOrigin() }

// assignSeq gives an event of this log its sequence number and stamp.
func (t *txn) assignSeq(c *conversation, e *event.Event) {
	t.recordIssuedID()
	e.Conv = c.id
	e.Origin = t.origin()
	e.Seq = c.heads.Get(e.Origin) + 1

	e.Imported = t.importedAt != 0
	if e.Imported {
		e.Stamp = event.Stamp{TS: t.importedAt}.Max(c.latestStamp.Next())
	} else {
		e.Stamp = t.nextStamp(c.latestStamp)
	}
}

// maxClockLead is how far, in milliseconds, the latest stamp of a conversation may lie ahead of the clock before the
// next event begins a new epoch.
const maxClockLead = 60_000

// clockLeadIn returns how far stamps may lie ahead of the clock in an epoch: maxClockLead, doubled with every 128
// epochs. Epochs are limited, and two regions whose clocks always differ would otherwise start a new epoch with every
// reply.
func clockLeadIn(epoch uint16) int64 { return maxClockLead << (epoch / 128) }

// nextStamp returns the stamp of the next event in a conversation whose latest stamp is given: the entry's clock
// reading or, if that is not later, the smallest later stamp. If the latest stamp lies too far ahead of the clock, a
// clock was wrong, and a new epoch begins at the clock reading.
func (t *txn) nextStamp(latest event.Stamp) event.Stamp {
	now := event.Unpack(t.now, 0)
	if t.version >= versionStampEpochs {
		now.Epoch = max(now.Epoch, latest.Epoch)
	}
	if now.Compare(latest) > 0 {
		return now
	}

	if t.version >= versionStampEpochs && latest.TS-now.TS > clockLeadIn(latest.Epoch) &&
		latest.Epoch < event.MaxEpoch {
		now.Epoch++
		return now
	}
	return latest.Next()
}
