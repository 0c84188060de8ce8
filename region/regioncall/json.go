package regioncall

import (
	"context"
	"encoding/json"
	"time"

	"google.golang.org/grpc"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/problem"
	"github.com/parley-chat/parley/region/querypb"
)

// envelopeCall carries the calls of DeclareJSON, each with its own timeout.
var envelopeCall = Declare("/parley.admin.v1.Admin/Call", (*Server).serveEnvelope,
	Policy{Timeout: Lengthy, Callers: NamedRegion, Unreachable: Fails})

// jsonPrefix keeps an envelope from naming a gRPC method, whose sender would then go unchecked.
const jsonPrefix = "json:"

// DeclareJSON declares a part of an operator's command, an import or an export, whose messages are Go values. The node
// that has the command authorizes and audits it. The call's policy is NamedRegion, which AskingRegion returns, and
// Fails. Another region's error arrives as its problem.Of.
func DeclareJSON[H Host, Q, R any](
	name string, serve func(H, context.Context, Q) (R, error), timeout time.Duration,
) *Call[H, Q, R] {
	c := newJSONCall(name, serve, Policy{Timeout: timeout, Callers: NamedRegion, Unreachable: Fails})
	register(jsonPrefix+name, c.policy, c.serveDecoded)
	return c
}

func newJSONCall[H Host, Q, R any](
	name string, serve func(H, context.Context, Q) (R, error), policy Policy,
) *Call[H, Q, R] {
	send := func(ctx context.Context, conn grpc.ClientConnInterface, from string, q Q) (response R, _ error) {
		request, err := json.Marshal(q)
		if err != nil {
			return response, err
		}

		reply, err := envelopeCall.send(ctx, conn, from, &querypb.CallRequest{Region: from, Name: name, Json: request})
		if err != nil {
			return response, err
		}
		if reply.GetCode() != "" {
			return response, coded.Decode(coded.Code(reply.GetCode()), reply.GetMessage(), reply.GetDetail())
		}

		err = json.Unmarshal(reply.GetJson(), &response)
		return response, err
	}
	return &Call[H, Q, R]{name: name, policy: policy, serve: serve, send: send}
}

// serveDecoded decodes a request, and serves it.
func (c *Call[H, Q, R]) serveDecoded(ctx context.Context, h H, decode func(any) error) (any, error) {
	var q Q
	if err := decode(&q); err != nil {
		return nil, err
	}
	return c.serve(h, ctx, q)
}

// Raw returns a call of DeclareJSON for a caller that only passes its messages on.
func (c *Call[H, Q, R]) Raw() *Call[H, json.RawMessage, json.RawMessage] {
	return newJSONCall(c.name, func(h H, ctx context.Context, request json.RawMessage) (json.RawMessage, error) {
		response, err := c.serveDecoded(ctx, h, func(q any) error { return json.Unmarshal(request, q) })
		if err != nil {
			return nil, err
		}
		return json.Marshal(response)
	}, c.policy)
}

type askingRegionKey struct{}

// AskingRegion returns the region that gets the response to a call of DeclareJSON.
func AskingRegion(ctx context.Context) string {
	region, _ := ctx.Value(askingRegionKey{}).(string)
	return region
}

// serveEnvelope serves the call in an envelope.
func (s *Server) serveEnvelope(ctx context.Context, q *querypb.CallRequest) (*querypb.CallReply, error) {
	handle, err := s.handlerOf(jsonPrefix + q.GetName())
	if err != nil {
		return nil, err
	}

	ctx = context.WithValue(ctx, askingRegionKey{}, q.GetRegion())
	response, err := handle(ctx, func(request any) error { return json.Unmarshal(q.GetJson(), request) })
	if err != nil {
		p := problem.Of(err)
		return &querypb.CallReply{Code: string(p.Code), Message: p.Message, Detail: p.Detail()}, nil
	}

	encoded, err := json.Marshal(response)
	return &querypb.CallReply{Json: encoded}, err
}
