package admin

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/parley-chat/parley/internal/server/follow"
	"github.com/parley-chat/parley/region/commitlog/logpb"
)

var (
	roamersRoute = route{"/users/roaming", readAccess, operatorsOnly, jsonHandler((*Backend).roamers)}
	followRoute  = route{"/users/follow", fullAccess, operatorsOnly, jsonHandler((*Backend).follow)}
	visitsRoute  = route{"/users/visits", readAccess, operatorsOnly, jsonHandler((*Backend).visits)}
	exemptRoute  = route{"/users/exempt", fullAccess, operatorsOnly, jsonHandler((*Backend).exempt)}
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
	request, _ := json.Marshal(moveUserRequest{User: user, To: to}) // strings can't fail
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

// Roamers are some of a region's users, sorted by name.
type Roamers struct {
	Users  []follow.Roamer `json:"users"`
	Paused string          `json:"paused,omitempty"` // why visits don't count now, and nobody moves
}

// roamersRequest names a page of a shard's users.
type roamersRequest struct {
	Shard int    `json:"shard,omitempty"`
	After string `json:"after,omitempty"`
}

// roamersPage is a part of Roamers. It may be empty although there are more.
type roamersPage struct {
	Roamers
	Next *roamersRequest `json:"next,omitempty"`
}

// Roamers returns the users of the node's region who would move, and those whom only Roamer.Stays keeps there.
func (c *Client) Roamers(ctx context.Context) (all Roamers, err error) {
	for req := (&roamersRequest{}); req != nil; {
		page, err := call[roamersPage](ctx, c, roamersRoute, req)
		if err != nil {
			return all, err
		}
		all.Users, all.Paused, req = append(all.Users, page.Users...), cmp.Or(all.Paused, page.Paused), page.Next
	}
	slices.SortFunc(all.Users, func(a, b follow.Roamer) int { return cmp.Compare(a.User, b.User) })
	return all, nil
}

func (b *Backend) roamers(ctx context.Context, req roamersRequest) (page roamersPage, err error) {
	shards := len(b.Region.Shards())
	if req.Shard < 0 || req.Shard >= shards {
		return page, fmt.Errorf("shard: %d: want 0 to %d", req.Shard, shards-1)
	}

	if req == (roamersRequest{}) {
		if err := b.follower.CheckHealth(ctx); err != nil {
			page.Paused = err.Error()
		}
	}

	var next string
	if page.Users, next, err = b.follower.Roamers(ctx, req.Shard, req.After); err != nil {
		return page, err
	}
	if next != "" {
		page.Next = &roamersRequest{Shard: req.Shard, After: next}
	} else if req.Shard+1 < shards {
		page.Next = &roamersRequest{Shard: req.Shard + 1}
	}
	return page, nil
}

// Follow moves a user in a result of Roamers, with their bots. It fails if they wouldn't move anymore.
func (c *Client) Follow(ctx context.Context, r follow.Roamer) error {
	_, err := callWithoutTimeout[struct{}](ctx, c, followRoute, moveUserRequest{User: r.User, To: r.To})
	return err
}

func (b *Backend) follow(ctx context.Context, req moveUserRequest) (struct{}, error) {
	return struct{}{}, b.follower.Move(ctx, req.User, req.To)
}

// Visits returns the verdict on any user, with their visits. The node can be in any region.
func (c *Client) Visits(ctx context.Context, user string) (follow.Visits, error) {
	return call[follow.Visits](ctx, c, visitsRoute, userRequest{User: user})
}

func (b *Backend) visits(ctx context.Context, req userRequest) (follow.Visits, error) {
	return b.follower.Visits(ctx, req.User)
}

// exemptRequest says whether a user's home stays where it is.
type exemptRequest struct {
	User     string `json:"user"`
	IsExempt bool   `json:"exempt"`
}

// Exempt sets whether a user's home stays where it is instead of following them. The node can be in any region.
func (c *Client) Exempt(ctx context.Context, user string, isExempt bool) error {
	_, err := call[struct{}](ctx, c, exemptRoute, exemptRequest{User: user, IsExempt: isExempt})
	return err
}

func (b *Backend) exempt(ctx context.Context, req exemptRequest) (none struct{}, _ error) {
	if _, err := b.HomeOf(ctx, req.User); err != nil {
		return none, err
	}
	if err := b.checkClock(); err != nil {
		return none, err
	}
	return none, b.Region.Moves.Exempt(ctx, req.User, req.IsExempt)
}
