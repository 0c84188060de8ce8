package scenarios

import (
	"archive/zip"
	"bytes"
	"encoding/json"
	"io"
	"io/fs"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/internal/transfer/archive"
	"github.com/parley-chat/parley/internal/transfer/exporter"
	"github.com/parley-chat/parley/region/accounts"
	"github.com/parley-chat/parley/region/event"
)

// unzipped is the content of an archive's files, by path.
type unzipped map[string][]byte

// startExport returns when the region has planned an export for an operator.
func (s *site) startExport(req exporter.Request) (finish func() unzipped) {
	t := s.t
	t.Helper()
	body, err := s.nodes.Admin().Export(s.w.ctx, req)
	require.NoError(t, err)

	return func() unzipped {
		defer body.Close()
		content, err := io.ReadAll(body)
		require.NoError(t, err)
		zipped, err := zip.NewReader(bytes.NewReader(content), int64(len(content)))
		require.NoError(t, err)

		files := make(unzipped)
		for _, f := range zipped.File {
			files[f.Name], err = fs.ReadFile(zipped, f.Name)
			require.NoError(t, err)
		}
		return files
	}
}

func (s *site) exportUser(user string) unzipped {
	s.t.Helper()
	return s.startExport(exporter.Request{User: user})()
}

func decodeJSON[T any](t *testing.T, text []byte) (value T) {
	t.Helper()
	require.NoError(t, json.Unmarshal(text, &value))
	return value
}

func (u unzipped) manifest(t *testing.T) archive.Manifest {
	t.Helper()
	return decodeJSON[archive.Manifest](t, u["manifest.json"])
}

// setFollowing has a user follow or unfollow a thread.
func (s *site) setFollowing(r *room, user string, root event.ID, follows bool) {
	s.t.Helper()
	_, err := s.user(user).Follow(s.w.ctx, r.id, root, follows)
	require.NoError(s.t, err)
}

// followedThreads returns the followed threads of all conversations in an archive.
func (u unzipped) followedThreads(t *testing.T) (roots []string) {
	t.Helper()
	for _, c := range u.manifest(t).Conversations {
		roots = append(roots, c.FollowedThreads...)
	}
	return roots
}

func TestExportListsTheThreadsThatTheUserFollows(t *testing.T) {
	run(t, twoRegions, func(t *testing.T, w *world) {
		aa, bb := w.aa, w.bb
		r := w.open("amy", "ann")
		quiet, dropped, amys := aa.say(r, "amy", "quiet"), aa.say(r, "amy", "dropped"), aa.say(r, "amy", "amy's")
		aa.setFollowing(r, "ann", quiet, true)
		aa.send(r, "ann", wire.Send{Text: "a reply", Ref: dropped, InThread: true})
		aa.setFollowing(r, "ann", dropped, false)
		aa.setFollowing(r, "amy", amys, true)
		w.add(r, "amy", "ben") // bb's replica begins after these marks

		want := []string{quiet.String()}
		require.Equal(t, want, bb.exportUser("ann").followedThreads(t))
		require.Empty(t, bb.startExport(exporter.Request{Room: r.id.String()})().followedThreads(t))

		aa.remove(r, "ann", "ann")
		aa.send(r, "amy", wire.Send{Text: "behind her back", Ref: amys, InThread: true, Mentions: []string{"ann"}})
		require.Empty(t, bb.exportUser("ann").followedThreads(t), "a former member learns nothing new")
	})
}

func TestFollowedThreadsOfAPinnedRoomAreExportedOnlyInItsZone(t *testing.T) {
	run(t, zoneHeldBy("aa", "bb"), func(t *testing.T, w *world) {
		legal := w.publicRoom("ann", "legal", "ab")
		root := w.aa.say(legal, "ann", "secret")
		w.aa.setFollowing(legal, "ann", root, true)

		inZone := exporter.Request{User: "ann", Zone: "ab"}
		require.Equal(t, []string{root.String()}, w.bb.startExport(inZone)().followedThreads(t))
		require.Empty(t, w.bb.exportUser("ann").followedThreads(t))
		require.Empty(t, w.cc.exportUser("ann").followedThreads(t))
	})
}

func TestExportHasTheLastSeenTimeOfEachRegion(t *testing.T) {
	run(t, worldtest.Config{}, func(t *testing.T, w *world) {
		w.aa.register("ann")
		for _, s := range []*site{w.aa, w.bb} { // as if bb had stood in for aa
			require.NoError(t, s.Accounts.RecordSeen(w.ctx, []accounts.Sighting{{User: "ann"}}, 0))
			time.Sleep(time.Minute) // virtual time
		}

		files := w.cc.exportUser("ann")
		seen := decodeJSON[archive.Account](t, files["account.json"]).LastSeen
		require.Len(t, seen, 2)
		require.Equal(t, []string{"bb", "aa"}, []string{seen[0].Region, seen[1].Region})
		require.WithinDuration(t, time.Now().Add(-time.Minute), seen[0].Time, 5*time.Second)
		require.Contains(t, string(files["index.html"]), "Last seen<td>"+seen[0].Time.Format("2006-01-02 15:04"))
	})
}

func TestExportContinuesWithoutARegionThatFailsAfterThePlan(t *testing.T) {
	run(t, twoRegions, func(t *testing.T, w *world) {
		var want []string
		for range 3 {
			r := w.open("ann", "ben")
			root := w.aa.say(r, "ann", "hello")
			w.aa.setFollowing(r, "ann", root, true)
			want = append(want, root.String())
		}
		w.waitUntilReplicated()

		finish := w.bb.startExport(exporter.Request{User: "ann"})
		w.Cut("aa", "bb")
		began := time.Now()
		files := finish()

		require.Less(t, time.Since(began), 30*time.Second, "it doesn't wait for each room")
		require.ElementsMatch(t, want, files.followedThreads(t), "from bb's replicas")
		require.Equal(t, []string{
			"The last-seen time couldn't be read from aa.",
			"Followed threads couldn't be read from aa, so some may be missing.",
		}, files.manifest(t).Missing)
	})
}
