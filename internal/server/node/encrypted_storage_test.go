package node

import (
	"bytes"
	"encoding/base64"
	"io"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/test/keyringtest"
	"github.com/parley-chat/parley/internal/test/slowtest"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/keyring"
)

// isStoredWith reports whether all files and shards in some directories have a key of keyringtest, and there are any.
func isStoredWith(key byte, dirs ...string) bool {
	for _, dir := range dirs {
		found, stored := 0, os.DirFS(dir)
		err := fs.WalkDir(stored, ".", func(name string, entry fs.DirEntry, err error) error {
			isPlain := slices.Contains([]string{"backup.json", "log"}, filepath.Base(name)) ||
				strings.Contains(name, "/lists/") || strings.HasPrefix(name, "claims/")
			if err != nil || entry.IsDir() || isPlain {
				return err
			}
			data, err := fs.ReadFile(stored, name)
			if len(data) == 0 {
				return err
			}
			if got, _ := keyring.StreamKey(data); got != keyringtest.ID(key) {
				return fs.ErrInvalid
			}
			found++
			return nil
		})
		if err != nil || found == 0 {
			return false
		}
	}
	return true
}

func TestFilesAndBackupsAreMigratedRotatedAndRecovered(t *testing.T) {
	slowtest.Mark(t, "check-backup")
	ctx, cfg, manual := t.Context(), testConfig(t), filepath.Join(t.TempDir(), "manual")
	cfg.Files.To, cfg.Backup.To = t.TempDir(), t.TempDir()
	content := strings.Repeat("the merger is off ", 10_000)
	// run starts a node with some keys, and calls use unless that fails.
	run := func(cfg config.Config, keys []byte, use func(*Node)) error {
		var lines []byte
		for _, key := range keys {
			lines = append(base64.StdEncoding.AppendEncode(lines, bytes.Repeat([]byte{key}, 32)), '\n')
		}
		if len(keys) > 0 {
			cfg.Encryption.KeyFile = filepath.Join(t.TempDir(), "keys")
			require.NoError(t, os.WriteFile(cfg.Encryption.KeyFile, lines, 0o600))
		}
		n, err := New(ctx, &cfg, quiet)
		if err != nil {
			return err
		}
		defer func() { require.NoError(t, n.Close()) }()
		n.recovery, err = planRecovery(Recovery{}, &cfg, quiet.Logger)
		require.NoError(t, err)
		if err = n.Start(ctx); err == nil {
			use(n)
		}
		return err
	}
	await := func(key byte) {
		require.Eventually(t, func() bool { return isStoredWith(key, cfg.Files.To, cfg.Backup.To) },
			2*time.Minute, 100*time.Millisecond)
	}
	var path string
	requireRange := func(n *Node) {
		url := "http://" + n.listeners.Edge.Addr().String() + path
		request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, http.NoBody)
		require.NoError(t, err)
		request.Header.Set("Range", "bytes=65530-65549")
		response, err := http.DefaultClient.Do(request)
		require.NoError(t, err)
		defer response.Body.Close()
		got, err := io.ReadAll(response.Body)
		require.NoError(t, err)
		require.Equal(t, content[65530:65550], string(got))
	}

	var file string
	withoutBackups := *cfg
	withoutBackups.Backup.To = ""
	require.NoError(t, run(withoutBackups, nil, func(n *Node) {
		token, err := auth.Issue(auth.Key{Secret: bytes.Repeat([]byte("s"), 32)}, "ann", "", time.Now().Add(time.Hour))
		require.NoError(t, err)
		urls := []string{"http://" + n.listeners.Edge.Addr().String()}
		ann, err := client.New(client.Config{URLs: urls, Token: client.StaticToken(token)})
		require.NoError(t, err)
		defer ann.Close()
		room, err := ann.Create(ctx, wire.Create{Kind: event.ConvRoom, Name: "plans"})
		require.NoError(t, err)
		file, err = ann.Upload(ctx, event.File{Name: "plan.txt", Size: int64(len(content))}, strings.NewReader(content))
		require.NoError(t, err)
		_, err = ann.Send(ctx, wire.Send{Conv: room.ID, Kind: event.KindMessage, Text: "Look", Files: []string{file}})
		require.NoError(t, err)
		path, _, err = n.files.SharedPath(ctx, file)
		require.NoError(t, err)
	}))
	require.NoError(t, run(*cfg, nil, func(*Node) {
		require.Eventually(t, func() bool {
			lists, _ := fs.Glob(os.DirFS(cfg.Backup.To), "*.files/lists/*")
			return len(lists) > 0
		}, time.Minute, 100*time.Millisecond)
	}))
	require.NoError(t, run(*cfg, []byte{1}, func(n *Node) {
		await(1)
		requireRange(n)
		_, err := (&admin.Client{URL: "http://" + n.listeners.Admin.Addr().String()}).Backup(ctx, manual, "")
		require.NoError(t, err)
		require.True(t, isStoredWith(1, manual))
	}))
	require.ErrorContains(t, run(*cfg, []byte{3}, func(*Node) {}), keyringtest.ID(1).String())
	require.NoError(t, run(*cfg, []byte{2, 1}, func(*Node) { await(2) }))

	// The log in this backup names key 2, which is retired before the backup is restored.
	later := *cfg
	later.Backup.To = t.TempDir()
	for _, keys := range [][]byte{{2, 1}, {4, 2, 1}} {
		require.NoError(t, run(later, keys, func(*Node) {
			require.Eventually(t, func() bool {
				lists, _ := fs.Glob(os.DirFS(later.Backup.To), "*.files/lists/*")
				return len(lists) > 0 && isStoredWith(keys[0], later.Backup.To)
			}, 2*time.Minute, 100*time.Millisecond)
		}))
	}

	for backup, key := range map[string]byte{manual: 1, cfg.Backup.To: 2, later.Backup.To: 4} {
		lost := withoutBackups
		lost.DataDir, lost.Files.To = t.TempDir(), t.TempDir()
		lost.Recover.Node, lost.Recover.Backup = cfg.Node, backup
		require.ErrorIs(t, run(lost, []byte{3}, func(*Node) {}), keyring.ErrMissingKey)
		left, err := os.ReadDir(lost.DataDir)
		require.NoError(t, err)
		require.Len(t, left, 1)
		require.Equal(t, admin.OwnCredentialFile, left[0].Name(), "which each start replaces")
		require.NoError(t, run(lost, []byte{key}, func(n *Node) {
			path, _, err = n.files.SharedPath(ctx, file)
			require.NoError(t, err)
			requireRange(n)
			require.True(t, isStoredWith(key, filepath.Join(lost.Files.To, "files")))
		}))
	}
}
