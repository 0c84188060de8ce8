package event

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestIDsTellWhichConversationsAreEncrypted(t *testing.T) {
	for _, c := range []struct {
		id, plain          Conv
		digit              string
		isDirect, isPinned bool
	}{
		{EncryptedDirect("bob", "alice"), Direct("alice", "bob"), "d", true, false},
		{EncryptedRoom("alice", "k", ""), KeyedRoom("alice", "k"), "e", false, false},
		{EncryptedRoom("alice", "k", "eu"), PinnedRoom("alice", "k", "eu"), "c", false, true},
	} {
		plain := c.plain.String()
		require.Equal(t, plain[:14]+c.digit+plain[15:], c.id.String())
		require.True(t, c.id.IsEncrypted())
		require.False(t, c.plain.IsEncrypted())
		require.Equal(t, c.isDirect, c.id.IsEncryptedDirect())
		require.Equal(t, c.isPinned, c.id.IsPinned())
	}
	require.False(t, NewRoom().IsEncrypted())
}

func TestBothDirectConversationsOfTwoUsersShareAShard(t *testing.T) {
	plain, encrypted := Direct("alice", "bob"), EncryptedDirect("alice", "bob")
	for _, either := range []Conv{plain, encrypted} {
		a, b := either.DirectPair()
		require.Equal(t, []Conv{plain, encrypted}, []Conv{a, b})
	}
	for shards := 1; shards <= 64; shards++ {
		require.Equal(t, plain.Shard(shards), encrypted.Shard(shards))
	}
}
