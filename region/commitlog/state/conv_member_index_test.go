package state

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// checkMemberIndex compares a conversation's part of tableMember with its memberships.
func (s *testRegion) checkMemberIndex(conv event.Conv) {
	var want, have []string
	require.NoError(s.w.t, s.eachMembership(conv, "", func(m *logpb.Membership) bool {
		if !m.GetLeft() {
			want = append(want, m.String())
		}
		return true
	}))
	require.NoError(s.w.t, s.scanMemberships(memberKey(conv, ""), "", func(m *logpb.Membership) bool {
		have = append(have, m.String())
		return true
	}))
	require.Equal(s.w.t, want, have)
}

func TestMembersAreListedThroughoutAnUpgrade(t *testing.T) {
	r := newAgedRoom(t, versionCurrentState-1)
	defer r.w.close()
	r.remove(r.conv, "a0", "a1")
	require.Equal(t, []string{"a0"}, r.names(r.conv))

	r.version = Version
	r.add(r.conv, "a0", "a2")
	require.Equal(t, []string{"a0", "a2"}, r.names(r.conv))

	r.indexAll()
	require.Equal(t, []string{"a0", "a2"}, r.names(r.conv))
	r.checkMemberIndex(r.conv)
}
