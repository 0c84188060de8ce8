package adminserver

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/server/hosting"
	"github.com/parley-chat/parley/internal/slo/probe"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/homes"
)

var (
	moveCandidatesRoute = route{
		admin.MoveCandidatesPath,
		// For a whole region, only a dry run leaves the home of new users unchanged.
		readAccessIf(func(req admin.RehomeRequest) bool { return req.Dry || req.User != "" }),
		operatorsOnly,
		jsonHandler((*Backend).moveCandidates),
	}
	moveRoute = route{admin.MovePath, fullAccess, operatorsOnly, (*Backend).move}
)

func (b *Backend) moveCandidates(ctx context.Context, req admin.RehomeRequest) (admin.MoveCandidates, error) {
	if err := event.CheckRegion(req.To); err != nil {
		return admin.MoveCandidates{}, fmt.Errorf("to: %w", err)
	}
	if req.To != b.RegionName && !b.Links.HasLink(req.To) {
		return admin.MoveCandidates{}, fmt.Errorf("to: %s has no link to region %q: want one of %s",
			b.RegionName, req.To, strings.Join(append(b.Links.Names(), b.RegionName), ", "))
	}
	if err := b.Region.Peers.CheckInService(req.To); err != nil && req.To != b.RegionName { // that is an undo
		return admin.MoveCandidates{}, fmt.Errorf("to: %w", err)
	}
	if req.User == "" {
		return b.candidatesOfRegion(ctx, req)
	}
	return b.candidatesOfUser(ctx, req.User, req.To)
}

// candidatesOfRegion returns all users of this region, except the users that parley probe signs in as.
func (b *Backend) candidatesOfRegion(ctx context.Context, req admin.RehomeRequest) (c admin.MoveCandidates, err error) {
	if req.From != b.RegionName {
		return c, fmt.Errorf("from: this node is in %s: use a node in %q", b.RegionName, req.From)
	}

	if !req.Dry { // before the users are read, so that none is missed
		if err := b.Region.Homes.SetNewUsersHome(ctx, req.To); err != nil {
			return c, err
		}
		c.IncludesNew = true
	}

	people, moved, err := b.Region.Moves.UsersToMove(ctx, req.To)
	if err != nil {
		return c, err
	}
	people, moved = slices.DeleteFunc(people, probe.IsUser), slices.DeleteFunc(moved, probe.IsUser)

	if req.Dry {
		c.People, c.Refused, err = b.withinZones(ctx, people, req.To)
		return c, err
	}

	c.People, c.Moved = slices.Concat(people, moved), moved
	return c, nil
}

// withinZones returns the users who can move to a region, and the reasons why pinned rooms keep the others here.
func (b *Backend) withinZones(ctx context.Context, users []string, to string) (movable, refused []string, err error) {
	if len(b.Region.Zones.Names()) == 0 {
		return users, nil, nil // saves a query for each user; the move itself still checks
	}
	for _, user := range users {
		switch err := b.Region.Moves.CheckMove(ctx, user, to); {
		case errors.Is(err, homes.ErrOutsideZone):
			refused = append(refused, err.Error())
		case err != nil:
			return nil, nil, err
		default:
			movable = append(movable, user)
		}
	}
	return movable, refused, nil
}

// candidatesOfUser returns a user and their bots.
func (b *Backend) candidatesOfUser(ctx context.Context, user, to string) (admin.MoveCandidates, error) {
	home, err := b.HomeOf(ctx, user)
	if err != nil {
		return admin.MoveCandidates{}, err
	}
	if home != b.RegionName && home != to && !b.Region.Moves.HasVanished(home) {
		return admin.MoveCandidates{}, fmt.Errorf("the home region of %s is %s: use a node in that region", user, home)
	}

	c := admin.MoveCandidates{People: []string{user}}
	for _, shard := range b.Region.Shards() {
		views, err := shard.Conversations(ctx, user, 0)
		if err != nil {
			return c, err
		}
		c.Conversations += len(views)
	}

	bots, err := b.Region.UserShard(user).Bots(ctx, user)
	for _, bot := range bots { // including removed ones, whose names their creator can reuse
		home, homeErr := b.Region.Homes.Home(ctx, bot.GetUser())
		err = errors.Join(err, homeErr)
		if home == b.RegionName || home == to {
			c.People = append(c.People, bot.GetUser())
		}
	}

	for _, name := range c.People { // none of them moves unless all can
		if err == nil && home != to {
			err = b.Region.Moves.CheckMove(ctx, name, to)
		}
	}
	return c, err
}

// move moves one user, and reports each stage as it begins. It stops if the client disconnects.
func (b *Backend) move(w http.ResponseWriter, r *http.Request) {
	var req admin.RehomeRequest
	if err := json.NewDecoder(r.Body).Decode(&req); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	if err := hosting.CheckUser(req.User); err != nil {
		http.Error(w, err.Error(), http.StatusUnprocessableEntity)
		return
	}
	send := streamLines[admin.MoveStatus](w)
	report := func(s homes.Stage) { send(admin.MoveStatus{Stage: s}) }
	err := b.Region.Moves.MoveUser(r.Context(), req.User, req.To, report)
	if err != nil {
		send(admin.MoveStatus{Error: err.Error()})
	}
}
