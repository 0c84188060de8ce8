package processtest

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"image"
	"image/jpeg"
	"io"
	"math/rand/v2"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/test/slowtest"
	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region/event"
)

// newPhoto returns a JPEG of 12 megapixels, with enough noise to be as large as a camera's.
func newPhoto(t *testing.T) []byte {
	photo := image.NewYCbCr(image.Rect(0, 0, 4000, 3000), image.YCbCrSubsampleRatio420)
	noise := rand.New(rand.NewPCG(1, 1))
	for i := range photo.Y {
		photo.Y[i] = uint8(100 + noise.IntN(30))
	}

	var encoded bytes.Buffer
	require.NoError(t, jpeg.Encode(&encoded, photo, nil))
	return encoded.Bytes()
}

// call sends a request to the node, and returns the response's status and body.
func (n *smallNode) call(ctx context.Context, method, path, token, body string) (int, []byte, error) {
	request, err := http.NewRequestWithContext(ctx, method, "http://"+n.address+path, strings.NewReader(body))
	if err != nil {
		return 0, nil, err
	}
	request.Header.Set("Content-Type", "application/json")
	if token != "" {
		request.Header.Set("Authorization", "Bearer "+token)
	}

	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return 0, nil, err
	}
	defer response.Body.Close()
	content, err := io.ReadAll(response.Body)
	return response.StatusCode, content, err
}

func TestCrowdSharesItsThumbnails(t *testing.T) {
	slowtest.Mark(t, "check-crowds")
	const people, photos = 20, 30
	n := startSmallNode(t, "")
	room, err := n.ann.Create(t.Context(), wire.Create{Kind: event.ConvRoom, Name: "holiday"})
	require.NoError(t, err)
	token, err := auth.Issue(n.key, "ann", "us-east", time.Now().Add(time.Hour))
	require.NoError(t, err)

	photo := newPhoto(t)
	var paths []string
	for range photos {
		id, err := n.ann.Upload(t.Context(), event.File{Name: "a.jpg", Size: int64(len(photo))}, bytes.NewReader(photo))
		require.NoError(t, err)
		_, err = n.ann.Send(t.Context(), wire.Send{Conv: room.ID, Files: []string{id}})
		require.NoError(t, err)

		path := fmt.Sprintf("/v1/conversations/%s/files/%s?redirect=false", room.ID, id)
		_, body, err := n.call(t.Context(), http.MethodGet, path, token, "")
		require.NoError(t, err)
		var file struct{ URL string }
		require.NoError(t, json.Unmarshal(body, &file))
		paths = append(paths, strings.TrimPrefix(file.URL, "http://"+n.address)+"/thumbnail")
	}

	start := time.Now()
	var originals atomic.Int32
	requireAllAtOnce(t, people*photos, func(ctx context.Context, i int) error {
		status, body, err := n.call(ctx, http.MethodGet, paths[i%photos], "", "")
		if err == nil && status != http.StatusOK {
			return fmt.Errorf("status %d: %s", status, body)
		}
		if len(body) > len(photo)/2 {
			originals.Add(1)
		}
		return err
	})
	t.Logf("the thumbnails of photos with %d KB took %v", len(photo)/1000, time.Since(start))
	require.Zero(t, originals.Load(), "requests that got the original")
	requireWithinMemory(t, n.process)
}

// submitPassword sends the password of a user to a route, and repeats that while the node is busy, as the page does.
func (n *smallNode) submitPassword(ctx context.Context, path string, user int) error {
	form := fmt.Sprintf(`{"user":"user-%d","password":"plum ferry lantern","token":true}`, user)
	for range 20 {
		status, body, err := n.call(ctx, http.MethodPost, path, "", form)
		if err != nil || status == http.StatusOK {
			return err
		}

		var refusal struct {
			Reason  string
			RetryMS int `json:"retry_ms"`
		}
		if json.Unmarshal(body, &refusal) != nil || refusal.Reason != "busy" {
			return fmt.Errorf("status %d: %s", status, body)
		}
		delay := time.Duration(refusal.RetryMS) * time.Millisecond
		retry.Sleep(ctx, delay+rand.N(delay/2))
	}
	return fmt.Errorf("user-%d: the node stays busy", user)
}

func TestCrowdOfOneOfficeSignsInWithPasswords(t *testing.T) {
	slowtest.Mark(t, "check-crowds")
	const people, within = 300, 5 * time.Second
	t.Setenv("PARLEY_AUTH_ACCOUNTS_ENABLED", "true")
	t.Setenv("PARLEY_AUTH_ACCOUNTS_SIGN_UP", "true")
	t.Setenv("PARLEY_AUTH_ACCOUNTS_ATTEMPTS_PER_ADDRESS", "0")
	t.Setenv("PARLEY_EDGE_ADVERTISE", "http://localhost")
	n := startSmallNode(t, "")
	for i := range people {
		require.NoError(t, n.submitPassword(t.Context(), "/v1/login/register", i))
	}

	t.Setenv("PARLEY_AUTH_ACCOUNTS_ATTEMPTS_PER_ADDRESS", "20") // the default
	n.restart()
	start := time.Now()
	requireAllAtOnce(t, people, func(ctx context.Context, i int) error {
		retry.Sleep(ctx, within*time.Duration(i)/people)
		return n.submitPassword(ctx, "/v1/login/password", i)
	})
	t.Logf("%d people were signed in after %v", people, time.Since(start))
	requireWithinMemory(t, n.process)
}
