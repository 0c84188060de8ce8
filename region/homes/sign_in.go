package homes

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync/atomic"

	"github.com/parley-chat/parley/internal/util/fanout"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/shard"
	"github.com/parley-chat/parley/region/signup"
)

// ErrAway is a shard.ErrUnavailable: some regions have been unreachable for longer than a short interruption.
var ErrAway = fmt.Errorf("%w: some regions are unreachable", shard.ErrUnavailable)

// ErrAdministratorName refuses a new user whose changes to rooms would look like an administrator's.
var ErrAdministratorName = fmt.Errorf("the username %s is reserved: want another one", event.Administrator)

// Homes finds and assigns the home regions of users.
type Homes struct {
	*local

	moves     *Moves
	standby   *Standby
	failovers *Failovers
	signUp    *signup.Agreement

	mayLackHomes []atomic.Bool // by shard: see RecheckHomes
}

// Home returns a user's home region, or "" if no region knows the user. It stores a home that another region returns.
func (h *Homes) Home(ctx context.Context, user string) (string, error) {
	home, err := h.shards.OfUser(user).Home(ctx, user)
	if err != nil || home != "" {
		return home, err
	}
	return h.learnHome(ctx, user)
}

// ServingRegion returns the region that serves a user, or "" if no region knows the user. Unlike SignIn, it registers
// no new user.
func (h *Homes) ServingRegion(ctx context.Context, user string) (string, error) {
	u, err := h.shards.OfUser(user).UserHome(ctx, user)
	if err != nil {
		return "", err
	}
	if u.GetHome() != "" {
		return h.failovers.ServingRegion(u), nil
	}

	home, err := h.learnHome(ctx, user)
	return cmp.Or(h.failovers.Lost()[home], home), err
}

// learnHome asks the other regions for the home of a user whom this region does not know, and records it. It returns ""
// if they do not know the user either.
func (h *Homes) learnHome(ctx context.Context, user string) (string, error) {
	home, err := h.askAllForHome(ctx, user, h.failovers.Lost())
	if err != nil || home == "" {
		return "", err
	}
	return h.RegisterAt(ctx, user, home)
}

// SignIn returns the region that serves a user: their home region or, while that is lost, its standby.
//
// SignIn registers an unknown user. Their home becomes tokenHome, the region that their token names. If tokenHome is
// "", their home becomes this region, and SignIn fails with ErrUnavailable or ErrAway while a region does not answer.
// If only registration creates users, it fails with signup.ErrNotRegistered instead, once all regions have answered.
//
// For a user who has just moved here, SignIn waits until this region has replicated their earlier messages. Before
// that, the region could accept a repeated message as new.
func (h *Homes) SignIn(ctx context.Context, user, tokenHome string) (string, error) {
	u, err := h.shards.OfUser(user).UserHome(ctx, user)
	if err == nil && u.GetHome() == h.name && u.GetMoves() > 1 {
		err = h.moves.waitHomeApplied(ctx, u)
	}
	if err != nil || u.GetHome() != "" {
		return h.failovers.ServingRegion(u), err
	}

	home, err := h.learnHome(ctx, user)
	if home == "" && err == nil && h.peers.MayHideUsers() {
		err = ErrAway
	}
	lacksAnswers := tokenHome != "" && errors.Is(err, shard.ErrUnavailable)
	if home != "" || (err != nil && !lacksAnswers) {
		return home, err
	}

	return h.register(ctx, user, tokenHome, lacksAnswers)
}

// RegisterNew registers a user for whom SignIn has returned ErrAway, and returns the region that serves them. If a
// region that did not answer is the user's home already, this region replaces it when both are connected again. So
// RegisterNew is only for clients without conversations.
func (h *Homes) RegisterNew(ctx context.Context, user string) (string, error) {
	return h.register(ctx, user, "", true)
}

// register registers a user whom no region that answered knows, and returns the region that serves them. lacksAnswers
// means that some regions did not answer. tokenHome is as in SignIn.
func (h *Homes) register(ctx context.Context, user, tokenHome string, lacksAnswers bool) (string, error) {
	if user == event.Administrator {
		return "", ErrAdministratorName
	}

	lost := h.failovers.Lost()
	home := cmp.Or(tokenHome, h.name)
	if home != h.name && lost[home] != h.name {
		return cmp.Or(lost[home], home), nil // that region registers the user when they connect there
	}

	if err := h.checkNewUser(ctx, user, lacksAnswers || len(lost) > 0); err != nil {
		return "", err
	}

	if home != h.name {
		_, err := h.RegisterForAll(ctx, &logpb.UserHome{User: user, Home: home, NextHome: h.name})
		return h.name, err
	}

	chooseHome := h.NewUsersHome
	if tokenHome != "" { // a drain is brief, and the app may have chosen the home for its zone
		chooseHome = h.Successor
	}
	if next, err := chooseHome(ctx); err != nil || next != h.name {
		if err == nil { // recorded here, because a token that names this region would send the user back
			next, err = h.RegisterForAll(ctx, &logpb.UserHome{User: user, Home: next, NextHome: lost[next]})
		}
		return cmp.Or(lost[next], next), err
	}
	if standby := lost[h.name]; standby != "" && tokenHome != "" {
		return standby, nil // it registers the user when they are relayed there
	}
	if lacksAnswers || (len(lost) > 0 && tokenHome != "") {
		return h.registerHere(ctx, user)
	}

	// Two regions may register the same user at the same time, so one region decides for all.
	decided, err := h.askToAssign(ctx, user, home, lost)
	if err != nil {
		return "", err
	}
	home = cmp.Or(decided, home)

	if len(lost) > 0 && home == h.name {
		return h.registerHere(ctx, user)
	}

	home, err = h.RegisterAt(ctx, user, home)
	if err == nil && home == h.name && h.standby.Name() != "" {
		_ = h.standby.addStandby(ctx, &logpb.UserHome{User: user}) // Standby.Prepare repeats it
	}
	return home, err
}

// checkNewUser returns an error if a user must register first. While some regions can't be asked, the user may have
// registered there, and their client must keep its token.
func (h *Homes) checkNewUser(ctx context.Context, user string, lacksAnswers bool) error {
	err := h.signUp.CheckUser(ctx, user)
	if lacksAnswers && errors.Is(err, signup.ErrNotRegistered) {
		return fmt.Errorf("%w: no reachable region knows %s", shard.ErrUnavailable, user)
	}
	return err
}

// registerHere registers a user with this region as home while not all regions can be asked.
func (h *Homes) registerHere(ctx context.Context, user string) (string, error) {
	u := &logpb.UserHome{User: user, Home: h.name}
	home, err := h.RegisterForAll(ctx, u)
	if err == nil && home == h.name && h.standby.Name() != "" {
		_ = h.standby.addStandby(ctx, u) // as in register
	}
	return home, err
}

// RegisterForAll registers a user while not all regions can be asked. The log sends the record to all of them, like the
// record of a move. If another region has registered the user too, all settle on the same home.
func (h *Homes) RegisterForAll(ctx context.Context, u *logpb.UserHome) (home string, err error) {
	u.Moves = 1
	if home, err = h.recordHome(ctx, u); err != nil || home != u.GetHome() {
		return home, err // registered meanwhile
	}

	others := h.shards.NotOfUser(u.GetUser())
	err = fanout.Do(ctx, shard.Timeout, others, func(ctx context.Context, sh shard.Shard) error {
		_, err := sh.Execute(ctx, &logpb.Command{RegisterUser: u})
		return err
	})
	if err != nil {
		return "", fmt.Errorf("record the home of %s: %w", u.GetUser(), shard.RetryIfReserved(err))
	}

	return home, nil
}

// AssignHome registers a user for all regions, and returns their home. A registered user keeps their home.
func (h *Homes) AssignHome(ctx context.Context, user, home string) (string, error) {
	if err := event.CheckUser(user); err != nil {
		return "", err
	}
	if err := event.CheckRegion(home); err != nil {
		return "", err
	}
	return h.RegisterAt(ctx, user, home)
}

// RegisterAt records a user's home in this region only, and returns their home. A registered user keeps their home.
func (h *Homes) RegisterAt(ctx context.Context, user, home string) (string, error) {
	return h.recordHome(ctx, &logpb.UserHome{User: user, Home: home})
}

func (h *Homes) recordHome(ctx context.Context, u *logpb.UserHome) (string, error) {
	result, err := h.shards.OfUser(u.GetUser()).Execute(ctx, &logpb.Command{RegisterUser: u})
	if err != nil {
		return "", fmt.Errorf("record the home of %s: %w", u.GetUser(), shard.RetryIfReserved(err))
	}
	return result.Home, nil
}

// RegisterLocally registers an existing user with this region as home, without asking the other regions.
func (h *Homes) RegisterLocally(ctx context.Context, user string) error {
	return h.RegisterExisting(ctx, user, h.name)
}

// RegisterExisting is RegisterAt for a user who is not new, although this region may have no other record of them.
func (h *Homes) RegisterExisting(ctx context.Context, user, home string) error {
	_, err := h.recordHome(ctx, &logpb.UserHome{User: user, Home: home, Existing: true})
	return err
}
