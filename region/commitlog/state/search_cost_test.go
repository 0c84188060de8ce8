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
	counter := &keyCounter{Reader: s.r}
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

func TestDirectoryNamesOwnersWithoutReadingAllMembers(t *testing.T) {
	for _, version := range []uint32{VersionRooms, Version} {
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
		if keys := check("az"); version >= VersionDecisions { // before, nothing else names the creator
			s.do(role(conv, "az", event.RoleOwner, "a0001", "a1900", "a1901"))
			s.do(role(conv, "az", event.RoleMember, "a1901"))
			require.Less(t, max(keys, check("a0001", "a1900", "az")), 2*maxOwnerKeys)
		}
	}
}
