package removal

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/internal/util/fanout"
	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/history"
	"github.com/parley-chat/parley/region/homes"
	"github.com/parley-chat/parley/region/internal/invitations"
	"github.com/parley-chat/parley/region/internal/zones"
	"github.com/parley-chat/parley/region/peers"
	"github.com/parley-chat/parley/region/querypb"
	"github.com/parley-chat/parley/region/regioncall"
	"github.com/parley-chat/parley/region/shard"
)

// Config has the name of this region, and the parts of it that a removal uses.
type Config struct {
	Region      string
	Shards      shard.Set
	Peers       *peers.Peers
	Zones       *zones.Zones
	Homes       *homes.Homes
	Moves       *homes.Moves
	Standby     *homes.Standby
	History     *history.History
	Invitations *invitations.Invitations
}

// Remover runs removals, and does this region's part in those that other regions run.
type Remover struct {
	regioncall.Caller

	own Config
}

// New returns a Remover.
func New(cfg Config) *Remover { return &Remover{Caller: cfg.Peers.Caller(), own: cfg} }

// Request describes the removal of a region.
type Request struct {
	Region string // the region to remove: this one, unless it is lost
	To     string // the new home of its users: this region, if the other one is lost
	IsLost bool   // the region is gone for good
	IsDry  bool   // only check whether it can be removed

	// Stays reports whether a user ends with the region instead of moving.
	Stays func(user string) bool
	// MoveFiles hands over files that only the region has, and returns an error while some remain.
	MoveFiles func(ctx context.Context) error
	// CheckReaders returns an error while the database or an export target lacks rows of this region's log.
	CheckReaders func(ctx context.Context) error
	// OnProgress is called when a step begins, and when its status changes. Calls do not overlap.
	OnProgress func(Progress)
}

// Progress describes the step on which a removal works.
type Progress struct {
	Step  int    `json:"step"` // from 1
	Steps int    `json:"steps"`
	Name  string `json:"name"`
	Note  string `json:"note,omitempty"` // how much is done, or what the step waits for; "" at its start
}

// Result is the result of a removal. Users, Histories and WithoutStandby leave out what an interrupted attempt did.
type Result struct {
	Users     int    `json:"users"`     // who have moved, or would move
	Histories uint64 `json:"histories"` // how often a region has copied the earlier events of a conversation

	// WithoutStandby are the users of a lost region whose conversations survive only if they had a member elsewhere.
	WithoutStandby []string `json:"without_standby,omitempty"`
	// LostEvents has, by conversation, how many of its events are missing at most after the removal of a lost region.
	LostEvents map[string]uint64 `json:"lost_events,omitempty"`
	// Unlinked are the other regions that are neither linked nor removed. While there are any, the removal of a lost
	// region leaves its history and files for later, and doesn't count their losses.
	Unlinked []string `json:"unlinked,omitempty"`
}

// BlockedError means that an operator must change something before a region can be removed.
type BlockedError struct{ Reasons []string }

// maxReasons is how many reasons the text of a BlockedError has.
const maxReasons = 20

func (e *BlockedError) Error() string {
	text := "the region cannot be removed yet:\n  " + strings.Join(e.Reasons[:min(len(e.Reasons), maxReasons)], "\n  ")
	if more := len(e.Reasons) - maxReasons; more > 0 {
		text += fmt.Sprintf("\n  and %d more", more)
	}
	return text
}

// attempt is an attempt to remove a region.
type attempt struct {
	Request
	*Remover

	result  Result
	checked map[incompleteReplica]bool // true for replicas that need no content from the removed region

	mu        sync.Mutex // held during OnProgress
	progress  Progress   // as last reported
	countedAt time.Time  // when a count was last reported
}

// step is a step of a removal. It is repeated until it returns no error.
type step struct {
	name string
	run  func(context.Context) error
}

// steps returns the steps in their order.
func (a *attempt) steps() []step {
	check := step{"checking the regions", a.check}
	switch {
	case a.IsDry:
		return []step{check}
	case a.IsLost:
		return []step{
			check,
			{"reconciling the remaining regions", a.unlink},
			{"moving users", a.takeOverUsers},
			{"waiting for the links", a.readLogs},
			{"copying history", a.unlessPostponed(a.copyHistory)},
			{"moving files", a.unlessPostponed(a.MoveFiles)},
			{"checking that no user is left", a.verify},
			{"counting what is lost", a.countLosses},
		}
	}
	return []step{
		check,
		{"moving users", a.moveUsers},
		{"moving invitations", a.moveInvitations},
		{"waiting for the links", a.readLogs},
		{"copying history", a.copyHistory},
		{"moving files", a.MoveFiles},
		{"waiting for the database and export targets", a.CheckReaders},
		{"checking that no user is left", a.verify},
		{"recording the removal", a.finish},
	}
}

// RemoveRegion moves everything that depends on a region to the others. When it returns without an error, the nodes of
// the region can be stopped and their data deleted. For a lost region it saves what the others have, and returns what
// is missing. It waits for regions that cannot be reached until ctx is done, and can be called again after any error.
func (r *Remover) RemoveRegion(ctx context.Context, q Request) (Result, error) {
	a := &attempt{Request: q, Remover: r, checked: make(map[incompleteReplica]bool)}
	if err := a.validate(); err != nil {
		return Result{}, err
	}

	steps := a.steps()
	for i, s := range steps {
		a.progress = Progress{Step: i + 1, Steps: len(steps), Name: s.name}
		a.OnProgress(a.progress)
		if err := a.wait(ctx, s.run); err != nil {
			return a.result, err
		}
	}
	return a.result, nil
}

// validate checks the request.
func (a *attempt) validate() error {
	if err := event.CheckRegion(a.Region); err != nil {
		return fmt.Errorf("region: %w", err)
	}
	if err := event.CheckRegion(a.To); err != nil {
		return fmt.Errorf("to: %w", err)
	}

	own := a.own.Region
	switch {
	case a.To == a.Region:
		return fmt.Errorf("to: want a region other than %s", a.Region)
	case a.own.Peers.IsStandalone():
		return fmt.Errorf("region: %s has no links to other regions", own)
	case a.IsLost && a.To != own:
		return fmt.Errorf("to: this node is in %s: for a lost region, run the command on a node in %s", own, a.To)
	case !a.IsLost && a.Region != own:
		return fmt.Errorf("region: this node is in %s: "+
			"run the command on a node in %s, or add --lost if that region is permanently gone", own, a.Region)
	case !slices.Contains(a.remaining(), a.To):
		return fmt.Errorf("to: %s has no link to region %q: want one of %s",
			own, a.To, strings.Join(a.remaining(), ", "))
	}
	return nil
}

// wait calls run until it succeeds, and reports why it has not. It gives up on errors that need an operator.
func (a *attempt) wait(ctx context.Context, run func(context.Context) error) error {
	for delays := retry.New(50*time.Millisecond, 2*time.Second); ; {
		err := run(ctx)
		var blocked *BlockedError
		var refusal *coded.Error
		switch {
		case err == nil, errors.As(err, &blocked),
			errors.Is(err, shard.ErrUnsupported), errors.Is(err, homes.ErrOutsideZone):
			return err
		case errors.As(err, &refusal) && refusal.Code != coded.Conflict: // a conflict is with another move
			return err
		case ctx.Err() == nil:
			a.note(string(homes.Waiting(err)))
		}

		if !delays.Wait(ctx) {
			return ctx.Err()
		}
	}
}

// note reports the status of the current step, unless it is unchanged.
func (a *attempt) note(text string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if text != a.progress.Note {
		a.progress.Note = text
		a.OnProgress(a.progress)
	}
}

// count is note for a growing number. It reports at most once a second.
func (a *attempt) count(text string) {
	a.mu.Lock()
	isDue := time.Since(a.countedAt) > time.Second
	if isDue {
		a.countedAt = time.Now()
	}
	a.mu.Unlock()

	if isDue {
		a.note(text)
	}
}

// remaining returns the regions that stay.
func (a *attempt) remaining() []string {
	all := append(a.own.Peers.Names(), a.own.Region)
	return slices.DeleteFunc(all, func(name string) bool { return name == a.Region })
}

// regions returns the regions that take part: those that stay and, unless it is lost, the removed one.
func (a *attempt) regions() []string {
	if a.IsLost {
		return a.remaining()
	}
	return append(a.remaining(), a.Region)
}

var removalCall = regioncall.Declare("/parley.link.v1.Region/Remove", (*Remover).answer, regioncall.Policy{
	Timeout:     removalTimeout + removalWork,
	Callers:     regioncall.AnyRegion, // the request names the region that is removed
	Unreachable: regioncall.Fails,
})

// ask sends a request to a region, which may be this one.
func (a *attempt) ask(ctx context.Context, name string, q *querypb.RemovalRequest) (*querypb.RemovalReply, error) {
	q.Region = a.Region
	return removalCall.In(ctx, a.Remover, name, q)
}

// askAll sends a request to some regions in parallel, and returns their replies in the same order.
func (a *attempt) askAll(
	ctx context.Context, regions []string, q *querypb.RemovalRequest,
) ([]*querypb.RemovalReply, error) {
	ask := func(ctx context.Context, name string) (*querypb.RemovalReply, error) {
		return a.ask(ctx, name, proto.CloneOf(q))
	}
	return fanout.Partial(ctx, removalTimeout+removalWork, regions, ask)
}

// eachPage sends a request for each page of each shard of some regions, and passes the replies to visit.
func (a *attempt) eachPage(
	ctx context.Context, regions []string, step querypb.RemovalRequest_Step, q *querypb.InventoryQuery,
	visit func(region string, reply *querypb.RemovalReply) error,
) error {
	for _, name := range regions {
		for number := range a.own.Shards {
			q.Start = nil
			for more := true; more; {
				request := &querypb.RemovalRequest{Step: step, Shard: uint32(number), Page: q}
				reply, err := a.ask(ctx, name, request)
				if err == nil {
					err = visit(name, reply)
				}
				if err != nil {
					return err
				}

				if !reply.GetAgain() {
					q.Start = reply.GetInventory().GetNext()
					more = len(q.GetStart()) > 0
				}
			}
		}
	}
	return nil
}
