package processtest

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// awaitClosed waits until c is closed.
func awaitClosed(t testing.TB, c <-chan struct{}, what string) {
	t.Helper()
	select {
	case <-c:
	case <-time.After(patience):
		t.Fatalf("this has not happened within %v: %s", patience, what)
	}
}

// endAfter kills a program after patience, so that reading its output ends. It returns a function that cancels that.
func endAfter(cmd *exec.Cmd) (stop func() bool) {
	return time.AfterFunc(patience, func() { _ = cmd.Process.Kill() }).Stop // the process may have ended
}

// output runs a program until it ends, and returns its output.
func output(t testing.TB, cmd *exec.Cmd) (string, error) {
	t.Helper()
	out, err := cmd.StdoutPipe()
	require.NoError(t, err)
	require.NoError(t, cmd.Start())
	defer endAfter(cmd)()
	said, err := io.ReadAll(out)
	return string(said), errors.Join(err, cmd.Wait())
}

// answered sends a request, and fails with its content if there is no answer within patience.
func answered[Q, A any](ctx context.Context, p *testUser, q Q, ask func(context.Context, Q) (A, error)) (A, error) {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	a, err := ask(ctx, q)
	if ctx.Err() != nil {
		err = fmt.Errorf("%s waits for the answer to %T %+v: %w", p.name, q, q, err)
	}
	return a, err
}

// Connected is the client's method with a timeout of patience; so are the following ones.
func (p *testUser) Connected(ctx context.Context) (*wire.Welcome, error) {
	return answered(ctx, p, "hello", func(ctx context.Context, _ string) (*wire.Welcome, error) { return p.Client.Connected(ctx) })
}

func (p *testUser) Send(ctx context.Context, f wire.Send) (*wire.Sent, error) {
	return answered(ctx, p, f, p.Client.Send)
}

func (p *testUser) Create(ctx context.Context, f wire.Create) (*wire.Conversation, error) {
	return answered(ctx, p, f, p.Client.Create)
}

func (p *testUser) History(ctx context.Context, f wire.History) (*wire.Page, error) {
	return answered(ctx, p, f, p.Client.History)
}

func (p *testUser) List(ctx context.Context, f wire.List) (*wire.Conversations, error) {
	return answered(ctx, p, f, p.Client.List)
}

func (p *testUser) Members(ctx context.Context, f wire.Members) (*wire.MembersReply, error) {
	return answered(ctx, p, f, p.Client.Members)
}

func (p *testUser) Add(ctx context.Context, conv event.Conv, users ...string) error {
	_, err := answered(ctx, p, users, func(ctx context.Context, users []string) (any, error) { return nil, p.Client.Add(ctx, conv, users...) })
	return err
}

func (p *testUser) Watch(ctx context.Context, users ...string) error {
	_, err := answered(ctx, p, users, func(ctx context.Context, users []string) (any, error) { return nil, p.Client.Watch(ctx, users...) })
	return err
}

// sees waits until the user receives a given status of another user. Earlier statuses are skipped.
func (p *testUser) sees(user, status string) {
	p.t.Helper()
	noticed(p, fmt.Sprint(user, " is ", status), func(f *wire.Presence) bool { return f.User == user && f.Status == status })
}

// typesTo makes the user type until another one receives a notice, because a single notice may be lost. It returns
// the other frames that the other user has received meanwhile.
func (p *testUser) typesTo(conv event.Conv, other *testUser) (meanwhile []wire.ServerFrame) {
	p.t.Helper()
	until(p.t, func() string {
		require.NoError(p.t, p.Typing(conv))
		for {
			select {
			case f := <-other.notices:
				if is, ok := f.(*wire.TypingNotice); ok {
					require.Equal(p.t, &wire.TypingNotice{Conv: conv, From: p.name}, is)
					return ""
				}
				meanwhile = append(meanwhile, f)
			default:
				return fmt.Sprintf("%s is not told that %s is typing", other.name, p.name)
			}
		}
	})
	return meanwhile
}

// noticed waits for a notice that satisfies a condition, and skips others.
func noticed[F wire.ServerFrame](p *testUser, what string, is func(F) bool) F {
	p.t.Helper()
	var others []string
	for late := time.After(patience); ; {
		select {
		case f := <-p.notices:
			if want, ok := f.(F); ok && is(want) {
				return want
			}
			others = append(others, fmt.Sprintf("%+v", f))
		case <-late:
			p.t.Fatalf("%s is not told that %s, but %q", p.name, what, others)
		}
	}
}

// finds waits until a search has a complete result with these messages.
func (p *testUser) finds(query string, want ...string) {
	p.t.Helper()
	until(p.t, func() string {
		found, err := p.Search(p.t.Context(), wire.Search{Query: query, Limit: 50})
		if err != nil {
			return err.Error()
		}
		var texts []string
		for _, m := range found.Results {
			texts = append(texts, m.Event.Text)
		}
		if slices.Sort(texts); found.Incomplete || !slices.Equal(texts, want) {
			return fmt.Sprintf("%s: %q, incomplete: %v", query, texts, found.Incomplete)
		}
		return ""
	})
}
