package model

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"math"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gorilla/websocket"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/region/commitlog/logpb"
)

// request is a turn of world.mjs: it runs the commands, and then waits for a frame.
type request struct {
	Commands []command `json:"commands"`
	WaitMS   int       `json:"wait_ms"`
}

type command struct {
	Name   string   `json:"name"`
	Socket int      `json:"socket"`
	Args   []string `json:"args"`
}

type reply struct {
	NowMS   int64   `json:"now_ms"`
	Results []any   `json:"results"` // of the commands
	Frames  []frame `json:"frames,omitempty"`
}

// frame is what a socket has received. Without data, the socket is closed.
type frame struct {
	Socket int    `json:"socket"`
	Data   string `json:"data"`
}

// bridge lets a script use a World's WebSockets, HTTP routes, admin API and clock.
type bridge struct {
	t       *testing.T
	world   *worldtest.World
	sockets map[int]*websocket.Conn
	arrived chan struct{}

	mu     sync.Mutex
	frames []frame
}

func newBridge(t *testing.T, w *worldtest.World) *bridge {
	return &bridge{t: t, world: w, sockets: make(map[int]*websocket.Conn), arrived: make(chan struct{}, 1)}
}

// serve answers requests until the script ends.
func (b *bridge) serve(requests *json.Decoder, replies *json.Encoder) {
	defer b.closeSockets()
	for {
		var q request
		err := requests.Decode(&q)
		if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
			return
		}
		require.NoError(b.t, err)

		var a reply
		for _, c := range q.Commands {
			a.Results = append(a.Results, b.run(c))
			synctest.Wait() // so that nodes accept events in the order of the commands
		}
		a.Frames = b.awaitFrames(time.Duration(q.WaitMS) * time.Millisecond)
		a.NowMS = time.Now().UnixMilli()
		if replies.Encode(a) != nil {
			return // the script's exit status says why
		}
	}
}

func (b *bridge) run(c command) (result any) {
	w, ctx := b.world, b.t.Context()
	var err error
	switch c.Name {
	case "open":
		b.open(c.Socket, c.Args[0], func([]byte) bool { return true })
	case "open-plain":
		b.open(c.Socket, c.Args[0], isForPlainSession)
	case "http":
		result = b.exchange(c.Args[0], c.Args[1], c.Args[2], c.Args[3], c.Args[4])
	case "send":
		_ = b.sockets[c.Socket].WriteMessage(websocket.TextMessage, []byte(c.Args[0])) // the reader reports a loss
	case "close":
		_ = b.sockets[c.Socket].Close()
	case "token":
		result = w.Token(c.Args[0], c.Args[1])
	case "cut":
		w.Cut("aa", "bb")
	case "heal":
		w.Heal()
	case "is-linked":
		result = w.CheckLinks(ctx) == nil
	case "compact":
		all := &logpb.Compact{Bytes: math.MaxUint64, Upto: math.MaxUint64}
		_, err = w.Region(c.Args[0]).Node().Region().Shards()[0].Execute(ctx, &logpb.Command{Compact: all})
	case "moderate":
		err = w.Region(c.Args[0]).Admin().DeleteMessage(ctx, c.Args[1], c.Args[2])
	case "erase":
		result, err = w.Region(c.Args[0]).Admin().Erase(ctx, admin.EraseRequest{User: c.Args[1]})
	case "keep-two-days":
		_, err = w.Region("aa").Admin().SetRetention(ctx, admin.SetRetentionRequest{Days: 2, Confirm: true})
	case "pass-30-hours":
		b.stopFor(30 * time.Hour)
	default:
		b.t.Fatalf("unknown command %q", c.Name)
	}

	require.NoError(b.t, err, "%+v", c)
	return result
}

// stopFor lets a long time pass, which is quick only without nodes.
func (b *bridge) stopFor(d time.Duration) {
	b.closeSockets()
	for _, r := range b.world.Regions {
		r.Stop()
	}

	time.Sleep(d) // virtual time
	for _, r := range b.world.Regions {
		r.Start()
	}
	b.world.WaitLinked()
}

// isForPlainSession selects the frames that a session without the client's code uses. Passing it every event would take
// much of a seed's time.
func isForPlainSession(data []byte) bool {
	return bytes.Contains(data, []byte(`"re":`)) || bytes.Contains(data, []byte(`"t":"typing"`))
}

// exchange makes an HTTP request, whose headers are in JSON.
func (b *bridge) exchange(region, method, path, headers, body string) map[string]any {
	q, err := http.NewRequestWithContext(b.t.Context(), method, b.world.Region(region).URL()+path, strings.NewReader(body))
	require.NoError(b.t, err)
	var fields map[string]string
	require.NoError(b.t, json.Unmarshal([]byte(headers), &fields))
	for name, value := range fields {
		q.Header.Set(name, value)
	}

	response, err := b.world.HTTP.Do(q)
	require.NoError(b.t, err)
	text, err := io.ReadAll(response.Body)
	require.NoError(b.t, errors.Join(err, response.Body.Close()))
	return map[string]any{"status": response.StatusCode, "headers": response.Header, "text": string(text)}
}

func (b *bridge) open(socket int, region string, isWanted func([]byte) bool) {
	dialer := websocket.Dialer{NetDialContext: b.world.Dial, Subprotocols: []string{"parley.v1.json"}}
	url := "ws" + strings.TrimPrefix(b.world.Region(region).URL(), "http") + "/v1/ws"
	conn, response, err := dialer.DialContext(b.t.Context(), url, nil)
	require.NoError(b.t, err)
	require.NoError(b.t, response.Body.Close())
	b.sockets[socket] = conn

	go func() {
		for {
			_, data, err := conn.ReadMessage()
			if err != nil {
				b.add(frame{Socket: socket})
				return
			}
			if isWanted(data) {
				b.add(frame{socket, string(data)})
			}
		}
	}()
}

func (b *bridge) closeSockets() {
	for _, conn := range b.sockets {
		_ = conn.Close()
	}
}

func (b *bridge) add(f frame) {
	b.mu.Lock()
	b.frames = append(b.frames, f)
	b.mu.Unlock()

	select {
	case b.arrived <- struct{}{}:
	default:
	}
}

// awaitFrames returns the frames of the next moment at which any arrive, or none after a timeout.
func (b *bridge) awaitFrames(timeout time.Duration) []frame {
	select {
	case <-b.arrived:
	case <-time.After(timeout):
	}
	synctest.Wait()

	b.mu.Lock()
	defer b.mu.Unlock()
	frames := b.frames
	b.frames = nil
	slices.SortStableFunc(frames, func(x, y frame) int { return x.Socket - y.Socket })
	return frames
}
