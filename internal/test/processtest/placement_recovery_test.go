package processtest

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/test/slowtest"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/event"
)

// Five voters have four shards, and none has all of them. The region first loses the three voters of shard 0, and is
// recovered from the other two and a backup. Then it loses all five, and is recovered from a scheduled backup.
func TestPlacementRecoversFromSurvivorsAndFromABackup(t *testing.T) {
	slowtest.Mark(t, "check-placement")
	all := []int{0, 1, 2, 3, 4}
	r := newPlacedRegion(t, 4)
	r.configure(build(t), all, placedReplicas)
	r.start(all...)
	shards := r.awaitBalance(all...)
	c := r.gather(r.connect("ann", "", 0), r.connect("ben", "", 1), r.connect("cem", "", 2))
	c.postHeirlooms()
	manual := filepath.Join(r.dir, "manual")
	require.Empty(t, parley(t, "admin", "backup", "--admin", r.admin(4), "--out", manual).Failure())
	for _, room := range c.rooms {
		c.people[0].say(room, "after the backup")
	}
	for _, p := range c.people {
		p.Close()
	}
	r.awaitReplication()

	var lost, survivors []int
	for _, i := range all {
		r.kill(i)
		if shards[:1].Contains(placedName(i)) {
			lost = append(lost, i)
		} else {
			survivors = append(survivors, i)
		}
	}
	r.erase(lost...)
	first, second := survivors[0], survivors[1]
	copied := filepath.Join(r.dataDir(first), "survivors", placedName(second))
	require.NoError(t, os.CopyFS(copied, os.DirFS(r.dataDir(second))))
	refusal, err := run(t, build(t), "serve", "--config", r.config(first), "--recover",
		"--backup", manual).CombinedOutput()
	require.Error(t, err)
	require.Contains(t, string(refusal), "no data from "+strings.Join(nodeNames(lost), ", "))
	refusal, err = run(t, build(t), "serve", "--config", r.config(first), "--recover",
		"--lost-voters", strings.Join(nodeNames(lost), ",")).CombinedOutput()
	require.Error(t, err)
	require.Contains(t, string(refusal), "no copy of shards [0")

	want := make([][]string, r.shards)
	for n := range want {
		want[n] = []string{heirloom(n)}
		if shard := shards[n : n+1]; shard.Contains(placedName(first)) || shard.Contains(placedName(second)) {
			want[n] = append(want[n], "after the backup")
		}
	}
	r.recover(first, manual, all, lost)
	r.requireMessages(c, want)
	require.NoDirExists(t, filepath.Dir(copied))
	void, err := filepath.Glob(filepath.Join(r.dataDir(second), "void-*"))
	require.NoError(t, err)
	require.Len(t, void, 1)

	scheduled := t.TempDir()
	r.stop(all...)
	r.addSettings(fmt.Sprintf("backup: { to: %s }", scheduled), all...)
	r.start(all...)
	until(t, func() string {
		found, err := filepath.Glob(filepath.Join(scheduled, "*Z", commitlog.BackupFile))
		if err != nil || len(found) == 0 {
			return "there is no scheduled backup"
		}
		return ""
	})
	r.stop(all...)
	r.erase(all...)
	refusal, err = run(t, build(t), "serve", "--config", r.config(4), "--recover",
		"--backup", scheduled).CombinedOutput()
	require.Error(t, err)
	require.Contains(t, string(refusal), "no data from "+strings.Join(nodeNames(all[:4]), ", "))
	r.recover(4, scheduled, all, all[:4])
	r.requireMessages(c, want)
}

// awaitReplication waits until no voter is behind.
func (r *placedRegion) awaitReplication() {
	r.t.Helper()
	until(r.t, func() string {
		s, err := adminAt(r.admin(0)).Status(r.t.Context())
		require.NoError(r.t, err)
		for _, shard := range s.Shards {
			for _, v := range shard.Voters {
				if v.Behind == nil || *v.Behind > 0 {
					return fmt.Sprintf("%s is behind in shard %d", v.Name, shard.Number)
				}
			}
		}
		return ""
	})
}

// erase deletes the data of stopped nodes.
func (r *placedRegion) erase(nodes ...int) {
	r.t.Helper()
	for _, i := range nodes {
		require.NoError(r.t, os.RemoveAll(r.dataDir(i)))
	}
}

// addSettings adds a line to the configuration of some nodes, until the next call of configure.
func (r *placedRegion) addSettings(line string, nodes ...int) {
	r.t.Helper()
	for _, i := range nodes {
		config, err := os.ReadFile(r.config(i))
		require.NoError(r.t, err)
		require.NoError(r.t, os.WriteFile(r.config(i), fmt.Appendln(config, line), 0o600))
	}
}

// recover recovers the region on one node, starts the other voters, and waits until the shards are spread again.
func (r *placedRegion) recover(node int, backup string, voters, lost []int) {
	r.t.Helper()
	r.configure(build(r.t), voters, placedReplicas)
	r.addSettings(fmt.Sprintf("recover: { node: %s, backup: %s, lost_voters: [%s] }",
		placedName(node), backup, strings.Join(nodeNames(lost), ", ")), node)
	r.start(node)
	r.start(slices.DeleteFunc(slices.Clone(voters), func(i int) bool { return i == node })...)
	r.awaitBalance(voters...)
	r.configure(build(r.t), voters, placedReplicas)
}

// requireMessages checks the messages in each of a crowd's rooms, and that a search finds the heirlooms.
func (r *placedRegion) requireMessages(c *crowd, want [][]string) {
	r.t.Helper()
	ann := r.connect("ann", "", 0)
	defer ann.Close()
	for n, room := range c.rooms {
		page, err := answered(r.t.Context(), ann, wire.History{Conv: room, Limit: 10}, ann.History)
		require.NoError(r.t, err)
		var texts []string
		for _, e := range page.Events {
			if e.Kind == event.KindMessage {
				texts = append(texts, e.Text)
			}
		}
		require.ElementsMatch(r.t, want[n], texts, "shard %d", n)
	}
	(&crowd{people: []*testUser{ann}, rooms: c.rooms}).findHeirlooms(r.t)
}
