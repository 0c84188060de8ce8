package homes

import (
	"context"
	"errors"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/job"
	"github.com/parley-chat/parley/region/shard"
)

// The commit log sends every profile to all regions, but a home only once it has changed. A region needs the first
// homes too, so that its users can reach everyone in the directory during a partition. It can't guess one: only a move
// corrects a membership's home, and the wrong region would store the conversation.
//
// A link therefore carries each profile's home along with it, and LearnHomes asks for the homes that are still missing.

var learnHomesJob = job.Job{
	Name:     "remote_homes",
	Failure:  "cannot record the homes of other regions' users: retrying",
	Interval: 10 * time.Second,
	Delay:    10 * time.Second,
}

// RecordedHomes returns the homes that this region has recorded for users. It omits any that it can't read in time.
func (h *Homes) RecordedHomes(ctx context.Context, users []string) []*logpb.UserHome {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()

	found := make([]*logpb.UserHome, len(users))
	_ = forUsers(ctx, users, func(ctx context.Context, i int, user string) error {
		home, err := h.shards.OfUser(user).Home(ctx, user)
		found[i] = &logpb.UserHome{User: user, Home: home}
		return err
	})
	return slices.DeleteFunc(found, func(u *logpb.UserHome) bool { return u.GetHome() == "" })
}

// AcceptHomes records the homes of users whose profiles have just arrived. sent is the other region's RecordedHomes.
// A home that is missing or can't be recorded is left to LearnHomes.
func (h *Homes) AcceptHomes(ctx context.Context, number int, users []string, sent []*logpb.UserHome) {
	homes := make(map[string]string, len(sent))
	for _, u := range sent {
		homes[u.GetUser()] = u.GetHome()
	}

	_ = forUsers(ctx, users, func(ctx context.Context, _ int, user string) error {
		home, err := h.shards[number].Home(ctx, user)
		if err == nil && home == "" {
			home, err = h.recordRemoteHome(ctx, user, homes[user])
		}
		if err != nil || home == "" {
			h.RecheckHomes(number)
		}
		return nil
	})
}

// RecheckHomes tells LearnHomes that a shard, which this node leads, may have new profiles without homes.
func (h *Homes) RecheckHomes(number int) { h.mayLackHomes[number].Store(true) }

// LearnHomes asks the other regions for the homes of users who have only a profile here, until ctx is done. It scans a
// shard when this node becomes its leader, and after RecheckHomes.
func (h *Homes) LearnHomes(ctx context.Context, jobs *job.Runner) {
	if h.peers.IsStandalone() {
		return
	}

	jobs.Leadership.RunPerShard(ctx, len(h.shards), func(ctx context.Context, number int) {
		h.RecheckHomes(number)
		next := "" // the user after whom an interrupted scan continues
		isScanning := false
		jobs.Run(ctx, learnHomesJob, func(ctx context.Context) error {
			if !isScanning && len(h.peers.Names()) > 0 {
				isScanning = h.mayLackHomes[number].Swap(false)
			}

			for isScanning {
				last, err := h.learnPage(ctx, number, next)
				if errors.As(err, new(*UnconfirmedError)) {
					return nil // an unreachable region has its own alert
				}
				if err != nil {
					return err
				}

				next = last
				isScanning = last != ""
				job.ReportProgress(ctx)
			}
			return nil
		}, "shard", number)
	})
}

// learnPage learns the missing homes for a page of a shard's profiles. It returns the page's last user, or "" at the
// end.
func (h *Homes) learnPage(ctx context.Context, number int, after string) (last string, err error) {
	var users []string
	err = h.shards[number].ReadAsLeader(ctx, func(view commitlog.LeaderView) (err error) {
		users, last, err = view.UsersWithoutHome(after, usersPerPage)
		return err
	})
	if err != nil {
		return "", err
	}

	return last, forUsers(ctx, users, func(ctx context.Context, _ int, user string) error {
		home, err := h.askForHome(ctx, user, nil) // a lost region may be the only one that knows
		if err == nil {
			_, err = h.recordRemoteHome(ctx, user, home)
		}
		if errors.Is(err, shard.ErrNameReserved) || errors.As(err, new(*coded.Error)) {
			return nil // a conflict over one name must not hold up the others
		}
		return err
	})
}

// recordRemoteHome records the home of an existing user who has none here, and returns their home. It returns "" unless
// home is a linked region: this region must not serve a user before their move has arrived.
func (h *Homes) recordRemoteHome(ctx context.Context, user, home string) (string, error) {
	if !slices.Contains(h.peers.Names(), home) {
		return "", nil
	}
	return h.recordHome(ctx, &logpb.UserHome{User: user, Home: home, Existing: true})
}

// forUsers calls f for up to maxHomeLookups users at a time. The first error cancels the other calls.
func forUsers(ctx context.Context, users []string, f func(ctx context.Context, i int, user string) error) error {
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(maxHomeLookups)
	for i, user := range users {
		group.Go(func() error { return f(ctx, i, user) })
	}
	return group.Wait()
}
