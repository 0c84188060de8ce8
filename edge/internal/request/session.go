package request

import (
	"context"
	"log/slog"
	"sync/atomic"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/parley-chat/parley/cluster/latency"
	"github.com/parley-chat/parley/cluster/presence"
	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/edge/internal/hub"
	"github.com/parley-chat/parley/edge/internal/limits"
	"github.com/parley-chat/parley/edge/internal/nearest"
	"github.com/parley-chat/parley/edge/internal/sendhook"
	"github.com/parley-chat/parley/edge/internal/sendqueue"
	"github.com/parley-chat/parley/edge/internal/tokens"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/util/admission"
	"github.com/parley-chat/parley/region"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/files"
	"github.com/parley-chat/parley/region/notify"
	"github.com/parley-chat/parley/region/shard"
)

// Node has the parts of a node that handlers use.
type Node struct {
	Lifetime context.Context // ends work that outlasts its request
	Region   *region.Region
	Hub      *hub.Hub
	Queues   *sendqueue.Group
	Overload *limits.Overload
	Reads    *admission.Queue // bounds the reads and replays in progress
	Verifier *tokens.Verifier
	Marks    *MarkWriter
	Presence *presence.Tracker
	Latency  *latency.Recorder // nil for none
	Files    *files.Files      // nil if the region has no file storage
	Notifier *notify.Notifier  // nil for none
	// CallRelay is nil if the region has none.
	CallRelay CallRelay
	// NoSearch means that the region does not index messages.
	NoSearch bool
	// RegionURLs returns the current regions with their public URLs.
	RegionURLs func() []wire.Place
	// Directory returns DirectoryAll, DirectoryContacts or DirectoryNone.
	Directory func() string
	// SendHook returns the hook that decides about messages, or nil.
	SendHook    func() *sendhook.Hook
	HookMetrics *sendhook.Metrics
	// OnReport is called with the author of a message that a user has reported. It must not block.
	OnReport func(author string)
	// Calls counts the recorded starts and ends of calls, by state.
	Calls *prometheus.CounterVec
	// Received counts frames by type. Refused counts those that were not admitted, by type and reason.
	Received, Refused *prometheus.CounterVec
	Logger            *slog.Logger

	recordWatches recordWatches
	lastMessages  lastMessageCache
	typingBatch   typingBatch
	ringing       atomic.Int32 // the calls in awaitAnswer
	hookedCount   atomic.Int32 // the messages of all sessions that wait for the send hook
	hookWarnedAt  atomic.Int64 // when a hook failure was last logged, in Unix seconds
}

// Session is the sender of a request: who they are, and the parts of their session.
type Session struct {
	*Node
	sendqueue.Recipient

	Role    auth.Role // of all its tokens
	Token   *tokens.Validity
	Queue   *sendqueue.Queue
	Status  *presence.Session
	Watches *hub.WatchList
	// Subscriber is nil in a session with requests_only, which receives no events. The commit log checks its
	// permissions.
	Subscriber *hub.Subscriber
	// Distances is nil unless the client has a WebSocket on this node.
	Distances *nearest.Reporter
	// IsRoaming means that the client is connected to another region, which relays its frames.
	IsRoaming bool
	// Whereabouts has what the client's frames say about where its user lives.
	Whereabouts nearest.Whereabouts

	order   ordering
	hooked  hookedSends
	listing listCursor
	typing  typingTimes // owned by the goroutine that reads from the client

	heartbeatMS atomic.Int64 // see HeartbeatInterval
}

// isParticipant reports whether the user is an app's customer, who must learn nothing about users and conversations
// beyond their own.
func (s *Session) isParticipant() bool { return s.Role == auth.RoleParticipant }

// isService reports whether the sender is an app's backend. Its usernames are IDs, whose case must not be guessed.
func (s *Session) isService() bool { return s.Role == auth.RoleService }

// permittedConvs returns the conversations to which a bot's token is limited, or nil.
func (s *Session) permittedConvs() (convs [][]byte) {
	if s.Scope != nil {
		for _, conv := range s.Scope.Convs {
			convs = append(convs, conv[:])
		}
	}
	return convs
}

// checkKnownMember refuses a conversation if the hub does not know the user as a member. It needs no query, but the hub
// may learn of a removal late, and knows nothing about sessions without a Subscriber. It only saves work: the check
// that counts follows the read, in frameType.respond.
func (s *Session) checkKnownMember(conv event.Conv) error {
	switch {
	case s.lacksShard(conv.Shard(len(s.Region.Shards()))):
		return shard.ErrLost
	case s.Subscriber == nil || s.Subscriber.IsMember(conv):
		return nil
	}
	return state.NotMember(conv)
}

// lacksShard reports whether the session has started while a shard was lost. The hub then does not know the user's
// conversations there, even once the shard is back.
func (s *Session) lacksShard(number int) bool {
	return s.Subscriber != nil && s.Subscriber.Lacks(number)
}

// checkMember is checkKnownMember, but queries the commit log for a session without a Subscriber.
func (s *Session) checkMember(ctx context.Context, conv event.Conv) error {
	if s.Subscriber != nil {
		return s.checkKnownMember(conv)
	}
	return s.confirmMember(ctx, conv)
}

// view returns a conversation as the user sees it, and refuses one that they are not in.
func (s *Session) view(ctx context.Context, conv event.Conv) (*state.View, error) {
	view, err := s.Region.ShardOf(conv).View(ctx, conv, s.User)
	if err == nil && view == nil {
		return nil, state.NotMember(conv)
	}
	return view, err
}

// contacts is hub.WatchList.Contacts, whose lookups have a queue of their own. A read holds no slot while it waits.
func (s *Session) contacts(ctx context.Context, users []string) (map[string]state.Contact, error) {
	defer admission.LeaveIfSlow(ctx)()
	return s.Watches.Contacts(users)
}

// execute applies a command to the shard of a conversation, and returns the response to the request id.
func (s *Session) execute(
	ctx context.Context, id uint64, conv event.Conv, cmd *logpb.Command,
) (wire.ServerFrame, error) {
	result, err := s.Region.ShardOf(conv).AppendSync(ctx, cmd)
	if err != nil {
		return nil, err
	}
	if result.Refusal != nil {
		return nil, result.Refusal
	}
	return &wire.OK{Re: id}, nil
}

// warrant identifies the session's token, so that revoking the token can also end what a request has set up.
func (s *Session) warrant() (*logpb.Warrant, error) {
	token, err := s.Token.Latest()
	if state.CheckTokenID(token.ID) != nil {
		token.ID = "" // no revocation can name it
	}
	return &logpb.Warrant{TokenId: token.ID, Issued: token.Issued}, err
}

// grantWarrant is warrant for a bot or an invitation, which also ends with the user's generation.
func (s *Session) grantWarrant(ctx context.Context) (*logpb.Warrant, error) {
	generation, err := shard.Set(s.Region.Shards()).Generation(ctx, s.User)
	if err != nil {
		return nil, err
	}

	// If that generation has only just started, this node may not have heard yet that the token is revoked.
	if err := s.Token.Recheck(ctx); err != nil {
		return nil, err
	}

	w, err := s.warrant()
	w.Generation = generation
	return w, err
}
