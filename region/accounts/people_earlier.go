package accounts

import (
	"context"
	"errors"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/job"
	"github.com/parley-chat/parley/region/shard"
)

const (
	// namesPerPage is how many users RecordEarlier reads at a time, and parallelRecords how many it records.
	namesPerPage, parallelRecords = 1000, 16
	// secondPassDelay is longer than a node takes to store that a user has connected.
	secondPassDelay = time.Minute
)

var earlierPeopleJob = job.Job{
	Name:     "people",
	Failure:  "cannot record which usernames with a colon belong to people: retrying",
	Interval: 10 * time.Second,
}

// RecordEarlier records the people who signed in before all regions supported that, until ctx is done. It scans a
// shard after this node has become its leader.
func (p *People) RecordEarlier(ctx context.Context, jobs *job.Runner) {
	jobs.Leadership.RunPerShard(ctx, len(p.shards), func(ctx context.Context, number int) {
		scan := &earlierScan{People: p, shard: p.shards[number]}
		jobs.Run(ctx, earlierPeopleJob, func(ctx context.Context) error {
			err := scan.resume(ctx)
			if errors.Is(err, errBotsUnknown) {
				return nil // parley status shows a region that was never read
			}
			return err
		}, "shard", number)
	})
}

// earlierScan is the progress of RecordEarlier in one shard. If it finds any name with a colon, it makes a second pass:
// someone who connected just before the first one had no last-seen time yet.
type earlierScan struct {
	*People

	shard      shard.Shard
	after      string // the last user who was examined in this pass
	hasNames   bool
	secondPass time.Time // when it is due; zero during the first pass
	isDone     bool
}

// resume continues the scan, as far as it is due.
func (s *earlierScan) resume(ctx context.Context) error {
	for !s.isDone && !time.Now().Before(s.secondPass) {
		if err := s.recordPage(ctx); err != nil {
			return err
		}
		job.ReportProgress(ctx)

		if s.after == "" {
			s.isDone = !s.hasNames || !s.secondPass.IsZero()
			s.secondPass = time.Now().Add(secondPassDelay)
		}
	}
	return nil
}

// recordPage records the people on the next page of the shard's users.
func (s *earlierScan) recordPage(ctx context.Context) error {
	var candidates []*logpb.UserHome
	var last string
	err := s.shard.ReadAsLeader(ctx, func(view commitlog.LeaderView) (err error) {
		candidates, last, err = view.UnrecordedNames(s.after, namesPerPage)
		return err
	})
	if err != nil {
		return err
	}

	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(parallelRecords)
	for _, u := range candidates {
		s.hasNames = true
		group.Go(func() error {
			ctx, cancel := context.WithTimeout(ctx, shard.Timeout)
			defer cancel()
			if isPerson, err := s.wasPerson(ctx, u); err != nil || !isPerson {
				return err
			}
			return s.record(ctx, u.GetUser())
		})
	}
	if err := group.Wait(); err != nil {
		return err
	}

	s.after = last
	return nil
}

// errBotsUnknown means that this region may not have the bots of all regions yet.
var errBotsUnknown = errors.New("a region has not been read yet")

// wasPerson reports whether a user with a colon in their name is certainly a person. The record is final, so in doubt
// it leaves the decision to their next sign-in.
func (p *People) wasPerson(ctx context.Context, u *logpb.UserHome) (bool, error) {
	user := u.GetUser()
	if seen, err := p.shards.OfUser(user).LastSeen(ctx, user); err != nil || seen > 0 { // bots are never seen
		return seen > 0, err
	}
	if u.GetHome() != p.name {
		return false, nil
	}

	if hasAll, err := p.peers.HasReconciled(ctx, state.BotCreator(user)); err != nil {
		return false, err
	} else if !hasAll {
		return false, errBotsUnknown
	}
	if bot, err := p.accounts.Bot(ctx, user); err != nil || len(bot.GetHash()) > 0 {
		return false, err
	}

	// A bot whose creation has failed halfway has a home too, but no conversation.
	for _, sh := range p.shards {
		if views, err := sh.Conversations(ctx, user, 1); err != nil || len(views) > 0 {
			return len(views) > 0, err
		}
	}
	return false, nil
}
