package rpc

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/parley-chat/parley/internal/transport"
	"github.com/parley-chat/parley/internal/transport/transporttest"
	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/internal/util/progress"
)

// forward makes progress for the requested number of seconds, and then responds with that number.
//
//nolint:revive // the signature of grpc.MethodHandler
func forward(_ any, ctx context.Context, decode func(any) error, _ grpc.UnaryServerInterceptor) (any, error) {
	var seconds wrapperspb.Int64Value
	if err := decode(&seconds); err != nil {
		return nil, err
	}
	for range seconds.GetValue() {
		progress.Report(ctx)
		time.Sleep(time.Second) // virtual time
	}
	return &seconds, nil
}

func TestForwardedProgressNeedsBothSides(t *testing.T) {
	service := grpc.ServiceDesc{ServiceName: "test", Methods: []grpc.MethodDesc{
		{MethodName: "Earlier", Handler: forward},
	}}
	fallback := func(ctx context.Context, _ string, decode func(any) error) (any, error) {
		return forward(nil, ctx, decode, nil)
	}
	check := func(_ transport.Identity, method string, _ any) error {
		if method == "/test/Refused" {
			return status.Error(codes.PermissionDenied, "refused")
		}
		return nil
	}
	clocktest.Bubble(t, func(t *testing.T) {
		network, server := transporttest.NewMemory(), NewServerWithFallback(fallback, check)
		listener, err := network.Listen(t.Context(), "127.0.0.1:1")
		require.NoError(t, err)
		server.RegisterService(&service, nil)
		go func() { _ = server.Serve(listener) }()
		defer server.Stop()
		conn, err := Dial(network, "127.0.0.1:1")
		require.NoError(t, err)
		defer conn.Close()

		for name, test := range map[string]struct {
			method      string
			option      grpc.CallOption
			seconds     int64
			hasProgress bool
			code        codes.Code
		}{
			"both sides":        {method: "Current", option: ForwardedProgress{}, seconds: 3, hasProgress: true},
			"a quick call":      {method: "Current", option: ForwardedProgress{}},
			"an earlier client": {method: "Current", option: grpc.EmptyCallOption{}, seconds: 3},
			"an earlier server": {method: "Earlier", option: ForwardedProgress{}, seconds: 3},
			"a failed check":    {method: "Refused", option: ForwardedProgress{}, code: codes.PermissionDenied},
		} {
			var reply wrapperspb.Int64Value
			hasProgress := false
			ctx := progress.WithObserver(t.Context(), func() { hasProgress = true })
			err := conn.Invoke(ctx, "/test/"+test.method, wrapperspb.Int64(test.seconds), &reply, test.option)
			require.Equal(t, test.code, status.Code(err), name)
			require.Equal(t, test.seconds, reply.GetValue(), name)
			require.Equal(t, test.hasProgress, hasProgress, name)
		}
	})
}
