package store

import (
	"crypto/ed25519"
	"encoding/base64"
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/storetest"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// signedRoot returns a root record of a user.
func signedRoot(user string) string {
	encode, key := base64.RawURLEncoding.EncodeToString, ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	payload := fmt.Appendf(nil, `{"t":"root","user":%q,"root":%[2]q,"by":%[2]q}`, user, encode(key[ed25519.SeedSize:]))
	signed := encode([]byte(`{"alg":"EdDSA"}`)) + "." + encode(payload)
	return signed + "." + encode(ed25519.Sign(key, []byte(signed)))
}

func TestSignedRecordsReturnFromTheDatabaseUnlessErasedOrDeleted(t *testing.T) {
	t.Parallel()
	url, ctx := storetest.Database(t), t.Context()
	migrate(t, url)
	us := newTestRegion(t, "us-east", url)
	st := us.open()
	kept, deleted := event.EncryptedRoom("ann", "kept", ""), event.EncryptedRoom("ann", "deleted", "")
	for text, room := range map[string]event.Conv{"of-kept-room": kept, "of-deleted-room": deleted} {
		members := []*logpb.Member{{User: "ann", Home: "us-east", Role: event.RoleOwner}}
		create := &logpb.ConversationChange{Conv: room[:], By: "ann", Kind: event.ConvRoom, Members: members}
		us.do(room, &logpb.Command{CreateConversation: create})
		add := &logpb.AddRecords{User: "ann", Conv: room[:], Records: []*logpb.SignedRecord{{Text: text}}}
		us.do(room, &logpb.Command{AddRecords: add})
	}
	records := []*logpb.SignedRecord{
		{Text: signedRoot("eve"), OutlastsErasure: true}, {Text: "diary", OutlastsErasure: true}, {Text: "laptop"},
	}
	us.run("eve", &logpb.Command{AddRecords: &logpb.AddRecords{User: "eve", Records: records}})
	us.written(st)
	require.True(t, hasInRecords(t, url, "laptop") && hasInRecords(t, url, "of-deleted-room"))

	_, err := us.Eraser.Erase(ctx, "eve", false)
	require.NoError(t, err)
	deletion := &logpb.ConversationChange{Conv: deleted[:], By: "ann", Settings: []string{event.SettingDeleted}}
	us.do(deleted, &logpb.Command{ConfigureRoom: deletion})
	us.written(st)
	for _, text := range []string{"laptop", "diary", "of-deleted-room"} {
		require.False(t, hasInRecords(t, url, text), text)
	}

	require.NoError(t, st.Close())
	us.restartEmpty()
	st = us.open()
	defer func() { require.NoError(t, st.Close()) }()
	us.restored(st)
	records, err = us.Directory.SignedRecords(ctx, "eve")
	require.NoError(t, err)
	require.Len(t, records, 1)
	q := &logpb.SignedSets{Sets: []*logpb.SignedSet{{Conv: kept[:]}}, Reader: "ann", Bytes: 1000}
	found, err := us.ShardOf(kept).SignedSets(ctx, q)
	require.NoError(t, err)
	require.Equal(t, "of-kept-room", found.GetSets()[0].GetRecords()[0].GetText())
}
