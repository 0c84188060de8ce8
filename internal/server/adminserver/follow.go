package adminserver

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"

	"google.golang.org/protobuf/proto"

	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/server/follow"
	"github.com/parley-chat/parley/region/commitlog/logpb"
)

var (
	roamersRoute = route{admin.RoamersPath, readAccess, operatorsOnly, jsonHandler((*Backend).roamers)}
	followRoute  = route{admin.FollowPath, fullAccess, operatorsOnly, jsonHandler((*Backend).follow)}
	visitsRoute  = route{admin.VisitsPath, readAccess, operatorsOnly, jsonHandler((*Backend).visits)}
	exemptRoute  = route{admin.ExemptPath, fullAccess, operatorsOnly, jsonHandler((*Backend).exempt)}
)

// followActor is the author of the audit entries of automatic moves.
const followActor = "homes.follow_users"

// Follower returns what lets homes follow users. It is nil before Start.
func (b *Backend) Follower() *follow.Follower { return b.follower }

func (b *Backend) newFollower() *follow.Follower {
	return &follow.Follower{
		Host:       &b.Host,
		Now:        b.Now,
		ClockError: b.Cluster.ClockError,
		Online:     b.Presence.Online,
		HasBackups: func(ctx context.Context) bool { return b.Report.Region(ctx).Backup != nil },
		FailedProbes: func(ctx context.Context) (map[string]uint64, error) {
			return b.Latency.FailedProbes(ctx, probesWithin)
		},
		BotsOf: b.movingBots,
		Audit:  b.auditFollow,
	}
}

// movingBots returns the bots that would move with a user.
func (b *Backend) movingBots(ctx context.Context, user, to string) ([]string, error) {
	candidates, err := b.candidatesOfUser(ctx, user, to)
	if err != nil {
		return nil, err
	}
	return candidates.People[1:], nil
}

// auditFollow runs an automatic move between two writes to the audit log. Nobody moves without the first.
func (b *Backend) auditFollow(ctx context.Context, user, to string, move func() error) error {
	request, _ := json.Marshal(admin.MoveUserRequest{User: user, To: to}) // strings can't fail
	entry := &logpb.AuditEntry{
		Time:    b.Now().UnixMicro(),
		Id:      rand.Text()[:16],
		Region:  b.RegionName,
		Node:    b.Node,
		Who:     followActor,
		Action:  followRoute.path,
		Request: string(request),
	}
	finished := proto.CloneOf(entry)
	if err := b.writeAudit(ctx, entry, otherRegionsTimeout); err != nil {
		return fmt.Errorf("write the audit log: %w", err)
	}

	finished.IsFinished = true
	err := move()
	if err != nil {
		finished.Error = auditText(err.Error())
	}

	if b.writeAudit(ctx, finished, otherRegionsTimeout) != nil {
		b.writeAuditLater(finished)
	}
	return err
}

func (b *Backend) roamers(ctx context.Context, req admin.RoamersRequest) (page admin.RoamersPage, err error) {
	shards := len(b.Region.Shards())
	if req.Shard < 0 || req.Shard >= shards {
		return page, fmt.Errorf("shard: %d: want 0 to %d", req.Shard, shards-1)
	}

	if req == (admin.RoamersRequest{}) {
		if err := b.follower.CheckHealth(ctx); err != nil {
			page.Paused = err.Error()
		}
	}

	var next string
	if page.Users, next, err = b.follower.Roamers(ctx, req.Shard, req.After); err != nil {
		return page, err
	}
	if next != "" {
		page.Next = &admin.RoamersRequest{Shard: req.Shard, After: next}
	} else if req.Shard+1 < shards {
		page.Next = &admin.RoamersRequest{Shard: req.Shard + 1}
	}
	return page, nil
}

func (b *Backend) follow(ctx context.Context, req admin.MoveUserRequest) (struct{}, error) {
	return struct{}{}, b.follower.Move(ctx, req.User, req.To)
}

func (b *Backend) visits(ctx context.Context, req admin.UserRequest) (follow.Visits, error) {
	return b.follower.Visits(ctx, req.User)
}

func (b *Backend) exempt(ctx context.Context, req admin.ExemptRequest) (none struct{}, _ error) {
	if _, err := b.HomeOf(ctx, req.User); err != nil {
		return none, err
	}
	if err := b.checkClock(); err != nil {
		return none, err
	}
	return none, b.Region.Moves.Exempt(ctx, req.User, req.IsExempt)
}
