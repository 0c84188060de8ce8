package scenarios

import (
	"context"
	"flag"
	"fmt"
	"io/fs"
	"maps"
	"math/rand/v2"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/test/regiontest"
	"github.com/parley-chat/parley/internal/test/slowtest"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/region/accounts"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/shard"
)

var largeUsers = flag.Int("users", 20_000, "how many users TestLargeRegion has")

const (
	// usersPerRoom is the number of members of each room, and of users for each room.
	usersPerRoom = 5
	// pendingCommands is how many commands the loader has in flight.
	pendingCommands = 2_000
	// queryRuns is how often each query is timed.
	queryRuns = 10
	// idleTime is for how long an idle region is observed.
	idleTime = 15 * time.Second
)

// largeRegion is a region with many users and rooms. It is the only thing that runs in the process, so the CPU time and
// memory of the process are its own.
type largeRegion struct {
	*worldtest.Region

	t     *testing.T
	users int
}

// TestLargeRegion prints what a region with many users costs, and checks that its users and rooms can still be found.
func TestLargeRegion(t *testing.T) {
	slowtest.Mark(t, "check-scale")
	isLinked := false
	w := worldtest.New(t, worldtest.Config{
		Regions:      []string{"aa", "bb"},
		Shards:       config.Defaults().Log.Shards,
		SegmentBytes: 16 << 20,
		Configure: func(c *config.Config) {
			if c.Users.Directory = "all"; !isLinked {
				c.Links = nil
			}
		},
	})
	r, added := &largeRegion{Region: w.Region("aa"), t: t, users: *largeUsers}, w.Region("bb")
	added.Destroy()
	r.measure("load", r.load)
	r.measure("finish background work", r.settle)
	r.logSize("loaded", r.Region)
	r.measure("stop", r.Stop)
	r.measure("start", r.Start)
	r.settle()
	r.measure("idle", func() { <-time.After(idleTime) })
	r.logSize("restarted", r.Region)
	r.measureQueries()
	isLinked = true
	r.Restart()
	r.measure("add a region", func() {
		added.Start()
		r.waitUntil(func() bool { return r.isCopiedTo(added) && w.CheckLinks(t.Context()) == nil })
	})
	r.logSize("added", added)
}

// person returns the username and display name of a user. The most common first name has 3% of the users, and the most
// common last name 0.7%.
func person(number int) (user, name string) {
	random := rand.New(rand.NewPCG(uint64(number), 1))
	first, last := randomWord(random, 1_000), randomWord(random, 20_000)
	return fmt.Sprint(first, ".", last, number), first + " " + last
}

// randomWord returns one of some words with six letters. Those with low numbers are the most common.
func randomWord(random *rand.Rand, choices int) string {
	const consonants, vowels = "bdfghklmnprstvz", "aeiou"
	x := random.Float64()
	var word []byte
	for n := (1 + int(x*x*float64(choices))) * 7919; len(word) < 6; n /= len(consonants) * len(vowels) {
		word = append(word, consonants[n%len(consonants)], vowels[n/len(consonants)%len(vowels)])
	}
	return string(word)
}

func roomName(number int) string {
	return fmt.Sprint(randomWord(rand.New(rand.NewPCG(uint64(number), 2)), 20_000), " project ", number)
}

// load writes the users, who all join a default room, and the other rooms, half of which are public.
func (r *largeRegion) load() {
	shards, ctx := shard.Set(r.Node().Region().Shards()), r.t.Context()
	slots := make(chan struct{}, pendingCommands)
	var pending sync.WaitGroup
	write := func(sh shard.Shard, commands ...*logpb.Command) {
		slots <- struct{}{}
		pending.Go(func() {
			for _, command := range commands {
				_, err := sh.Execute(ctx, command)
				assert.NoError(r.t, err)
			}
			<-slots
		})
	}
	zoe := r.SignIn("zoe")
	general := zoe.CreateRoom("all hands")
	zoe.Close()
	opening := &logpb.ConversationChange{Conv: general[:], By: "zoe", Settings: []string{event.SettingPublic}}
	regiontest.Execute(r.t, shards.Of(general), &logpb.Command{ConfigureRoom: opening})
	require.NoError(r.t, r.Node().Region().Rooms.Administer(ctx, general, event.SettingDefault))
	var members []*logpb.Member
	names := make(map[string]string, r.users)
	for i := range r.users {
		user, name := person(i)
		names[user] = name
	}
	for i, user := range slices.Sorted(maps.Keys(names)) { // in order, they load faster
		profile := &logpb.Profile{User: user, Name: names[user], Words: accounts.ProfileWords(names[user], user)}
		home := &logpb.UserHome{User: user, Home: r.Name}
		write(shards.OfUser(user), &logpb.Command{PutProfile: profile}, &logpb.Command{RegisterUser: home})
		if members = append(members, &logpb.Member{User: user, Home: r.Name}); len(members) == usersPerRoom {
			number, conv := i/usersPerRoom, event.KeyedRoom(user, "room")
			room := &logpb.ConversationChange{Conv: conv[:], By: user, Kind: event.ConvRoom, Name: roomName(number)}
			if room.Members, members = members, nil; number%2 == 0 {
				room.Settings = []string{event.SettingPublic}
			}
			write(shards.Of(conv), &logpb.Command{CreateConversation: room})
		}
	}
	pending.Wait()
	require.False(r.t, r.t.Failed())
	r.waitUntil(func() bool {
		page, err := shards.Of(general).Rooms(ctx, &logpb.RoomsQuery{Conv: general[:]})
		require.NoError(r.t, err)
		return int(page.GetRooms()[0].GetMembers()) > r.users
	})
}

// waitUntil polls for as long as the test may run, which at full size is longer than a World's patience.
func (r *largeRegion) waitUntil(holds func() bool) {
	for !holds() {
		<-time.After(250 * time.Millisecond)
	}
}

// settle waits until the region uses less than a tenth of a core.
func (r *largeRegion) settle() {
	r.waitUntil(func() bool {
		before := r.cpuTime()
		<-time.After(time.Second)
		return r.cpuTime()-before < time.Second/10
	})
}

// isCopiedTo reports whether another region has reconciled all shards with this one. It must then find the last user.
func (r *largeRegion) isCopiedTo(other *worldtest.Region) bool {
	for _, sh := range other.Node().Region().Shards() {
		if position, err := sh.LinkPosition(r.t.Context(), r.Name); err != nil || position.GetOrigin() == "" {
			return false
		}
	}
	user, name := person(r.users - 1)
	found, _, err := other.Node().Region().Directory.FindProfiles(r.t.Context(), user, 1)
	require.NoError(r.t, err)
	require.Equal(r.t, name, found[0].GetName())
	return true
}

func (r *largeRegion) measureQueries() {
	t, zoe, operator := r.t, r.SignIn("zoe"), r.Admin()
	defer zoe.Close()
	user, name := person(r.users - 1)
	for _, c := range []struct{ label, text, want string }{
		{"a username", user, name}, {"a full name", name, name}, {"a first name", strings.Fields(name)[0], ""},
		{"two letters inside names", "ab", ""}, {"a common and an unknown word", name[:2] + " xyz", ""},
	} {
		r.measureQuery("find "+c.label, func(ctx context.Context) {
			found, err := zoe.Find(ctx, c.text, 8)
			require.NoError(t, err)
			if c.want != "" {
				assert.Equal(t, c.want, found[0].Name)
			}
		})
	}
	r.measureQuery("admin users, search", func(ctx context.Context) {
		page, err := operator.Users(ctx, admin.PageRequest{Query: user})
		require.NoError(t, err)
		assert.Equal(t, user, page.Users[0].User)
	})
	r.measureQuery("admin rooms, first page", func(ctx context.Context) {
		page, err := operator.Rooms(ctx, admin.PageRequest{})
		require.NoError(t, err)
		assert.Equal(t, []string{"zoe"}, page.Rooms[0].Owners)
	})
	r.measureQuery("admin rooms, search", func(ctx context.Context) {
		page, err := operator.Rooms(ctx, admin.PageRequest{Query: "xyz"})
		require.NoError(t, err)
		assert.Empty(t, page.Rooms)
	})
	r.measureQuery("rooms, search", func(ctx context.Context) {
		page, err := zoe.Rooms(ctx, wire.ListRooms{Query: roomName(1_234)})
		require.NoError(t, err)
		assert.True(t, slices.ContainsFunc(page.Rooms, func(x wire.Room) bool { return x.Name == roomName(1_234) }))
	})
}

func (r *largeRegion) cpuTime() time.Duration {
	var usage syscall.Rusage
	require.NoError(r.t, syscall.Getrusage(syscall.RUSAGE_SELF, &usage))
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}

// measure prints the duration and the CPU time of a step.
func (r *largeRegion) measure(label string, step func()) {
	start, before := time.Now(), r.cpuTime()
	step()
	r.t.Logf("%-40s %8.2f s, CPU %.2f s", label, time.Since(start).Seconds(), (r.cpuTime() - before).Seconds())
}

// measureQuery prints the average CPU time of a query, after a first run that fills the caches.
func (r *largeRegion) measureQuery(label string, query func(context.Context)) {
	query(r.t.Context())
	runtime.GC()
	before := r.cpuTime()
	for range queryRuns {
		query(r.t.Context())
	}
	r.t.Logf("%-40s CPU %.1f ms", label, (r.cpuTime()-before).Seconds()*1000/queryRuns)
}

// logSize prints the live heap of the process, and the size of a region's files.
func (r *largeRegion) logSize(label string, of *worldtest.Region) {
	var memory runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&memory)
	var size int64
	require.NoError(r.t, filepath.WalkDir(of.Dir(), func(_ string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if info, err := entry.Info(); err == nil { // or a compaction has just removed it
			size += info.Size()
		}
		return nil
	}))
	r.t.Logf("%-40s live heap %d MiB, peak %d MiB, files %d MiB", label, memory.HeapAlloc>>20, memory.Sys>>20, size>>20)
}
