package edge

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/edge/internal/connection"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/shard"
)

// rawRequest is a connection on which a test writes a request by hand.
type rawRequest struct {
	t    testing.TB
	conn net.Conn
}

// begin sends the head of a request, and none of the body that it announces.
func (n *node) begin(method, path, token string, length int, header ...string) rawRequest {
	n.t.Helper()
	dial := n.dialer.NetDialContext
	if dial == nil {
		dial = (&net.Dialer{}).DialContext
	}
	conn, err := dial(n.t.Context(), "tcp", n.http.Listener.Addr().String())
	require.NoError(n.t, err)
	n.t.Cleanup(func() { _ = conn.Close() })
	header = append(header, "Host: parley", "Authorization: Bearer "+token, fmt.Sprint("Content-Length: ", length))
	_, err = fmt.Fprintf(conn, "%s %s HTTP/1.1\r\n%s\r\n\r\n", method, path, strings.Join(header, "\r\n"))
	require.NoError(n.t, err)
	return rawRequest{n.t, conn}
}

// response returns the answer, whose body is unread.
func (r rawRequest) response() *http.Response {
	r.t.Helper()
	response, err := http.ReadResponse(bufio.NewReader(r.conn), nil)
	require.NoError(r.t, err)
	return response
}

// addBot returns the token of a new bot of a user.
func (p *peer) addBot(name, access string) string {
	p.t.Helper()
	p.id++
	p.send(&wire.AddBot{ID: p.id, Name: name, Access: access})
	return answer[*wire.Bot](p, p.id).Token
}

// A request is refused for its token or its size without waiting for its body, and a body that does not come has a deadline.
func TestBodyIsReadLastAndInTime(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		n := startPipes(t, nil)
		const conv = "17e0b3e9-151b-5c3e-9734-9d6ad2162a10"
		valid := token(t, "ann")
		for _, path := range []string{"/v1/hooks/" + conv + "/TOKEN", "/v1/stream", "/v1/stream/us-east-1/x", "/v1/conversations"} {
			for _, test := range []struct {
				token          string
				length, status int
				waits          bool
			}{
				{"wrong", 100, http.StatusUnauthorized, false},
				{"bot~us-east~ann:x~wrong", 100, http.StatusUnauthorized, false},
				{valid, 2 << 20, http.StatusRequestEntityTooLarge, false},
				{valid, 100, http.StatusBadRequest, true},
			} {
				began := time.Now()
				response := n.begin("POST", strings.Replace(path, "TOKEN", test.token, 1), test.token, test.length).response()
				require.Equal(t, test.status, response.StatusCode, path)
				require.Equal(t, test.waits, time.Since(began) > 5*time.Second, path)
				require.LessOrEqual(t, time.Since(began), time.Minute, path)
				require.True(t, response.Close, path)
			}
		}
	})
}

// Requests that wait for their client count toward the connections of its address. Health checks are always answered.
func TestBodiesAndDownloadsCountAsConnections(t *testing.T) {
	t.Parallel()
	n := start(t, func(c *Config) { c.Limits.ConnectionsPerAddress = 1 })
	stalled := n.begin("POST", "/v1/conversations", token(t, "ann"), 2, "Expect: 100-continue")
	require.Equal(t, http.StatusContinue, stalled.response().StatusCode)
	require.Equal(t, http.StatusTooManyRequests, n.begin("POST", "/v1/conversations", token(t, "ben"), 2).response().StatusCode)
	require.Equal(t, http.StatusTooManyRequests, n.begin("GET", "/v1/files/a/b", "", 0).response().StatusCode)
	require.Equal(t, http.StatusTooManyRequests, n.try(nil))
	frames := n.begin("POST", "/v1/stream/us-east-1/x", token(t, "ben"), 2, "Expect: 100-continue")
	require.Equal(t, http.StatusContinue, frames.response().StatusCode, "a stream can still send")
	require.NoError(t, frames.conn.Close())
	require.Equal(t, http.StatusOK, n.begin("GET", "/readyz", "", 0).response().StatusCode)
	require.NoError(t, stalled.conn.Close())
	require.Eventually(t, func() bool { return n.try(nil) == http.StatusSwitchingProtocols }, time.Minute, time.Millisecond)
}

// One user's large bodies take a bounded part of the memory, and delay no other user.
func TestLargeBodiesHaveAShare(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		n := startPipes(t, nil)
		begin := func(user string) rawRequest {
			return n.begin("POST", "/v1/stream/us-east-1/x", token(t, user), 1<<20, "Expect: 100-continue")
		}
		for range 8 {
			require.Equal(t, http.StatusContinue, begin("ann").response().StatusCode)
		}
		waiting := begin("ann")
		require.Equal(t, http.StatusContinue, begin("ben").response().StatusCode)
		require.NoError(t, waiting.conn.SetReadDeadline(time.Now().Add(10*time.Second)))
		_, err := waiting.conn.Read(make([]byte, 1))
		require.True(t, connection.IsTimeout(err), "the server does not ask for the body")
	})
}

// Stalled downloads hold a bounded number of files, for a bounded time.
func TestStalledDownloadsEnd(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		withFiles, stop := filesIn(t, t.TempDir())
		n := startPipes(t, func(c *Config) { withFiles(c); c.Downloads = 4 })
		t.Cleanup(stop)
		content, store := []byte(strings.Repeat("x", 256<<10)), n.server.cfg.Files.UploadsTo("us-east")
		u, err := store.Create(t.Context(), "ann", event.File{Name: "x.bin", Size: int64(len(content))})
		require.NoError(t, err)
		require.NoError(t, store.Append(t.Context(), "ann", u.File.ID, 0, content))
		_, err = store.Finish(t.Context(), "ann", u.File.ID)
		require.NoError(t, err)
		ann, _ := n.connect("ann")
		ann.send(&wire.Send{ID: 100, Conv: ann.room(), Key: "k", Kind: event.KindMessage, Files: []string{u.File.ID}})
		answer[*wire.Sent](ann, 100)
		path, _, err := n.server.cfg.Files.SharedPath(t.Context(), u.File.ID)
		require.NoError(t, err)

		for ranges, want := range map[int]int{8: http.StatusPartialContent, 9: http.StatusOK} {
			response := n.begin("GET", path, "", 0, "Range: bytes=0-0"+strings.Repeat(",0-0", ranges-1)).response()
			require.Equal(t, want, response.StatusCode)
			_, err = io.Copy(io.Discard, response.Body)
			require.NoError(t, err)
		}

		stalled := n.begin("GET", path, "", 0).response()
		require.Equal(t, http.StatusOK, stalled.StatusCode)
		began := time.Now()
		next := n.begin("GET", path, "", 0).response()
		require.Equal(t, http.StatusOK, next.StatusCode)
		require.GreaterOrEqual(t, time.Since(began), 5*time.Second, "it has waited for the place of the stalled one")
		_, err = io.ReadAll(stalled.Body)
		require.ErrorIs(t, err, io.ErrUnexpectedEOF)
		time.Sleep(n.server.StalledTimeout() + time.Second) // virtual time
		_, err = io.ReadAll(next.Body)
		require.ErrorIs(t, err, io.ErrUnexpectedEOF, "also if nobody waits")

		slow, size := n.begin("GET", path, "", 0).response(), int64(0)
		for err = nil; err == nil; time.Sleep(time.Minute) { // virtual time
			var read int64
			read, err = io.CopyN(io.Discard, slow.Body, 40<<10)
			size += read
		}
		require.EqualValues(t, len(content), size, "a slow client that makes progress gets the whole file")
	})
}

// Only who may write can upload, and uploads count toward the rate of changes.
func TestUploadsHaveAPolicy(t *testing.T) {
	t.Parallel()
	n, _ := startWithFiles(t)
	ann, _ := n.connect("ann")
	reader, writer := n.apiUser("ann"), n.apiUser("ann")
	reader.token, writer.token = ann.addBot("reader", wire.AccessRead), ann.addBot("writer", wire.AccessWrite)
	at := writer.create("a.txt", "text/plain", 1)
	for _, request := range [][2]string{{"POST", "/v1/files"}, {"PATCH", at}, {"HEAD", at}, {"DELETE", at}} {
		response, _ := reader.tus(request[0], request[1], "", "Upload-Length", "1", "Upload-Offset", "0")
		require.Equal(t, http.StatusForbidden, response.StatusCode, request)
	}

	rules := *n.server.rules.Load()
	rules.Limits.ChangesPerSecond, rules.Limits.ChangeBurst = 1, 5
	n.server.SetRules(rules)
	ben := n.apiUser("ben")
	require.Eventually(t, func() bool {
		response, _ := ben.tus("POST", "/v1/files", "", "Upload-Length", "1", "Upload-Metadata", "filename YQ==")
		return response.StatusCode == http.StatusTooManyRequests && response.Header.Get("Retry-After") != ""
	}, time.Minute, time.Millisecond)
}

// silentShard answers no queries while isLeaderless is set.
type silentShard struct {
	shard.Shard
	isLeaderless *atomic.Bool
}

func (s silentShard) Query(ctx context.Context, q shard.Query) error {
	if s.isLeaderless.Load() {
		return shard.ErrUnavailable
	}
	return s.Shard.Query(ctx, q)
}

// A revoked token cannot send frames to a stream that its user has opened with another token.
func TestRevokedTokenCannotPostFrames(t *testing.T) {
	t.Parallel()
	var isLeaderless atomic.Bool
	n := start(t, func(c *Config) {
		for i, sh := range c.Region.Shards() {
			c.Region.Shards()[i] = shard.Shard{Client: silentShard{sh, &isLeaderless}}
		}
	})
	expires := time.Now().Add(time.Hour).Unix()
	issue := func(id string) string {
		claims := jwt.MapClaims{"sub": "ann", "jti": id, "exp": expires}
		signed, err := jwt.NewWithClaims(jwt.SigningMethodHS256, claims).SignedString(secret)
		require.NoError(t, err)
		return signed
	}
	stream := n.begin("POST", "/v1/stream", issue("kept"), 0).response()
	line, err := bufio.NewReader(stream.Body).ReadString('\n')
	require.NoError(t, err)
	welcome, err := wire.DecodeServer([]byte(strings.TrimPrefix(line, "data: ")))
	require.NoError(t, err)
	post := func(id string) int {
		return n.begin("POST", "/v1/stream/us-east-1/"+welcome.(*wire.Welcome).Session, issue(id), 0).response().StatusCode
	}
	require.Equal(t, http.StatusNoContent, post("lost"))
	require.NoError(t, n.server.region.Accounts.Revoke(t.Context(), &logpb.Revocation{TokenId: "lost"}))
	require.Eventually(t, func() bool { return post("lost") == http.StatusUnauthorized }, time.Minute, time.Millisecond)
	require.NoError(t, n.server.region.Accounts.Revoke(t.Context(), &logpb.Revocation{TokenId: "unseen"}))
	require.Equal(t, http.StatusUnauthorized, post("unseen"))

	require.Equal(t, http.StatusNoContent, post("kept"))
	isLeaderless.Store(true)
	require.Equal(t, http.StatusNoContent, post("kept"), "the frames for a stream need no leader")
}

// A connection stays open for a moment after its token was revoked, for its last answers. It takes no frames meanwhile.
func TestRevokedSessionTakesNoFrames(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	s := n.openSession(counting{}, auth.Identity{User: "ann", TokenID: "a", Expires: time.Now().Add(time.Hour)})
	n.server.tokens.Revoke(&logpb.Revocation{TokenId: "a"})
	var end *connection.CloseError
	require.ErrorAs(t, s.dispatcher.Handle(wire.AppendClient(nil, &wire.List{ID: 2, Limit: 1})), &end)
	require.Equal(t, wire.CloseRevoked, end.Code)
}

// A user gains neither rate nor connections by creating bots. A person whose name looks like a bot's has their own.
func TestBotsCountTowardTheirCreator(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		n := startPipes(t, func(c *Config) { c.Limits.ConnectionsPerUser, c.Limits.SendBurst = 2, 1 })
		ann, _ := n.connect("ann")
		signIn := func(token string) *peer {
			p := n.dial()
			p.send(&wire.Hello{ID: 1, Token: token})
			return p
		}
		bot := signIn(ann.addBot("first", ""))
		bot.name = next[*wire.Welcome](bot).User
		require.Equal(t, wire.CodeRateLimited, next[*wire.Error](signIn(ann.addBot("second", ""))).Code)
		person, _ := n.connect("ann:person")
		room := ann.room(bot, person)
		answer[*wire.Sent](ann, ann.say(room, "takes the burst"))
		require.Equal(t, wire.CodeRateLimited, answer[*wire.Error](bot, bot.say(room, "refused")).Code)
		answer[*wire.Sent](person, person.say(room, "accepted"))
	})
}
