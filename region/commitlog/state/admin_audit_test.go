package state

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state/internal/audit"
)

// audit writes an entry whose ID is its action, dated in Unix milliseconds.
func (s *testRegion) audit(at int64, action string, isFinished bool) {
	x := &logpb.AuditEntry{Time: at * 1000, Id: action, Action: action, IsFinished: isFinished}
	s.do(&logpb.Command{Audit: x})
}

// audited returns the actions in the audit log. Those without an outcome end in a question mark.
func (s *testRegion) audited() (actions []string) {
	for _, item := range s.list(logpb.ListQuery_AUDIT, 2) {
		action := item.GetAudit().GetAction()
		if !item.GetAudit().GetIsFinished() {
			action += "?"
		}
		actions = append(actions, action)
	}
	return actions
}

func TestAuditLogIsBounded(t *testing.T) {
	rs := newTestRegions(t, "aa")
	defer rs.close()
	s := rs.at("aa")
	s.audit(1, "old", true)
	s.audit(5000, "a", true)
	s.clock = audit.MaxAge.Milliseconds() + 2000
	s.audit(s.clock, "b", true)
	s.audit(2, "expired", true)
	require.Equal(t, []string{"b", "a"}, s.audited())

	s.meta.AuditEntries = audit.MaxEntries
	s.audit(s.clock+1, "c", false)
	s.audit(s.clock+1, "c", true)
	require.Equal(t, []string{"c", "b"}, s.audited())

	tooLarge := &logpb.AuditEntry{Time: 1, Id: "x", Request: string(make([]byte, audit.MaxEntryBytes))}
	require.Equal(t, coded.BadRequest, s.append(&logpb.Command{Audit: tooLarge})[0].Refusal.Code)
}
