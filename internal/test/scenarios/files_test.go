package scenarios

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// upload uploads a file, and returns its ID.
func (w *world) upload(u *worldtest.User, content string) string {
	w.t.Helper()
	id, err := u.Upload(w.ctx, event.File{Name: "plan.txt", Size: int64(len(content))}, strings.NewReader(content))
	require.NoError(w.t, err)
	return id
}

// sendFile uploads a file, and sends it with its content as the text.
func (s *site) sendFile(r *room, from, content string) (file string, message event.ID) {
	s.t.Helper()
	file = s.w.upload(s.user(from), content)
	return file, s.send(r, from, wire.Send{Text: content, Files: []string{file}}).ID
}

// requireFile checks what a user downloads at this region.
func (s *site) requireFile(r *room, user, file, want string) {
	s.t.Helper()
	body, err := s.user(user).Download(s.w.ctx, r.id, file)
	require.NoError(s.t, err)
	content, err := io.ReadAll(body)
	require.NoError(s.t, errors.Join(err, body.Close()))
	require.Equal(s.t, want, string(content))
}

// waitUntilStoredIn waits until exactly some folders have a file's content and description. aa/files has the files that
// aa keeps, and aa/copies those that it caches.
func (w *world) waitUntilStoredIn(file string, folders ...string) {
	w.t.Helper()
	root := filepath.Dir(w.aa.nodes.Dir())
	var want []string
	for _, folder := range folders {
		path := filepath.Join(root, filepath.Dir(folder), "files", filepath.Base(folder), file)
		want = append(want, path, path+".json")
	}
	w.WaitUntil(fmt.Sprint("the file is in ", folders), func(context.Context) error {
		found, err := filepath.Glob(filepath.Join(root, "*", "files", "*", file+"*"))
		found = slices.DeleteFunc(found, func(p string) bool { return filepath.Base(filepath.Dir(p)) == "unsent" })
		if !slices.Equal(found, want) {
			return fmt.Errorf("found %q", found)
		}
		return err
	})
}

// A file that is sent while the sender's region is cut off arrives later, and can then be opened in another region
// while the first one is cut off again. All regions remove it with its message, also those that were unreachable.
func TestFileCrossesACut(t *testing.T) {
	run(t, worldtest.Config{}, func(t *testing.T, w *world) {
		aa, bb, cc := w.aa, w.bb, w.cc
		tea := w.open("ann", "ben", "cid")
		w.Isolate("aa")
		file, message := aa.sendFile(tea, "ann", "north")
		w.Heal()
		require.Equal(t, "plan.txt", bb.user("ben").WaitFor(tea.id, "north").Files[0].Name)
		w.waitUntilStoredIn(file, "aa/files", "bb/copies", "cc/copies")

		w.Isolate("aa")
		bb.requireFile(tea, "ben", file, "north")
		aa.send(tea, "ann", wire.Send{Kind: event.KindDelete, Ref: message})
		w.Heal()
		w.waitUntilStoredIn(file)
		_, err := cc.user("cid").Download(w.ctx, tea.id, file)
		var refusal *client.FileError
		require.ErrorAs(t, err, &refusal)
		require.Equal(t, http.StatusNotFound, refusal.Status)

		// A region that joins a conversation later finds a forwarded file, which its home does not know there.
		file, message = aa.sendFile(tea, "ann", "west")
		bb.waitFor(tea)
		other := w.open("ben")
		original := wire.Original{Conv: tea.id, Ref: message}
		bb.send(other, "ben", wire.Send{Text: "west", Files: []string{file}, Forward: original})
		w.add(other, "ben", "cid")
		cc.requireFile(other, "cid", file, "west")

		roaming := bb.user("ann")
		require.Regexp(t, `^aa\.`, w.upload(roaming, "from elsewhere"), "the home region stores it")
		_, err = roaming.Upload(w.ctx, event.File{Name: "empty.txt"}, strings.NewReader(""))
		require.ErrorAs(t, err, &refusal)
		require.Equal(t, http.StatusBadRequest, refusal.Status, "the home region's refusal arrives as one: %v", err)
		require.Equal(t, "This file is empty.", refusal.Detail)
	})
}

// ann has left the room, so neither her standby nor her next home needs it.
func TestFileFollowsItsUserToTheStandbyAndTheNextHome(t *testing.T) {
	run(t, withStandby, func(t *testing.T, w *world) {
		aa, cc := w.aa, w.cc
		tea := w.open("cid", "ann")
		file, message := aa.sendFile(tea, "ann", "hello")
		aa.remove(tea, "ann", "ann")
		w.waitUntilStoredIn(file, "aa/files", "bb/files", "cc/copies")

		aa.rehome("ann", "bb")
		w.waitUntilStoredIn(file, "bb/files", "cc/copies")
		cc.requireFile(tea, "cid", file, "hello")
		cc.send(tea, "cid", wire.Send{Kind: event.KindDelete, Ref: message})
		w.waitUntilStoredIn(file)
	})
}

// The shard of amy's room is slow: it commits her forward after the region has dealt with the original's deletion.
func TestForwardThatCommitsAfterTheDeletionKeepsItsFile(t *testing.T) {
	worldtest.InVirtualTime(t, func(t *testing.T) {
		isSlow, resume := make(chan struct{}), make(chan struct{})
		w := newWorld(t, worldtest.Config{Regions: []string{"aa"}, ObserveCommand: func(_ string, c *logpb.Command) {
			if c.GetPostEvent().GetText() == "slow" {
				close(isSlow)
				<-resume
			}
		}})
		aa, tea, art := w.aa, w.open("ann", "amy"), w.open("amy", "abe")
		for art.id.Shard(2) == tea.id.Shard(2) {
			art = w.open("amy", "abe")
		}
		file, message := aa.sendFile(tea, "ann", "north")
		amy, forwarded := aa.user("amy"), make(chan *wire.Sent, 1)
		f := wire.Send{Conv: art.id, Key: "slow", Kind: event.KindMessage, Text: "slow"}
		require.NoError(t, aa.user("abe").Post(f, func(*wire.Sent, error) {}))
		<-isSlow
		f.Key, f.Text, f.Files = "forward", "north", []string{file}
		f.Forward = wire.Original{Conv: tea.id, Ref: message}
		require.NoError(t, amy.Post(f, func(sent *wire.Sent, err error) {
			assert.NoError(t, err)
			forwarded <- sent
		}))
		time.Sleep(100 * time.Millisecond) // virtual time, in which the session checks the original

		aa.send(tea, "ann", wire.Send{Kind: event.KindDelete, Ref: message})
		w.Eventually("the deletion has reached file storage", func() bool {
			pending, err := aa.ShardOf(tea.id).DeletedFiles(w.ctx, 1)
			return err == nil && len(pending) == 0
		})
		close(resume)
		sent := <-forwarded
		require.NotNil(t, sent)
		aa.requireFile(art, "amy", file, "north")

		aa.send(art, "amy", wire.Send{Kind: event.KindDelete, Ref: sent.ID})
		w.waitUntilStoredIn(file)
	})
}

// aa can't hold the files for as long as the cut lasts. bb has cached only one of them.
func TestForwardDuringALongCutKeepsOnlyACachedFile(t *testing.T) {
	cfg := twoRegions
	cfg.Configure = func(c *config.Config) { c.Log.PurgeWithin, c.Files.CopyBytes = time.Minute, 160 }
	run(t, cfg, func(t *testing.T, w *world) {
		const small, large = "small", "too large to prefetch"
		aa, bb := w.aa, w.bb
		tea, art := w.open("ann", "ben"), w.open("ben")
		cached, first := aa.sendFile(tea, "ann", small)
		uncached, second := aa.sendFile(tea, "ann", large)
		bb.waitFor(tea)
		w.waitUntilStoredIn(cached, "aa/files", "bb/copies")

		w.Isolate("aa")
		crossDeletion := func(text, file string, message event.ID) {
			_, err := aa.user("ann").Send(w.ctx, wire.Send{Conv: tea.id, Kind: event.KindDelete, Ref: message})
			require.NoError(t, err)
			original := wire.Original{Conv: tea.id, Ref: message}
			bb.send(art, "ben", wire.Send{Text: text, Files: []string{file}, Forward: original})
		}
		crossDeletion(small, cached, first)
		crossDeletion(large, uncached, second)
		w.waitUntilStoredIn(cached, "bb/copies")
		w.waitUntilStoredIn(uncached)

		w.Heal()
		w.waitUntilStoredIn(cached, "aa/files", "bb/copies")
		bb.requireFile(art, "ben", cached, small)
		_, err := bb.user("ben").Download(w.ctx, art.id, uncached)
		require.ErrorContains(t, err, "not_found: This file is no longer available.")
	})
}
