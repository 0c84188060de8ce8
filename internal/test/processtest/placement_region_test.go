package processtest

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/test/purgetest"
	"github.com/parley-chat/parley/internal/tools/localnode/spread"
	"github.com/parley-chat/parley/region/event"
)

// placedReplicas is log.replicas in a placedRegion.
const placedReplicas = 3

// placedRegion is us-east with up to nine parley serve processes, over which its shards are spread.
type placedRegion struct {
	*serveProcesses

	shards int
}

// newPlacedRegion returns a region whose nodes are neither configured nor running.
func newPlacedRegion(t *testing.T, shards int) *placedRegion {
	t.Helper()
	r := &placedRegion{serveProcesses: newProcesses(t), shards: shards}
	t.Cleanup(func() {
		for i, log := range r.logs {
			if t.Failed() && log != nil {
				t.Logf("%s logged:\n%s", placedName(i), log)
			}
		}
	})
	return r
}

func placedName(node int) string { return fmt.Sprint("us-east-", node+1) }

func nodeNames(nodes []int) (all []string) {
	for _, i := range nodes {
		all = append(all, placedName(i))
	}
	return all
}

func (r *placedRegion) dataDir(node int) string { return filepath.Join(r.dir, placedName(node)) }

// configure sets the binary, log.voters and log.replicas of all nodes for their next start. With 0 replicas, it omits
// the setting, which the oldest releases reject.
func (r *placedRegion) configure(program string, voters []int, replicas int) {
	r.t.Helper()
	log := fmt.Sprintf("voters: [%s], shards: %d", strings.Join(nodeNames(voters), ", "), r.shards)
	if replicas > 0 {
		log += fmt.Sprint(", replicas: ", replicas)
	}
	var seeds []string
	for i := range r.nodes {
		seeds = append(seeds, fmt.Sprint("127.0.0.1:", r.port+3000+i))
	}
	for i := range r.nodes {
		r.configureNode(i, program, fmt.Sprintf(`
region: us-east
node: %s
data_dir: %s
gossip: { listen: %q, join: [%s] }
log: { %s }`, placedName(i), r.dataDir(i), seeds[i], strings.Join(slices.Delete(quoted(seeds), i, i+1), ", "), log))
	}
}

// awaitTable waits until a node knows the placement table.
func (r *placedRegion) awaitTable(node int) {
	r.t.Helper()
	until(r.t, func() string {
		if s, err := adminAt(r.admin(node)).Status(r.t.Context()); s.Placement == nil {
			return fmt.Sprint("the status has no placement: ", err)
		}
		return ""
	})
}

// changeVoters runs parley admin voters for each of some nodes, with flags that end in --add or --remove.
func (r *placedRegion) changeVoters(flags string, nodes ...int) {
	r.t.Helper()
	for _, i := range nodes {
		done := parley(r.t, strings.Fields(fmt.Sprintf("admin voters --admin %s %s %s", r.admin(i), flags, placedName(i)))...)
		require.Zero(r.t, done.Code, done.Errors)
	}
}

// awaitBalance waits until replicas and leaders are spread evenly over these voters, and returns the shards.
func (r *placedRegion) awaitBalance(voters ...int) (shards admin.Voters) {
	r.t.Helper()
	require.EventuallyWithT(r.t, func(t *assert.CollectT) {
		var err error
		shards, err = adminAt(r.admin(voters[0])).Voters(r.t.Context(), admin.VotersChange{})
		require.NoError(t, err)
		require.NoError(t, spread.CheckReplicas(shards, nodeNames(voters), placedReplicas))
		require.NoError(t, spread.CheckLeaders(shards, nodeNames(voters)))
	}, 3*patience, 200*time.Millisecond)
	return shards
}

// awaitLeaders waits until all shards but the lost ones have a leader, according to a node's status.
func (r *placedRegion) awaitLeaders(node int, lost []int) {
	r.t.Helper()
	until(r.t, func() string {
		s, err := adminAt(r.admin(node)).Status(r.t.Context())
		require.NoError(r.t, err)
		require.Len(r.t, s.Shards, r.shards)
		for _, shard := range s.Shards {
			if (shard.Leader == "") != slices.Contains(lost, shard.Number) {
				return fmt.Sprintf("shard %d has the leader %q, and the lost shards are %v", shard.Number, shard.Leader, lost)
			}
		}
		return ""
	})
}

// userIn returns a user name that starts with prefix and belongs to a shard.
func (r *placedRegion) userIn(shard int, prefix string) string {
	for n := 0; ; n++ {
		if name := fmt.Sprint(prefix, "-", n); event.UserShard(name, r.shards) == shard {
			return name
		}
	}
}

// gather creates a room in each shard, in the order of the shards, with all of at least three people as members.
func (r *placedRegion) gather(people ...*testUser) *crowd {
	r.t.Helper()
	c := &crowd{people: people, sent: make(map[event.Conv]map[event.ID]string)}
	var members []string
	for _, p := range people {
		members = append(members, p.name)
	}
	for n := 0; len(c.rooms) < r.shards; n++ {
		key, owner := strconv.Itoa(n), people[len(c.rooms)%len(people)]
		if event.KeyedRoom(owner.name, key).Shard(r.shards) != len(c.rooms) {
			continue
		}
		room, err := owner.Create(r.t.Context(), wire.Create{Kind: event.ConvRoom, Key: key, Members: members})
		require.NoError(r.t, err)
		for _, p := range people {
			p.waitFor(room.ID, 1)
		}
		c.rooms, c.in = append(c.rooms, room.ID), append(c.in, people)
		c.sent[room.ID] = make(map[event.ID]string)
	}
	return c
}

// talkDuring makes everyone write in all rooms while something happens. It returns when all messages are acknowledged.
func (c *crowd) talkDuring(happen func()) {
	happened := make(chan struct{})
	var talking sync.WaitGroup
	talking.Go(func() {
		c.talk(func(int, int) bool {
			select {
			case <-happened:
				return true
			case <-time.After(time.Duration(len(c.rooms)) * 100 * time.Millisecond): // ten messages per user and second
				return false
			}
		})
	})
	defer talking.Wait()
	defer close(happened)
	happen()
}

// heirloom returns the text of the first message in a shard's room.
func heirloom(shard int) string { return fmt.Sprintf("heirloom zzshard%dzz", shard) }

// postHeirlooms posts the first message in each room.
func (c *crowd) postHeirlooms() {
	for shard, room := range c.rooms {
		c.sent[room][c.people[0].say(room, heirloom(shard)).ID] = heirloom(shard)
	}
}

// findHeirlooms waits for a complete search result, which must have the first message of each room.
func (c *crowd) findHeirlooms(t *testing.T) {
	t.Helper()
	until(t, func() string {
		p := c.people[0]
		found, err := answered(t.Context(), p, wire.Search{Query: "heirloom", Limit: 20}, p.Search)
		if err != nil || found.Incomplete {
			return fmt.Sprintf("the search returned %+v, %v", found, err)
		}
		require.Len(t, found.Results, len(c.rooms))
		return ""
	})
}

// awaitDisks waits until each of some nodes has the directories and the heirlooms of its own shards, and of no others.
func (r *placedRegion) awaitDisks(shards admin.Voters, nodes ...int) {
	r.t.Helper()
	for _, i := range nodes {
		for number := range shards {
			isOwn := shards[number : number+1].Contains(placedName(i))
			until(r.t, func() string {
				dirs := findDirs(r.dataDir(i), fmt.Sprint("shard-", number))
				files := purgetest.Find(r.t, r.dataDir(i), fmt.Sprintf("zzshard%dzz", number))
				if len(dirs) > 0 != isOwn || len(files) > 0 != isOwn {
					return fmt.Sprintf("%s has %v and %v of shard %d, whose voters are %v",
						placedName(i), dirs, files, number, shards[number].Voters)
				}
				return ""
			})
		}
	}
}

// findDirs returns the directories with a name below root, at any depth.
func findDirs(root, name string) (dirs []string) {
	_ = fs.WalkDir(os.DirFS(root), ".", func(path string, entry fs.DirEntry, err error) error {
		if err == nil && entry.IsDir() && entry.Name() == name { // an error is a directory that has just been deleted
			dirs = append(dirs, path)
		}
		return nil
	})
	return dirs
}
