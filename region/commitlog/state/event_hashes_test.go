package state

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

func TestDeletionLeavesNoHashOfTheContent(t *testing.T) {
	aa := newRetentionRegions(t, "aa").at("aa")
	room := aa.room("a0")
	post := func(key, text string) *logpb.Command {
		return &logpb.Command{PostEvent: &logpb.Event{Conv: room[:], From: "a0", Key: key, Kind: event.KindMessage, Text: text}}
	}
	deleted, expired := aa.do(post("deleted", "yes")), aa.do(post("expired", "no"))
	edit := aa.refer(room, "a0", event.KindEdit, "edit", deleted)
	require.NotNil(t, aa.append(post("deleted", "maybe"))[0].Refusal, "the key was used for another text")

	requireNoHash := func(id event.ID) {
		t.Helper()
		e, err := aa.Event(room, id)
		require.NoError(t, err)
		require.EqualValues(t, forgottenHash, e.Said)
		k := &logpb.IdempotencyKey{}
		_, err = aa.get(idempotencyKeyOf(e), k)
		require.NoError(t, err)
		require.LessOrEqual(t, k.GetContentHash(), uint64(forgottenHash))
	}

	aa.refer(room, "a0", event.KindDelete, "delete", deleted)
	requireNoHash(deleted)
	requireNoHash(edit)
	for _, guess := range []string{"yes", "maybe"} {
		require.Equal(t, deleted, aa.do(post("deleted", guess)), "no answer tells a right guess from a wrong one")
	}
	aa.requireKept(room, "expired", "delete")

	aa.keep(nil, 1)
	aa.wait(3 * dayMillis)
	requireNoHash(expired)
}
