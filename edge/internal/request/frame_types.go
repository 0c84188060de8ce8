package request

import (
	"context"
	"fmt"
	"reflect"
	"slices"

	"github.com/parley-chat/parley/edge/internal/api"
	"github.com/parley-chat/parley/edge/internal/policy"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// frameTypes has each type of frame that a client can send, by name. Each feature declares its frames next to its
// handlers.
var frameTypes = newTable(
	activityFrames,
	blockFrames,
	botFrames,
	callFrames,
	conversationFrames,
	encryptionFrames,
	fileFrames,
	historyFrames,
	invitationFrames,
	keepAliveFrames,
	memberFrames,
	messageFrames,
	moderationFrames,
	notificationFrames,
	pinFrames,
	presenceFrames,
	profileFrames,
	readMarkFrames,
	roomFrames,
	roomBotFrames,
	roomDirectoryFrames,
	roomSettingFrames,
	searchFrames,
	syncFrames,
	threadFrames,
	typingFrames,
)

// frameType has all that the server knows about one type of frame.
type frameType struct {
	policy.Policy
	name      string // the frame's type
	order     order
	onLimited limitedAction
	routes    []api.FrameRoute
	convField []int // the index of the frame's field Conv, or nil
	// checksMembership means that the frame is a read, whose response is only for members: see respond.
	checksMembership bool
	// worksWithoutReplica means that the frame may name a pinned room that this region lacks: see refusePinned.
	worksWithoutReplica bool

	handle handler[wire.ClientFrame]
	// extraCost returns what a frame costs beyond Policy.Cost. It may be nil.
	extraCost func(wire.ClientFrame) int
	// isChange reports whether a frame counts toward policy.Changes instead of Policy.Bucket. It may be nil.
	isChange func(wire.ClientFrame) bool
	// load returns the priority of a frame and the room that it loads, if these are not Policy.Priority and its field
	// Conv. It may be nil.
	load func(*Session, wire.ClientFrame) (policy.Priority, event.Conv)
	// reads adds the first queries that handle makes. It is nil unless the frame can be a part of a sync.
	reads func(gathering, wire.ClientFrame)
}

// handler processes an admitted frame. It returns the response, or nil if the frame has none or gets it later. An error
// becomes an error frame: see Session.errorFrame.
type handler[F wire.ClientFrame] func(context.Context, *Session, F) (wire.ServerFrame, error)

// order says when a frame is handled, relative to the other frames of its session.
type order int

const (
	// inline handles a frame before the next one is read.
	inline order = iota + 1
	// parallel handles a frame on its own goroutine, so that a request that waits for another region delays no others.
	parallel
	// serial is like parallel, but waits for the earlier frames with serial.
	serial
	// afterChanges waits for the earlier frames with serial or afterChanges. Later serial frames don't wait for this
	// frame.
	afterChanges
	// inParts is afterChanges for a frame that consists of other requests, and has no handler of its own: see sync.go.
	inParts
)

// limitedAction is what happens to a frame that exceeds a rate limit, or that an overloaded node refuses.
type limitedAction int

const (
	respondWithError limitedAction = iota
	dropFrame                      // for a frame without a response
	waitForTurn                    // for such a frame that must not be lost: the session pauses reading
)

// declaration is a frameType under construction.
type declaration interface{ build() *frameType }

// builder is the declaration of the frame F.
type builder[F wire.ClientFrame] struct{ frameType *frameType }

// declare declares the frame that a handler takes. If the frame has a field Conv, a bot's token must permit that
// conversation. A parallel frame counts as a read, and its response is withheld from former members.
func declare[F wire.ClientFrame](handle handler[F], o order, p policy.Policy) builder[F] {
	fields := reflect.TypeFor[F]().Elem()
	conv, _ := fields.FieldByName("Conv")
	return builder[F]{&frameType{
		Policy:    p,
		name:      reflect.New(fields).Interface().(F).Type(),
		order:     o,
		convField: conv.Index,

		checksMembership: o == parallel,
		handle: func(ctx context.Context, s *Session, f wire.ClientFrame) (wire.ServerFrame, error) {
			return handle(ctx, s, f.(F))
		},
	}}
}

// route adds an HTTP request that becomes the frame: see api.FrameRoute.
func (b builder[F]) route(pattern string) builder[F] { return b.fixedRoute(pattern, "") }

// fixedRoute is route with fields of the frame, as a JSON object, that the request can't change.
func (b builder[F]) fixedRoute(pattern, constants string) builder[F] {
	route := api.FrameRoute{Pattern: pattern, Frame: b.frameType.name, Constants: constants}
	b.frameType.routes = append(b.frameType.routes, route)
	return b
}

// keyedRoute is route for a frame with an idempotency key. constants are fields of the frame as a JSON object, or "".
func (b builder[F]) keyedRoute(pattern, constants string) builder[F] {
	route := api.FrameRoute{Pattern: pattern, Frame: b.frameType.name, Constants: constants, IsKeyed: true}
	b.frameType.routes = append(b.frameType.routes, route)
	return b
}

// extraCost adds a cost that depends on the frame.
func (b builder[F]) extraCost(cost func(F) int) builder[F] {
	b.frameType.extraCost = func(f wire.ClientFrame) int { return cost(f.(F)) }
	return b
}

// changesIf declares a frame that reads, but writes to the log if it has certain fields.
func (b builder[F]) changesIf(isChange func(F) bool) builder[F] {
	b.frameType.isChange = func(f wire.ClientFrame) bool { return isChange(f.(F)) }
	return b
}

// load sets frameType.load.
func (b builder[F]) load(load func(*Session, F) (policy.Priority, event.Conv)) builder[F] {
	b.frameType.load = func(s *Session, f wire.ClientFrame) (policy.Priority, event.Conv) { return load(s, f.(F)) }
	return b
}

// reads sets frameType.reads.
func (b builder[F]) reads(add func(gathering, F)) builder[F] {
	b.frameType.reads = func(g gathering, f wire.ClientFrame) { add(g, f.(F)) }
	return b
}

// withoutMembershipCheck declares a parallel frame whose response reveals nothing that is only for members.
func (b builder[F]) withoutMembershipCheck() builder[F] {
	b.frameType.checksMembership = false
	return b
}

// withoutReplica declares a frame that can succeed in a region that lacks its room. The handler then decides what the
// log may store about a pinned room.
func (b builder[F]) withoutReplica() builder[F] {
	b.frameType.worksWithoutReplica = true
	return b
}

// ifLimited declares that the frame has no response, and what happens instead of an error.
func (b builder[F]) ifLimited(action limitedAction) builder[F] {
	b.frameType.onLimited = action
	return b
}

func (b builder[F]) build() *frameType { return b.frameType }

// newTable returns the frame types by name. It panics if a declaration is incomplete or repeated.
func newTable(features ...[]declaration) map[string]*frameType {
	table := make(map[string]*frameType)
	for _, declared := range slices.Concat(features...) {
		r := declared.build()
		if err := r.Check(); err != nil {
			panic(fmt.Sprintf("frame %s: %v", r.name, err))
		}
		if table[r.name] != nil {
			panic(fmt.Sprintf("frame %s: declared twice", r.name))
		}
		table[r.name] = r
	}
	return table
}

// request applies the declaration to one frame of a session.
func (r *frameType) request(s *Session, f wire.ClientFrame) request {
	q := request{Policy: r.Policy, name: r.name}
	if r.convField != nil {
		q.conv = *reflect.ValueOf(f).Elem().FieldByIndex(r.convField).Addr().Interface().(*event.Conv)
	}

	q.room = q.conv
	if r.load != nil {
		q.Priority, q.room = r.load(s, f)
	}

	if r.extraCost != nil {
		q.Cost += r.extraCost(f)
	}
	if r.isChange != nil && r.isChange(f) {
		q.Bucket = policy.Changes
	}
	return q
}

// Routes returns the HTTP requests that become frames.
func Routes() []api.FrameRoute {
	var all []api.FrameRoute
	for _, r := range frameTypes {
		all = append(all, r.routes...)
	}
	return all
}

// PolicyOf returns the policy of a type of frame.
func PolicyOf(frame string) policy.Policy { return frameTypes[frame].Policy }
