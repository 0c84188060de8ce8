package processtest

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"runtime/debug"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gorilla/websocket"
	"github.com/stretchr/testify/require"
	"golang.org/x/sync/errgroup"

	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/test/slowtest"
	"github.com/parley-chat/parley/internal/util/s3/s3test"
	"github.com/parley-chat/parley/region/event"
)

// smallNode is a region of one node with 1 GiB of memory, whose rate limits let one user act as a crowd.
type smallNode struct {
	*process

	region  *serveProcesses
	address string
	key     auth.Key
	ann     *client.Client // keeps no events, unlike a testUser
}

func startSmallNode(t *testing.T, settings string) *smallNode {
	t.Helper()
	r := newProcesses(t)
	r.configureNode(0, build(t), `
region: us-east
node: us-east-1
data_dir: data-0
limits: { send_burst: 100000, request_burst: 1000000, change_burst: 100000 }
`+settings)
	limitMemory(t)
	r.start(0)

	key := auth.Key{Secret: r.secret}
	token, err := auth.Issue(key, "ann", "us-east", time.Now().Add(time.Hour))
	require.NoError(t, err)
	n := &smallNode{process: r.nodes[0], region: r, address: fmt.Sprint("127.0.0.1:", r.port), key: key}
	n.ann, err = client.New(client.Config{URLs: []string{"http://" + n.address}, Token: client.StaticToken(token)})
	require.NoError(t, err)
	t.Cleanup(n.ann.Close)
	_, err = n.ann.Connected(t.Context())
	require.NoError(t, err)
	return n
}

// restart stops the node, and starts it with the current environment.
func (n *smallNode) restart() {
	n.end(os.Interrupt)
	n.region.start(0)
	n.process = n.region.nodes[0]
}

// requireAllAtOnce calls do concurrently with each number below count.
func requireAllAtOnce(t *testing.T, count int, do func(ctx context.Context, i int) error) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Minute)
	defer cancel()

	all, ctx := errgroup.WithContext(ctx)
	for i := range count {
		all.Go(func() error { return do(ctx, i) })
	}
	require.NoError(t, all.Wait())
}

func TestHistoryOfManyShardsFitsInMemory(t *testing.T) {
	slowtest.Mark(t, "check-crowds")
	const shards, messages = 12, 1024 // 64 MiB in each shard
	n := startSmallNode(t, fmt.Sprintf("log: { shards: %d }", shards))
	rooms := make(map[int]event.Conv) // by shard
	for len(rooms) < shards {
		room, err := n.ann.Create(t.Context(), wire.Create{Kind: event.ConvRoom, Name: "archive"})
		require.NoError(t, err)
		rooms[room.ID.Shard(shards)] = room.ID
	}

	t.Setenv("GOMEMLIMIT", "4GiB") // larger memtables fill the shards faster
	n.restart()
	data := []byte(`"` + strings.Repeat("x", event.MaxData-2) + `"`)
	requireAllAtOnce(t, shards, func(ctx context.Context, shard int) error {
		for range messages {
			_, err := n.ann.Send(ctx, wire.Send{Conv: rooms[shard], Kind: event.KindMessage, Text: "hello", Data: data})
			if err != nil {
				return err
			}
		}
		return nil
	})

	limitMemory(t)
	n.restart()
	for _, room := range rooms {
		for q, read := (wire.History{Conv: room, Limit: 4}), 0; read < messages; {
			page, err := n.ann.History(t.Context(), q)
			require.NoError(t, err)
			require.NotEmpty(t, page.Events)
			read += len(page.Events)
			q.Before = page.Events[0].ID()
		}
	}
	requireWithinMemory(t, n.process)
	require.NotContains(t, parley(t, "status", "--admin", n.region.admin(0)).Out, "low on memory")
}

func TestCrowdOfUploadsFitsInMemory(t *testing.T) {
	slowtest.Mark(t, "check-crowds")
	const uploads, size = 60, 18 << 20
	defer debug.SetGCPercent(debug.SetGCPercent(20)) // this process stores the files

	// The store is slow to take whole files, so that the node sends them all at once.
	var arrived atomic.Int32
	allArrived, release := context.WithCancel(t.Context())
	defer release()
	store := s3test.New(s3test.Quirks{})
	store.Before = func(r *http.Request) {
		if r.ContentLength < size/2 {
			return
		}
		count := arrived.Add(1)
		if count == uploads {
			release()
		}
		select {
		case <-allArrived.Done():
		case <-time.After(20 * time.Second): // before the node gives up
			release()
		}
	}
	server := httptest.NewServer(store)
	t.Cleanup(server.Close)

	t.Setenv("AWS_ACCESS_KEY_ID", "operator")
	t.Setenv("AWS_SECRET_ACCESS_KEY", "secret")
	n := startSmallNode(t, fmt.Sprintf(`files: { to: "s3://chat/files", endpoint: %q, insecure: true }`, server.URL))

	var users []*testUser
	for i := range uploads {
		users = append(users, n.region.connect(fmt.Sprint("user-", i), "us-east", 0))
	}

	content := strings.Repeat("x", size)
	requireAllAtOnce(t, uploads, func(ctx context.Context, i int) error {
		_, err := users[i].Upload(ctx, event.File{Name: "a.txt", Size: size}, strings.NewReader(content))
		return err
	})
	requireWithinMemory(t, n.process)
}

func TestCrowdOfStalledWelcomesFitsInMemory(t *testing.T) {
	slowtest.Mark(t, "check-crowds")
	const clients, users, rooms = 500, 50, 200
	n := startSmallNode(t, "")
	long := strings.Repeat(`"`, event.MaxTopic) // twice as long in JSON
	create := wire.Create{Kind: event.ConvRoom, Name: long[:event.MaxName]}
	for i := range users {
		create.Members = append(create.Members, fmt.Sprint("user-", i))
		n.region.connect(create.Members[i], "us-east", 0).Close() // registers the user
	}
	for range rooms {
		room, err := n.ann.Create(t.Context(), create)
		require.NoError(t, err)
		require.NoError(t, n.ann.SetTopic(t.Context(), room.ID, long))
		_, err = n.ann.Send(t.Context(), wire.Send{Conv: room.ID, Kind: event.KindMessage, Text: long})
		require.NoError(t, err)
	}

	requireAllAtOnce(t, clients, func(ctx context.Context, i int) error {
		_, err := n.beginWelcome(ctx, t, create.Members[i%users])
		return err
	})

	welcome, err := n.beginWelcome(t.Context(), t, "ann")
	require.NoError(t, err)
	size, err := io.Copy(io.Discard, welcome)
	require.NoError(t, err, "a client that reads gets its welcome")
	t.Logf("each welcome has %d KB", size/1000)
	require.Greater(t, size, int64(800_000))
	requireWithinMemory(t, n.process)
}

// beginWelcome signs a user in, and returns the welcome as soon as its first bytes have arrived.
func (n *smallNode) beginWelcome(ctx context.Context, t *testing.T, user string) (io.Reader, error) {
	token, err := auth.Issue(n.key, user, "us-east", time.Now().Add(time.Hour))
	if err != nil {
		return nil, err
	}
	ws, response, err := websocket.DefaultDialer.DialContext(ctx, "ws://"+n.address+"/v1/ws", nil)
	if err != nil {
		return nil, err
	}
	_ = response.Body.Close()
	t.Cleanup(func() { _ = ws.Close() })
	defer context.AfterFunc(ctx, func() { _ = ws.Close() })()

	const prefix = `{"t":"` + wire.TypeWelcome
	hello := wire.AppendClient(nil, &wire.Hello{ID: 1, Token: token})
	for { // a busy node refuses the hello
		if err := ws.WriteMessage(websocket.TextMessage, hello); err != nil {
			return nil, err
		}
		_, frame, err := ws.NextReader()
		if err != nil {
			return nil, err
		}

		buffered := bufio.NewReader(frame)
		start, err := buffered.Peek(len(prefix))
		if err != nil || string(start) == prefix {
			return buffered, err
		}
		<-time.After(time.Second) // as a client backs off
	}
}
