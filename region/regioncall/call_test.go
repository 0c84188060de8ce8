package regioncall_test

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"

	"github.com/parley-chat/parley/internal/test/regiontest"
	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/internal/util/fanout"
	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region/querypb"
	"github.com/parley-chat/parley/region/regioncall"
	"github.com/parley-chat/parley/region/shard"
)

// greeter is a part of a region. It responds with what its function returns.
type greeter struct {
	regioncall.Caller

	respond func(ctx context.Context, name string) (string, error)
}

func (g *greeter) greet(ctx context.Context, q *querypb.ConfirmRequest) (*querypb.HomeReply, error) {
	text, err := g.respond(ctx, q.GetOrigin())
	return &querypb.HomeReply{Home: text}, err
}

func (g *greeter) greetAsJSON(ctx context.Context, name string) (string, error) {
	return g.respond(ctx, name)
}

const timeout = 7 * time.Second

var (
	greetCall = regioncall.Declare("/test/Greet", (*greeter).greet,
		regioncall.Policy{Timeout: timeout, Callers: regioncall.NamedRegion, Unreachable: regioncall.Fails})
	lookupCall = regioncall.Declare("/test/Lookup", (*greeter).greet,
		regioncall.Policy{Timeout: timeout, Callers: regioncall.AnyRegion, Unreachable: regioncall.LeftOut})
	jsonCall = regioncall.DeclareJSON("greet", (*greeter).greetAsJSON, timeout)
)

// newRegions returns the greeter of aa, and the server of bb, which has no host yet. cc has no link.
func newRegions(t *testing.T, respond func(context.Context, string) (string, error)) (*greeter, *regioncall.Server) {
	server, toBB := regiontest.ServeCalls(t)
	conn := func(region string) (grpc.ClientConnInterface, error) {
		if region != "bb" {
			return nil, shard.ErrUnavailable
		}
		return toBB, nil
	}
	return &greeter{regioncall.NewCaller("aa", conn, func() []string { return []string{"cc", "bb"} }), respond}, server
}

// eachCall runs a test for both encodings, in this region and in another.
func eachCall(
	t *testing.T, respond func(context.Context, string) (string, error), test func(*testing.T, string, error),
) {
	for _, region := range []string{"aa", "bb"} {
		clocktest.Bubble(t, func(t *testing.T) {
			g, server := newRegions(t, respond)
			server.Serve(g)

			reply, err := greetCall.In(t.Context(), g, region, &querypb.ConfirmRequest{Origin: "ann"})
			test(t, reply.GetHome(), err)
			text, err := jsonCall.In(t.Context(), g, region, "ann")
			test(t, text, err)
		})
	}
}

func TestCallReturnsTheSameInEveryRegion(t *testing.T) {
	respond := func(_ context.Context, name string) (string, error) { return "hi " + name, nil }
	eachCall(t, respond, func(t *testing.T, text string, err error) {
		require.NoError(t, err)
		require.Equal(t, "hi ann", text)
	})
}

func TestRefusalKeepsItsCodeAndSentence(t *testing.T) {
	refusal := coded.New(coded.Forbidden, sentence.UserBanned("ann"))
	respond := func(context.Context, string) (string, error) { return "", refusal }
	eachCall(t, respond, func(t *testing.T, _ string, err error) { require.Equal(t, refusal, err) })
}

func TestCallEndsAfterItsTimeout(t *testing.T) {
	var waited atomic.Int64
	respond := func(ctx context.Context, _ string) (string, error) {
		select {
		case <-ctx.Done():
		case <-time.After(2 * timeout): // virtual time
			waited.Add(1)
		}
		return "", ctx.Err()
	}
	eachCall(t, respond, func(t *testing.T, _ string, err error) { require.Error(t, err) })
	require.Zero(t, waited.Load())
}

func TestCallWithoutAHostIsUnavailableUntilTheNodeHasStarted(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		g, server := newRegions(t, nil)
		for _, want := range []error{shard.ErrUnavailable, shard.ErrUnsupported} {
			_, err := greetCall.Ask(t.Context(), g, "bb", &querypb.ConfirmRequest{})
			require.ErrorIs(t, err, want)
			_, err = jsonCall.Ask(t.Context(), g, "bb", "ann")
			require.ErrorIs(t, err, want)
			server.Complete()
		}
	})
}

func TestCutOffNodeHurriesOnlyCallsThatMayLeaveItOut(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		g, server := newRegions(t, func(ctx context.Context, _ string) (string, error) {
			if !retry.Sleep(ctx, time.Second) { // an election, in virtual time
				return "partial", nil
			}
			return "whole", nil
		})
		server.Serve(g)
		server.SetCutOff(func() bool { return true })

		reply, err := lookupCall.Ask(t.Context(), g, "bb", &querypb.ConfirmRequest{})
		require.NoError(t, err)
		require.Equal(t, "partial", reply.GetHome())
		reply, err = greetCall.Ask(t.Context(), g, "bb", &querypb.ConfirmRequest{})
		require.NoError(t, err)
		require.Equal(t, "whole", reply.GetHome())
	})
}

func TestEverywhereHasAnAnswerOfEachRegion(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		g, server := newRegions(t, func(ctx context.Context, _ string) (string, error) {
			return "for " + regioncall.AskingRegion(ctx), nil
		})
		server.Serve(g)

		require.Equal(t, []fanout.Answer[string, string]{
			{From: "aa", Value: "for aa"}, {From: "bb", Value: "for aa"}, {From: "cc", Err: shard.ErrUnavailable},
		}, jsonCall.Everywhere(t.Context(), g, "ann"))
	})
}

func TestOnlyACallForANamedRegionHasASender(t *testing.T) {
	q := &querypb.ConfirmRequest{Region: "bb"}
	require.Equal(t, "bb", regioncall.Sender(greetCall.Name(), q))
	require.Empty(t, regioncall.Sender(lookupCall.Name(), q))
}

func TestEnvelopeCannotNameAMethod(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		server, conn := regiontest.ServeCalls(t)
		server.Serve(&greeter{})

		q := &querypb.CallRequest{Region: "aa", Name: greetCall.Name(), Json: []byte(`{"region":"cc"}`)}
		err := conn.Invoke(t.Context(), "/parley.admin.v1.Admin/Call", q, &querypb.CallReply{})
		require.ErrorIs(t, err, shard.ErrUnsupported)
	})
}

func TestIncompleteDeclarationPanics(t *testing.T) {
	require.Panics(t, func() { regioncall.Declare("/test/New", (*greeter).greet, regioncall.Policy{Timeout: timeout}) })
	require.Panics(t, func() { regioncall.DeclareJSON("greet", (*greeter).greetAsJSON, timeout) })
}
