package state

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
)

func TestSignUpRuleIsReplacedInOrder(t *testing.T) {
	rs := newTestRegions(t, "aa")
	defer rs.close()
	aa := rs.at("aa")
	apply := func(c *logpb.Command) *coded.Error {
		return aa.apply(&logpb.Entry{Commands: []*logpb.Command{c}})[0].Refusal
	}
	set := func(revision uint64, next ...string) *coded.Error {
		return apply(&logpb.Command{SetSignUpRule: &logpb.SignUpRule{Revision: revision, Next: next}})
	}
	require.Equal(t, coded.BadRequest, set(1, "aa", "no such name").Code)
	require.Equal(t, coded.Conflict, set(2, "aa", "bb").Code)
	require.Nil(t, set(1, "aa", "bb"))
	require.Equal(t, coded.Conflict, set(1, "aa").Code)

	for _, lost := range []string{"bb", "bb", "cc"} {
		require.Nil(t, apply(&logpb.Command{RemoveRegion: &logpb.RemovedRegion{Region: lost}}))
	}
	require.Equal(t, []string{"bb"}, aa.meta.GetSignUpRule().GetLost())
	require.Equal(t, coded.Conflict, set(2, "aa").Code, "a step that hasn't seen the removal would undo it")
}
