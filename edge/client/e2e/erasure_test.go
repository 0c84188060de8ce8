package e2e

import (
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/accounts"
	"github.com/parley-chat/parley/region/commitlog/logpb"
)

// erase leaves of a user's set what the real server would. It returns how many roots, approvals and revokes it drops.
func (w *world) erase(user string) (dropped int) {
	var candidates []*logpb.SignedRecord
	for _, jws := range w.home.sets[setID{user: user}] {
		if accounts.MayOutlastErasure(jws) {
			candidates = append(candidates, &logpb.SignedRecord{Text: jws, Ts: parseRecord(jws).TS})
		}
	}
	keys := accounts.KeyRecordsOf(user, candidates)
	finder := keys.NewSignerFinder()
	for id, set := range w.home.sets {
		if id.user == "" {
			for _, jws := range set {
				finder.Add(jws)
			}
		}
	}
	delete(w.home.sets, setID{user: user})
	kept := must(keys.Kept(finder.RoomSigners))
	for _, r := range kept {
		w.home.add(setID{user: user}, r.GetText())
	}
	return len(candidates) - len(kept)
}

// The server drops a record with a field that it doesn't know. The format is frozen, but if it ever gains a field, set
// it in the records below, unless only other types have it.
func TestErasureKnowsEveryField(t *testing.T) {
	w := newWorld(t)
	key, first, _ := newRoot("alice", 1, 1)
	device, ids := newKeyPair(key.principal), []string{first.id}
	full := []*record{
		key.record(typeRoot, 1, record{N: 1, Strict: true, After: ids, Recovery: first.Recovery, Vault: first.Vault}),
		key.record(typeApprove, 2, record{Device: device.id()}),
		device.record(typeRevoke, 3, record{Device: first.id, Also: ids, Keeps: ids, Receipts: 1}),
	}
	w.home.inject(full...)
	require.Zero(t, w.erase("alice"))

	unset := map[string]bool{}
	for _, field := range reflect.VisibleFields(reflect.TypeFor[record]()) {
		isSet := func(r *record) bool { return !reflect.ValueOf(*r).FieldByIndex(field.Index).IsZero() }
		if field.IsExported() && !slices.ContainsFunc(full, isSet) {
			unset[field.Name] = true
		}
	}
	ofOtherTypes := strings.Fields("Conv For IDs Member Members Name Nonce Recipient Via Wrapped Zone")
	require.Equal(t, ofOtherTypes, slices.Sorted(maps.Keys(unset)))
}

func TestRoomOutlastsTheErasureOfItsCreator(t *testing.T) {
	for name, signIns := range map[string]int{"within the limit": 0, "beyond the limit": 360} {
		t.Run(name, func(t *testing.T) {
			play(t, func(t *testing.T, s *stage) {
				phone, phoneID, carol := s.alice, s.alice.approvedIDs()[0], s.newUser("carol")
				s.adversary.approveSignIns(s.adversary.stealCode(phone), signIns)
				phone.newSibling().signOutForGood()
				laptop := phone.newSibling()
				s.room = must(laptop.CreateRoom(t.Context(), wire.Create{Members: []string{"bob"}})).ID
				require.NoError(t, laptop.Add(t.Context(), s.room, "carol"))
				require.NoError(t, laptop.Revoke(t.Context(), phoneID))
				before := carol.say(s.room, "before")
				require.Equal(t, signIns > 0, s.erase("alice") > 0)

				bob := s.newRecovered("bob", s.bob.code)
				bob.sees(before, "before", "")
				carol.sees(bob.say(s.room, "after"), "after", "")
				require.Contains(t, must(bob.Members(t.Context(), s.room)), Member{"alice", MemberErased, "alice"})
				bob.cannotSay(s.direct, CodeNoKeys)
			})
		})
	}
}
