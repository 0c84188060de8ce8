package scenarios

import (
	"bytes"
	"context"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/test/slowtest"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/files"
)

// runFileWorld runs a test with two regions. Unlike in worldtest.Run, virtual time is behind that of the file system.
// Otherwise nodes would remove a file that they are still writing, as a leftover from days ago.
func runFileWorld(t *testing.T, standbys map[string]string, test func(*testing.T, *worldtest.World)) {
	clocktest.Bubble(t, func(t *testing.T) {
		time.Sleep(time.Until(time.Date(2026, time.January, 1, 0, 0, 0, 0, time.UTC))) // virtual time
		t.Cleanup(func() { time.Sleep(time.Hour) })                                    // virtual time
		test(t, worldtest.New(t, worldtest.Config{
			Regions: []string{"aa", "bb"}, Shards: 1, Delay: 20 * time.Millisecond, Standbys: standbys,
		}))
	})
}

// longTransfer returns a time that exceeds every timeout for a file, and three times over among the slow tests.
func longTransfer() time.Duration {
	if slowtest.Enabled("check-narrow") {
		return 35 * time.Minute
	}
	return 6 * time.Minute
}

// shareFile uploads a file, sends it to a room, and returns its ID.
func shareFile(t *testing.T, u *worldtest.User, room event.Conv, content []byte) string {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Minute)
	defer cancel()
	id, err := u.Upload(ctx, event.File{Name: "a", Size: int64(len(content))}, bytes.NewReader(content))
	require.NoError(t, err)
	_, err = u.Send(ctx, wire.Send{Conv: room, Kind: event.KindMessage, Text: id, Files: []string{id}})
	require.NoError(t, err)
	return id
}

func TestDownloadWaitsForFileOnNarrowLink(t *testing.T) {
	runFileWorld(t, nil, func(t *testing.T, w *worldtest.World) {
		ann, ben := w.Region("aa").SignIn("ann"), w.Region("bb").SignIn("ben")
		room, content := ann.CreateRoom("tea", ben), contentTaking(longTransfer())
		require.NoError(t, w.WAN.SetBandwidth("aa", "bb", fileLink))
		id := shareFile(t, ann, room, content)
		ben.WaitFor(room, id)
		download := func() (status int, body []byte) {
			url := w.Region("bb").URL() + "/v1/conversations/" + room.String() + "/files/" + id
			request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, url, nil)
			require.NoError(t, err)
			request.Header.Set("Authorization", "Bearer "+w.Token("ben", "bb"))
			response, err := w.HTTP.Do(request)
			require.NoError(t, err)
			defer response.Body.Close()
			body, err = io.ReadAll(response.Body)
			require.NoError(t, err)
			return response.StatusCode, body
		}
		status, got := download()
		require.Equal(t, http.StatusOK, status)
		require.True(t, bytes.Equal(content, got))
		require.Less(t, w.WAN.SentBytes("aa", "bb"), len(content)*6/5)

		id = shareFile(t, ann, room, content)
		ben.WaitFor(room, id)
		cutAt := time.Now().Add(150 * time.Second)                              // after the route's deadline
		time.AfterFunc(time.Until(cutAt), func() { _ = w.WAN.Cut("aa", "bb") }) // both exist
		status, _ = download()
		require.Equal(t, http.StatusServiceUnavailable, status)
		require.WithinRange(t, time.Now(), cutAt, cutAt.Add(10*time.Second))
	})
}

func TestGoClientWaitsForFileOnNarrowLink(t *testing.T) {
	runFileWorld(t, nil, func(t *testing.T, w *worldtest.World) {
		ann, ben := w.Region("aa").SignIn("ann"), w.Region("bb").SignIn("ben")
		room, content := ann.CreateRoom("tea", ben), contentTaking(longTransfer())
		require.NoError(t, w.WAN.SetBandwidth("aa", "bb", fileLink))
		id := shareFile(t, ann, room, content)
		ben.WaitFor(room, id)
		file, err := ben.Download(t.Context(), room, id)
		require.NoError(t, err)
		defer file.Close()
		got, err := io.ReadAll(file)
		require.NoError(t, err)
		require.True(t, bytes.Equal(content, got))
		require.Less(t, w.WAN.SentBytes("aa", "bb"), len(content)*6/5)
	})
}

func TestStandbyKeepsFileOverNarrowLink(t *testing.T) {
	runFileWorld(t, map[string]string{"aa": "bb"}, func(t *testing.T, w *worldtest.World) {
		ann := w.Region("aa").SignIn("ann")
		room, content := ann.CreateRoom("tea"), contentTaking(longTransfer())
		require.NoError(t, w.WAN.SetBandwidth("aa", "bb", fileLink))
		id := shareFile(t, ann, room, content)
		time.Sleep(30 * time.Second) // virtual time
		later := shareFile(t, ann, room, []byte("small"))
		time.Sleep(3 * time.Minute) // virtual time
		require.FileExists(t, filepath.Join(w.Region("bb").Dir(), "files", "files", later+".json"))
		time.Sleep(longTransfer() - 3*time.Minute) // virtual time
		w.WaitUntil("the standby keeps the file", func(context.Context) error {
			_, err := os.Stat(filepath.Join(w.Region("bb").Dir(), "files", "files", id+".json"))
			return err
		})
		require.Less(t, w.WAN.SentBytes("aa", "bb"), len(content)*6/5)
	})
}

// Together the files take far longer than the standby waits for each.
func TestStandbySendsNoFileTwiceOverNarrowLink(t *testing.T) {
	const count = 24
	each := 10 * time.Second
	if slowtest.Enabled("check-narrow") { // then none has arrived by the time that all were requested
		each = 2 * time.Minute
	}
	runFileWorld(t, map[string]string{"aa": "bb"}, func(t *testing.T, w *worldtest.World) {
		ann := w.Region("aa").SignIn("ann")
		room, content := ann.CreateRoom("tea"), contentTaking(each)
		require.NoError(t, w.WAN.SetBandwidth("aa", "bb", fileLink))
		var ids []string
		for range count {
			ids = append(ids, shareFile(t, ann, room, content))
		}
		time.Sleep(count * each * 10 / 7) // virtual time
		for _, id := range ids {
			require.FileExists(t, filepath.Join(w.Region("bb").Dir(), "files", "files", id+".json"))
		}
		require.Less(t, w.WAN.SentBytes("aa", "bb"), count*len(content)*6/5)
	})
}

func TestRoamingUserUploadsOverNarrowLink(t *testing.T) {
	runFileWorld(t, nil, func(t *testing.T, w *worldtest.World) {
		w.Region("aa").SignIn("ann")
		require.NoError(t, w.WAN.SetBandwidth("aa", "bb", fileLink))
		path, web := "/v1/files", *w.HTTP
		send := func(method string, offset, size int) (http.Header, error) {
			body := bytes.NewReader(make([]byte, size))
			request, err := http.NewRequestWithContext(t.Context(), method, w.Region("bb").URL()+path, body)
			require.NoError(t, err)
			request.Header = http.Header{
				"Authorization": {"Bearer " + w.Token("ann", "aa")},
				"Content-Type":  {"application/offset+octet-stream"},
				"Tus-Resumable": {"1.0.0"},
				"Upload-Offset": {strconv.Itoa(offset)},
			}
			if method == http.MethodPost {
				request.Header.Set("Upload-Length", strconv.Itoa(4*files.PieceBytes))
			}
			response, err := web.Do(request)
			if err != nil {
				return nil, err
			}
			return response.Header, response.Body.Close()
		}
		header, err := send(http.MethodPost, 0, 2*files.PieceBytes)
		require.NoError(t, err)
		require.Equal(t, strconv.Itoa(2*files.PieceBytes), header.Get("Upload-Offset"))

		path, web.Timeout = header.Get("Location"), 10*time.Second
		_, err = send(http.MethodPatch, 2*files.PieceBytes, files.PieceBytes)
		require.ErrorIs(t, err, context.DeadlineExceeded)
		time.Sleep(fileLink.TimeFor(files.PieceBytes)) // virtual time
		header, err = send(http.MethodHead, 0, 0)
		require.NoError(t, err)
		require.Equal(t, strconv.Itoa(3*files.PieceBytes), header.Get("Upload-Offset"), "after the client gave up")
	})
}

func TestOperatorBacksUpOverNarrowLink(t *testing.T) {
	runFileWorld(t, nil, func(t *testing.T, w *worldtest.World) {
		ann := w.Region("aa").SignIn("ann")
		content := contentTaking(longTransfer())
		shareFile(t, ann, ann.CreateRoom("tea"), content)
		w.Region("bb").Stop() // only the operator is there
		require.NoError(t, w.WAN.SetBandwidth("aa", "bb", fileLink))
		operator := w.Region("aa").Admin()
		operator.HTTP = &http.Client{Transport: &http.Transport{DialContext: dialFrom(w.WAN, "bb")}}
		result, err := operator.Backup(t.Context(), filepath.Join(t.TempDir(), "whole"), "")
		require.NoError(t, err)
		require.Greater(t, result.Bytes, int64(len(content)))

		// Another operator stops reading meanwhile.
		copyFiles := operator.URL + "/copy-files"
		request, err := http.NewRequestWithContext(t.Context(), http.MethodPost, copyFiles, strings.NewReader("{}"))
		require.NoError(t, err)
		request.Header = w.Region("aa").AdminHeader()
		request.Header.Set("Content-Type", "application/json")
		unread, err := w.HTTP.Do(request)
		require.NoError(t, err)
		defer unread.Body.Close()
		requireEndsAfterCut(t, w.WAN, 5*time.Minute, func() error {
			_, err := operator.Backup(t.Context(), filepath.Join(t.TempDir(), "cut"), "")
			return err
		})
		_, err = io.Copy(io.Discard, unread.Body)
		require.ErrorIs(t, err, io.ErrUnexpectedEOF)
	})
}
