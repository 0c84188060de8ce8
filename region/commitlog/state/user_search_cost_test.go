package state

import (
	"fmt"
	"io"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// keyCounter counts the keys that are read.
type keyCounter struct {
	pebble.Reader

	keys int
}

func (c *keyCounter) Get(key []byte) ([]byte, io.Closer, error) {
	c.keys++
	return c.Reader.Get(key)
}

func (c *keyCounter) NewIter(o *pebble.IterOptions) (*pebble.Iterator, error) {
	o.SkipPoint = func([]byte) bool {
		c.keys++
		return false
	}
	return c.Reader.NewIter(o)
}

// keysReadBy returns how many keys of the region's state f reads.
func (s *testRegion) keysReadBy(f func()) int {
	counter := &keyCounter{Reader: s.r.(pebble.Reader)}
	s.r = counter
	defer func() { s.r = counter.Reader }()
	f()
	return counter.keys
}

// newCrowd returns a region whose users are customer.000000, customer.000001 and so on.
func newCrowd(t testing.TB, size int) (s *testRegion, users []string) {
	t.Helper()
	rs := newTestRegions(t, "aa")
	t.Cleanup(rs.close)
	for i := range size {
		users = append(users, fmt.Sprintf("customer.%06d", i))
	}
	for chunk := range slices.Chunk(users, 1_000) {
		rs.at("aa").registerAll(chunk...)
	}
	return rs.at("aa"), users
}

// crowdedRoom creates a room that all users join.
func (s *testRegion) crowdedRoom(owner string, users []string) event.Conv {
	conv := s.publicRoom("general", owner)
	for chunk := range slices.Chunk(users, MaxJoins) {
		joins := &logpb.Joins{Conv: conv[:]}
		for _, user := range chunk {
			joins.Members = append(joins.Members, &logpb.Member{User: user, Home: s.region})
		}
		require.Nil(s.w.t, s.apply(&logpb.Entry{Commands: []*logpb.Command{{Joins: joins}}})[0].Refusal)
	}
	return conv
}

func TestSearchesOfUsersCostAsMuchAsTheirRarestWord(t *testing.T) {
	s, _ := newCrowd(t, 11_000)
	s.registerAll("customer.li", "customer.zoe", "customer.zoe.erased")
	s.apply(&logpb.Entry{Commands: []*logpb.Command{{PutProfile: &logpb.Profile{User: "customer.zoe.erased"}}}})
	for _, c := range []struct {
		words         []string
		found, atMost int
		more          bool
	}{
		{words: []string{"customer", "li"}, found: 1, atMost: 300},
		{words: []string{"customer", "zoe"}, found: 1, atMost: 300},
		{words: []string{"customer", "nobody"}, atMost: 300},
		{words: []string{"customer", "010999"}, found: 1, atMost: 300},
		{words: []string{"customer", "0109"}, found: 10, more: true, atMost: 700},
		{words: []string{"customer"}, found: 10, more: true, atMost: 400},
		{words: []string{"om"}, more: true, atMost: 3 * maxExaminedProfiles}, // only inside words
	} {
		keys := s.keysReadBy(func() {
			found, more, err := s.FindProfiles(c.words, 10)
			require.NoError(t, err)
			require.Len(t, found, c.found, c.words)
			require.Equal(t, c.more, more, c.words)
		})
		require.LessOrEqual(t, keys, c.atMost, c.words)
	}
	for text, want := range map[string][]string{
		"customer.zoe":        {"customer.zoe"},
		"customer.zoe.erased": {"customer.zoe.erased"},
		"r.010999":            {"customer.010999"},
		"000007":              {"customer.000007"},
		"nobody":              nil,
	} {
		keys := s.keysReadBy(func() { require.Equal(t, want, listedKeys(s.list(logpb.ListQuery_USERS, 50, text))) })
		require.Less(t, keys, 3*scannedChunks*listChunk, text)
	}
	require.Equal(t, []string{"customer.li"}, listedKeys(s.list(logpb.ListQuery_USERS, 50, "li")), "too short to look up")
	require.Len(t, s.list(logpb.ListQuery_USERS, 30, ".0109"), 100, "in several pages")
}

func TestTheIndexIsNotAskedForWordsThatItHoldsDecomposed(t *testing.T) {
	s, _ := newCrowd(t, 0)
	for text, want := range map[string]bool{"kim": true, "김철수": false, "やまだ": false} {
		_, isAnswered, err := s.usersContaining([]string{text})
		require.NoError(t, err)
		require.Equal(t, want, isAnswered, text)
	}
}

func TestTwoCommonWordsFindTheUserWithBoth(t *testing.T) {
	s, _ := newCrowd(t, 0)
	users := []string{"smith.john"}
	for i := range maxExaminedProfiles + 100 {
		users = append(users, fmt.Sprint("john.", i), fmt.Sprint(i, ".smith"))
	}
	s.registerAll(users...)
	found, more, err := s.FindProfiles([]string{"john", "smith"}, 10)
	require.NoError(t, err)
	require.False(t, more)
	require.Len(t, found, 1)
	require.Equal(t, "smith.john", found[0].GetUser())
}

func TestDirectoryNamesOwnersWithoutReadingAllMembers(t *testing.T) {
	for _, version := range []uint32{versionRooms, Version} {
		s, users := newCrowd(t, 0)
		s.version, s.meta.Version = version, version
		for i := range 4 * maxOwnerKeys {
			users = append(users, fmt.Sprintf("a%04d", i))
		}
		conv := s.crowdedRoom("az", users)
		check := func(want ...string) int {
			return s.keysReadBy(func() {
				page, err := s.Rooms(&logpb.RoomsQuery{Scope: logpb.RoomsQuery_ALL, Limit: 10})
				require.NoError(t, err)
				require.Equal(t, want, page.GetRooms()[0].GetOwners())
			})
		}
		if keys := check("az"); version >= versionDecisions { // before, nothing else names the creator
			s.do(role(conv, "az", event.RoleOwner, "a0001", "a1900", "a1901"))
			s.do(role(conv, "az", event.RoleMember, "a1901"))
			require.Less(t, max(keys, check("a0001", "a1900", "az")), 2*maxOwnerKeys)
		}
	}
}

func TestSearchOfTooManyRoomsFindsTheBeginningsOfNames(t *testing.T) {
	s, _ := newCrowd(t, 0)
	for _, name := range []string{"a tea", "b", "c tea", "d", "e", "f", "Tea", "tea room", "u tea", "v"} {
		s.publicRoom(name, "a0")
	}
	require.NoError(t, s.Flush()) // which drops the overwritten keys
	for _, c := range []struct {
		text                  string
		maxKeys, found, reads int
		isCutShort            bool
	}{
		{text: "#tea", maxKeys: 2, found: 3, reads: 5, isCutShort: true},
		{text: "tea", maxKeys: 7, found: 4, reads: 9, isCutShort: true},
		{text: "tea", maxKeys: 9, found: 5, reads: 10, isCutShort: true},
		{text: "tea", maxKeys: 10, found: 5, reads: 10},
		{text: "", maxKeys: 2, found: 10, reads: 10},
	} {
		found := 0
		reads := s.keysReadBy(func() {
			isCutShort, err := s.searchDirectory(&logpb.RoomsQuery{Text: c.text}, c.maxKeys, func([]byte) (bool, error) {
				found++
				return true, nil
			})
			require.NoError(t, err)
			require.Equal(t, c.isCutShort, isCutShort, c)
		})
		require.Equal(t, c.found, found, c)
		require.LessOrEqual(t, reads, c.reads, c)
	}
}

// BenchmarkCrowd reads a shard with 100,000 users, who are all in one room.
func BenchmarkCrowd(b *testing.B) {
	s, users := newCrowd(b, 100_000)
	s.crowdedRoom("az", users)
	require.NoError(b, s.Flush())
	for _, words := range [][]string{{"099999"}, {"customer"}, {"customer", "nobody"}, {"om"}} {
		b.Run(fmt.Sprint("find", words), func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				_, _, err := s.FindProfiles(words, 20)
				require.NoError(b, err)
			}
		})
	}
	b.Run("owners", func(b *testing.B) {
		b.ReportAllocs()
		for b.Loop() {
			_, err := s.Rooms(&logpb.RoomsQuery{Scope: logpb.RoomsQuery_ALL, Limit: 50})
			require.NoError(b, err)
		}
	})
}
