package state

import (
	"bytes"
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
)

// A user has bots up to a limit, by name. The name of a removed bot is free again, and other users have their own.
func TestBotsBelongToTheirCreator(t *testing.T) {
	rs := newTestRegions(t, "aa")
	defer rs.close()
	aa := rs.at("aa")
	hash := bytes.Repeat([]byte{7}, 32)
	put := func(user string, hash []byte) coded.Code {
		t.Helper()
		refusal := aa.apply(&logpb.Entry{Commands: []*logpb.Command{{PutBot: &logpb.Bot{User: user, Hash: hash}}}})[0].Refusal
		if refusal == nil {
			return ""
		}
		return refusal.Code
	}
	names := func(creator string) (active []string) {
		t.Helper()
		all, err := aa.Bots(creator)
		require.NoError(t, err)
		for _, b := range all {
			if !b.GetRemoved() {
				active = append(active, b.GetUser())
			}
		}
		return active
	}
	for _, bot := range []string{"ann:b", "ann:a", "ann:x:c", "anna:d"} {
		require.Empty(t, put(bot, hash))
	}
	require.Equal(t, []string{"ann:a", "ann:b"}, names("ann"))
	require.Equal(t, []string{"ann:x:c"}, names("ann:x"))

	require.Equal(t, coded.Conflict, put("ann:a", hash))
	require.Empty(t, put("ann:a", nil))
	require.Equal(t, []string{"ann:b"}, names("ann"))
	require.Equal(t, coded.NotFound, put("ann:a", nil))
	require.Empty(t, put("ann:a", hash))

	for _, wrong := range []string{"ann", ":a", "a b:c", ""} {
		require.Equal(t, coded.BadRequest, put(wrong, hash), wrong)
	}
	require.Equal(t, coded.BadRequest, put("ann:short", hash[1:]))
	for i := range maxBots - 2 {
		require.Empty(t, put(fmt.Sprint("ann:", i), hash))
	}
	require.Equal(t, coded.Conflict, put("ann:more", hash))
}

// Bots reach all regions. Where two regions have changed one without each other, the latest change counts, and rather a
// removal.
func TestBotsReachEveryRegion(t *testing.T) {
	for _, live := range []bool{true, false} {
		rs := newTestRegions(t, "aa", "bb", "cc")
		aa, bb := rs.at("aa"), rs.at("bb")
		put := func(s *testRegion, user string, secret byte) {
			t.Helper()
			b := &logpb.Bot{User: user}
			if secret != 0 {
				b.Hash = bytes.Repeat([]byte{secret}, 32)
			}
			require.Nil(t, s.apply(&logpb.Entry{Commands: []*logpb.Command{{PutBot: b}}})[0].Refusal)
		}
		put(aa, "ann:kept", 1)
		put(aa, "ann:removed", 1)
		put(aa, "ann:again", 1)
		rs.replicateAll(live)
		put(aa, "ann:removed", 0)
		put(bb, "ann:removed", 0)
		put(bb, "ann:again", 0)
		put(bb, "ann:again", 2)
		put(aa, "ann:again", 0) // before the second one of bb
		rs.replicateAll(live)
		for _, s := range rs.sites {
			all, err := s.Bots("ann")
			require.NoError(t, err)
			var found []string
			for _, b := range all {
				found = append(found, fmt.Sprint(b.GetUser(), b.GetHash()[0], b.GetRemoved()))
			}
			require.Equal(t, []string{"ann:again2 false", "ann:kept1 false", "ann:removed1 true"}, found, "in %s", s.region)
		}
		rs.close()
	}
}
