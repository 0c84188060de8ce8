package gossip

import (
	"context"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/clock/clocktest"
)

// A node that restarts after all nodes in its Config.Join were replaced finds the others.
func TestNodeFindsItsRegionAfterAllOthersWereReplaced(t *testing.T) {
	t.Parallel()
	a := start(t, member("a"))
	cfg := member("b", a)
	cfg.AddressFile = filepath.Join(t.TempDir(), "data", "nodes.json")
	b := start(t, cfg)
	c := start(t, member("c", b))
	sees(t, b, "a", "b", "c")
	sees(t, c, "a", "b", "c")
	a.Leave(t.Context())
	sees(t, b, "b", "c")
	require.Eventually(t, func() bool {
		return openAddressBook(cfg.AddressFile, cfg.Logger).nameOf(c.Addr()) == "c"
	}, time.Minute, time.Millisecond)
	b.Close()
	sees(t, c, "c")

	b = start(t, cfg)
	sees(t, b, "b", "c")
	sees(t, c, "b", "c")
}

func TestGossipWorksAndClosesWhileSavingAddressesHangs(t *testing.T) {
	t.Parallel()
	cfg := member("a")
	cfg.AddressFile = "never-written.json"
	a := start(t, cfg)
	hanging := make(chan struct{}, 2) // for this save and one that waits
	a.addresses.mu.Lock()
	a.addresses.writeFile = func(string, []byte, fs.FileMode) error {
		hanging <- struct{}{}
		<-t.Context().Done()
		return nil
	}
	a.addresses.mu.Unlock()

	b := start(t, member("b", a))
	require.Eventually(t, func() bool { return len(hanging) > 0 }, time.Minute, time.Millisecond)
	c := start(t, member("c", a))
	sees(t, a, "a", "b", "c")

	ended, cancel := context.WithCancel(t.Context())
	cancel()
	a.Leave(ended)
	require.Equal(t, []string{b.Addr(), c.Addr()}, a.addresses.missing(nil))
}

func TestWaitForAHungSaveEndsAtTheDeadlineOrTheTimeout(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		b := openAddressBook("", slog.New(slog.DiscardHandler))
		for _, limit := range []time.Duration{time.Second, time.Hour} {
			start := time.Now()
			ctx, cancel := context.WithTimeout(t.Context(), limit)
			b.waitForLastSave(ctx)
			cancel()
			require.Equal(t, min(limit, lastSaveTimeout), time.Since(start))
		}
	})
}

func TestAddressesOfLostNodesAreKeptForAMonth(t *testing.T) {
	file := filepath.Join(t.TempDir(), "nodes.json")
	start := time.Unix(1_770_000_000, 0)
	b := openAddressBook(file, slog.New(slog.DiscardHandler))
	b.update(map[string]string{"a": "10.0.0.1:7947", "b": "10.0.0.2:7947"}, start)
	b.update(map[string]string{"b": "10.0.0.3:7947"}, start.Add(time.Hour))
	b.save()

	b = openAddressBook(file, slog.New(slog.DiscardHandler))
	require.Equal(t, []string{"10.0.0.1:7947"}, b.missing([]Node{{Name: "b"}}))
	require.Equal(t, []string{"10.0.0.1:7947", "10.0.0.3:7947"}, b.missing(nil))
	b.update(map[string]string{"b": "10.0.0.3:7947"}, start.Add(time.Hour+keepAddress))
	b.save()
	require.Equal(t, []string{"10.0.0.3:7947"}, openAddressBook(file, slog.New(slog.DiscardHandler)).missing(nil), "b has never left")

	for _, damaged := range []string{"null", "{", `{"a":`} {
		require.NoError(t, os.WriteFile(file, []byte(damaged), 0o600))
		b = openAddressBook(file, slog.New(slog.DiscardHandler))
		require.Empty(t, b.missing(nil))
		b.update(map[string]string{"a": "10.0.0.1:7947"}, start)
		require.Len(t, b.missing(nil), 1)
	}
}
