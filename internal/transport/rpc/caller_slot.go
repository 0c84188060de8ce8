package rpc

import (
	"context"
	"sync"

	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"

	"github.com/parley-chat/parley/internal/util/admission"
)

// A caller keeps its slot in an admission.Queue while the server is busy, so that it sends no more than the server can
// handle. A server that is only waiting says so by sending the response's headers early.

// waitingHeader tells the caller of a unary method to free its slot.
const waitingHeader = "parley-waiting"

// invokeWithSlot makes a unary call for work that holds a slot.
func invokeWithSlot(
	ctx context.Context, method string, request, reply any, conn *grpc.ClientConn, opts ...grpc.CallOption,
) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()

	stream, err := conn.NewStream(ctx, &grpc.StreamDesc{}, method, opts...)
	if err != nil {
		return err
	}
	if err := stream.SendMsg(request); err != nil {
		return err
	}

	header, _ := stream.Header() // RecvMsg returns the error
	if len(header.Get(waitingHeader)) > 0 {
		admission.Leave(ctx)
	}
	return stream.RecvMsg(reply)
}

// WithCallerSlot returns a context for a unary handler, in which admission.Leave frees the slot of the caller. The
// handler must call done before it returns.
func WithCallerSlot(ctx context.Context) (_ context.Context, done func()) {
	slot := &callerSlot{call: ctx}
	return admission.WithSlot(ctx, slot), slot.end
}

// callerSlot is the admission.Slot of a caller on another node.
type callerSlot struct {
	mu   sync.Mutex      // keeps the headers from being sent while gRPC sends the response
	call context.Context // nil once the headers are sent, or the handler has returned
}

// IsHeld implements admission.Slot.
func (s *callerSlot) IsHeld() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.call != nil
}

// Leave implements admission.Slot.
func (s *callerSlot) Leave() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.call != nil {
		_ = grpc.SendHeader(s.call, metadata.Pairs(waitingHeader, "1")) // only queues them, and fails with the call
		s.call = nil
	}
}

func (s *callerSlot) end() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.call = nil
}
