package admin

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"

	"golang.org/x/sync/errgroup"

	"github.com/parley-chat/parley/internal/server/hosting"
	"github.com/parley-chat/parley/internal/slo/probe"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/homes"
)

var (
	moveCandidatesRoute = route{
		"/leaving",
		// For a whole region, only a dry run leaves the home of new users unchanged.
		readAccessIf(func(req RehomeRequest) bool { return req.Dry || req.User != "" }),
		operatorsOnly,
		jsonHandler((*Backend).moveCandidates),
	}
	moveRoute = route{"/move", fullAccess, operatorsOnly, (*Backend).move}
)

// RehomeRequest names the users to move, and their new home region.
type RehomeRequest struct {
	User string `json:"user,omitempty"` // the user to move; "" with From
	From string `json:"from,omitempty"` // the region whose users all move; "" with User
	To   string `json:"to"`
	Dry  bool   `json:"dry,omitempty"` // only list the users who would move
}

// MoveCandidates are the users who would move.
type MoveCandidates struct {
	People []string `json:"people"`
	// Moved are those in People who have already moved, but may have left replicas behind.
	Moved         []string `json:"moved,omitempty"`
	Conversations int      `json:"conversations"`          // of a single user
	IncludesNew   bool     `json:"includes_new,omitempty"` // new users get the new home too
	Refused       []string `json:"refused,omitempty"`      // in a dry run: why each of the other users would stay
}

// MoveCandidates returns the users to pass to MoveAll. With From, and unless it is a dry run, it also sends new users
// to the new home. The client's node must be in the users' current home region.
func (c *Client) MoveCandidates(ctx context.Context, req RehomeRequest) (MoveCandidates, error) {
	return call[MoveCandidates](ctx, c, moveCandidatesRoute, req)
}

func (b *Backend) moveCandidates(ctx context.Context, req RehomeRequest) (MoveCandidates, error) {
	if err := event.CheckRegion(req.To); err != nil {
		return MoveCandidates{}, fmt.Errorf("to: %w", err)
	}
	if req.To != b.RegionName && !b.Links.HasLink(req.To) {
		return MoveCandidates{}, fmt.Errorf("to: %s has no link to region %q: want one of %s",
			b.RegionName, req.To, strings.Join(append(b.Links.Names(), b.RegionName), ", "))
	}
	if err := b.Region.Peers.CheckInService(req.To); err != nil && req.To != b.RegionName { // that is an undo
		return MoveCandidates{}, fmt.Errorf("to: %w", err)
	}
	if req.User == "" {
		return b.candidatesOfRegion(ctx, req)
	}
	return b.candidatesOfUser(ctx, req.User, req.To)
}

// candidatesOfRegion returns all users of this region, except the users that parley probe signs in as.
func (b *Backend) candidatesOfRegion(ctx context.Context, req RehomeRequest) (c MoveCandidates, err error) {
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
func (b *Backend) candidatesOfUser(ctx context.Context, user, to string) (MoveCandidates, error) {
	home, err := b.HomeOf(ctx, user)
	if err != nil {
		return MoveCandidates{}, err
	}
	if home != b.RegionName && home != to && !b.Region.Moves.HasVanished(home) {
		return MoveCandidates{}, fmt.Errorf("the home region of %s is %s: use a node in that region", user, home)
	}

	c := MoveCandidates{People: []string{user}}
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

// moveStatus is a line of the response to a move: a stage or an error.
type moveStatus struct {
	Stage homes.Stage `json:"stage,omitempty"`
	Error string      `json:"error,omitempty"`
}

// move moves one user, and reports each stage as it begins. It stops if the client disconnects.
func (b *Backend) move(w http.ResponseWriter, r *http.Request) {
	var req RehomeRequest
	if err := json.NewDecoder(r.Body).Decode(&req); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	if err := hosting.CheckUser(req.User); err != nil {
		http.Error(w, err.Error(), http.StatusUnprocessableEntity)
		return
	}
	send := streamLines[moveStatus](w)
	err := b.Region.Moves.MoveUser(r.Context(), req.User, req.To, func(s homes.Stage) { send(moveStatus{Stage: s}) })
	if err != nil {
		send(moveStatus{Error: err.Error()})
	}
}

// move moves one user, and waits until that is done.
func (c *Client) move(ctx context.Context, user, to string, onStage func(homes.Stage)) error {
	body, err := c.post(ctx, moveRoute, RehomeRequest{User: user, To: to})
	if err != nil {
		return err
	}
	defer func() { _ = body.Close() }() // it has been read

	for lines, last := json.NewDecoder(body), (moveStatus{}); ; {
		switch err := lines.Decode(&last); {
		case errors.Is(err, io.EOF) && last.Stage == homes.Done:
			return nil
		case ctx.Err() != nil:
			return errors.New("interrupted")
		case err != nil:
			return fmt.Errorf("the node stopped responding: run the command again on another node in the region: %w",
				err)
		case last.Error != "":
			return errors.New(last.Error)
		}
		onStage(last.Stage)
	}
}

const (
	// parallelMoves is how many users move at the same time.
	parallelMoves = 32
	// maxMoveErrors is how many errors of single users MoveAll returns.
	maxMoveErrors = 5
)

// MoveProgress receives the progress of MoveAll, one call at a time.
type MoveProgress struct {
	Stage func(user string, stage homes.Stage) // a stage has begun
	Moved func(user string)                    // a user who was not in MoveCandidates.Moved has moved
}

// MoveAll moves users to a region in parallel. An error for one user does not stop the others.
func (c *Client) MoveAll(ctx context.Context, candidates MoveCandidates, to string, progress MoveProgress) error {
	movedBefore := make(map[string]bool, len(candidates.Moved))
	for _, user := range candidates.Moved {
		movedBefore[user] = true
	}

	var (
		moves     errgroup.Group
		mu        sync.Mutex
		errs      []error
		remaining = len(candidates.People)
	)
	moves.SetLimit(parallelMoves)

	for _, user := range candidates.People {
		if ctx.Err() != nil {
			break
		}
		moves.Go(func() error {
			err := c.move(ctx, user, to, func(stage homes.Stage) {
				mu.Lock()
				defer mu.Unlock()
				progress.Stage(user, stage)
			})

			mu.Lock()
			defer mu.Unlock()
			if err != nil {
				errs = append(errs, fmt.Errorf("%s: %w", user, err))
				return nil
			}

			remaining--
			if !movedBefore[user] {
				progress.Moved(user)
			}
			return nil
		})
	}

	_ = moves.Wait() // the errors are in errs
	if remaining == 0 {
		return nil
	}

	users := "users"
	if remaining == 1 {
		users = "user"
	}
	errs = append(errs, ctx.Err())
	return fmt.Errorf("rehome is incomplete for %d %s: run the same command again to resume: %w",
		remaining, users, errors.Join(errs[:min(len(errs), maxMoveErrors)]...))
}
