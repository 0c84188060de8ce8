package admin

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"sync"

	"golang.org/x/sync/errgroup"

	"github.com/parley-chat/parley/region/homes"
)

// The paths of the commands below.
const (
	MoveCandidatesPath = "/leaving"
	MovePath           = "/move"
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
	return call[MoveCandidates](ctx, c, MoveCandidatesPath, req)
}

// MoveStatus is a line of the response to a move: a stage or an error.
type MoveStatus struct {
	Stage homes.Stage `json:"stage,omitempty"`
	Error string      `json:"error,omitempty"`
}

// move moves one user, and waits until that is done.
func (c *Client) move(ctx context.Context, user, to string, onStage func(homes.Stage)) error {
	body, err := c.post(ctx, MovePath, RehomeRequest{User: user, To: to})
	if err != nil {
		return err
	}
	defer func() { _ = body.Close() }() // it has been read

	for lines, last := json.NewDecoder(body), (MoveStatus{}); ; {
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
