package conformance

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/gorilla/websocket"
	"github.com/stretchr/testify/require"
)

const (
	piecesProtocol = "parley.v1.json.pieces"
	// bytesPerSecond is 16 kbit/s.
	bytesPerSecond = 2000
	// relaySeconds is how long a welcome takes between regions. Clients wait 10 s without progress.
	relaySeconds = 12
)

// slowSituations are those of a slow or broken network. Each takes 10 to 30 s.
var slowSituations = map[string]func(*testing.T, *server, *client){
	"waits for a welcome while it arrives": func(_ *testing.T, s *server, c *client) {
		p, hello := s.accept()
		p.trickle(lasting(14, welcomeFrame(hello, []frame{about()}, false)), true)
		p.send(messageEvent(us, 4))
		c.receives(us + "/4")
	},
	"leaves a welcome that stops, although heartbeats arrive": func(_ *testing.T, s *server, c *client) {
		p, hello := s.accept()
		p.trickle(lasting(2, welcomeFrame(hello, []frame{about()}, false)), false)
		go func() { // ends with the connection
			for p.ws.WriteControl(websocket.PingMessage, nil, time.Time{}) == nil {
				delay(time.Second)
			}
		}()
		next, _ := s.welcome()
		next.send(messageEvent(us, 4))
		c.receives(us + "/4")
	},
	"waits for a welcome while progress frames arrive": func(t *testing.T, s *server, c *client) {
		p, hello := s.accept()
		needProgress(t, hello)
		for range relaySeconds {
			p.send(frame{"t": "progress"})
			delay(time.Second)
		}
		require.Empty(t, s.peers, "the client has connected again")
		p.welcome(hello, []frame{about()}, false)
		p.send(messageEvent(us, 4))
		c.receives(us + "/4")
	},
	"waits on an event stream while progress frames arrive": func(t *testing.T, s *server, c *client) {
		stream := s.offerStream(true)
		p, hello := s.accept()
		needProgress(t, hello)
		s.blocksSockets.Store(true)
		p.cut()
		stream.check(t, c)
	},
	"stays while answers wait behind a large frame": func(_ *testing.T, s *server, c *client) {
		p, _ := s.welcome()
		c.write(frame{"send": frame{"conv": conv, "text": "hello"}})
		waiting := p.next("send")
		p.trickle(lasting(14, frame{"t": "novelty"}), true)
		p.sent(waiting, 4)
		c.writes("sent", us+"/4")
	},
	"stays while its own large message is on its way": func(_ *testing.T, s *server, c *client) {
		p, _ := s.welcome()
		c.write(frame{"send": frame{"conv": conv, "text": strings.Repeat("語", 5333)}}) // 16 KB
		waiting := p.next("send")
		p.pongDelay.Store(int64(never))
		delay(8 * time.Second)
		p.sent(waiting, 4)
		c.writes("sent", us+"/4")
	},
	"sends fewer cursors after a hello that took too long": func(t *testing.T, s *server, c *client) {
		rooms := s.addRooms(listLimit)
		p := s.welcomeToRooms()
		c.follows(p.live(s.post(rooms[0])))
		p.cut()
		p, _ = s.accept()
		delay(5 * time.Second)
		p.closeWith(4001, "timed out waiting for a valid hello")
		p, hello := s.accept()
		text, err := json.Marshal(hello)
		require.NoError(t, err)
		require.Less(t, len(text), 4*bytesPerSecond)
		p.cut()
		var missed []frame
		for _, r := range rooms {
			missed = append(missed, s.post(r))
		}
		s.welcomeToRooms()
		c.follows(missed...)
	},
	"tries an event stream if a WebSocket carries nothing": func(t *testing.T, s *server, c *client) {
		s.offerStream(false).check(t, c)
	},
}

// needProgress skips a situation if the client doesn't ask for progress frames. The clients of this repository must.
func needProgress(t *testing.T, hello frame) {
	t.Helper()
	if wants, _ := hello["progress"].(bool); !wants {
		require.NotEmpty(t, *command, "the client doesn't ask for progress frames")
		t.Skip("the client doesn't ask for progress frames, which are optional")
	}
}

// lasting returns a frame as JSON that takes a number of seconds at bytesPerSecond.
func lasting(seconds int, f frame) []byte {
	f["padding"] = strings.Repeat("x", seconds*bytesPerSecond)
	text, _ := json.Marshal(f) // of plain values
	return text
}

// trickle sends a frame at bytesPerSecond, as pieces or as the fragments of one message. Other frames wait.
func (p *peer) trickle(text []byte, isCompleted bool) {
	const final, length16 = 0x80, 126
	p.mu.Lock()
	defer p.mu.Unlock()
	parts := slices.Collect(slices.Chunk(text, bytesPerSecond))
	for i, part := range parts {
		delay(time.Second)
		var head, flags byte
		if isCompleted && i == len(parts)-1 {
			head, flags = final, 1
		}
		if i == 0 {
			head |= websocket.TextMessage
		}
		if p.ws.Subprotocol() == piecesProtocol {
			head, part = final|websocket.BinaryMessage, append([]byte{flags}, part...)
		}
		header := []byte{head, byte(len(part))}
		if len(part) >= length16 {
			header = []byte{head, length16, byte(len(part) >> 8), byte(len(part))}
		}
		_, err := p.ws.NetConn().Write(append(header, part...))
		require.NoError(p.server.t, err, "the client has left while a frame was arriving")
	}
}

// slowStream is an event stream whose welcome takes 12 s. It then has an event, and answers requests.
type slowStream struct {
	server    *server
	isRelayed bool // the time passes before the welcome begins, with progress frames
	opened    chan struct{}
	answers   chan frame
}

func (s *server) offerStream(isRelayed bool) *slowStream {
	stream := &slowStream{
		server:    s,
		isRelayed: isRelayed,
		opened:    make(chan struct{}, 100),
		answers:   make(chan frame, 1000),
	}
	s.stream.Store(stream)
	return stream
}

// check waits for the client to open the stream, and checks that it receives and sends there.
func (s *slowStream) check(t *testing.T, c *client) {
	t.Helper()
	select {
	case <-s.opened:
	case <-time.After(patience):
		require.NotEmpty(t, *command, "the client opens no event stream")
		t.Skip("the client has no fallback, which is optional")
	}
	c.receives(us + "/4")
	c.write(frame{"send": frame{"conv": conv, "text": "hello"}})
	c.writes("sent", us+"/5")
	require.Empty(t, s.opened, "the client has opened another stream")
}

func (s *slowStream) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var f frame
	for frames := json.NewDecoder(r.Body); frames.More(); {
		f = frame{}
		if frames.Decode(&f) != nil {
			return
		}
		switch f["t"] {
		case "send":
			s.answers <- sentFrame(f, 5)
		case "history":
			s.answers <- s.server.page(f)
		}
	}
	if r.URL.Path != "/v1/stream" {
		w.WriteHeader(http.StatusNoContent)
		return
	}
	s.opened <- struct{}{}
	w.Header().Set("Content-Type", "text/event-stream")
	trickle := func(text []byte) {
		for part := range slices.Chunk(fmt.Appendf(nil, "data: %s\n\n", text), bytesPerSecond) {
			_, _ = w.Write(part) // the test notices if the client has left
			_ = http.NewResponseController(w).Flush()
			delay(time.Second)
		}
	}
	welcome := welcomeFrame(f, []frame{about()}, false)
	if s.isRelayed {
		for range relaySeconds {
			trickle([]byte(`{"t":"progress"}`))
		}
		trickle(lasting(0, welcome))
	} else {
		trickle(lasting(12, welcome))
	}
	s.server.record(messageEvent(us, 4))
	s.answers <- messageEvent(us, 4)
	for {
		select {
		case answer := <-s.answers:
			trickle(lasting(0, answer))
		case <-r.Context().Done():
			return
		}
	}
}

// delay is time that the network takes.
func delay(d time.Duration) {
	time.Sleep(d) //nolint:forbidigo // the client is another process, whose timeouts run in real time
}
