package main

import (
	"slices"
	"strings"

	"github.com/parley-chat/parley/internal/test/releasetest"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
)

// dispute is a field that one release doesn't know, and that all later releases act on even in that release's entry
// version. No code can agree with both sides, and today's agrees with the later releases. Never add a difference that
// hasn't been released.
type dispute struct {
	commit    string
	inCommand func(*logpb.Command) bool
	inRecord  func(*logpb.Envelope) bool
}

var disputes = []dispute{{
	// 824251b0 stores the flag, which nothing reads there. It also keeps a finalized region's unsubscribe key when the
	// address changes, so that a link in an email to the old address still works.
	commit:    "824251b0",
	inCommand: func(cmd *logpb.Command) bool { return cmd.GetRegisterUser().GetExisting() },
	inRecord:  func(x *logpb.Envelope) bool { return x.GetNotifications().GetUnsubscribeKey() != "" },
}, {
	// 9ac2b742 doesn't index the ID of an imported user, but an import waits until all regions have version 5.
	commit:    "9ac2b742",
	inCommand: func(cmd *logpb.Command) bool { return hasImportedID(cmd.GetChangeLogin().GetSet()) },
	inRecord:  func(x *logpb.Envelope) bool { return hasImportedID(x.GetLogin().GetFields()) },
}, {
	// 9ac2b742 starts no purge when a finalized region closes a report with a kept text. It has no such text to purge.
	commit:    "9ac2b742",
	inCommand: func(*logpb.Command) bool { return false },
	inRecord:  func(x *logpb.Envelope) bool { return x.GetReport().GetIsKept() },
}}

// isDisputed reports whether an entry has a field about which a release and the later ones disagree.
func isDisputed(r releasetest.Release, e *logpb.Entry) bool {
	return slices.ContainsFunc(disputes, func(d dispute) bool {
		inItem := func(item *logpb.ReplicationItem) bool { return d.inRecord(item.GetEnvelope()) }
		return d.commit == r.Commit &&
			(slices.ContainsFunc(e.GetCommands(), d.inCommand) || slices.ContainsFunc(e.GetReplicated().GetItems(), inItem))
	})
}

func hasImportedID(fields []*logpb.LoginField) bool {
	return slices.ContainsFunc(fields, func(f *logpb.LoginField) bool {
		return strings.HasPrefix(f.GetName(), state.FieldImported)
	})
}
