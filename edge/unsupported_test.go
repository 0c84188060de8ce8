package edge

import (
	"context"
	"encoding/base64"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/shard"
)

// changeRequests returns requests that each send a command. Their IDs are 100 and up.
func changeRequests(room event.Conv) []wire.ClientFrame {
	return []wire.ClientFrame{
		&wire.Rename{ID: 100, Conv: room, Name: "tea"},
		&wire.Topic{ID: 101, Conv: room, Topic: "scones"},
		&wire.Role{ID: 102, Conv: room, Users: []string{"ann"}, Role: event.RoleOwner},
		&wire.Pin{ID: 103, Conv: room, Ref: event.ID{Origin: "us-east.1", Seq: 1}},
		&wire.SetProfile{ID: 104, Name: new("Ann")},
		&wire.Invite{ID: 105, Conv: room, Uses: 1},
		&wire.Uninvite{ID: 106, Conv: room, Token: invitationTo(room)},
		&wire.AddBot{ID: 107, Name: "deploy"},
		&wire.Notify{ID: 108, Level: wire.LevelAll},
	}
}

// invitationTo returns the well-formed token of an invitation that does not exist.
func invitationTo(room event.Conv) string {
	return "us-east~" + base64.RawURLEncoding.EncodeToString(room[:]) + "~ABCDEFGHIJKLMNOPQRSTUVWXYZ"
}

// failingShard fails the commands that don't register a user or create a room, once it has an error.
type failingShard struct {
	shard.Shard
	err *atomic.Pointer[error]
}

func (s failingShard) AppendSync(ctx context.Context, cmd *logpb.Command) (state.Result, error) {
	if err := s.err.Load(); err != nil && cmd.GetRegisterUser() == nil && cmd.GetCreateConversation() == nil {
		return state.Result{}, *err
	}
	return s.Shard.AppendSync(ctx, cmd)
}

// A request that the log finds invalid is reported as such, whatever the message says. One that another node does not
// know is unsupported, and no internal error.
func TestOnlyUnknownRequestsAreUnsupported(t *testing.T) {
	t.Parallel()
	var failure atomic.Pointer[error]
	n := start(t, func(cfg *Config) {
		var shards []shard.Shard
		for _, s := range cfg.Region.Shards() {
			shards = append(shards, shard.Shard{Client: failingShard{s, &failure}})
		}
		cfg.Region = region.New("us-east", shards, nil)
	})
	for code, err := range map[string]error{
		wire.CodeBadRequest:  coded.Errorf(coded.BadRequest, "%s", `name: "unknown command": want another`),
		wire.CodeUnsupported: shard.ErrUnsupported,
	} {
		p, _ := n.connect("user-" + code)
		room := p.room()
		failure.Store(&err)
		for _, f := range changeRequests(room) {
			p.send(f)
			require.Equal(t, code, answer[*wire.Error](p, f.RequestID()).Code, f.Type())
		}
	}
}
