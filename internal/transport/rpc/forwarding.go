package rpc

import (
	"context"
	"errors"
	"io"
	"slices"
	"sync"

	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"

	"github.com/parley-chat/parley/internal/util/progress"
)

// A server that forwards a call waits for a transfer that its caller can't see. So it sends an empty message for each
// report of progress, and then the response. On the wire, a unary call is a stream of one message.

// progressHeader asks for those messages in a request, and announces them in a response.
const progressHeader = "parley-progress"

// ForwardedProgress is an option for a unary call. The progress of the server's handler then counts as the call's, if
// that handler is a Fallback.
type ForwardedProgress struct{ grpc.EmptyCallOption }

func wantsForwardedProgress(opts []grpc.CallOption) bool {
	return slices.ContainsFunc(opts, func(o grpc.CallOption) bool {
		_, ok := o.(ForwardedProgress)
		return ok
	})
}

// invokeForwarded makes a unary call with ForwardedProgress.
func invokeForwarded(
	ctx context.Context, method string, request, reply any, conn *grpc.ClientConn, opts ...grpc.CallOption,
) error {
	ctx, cancel := context.WithCancel(metadata.AppendToOutgoingContext(ctx, progressHeader, "1"))
	defer cancel()

	stream, err := conn.NewStream(ctx, &grpc.StreamDesc{ServerStreams: true}, method, opts...)
	if err != nil {
		return err
	}
	if err := stream.SendMsg(request); err != nil {
		return err
	}

	header, _ := stream.Header() // RecvMsg returns the error
	hasProgress := len(header.Get(progressHeader)) > 0
	for err = stream.RecvMsg(reply); err == nil; { // an empty message leaves reply empty
		if hasProgress {
			progress.Report(ctx)
		}
		if err = stream.RecvMsg(reply); errors.Is(err, io.EOF) {
			return nil
		}
	}
	return err
}

// Fallback serves a unary method that no service has. decode receives the request, and runs the server's checks.
type Fallback func(ctx context.Context, method string, decode func(request any) error) (response any, _ error)

// handle is a grpc.StreamHandler.
func (serve Fallback) handle(_ any, stream grpc.ServerStream) error {
	method, _ := grpc.MethodFromServerStream(stream) // a server's stream always has one
	ctx, stop := sendProgress(stream)
	reply, err := serve(ctx, method, stream.RecvMsg)
	stop()
	if err != nil {
		return err
	}
	return stream.SendMsg(reply)
}

// sendProgress returns the context for a handler. If the caller has asked for its progress, that is sent until stop.
func sendProgress(stream grpc.ServerStream) (_ context.Context, stop func()) {
	ctx := stream.Context()
	if len(metadata.ValueFromIncomingContext(ctx, progressHeader)) == 0 {
		return ctx, func() {}
	}

	reported, stopped := make(chan struct{}, 1), make(chan struct{})
	var sending sync.WaitGroup
	sending.Go(func() {
		for {
			select {
			case <-reported:
				_ = stream.SetHeader(metadata.Pairs(progressHeader, "1")) // fails after the first message
				_ = stream.SendMsg(emptyMessage{})                        // fails only with the call
			case <-stopped:
				return
			}
		}
	})

	ctx = progress.WithObserver(ctx, func() {
		select {
		case reported <- struct{}{}:
		default:
		}
	})

	return ctx, func() {
		close(stopped)
		sending.Wait()
	}
}
