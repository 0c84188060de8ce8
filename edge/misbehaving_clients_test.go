package edge

import (
	"encoding/base64"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gorilla/websocket"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/region/event"
)

// misbehavior is a client's behavior and the expected reaction.
type misbehavior struct {
	name   string
	hello  string   // the token, or "" for no hello
	says   []string // messages, sent repeatedly if floods is set
	floods bool
	deaf   bool // does not answer pings

	errors []string // expected codes, without duplicates
	close  int      // expected close code, or 0 if the connection stays open
}

// same returns a message n times.
func same(msg string, n int) []string { return slices.Repeat([]string{msg}, n) }

func hello(token string) string {
	return string(wire.AppendClient(nil, &wire.Hello{ID: 1, Token: token}))
}

// foreignRequests returns requests for a conversation of which the client is not a member.
func foreignRequests(conv event.Conv) []string {
	var all []string
	for i, rest := range []string{
		`"send","key":"k","text":"hello"`, `"history"`, `"info"`, `"members"`, `"add","users":["mallory"]`, `"remove","users":["ann"]`,
	} {
		all = append(all, fmt.Sprintf(`{"t":%s,"id":%d,"conv":%q}`, rest, i+1, conv))
	}
	return append(all, fmt.Sprintf(`{"t":"typing","conv":%q}`, conv))
}

func misbehaviors(t *testing.T, conv event.Conv) []misbehavior {
	t.Helper()
	sign := func(secret string, expires time.Duration) string {
		s, err := auth.Issue(auth.Key{Secret: []byte(strings.Repeat(secret, 32))}, "mallory", "", time.Now().Add(expires))
		require.NoError(t, err)
		return s
	}
	good := sign("s", time.Hour)
	part := func(json string) string { return base64.RawURLEncoding.EncodeToString([]byte(json)) }
	unsigned := part(`{"alg":"none"}`) + "." + strings.Split(good, ".")[1] + "."
	refused := []string{wire.CodeUnauthenticated}
	return []misbehavior{
		{name: "silence at the handshake", close: wire.CloseNoHello},
		{name: "requests before hello", says: []string{`{"t":"ping","id":1}`}, errors: refused, close: wire.CloseNoHello},
		{name: "noise before hello", says: same("hello?", 10), errors: []string{wire.CodeBadFrame}, close: wire.CloseBadFrames},
		{name: "a large hello", says: []string{strings.Repeat(" ", wire.FrameBytes+1)}, close: wire.CloseTooLarge},
		{name: "no UTF-8 before hello", says: []string{"\xff"}, close: wire.CloseNotUTF8},
		{name: "an expired token", says: []string{hello(sign("s", -time.Second))}, errors: refused, close: wire.CloseNoHello},
		{name: "the token of another key", says: []string{hello(sign("x", time.Hour))}, errors: refused, close: wire.CloseNoHello},
		{name: "a token that nobody signed", says: []string{hello(unsigned)}, errors: refused, close: wire.CloseNoHello},
		{name: "no token", says: []string{hello("please")}, errors: refused, close: wire.CloseNoHello},

		{name: "malformed frames", hello: good, says: same(`{"t":"ping","id":1`, 10), errors: []string{wire.CodeBadFrame}, close: wire.CloseBadFrames},
		{name: "a few of them", hello: good, says: same(`[]`, 9), errors: []string{wire.CodeBadFrame}},
		{name: "a large frame", hello: good, says: []string{strings.Repeat(" ", wire.FrameBytes+1)}, close: wire.CloseTooLarge},
		{name: "no UTF-8", hello: good, says: []string{"{\"t\":\"\xc3\x28\"}"}, close: wire.CloseNotUTF8},
		{name: "unknown types", hello: good, says: same(`{"t":"dance","id":1}`, 20), errors: []string{wire.CodeUnsupported}},
		{name: "a long text", hello: good, says: []string{
			fmt.Sprintf(`{"t":"send","id":1,"conv":%q,"key":"k","text":%q}`, conv, strings.Repeat("x", event.MaxText+1)),
		}, errors: []string{wire.CodeTooLarge}},
		{name: "a stranger's conversation", hello: good, says: foreignRequests(conv), errors: []string{wire.CodeNotFound}},
		{name: "a flood", hello: good, says: foreignRequests(conv)[:1], floods: true, errors: []string{wire.CodeNotFound, wire.CodeRateLimited}, close: wire.CloseFlood},
		{name: "silence", hello: good, deaf: true, close: wire.CloseSilent},
		{name: "a token that expires", hello: sign("s", 3*time.Minute), close: wire.CloseNoHello},
	}
}

// Each misbehaving client gets the documented errors, and others are served meanwhile.
func TestMisbehavingClientsDelayNobody(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		n := startPipes(t, nil)
		ben, _ := n.connect("ben")
		ann, _ := n.connect("ann")
		conv := ann.room(ben)
		var playing sync.WaitGroup
		for _, u := range misbehaviors(t, conv) {
			p := n.dial()
			playing.Go(func() {
				errs, code := u.play(p)
				assert.Equal(t, u.errors, errs, u.name)
				assert.Equal(t, u.close, code, u.name)
			})
		}
		n.dial() // connects and does not read or write, like a client without a network
		over := make(chan struct{})
		go func() {
			playing.Wait()
			close(over)
		}()
		for talking := true; talking; {
			select {
			case <-over:
				talking = false
			case <-time.After(time.Second): // virtual time
			}
			start := time.Now()
			ann.say(conv, "hello")
			texts(ann, 1)
			texts(ben, 1)
			require.Less(t, time.Since(start), 100*time.Millisecond)
		}
		synctest.Wait() // the last client may have received only the close frame
		require.Equal(t, 2, n.server.connections())
	})
}

// play runs the behavior of the client. It returns the codes of its errors, and the close code.
func (u *misbehavior) play(p *peer) (errs []string, code int) {
	if u.deaf {
		p.ws.SetPingHandler(func(string) error { return nil })
	}
	go func() {
		if u.hello != "" && p.ws.WriteMessage(websocket.TextMessage, []byte(hello(u.hello))) != nil {
			return
		}
		for i := 0; i < len(u.says) || u.floods; i++ {
			if p.ws.WriteMessage(websocket.TextMessage, []byte(u.says[i%len(u.says)])) != nil {
				return
			}
			if u.floods {
				time.Sleep(5 * time.Millisecond) // virtual time
			}
		}
		if u.close == 0 {
			_ = p.ws.WriteMessage(websocket.TextMessage, []byte(`{"t":"ping","id":99}`))
		}
	}()
	left := 1 // expected answers; a pong may overtake the others
	for _, what := range u.says {
		if !strings.Contains(what, `"typing"`) {
			left++
		}
	}
	for {
		_, msg, err := p.ws.ReadMessage()
		var c *websocket.CloseError
		if errors.As(err, &c) {
			return errs, c.Code
		}
		if err != nil {
			return append(errs, err.Error()), 0
		}
		f, err := wire.DecodeServer(msg)
		if err != nil {
			return append(errs, err.Error()), 0
		}
		switch f := f.(type) {
		case *wire.Pong:
			left--
		case *wire.Error:
			left--
			if !slices.Contains(errs, f.Code) {
				errs = append(errs, f.Code)
			}
		}
		if left == 0 && u.close == 0 {
			_ = p.ws.Close()
			return errs, 0
		}
	}
}
