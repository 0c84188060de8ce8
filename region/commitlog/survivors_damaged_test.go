package commitlog

import (
	"bytes"
	"log/slog"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/damagetest"
	"github.com/parley-chat/parley/region/commitlog/state"
)

func TestRecoveryPrefersAnIntactCopy(t *testing.T) {
	t.Parallel()
	v := newOnlyVoter(t)
	v.stop("n1")
	behind, ahead := t.TempDir(), filepath.Join(v.dir, "n1")
	require.NoError(t, os.CopyFS(behind, os.DirFS(ahead)))
	older := v.said[len(v.said)-1]
	v.start("n1")
	v.say(3)
	v.stop("n1")
	newer := v.said[len(v.said)-1]

	table := func(t *testing.T, dir string) { damagetest.FlipBit.InTable(t, dir+"/state/*.sst", needle) }
	entry := func(t *testing.T, dir string) { damagetest.FlipBit.AtText(t, dir+"/raft/*.wal", needle) }
	noState := func(t *testing.T, dir string) { require.NoError(t, os.RemoveAll(dir+"/state")) }
	neededEntry := func(t *testing.T, dir string) {
		noState(t, dir)
		require.NoError(t, os.CopyFS(dir+"/state", os.DirFS(behind+"/shard-0/state")))
		damagetest.FlipBit.AtText(t, dir+"/raft/*.wal", v.said[len(v.said)-2])
	}
	for name, c := range map[string]struct {
		damage    func(t *testing.T, dir string) // of the recovering voter's copy, which is ahead
		survivors []string
		want      string
		isAlarmed bool
	}{
		"one that is as complete":      {table, []string{behind, ahead}, newer, false},
		"to a damaged table":           {table, []string{behind}, older, false},
		"or one that can be salvaged":  {entry, []string{behind}, newer, false},
		"to a log without a state":     {noState, []string{behind}, older, false},
		"or else serves around damage": {table, nil, newer, true},
		"to one that lacks an entry":   {neededEntry, []string{ahead}, newer, false},
	} {
		t.Run(name, func(t *testing.T) {
			cfg := v.config("n1")
			cfg.Dir = t.TempDir()
			require.NoError(t, os.CopyFS(cfg.Dir, os.DirFS(ahead)))
			require.NoError(t, makeDir(filepath.Join(cfg.Dir, survivorsDir)))
			for _, dir := range c.survivors {
				require.NoError(t, os.CopyFS(filepath.Join(cfg.Dir, survivorsDir, filepath.Base(dir)), os.DirFS(dir)))
			}
			c.damage(t, filepath.Join(cfg.Dir, "shard-0"))

			var logged bytes.Buffer
			recovering := cfg
			recovering.Logger = slog.New(slog.NewTextHandler(&logged, nil))
			require.NoError(t, Recover(t.Context(), recovering, nil, nil))
			if c.want == older {
				require.Contains(t, logged.String(), "may have entries that the recovery lacks")
				damagetest.Glob(t, filepath.Join(cfg.Dir, "damaged-*", "shard-0", "raft", "*.wal"))
				require.Len(t, MovedAside(cfg.Dir), 1)
			} else {
				require.NotContains(t, logged.String(), "may have entries")
			}

			l, err := Open(t.Context(), cfg)
			require.NoError(t, err)
			defer func() { require.NoError(t, l.Close()) }()
			require.NoError(t, l.WaitLeadership(t.Context()))
			events, _, err := shardOf(t, l, v.conv).Page(v.conv, state.Query{Limit: 1})
			require.NoError(t, err)
			require.Equal(t, c.want, events[0].Text)
			require.Equal(t, c.isAlarmed, l.Damage() != nil)
			require.Equal(t, c.isAlarmed, readCopy(l.Shard(0)) != nil)
		})
	}
}
