package state

import (
	"cmp"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// A recovered log restores the contents of its database, in the steps of logpb.RestoreStep. The region serves clients
// and reconciles meanwhile, so what is restored may be older than what the log has received since:
//
//   - A deactivation takes effect with the early records. The events that it triggers are deferred until the late
//     records, because the database usually contains those events already, and a room's owners aren't known until then.
//   - A conversation is restored even if the region has no member in it, so that deletions reach its content. The
//     leaves and deletions that have arrived first still apply (replica_former.go).
//   - A room's final leaves come before its events, so that a restored join doesn't readmit a former member.
//   - Restored leaves and bans end the memberships that were granted without knowing of them.

// restoreFromDatabase writes what the region's database has kept from a lost log. It skips what the log has already.
// The regions with a replica fetch what they lack, as after a reconciliation.
func (t *txn) restoreFromDatabase(batch *logpb.ReplicationBatch) (Result, error) {
	if t.version >= versionRestore {
		t.restoreStep = batch.GetRestoreStep()
		defer func() { t.restoreStep = logpb.RestoreStep_RESTORE_STEP_UNSPECIFIED }()
	}

	switch t.restoreStep {
	case logpb.RestoreStep_EARLY_RECORDS_DONE:
		t.s.meta.RestoredOrigin = t.origin()
		return Result{}, nil
	case logpb.RestoreStep_CONVERSATION_DONE:
		return Result{}, t.finishRestored(batch.GetItems())
	default:
		if refusal, err := t.writeItems(t.s.region, batch); refusal != nil || err != nil {
			return Result{Refusal: refusal}, err
		}
		if err := t.restoreExpiries(batch.GetItems()); err != nil {
			return Result{}, err
		}
		return Result{}, t.forwardHeads(t.s.region, batch.GetItems())
	}
}

// restoreExpiries deletes the trimmed events whose content is gone from the database too. They would otherwise be blank
// and unread until the retention hold ends. An event that still has its content waits for that, as the policy may have
// been a mistake.
func (t *txn) restoreExpiries(items []*logpb.ReplicationItem) error {
	if t.version < versionRestoredExpiries {
		return nil
	}

	for _, item := range items {
		e, err := item.GetEvent().Event()
		if err != nil || !e.IsDeleted() {
			continue // writeItems has refused invalid events, so an error means another kind of item
		}
		own, err := t.Event(e.Conv, e.ID())
		if err != nil {
			return err
		}
		if own == nil || !own.Stored {
			continue
		}

		c, err := t.loadConversation(e.Conv)
		if err == nil && c != nil {
			err = t.deleteEvent(c, e.ID())
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// finishRestored undoes the grants that conflict with restored restrictions in the items' conversations, and asks for
// the later events of the rooms that this region keeps.
func (t *txn) finishRestored(items []*logpb.ReplicationItem) error {
	for _, item := range items {
		c, err := t.loadConversation(ConvOf(item, t.version))
		if err == nil && c != nil {
			err = cmp.Or(t.settleRestored(c), t.enforceBans(c), t.askForHeads(c))
		}
		if err != nil {
			return err
		}
	}

	return t.writeEvictions()
}

// isRestoringConversation reports whether the batch being applied contains a conversation from the database.
func (t *txn) isRestoringConversation() bool { return t.restoreStep == logpb.RestoreStep_CONVERSATION }

// ConversationCopyPrefixes returns the key prefixes of the late database copies that a log accepts only if it has the
// conversation.
func ConversationCopyPrefixes(conv event.Conv) [][]byte {
	threads, _ := ThreadCopiesRange(conv)
	return [][]byte{threads, setKey(tableSignedRecord, &logpb.SignedSet{Conv: conv[:]})}
}
