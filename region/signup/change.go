package signup

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/parley-chat/parley/internal/util/fanout"
	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/job"
	"github.com/parley-chat/parley/region/regioncall"
	"github.com/parley-chat/parley/region/shard"
)

// A shard changes its list in two steps, each a compare-and-set of its rule:
//
//  1. Once all linked regions are configured for the new list, it prepares: it stops voting, and creates no users.
//  2. Once all of them have prepared for that list, it waits for their open registrations and copies their names. It
//     then agrees: it votes under the new list or, if that is empty, creates users again.
//
// Each shard writes its own rule before it reads the others', so two linked regions never agree on different lists at
// the same time. Nothing is coordinated, and any step can be repeated. A recovered shard repeats the second one.

const (
	// checkInterval is how often a shard compares its rule with the configuration.
	checkInterval = 2 * time.Second
	// askTimeout bounds a request to another region.
	askTimeout = 5 * time.Second
	// openTimeout is how long one attempt waits for open registrations. Abandoned ones end within that time.
	openTimeout = time.Minute
)

// Run makes the rules of the shards that this node leads follow the configuration, until ctx is done.
func (a *Agreement) Run(ctx context.Context, jobs *job.Runner) {
	jobs.Leadership.RunPerShard(ctx, len(a.shards), func(ctx context.Context, number int) {
		j := job.Job{
			Name:       "sign_up_regions",
			Failure:    "cannot agree on the regions for sign-up: retrying",
			Interval:   checkInterval,
			MaxBackoff: 2 * checkInterval,
			Wake:       job.NewSignal(),
		}

		jobs.Run(ctx, j, func(ctx context.Context) error {
			b, err := a.shards[number].Bootstrap(ctx)
			if list := a.configured(); err == nil && !hasAgreed(b, list) {
				if err = a.step(ctx, number, b, list); err == nil {
					j.Wake.Send() // for the next step
				}
			}
			return err
		}, "shard", number)
	})
}

// isPrepared reports whether the first step toward a list is done.
func isPrepared(b *logpb.Bootstrap, list []string) bool {
	return slices.Equal(b.GetSignUpRule().GetNext(), list)
}

// step takes a shard's next step toward a list. b is its bootstrap.
func (a *Agreement) step(ctx context.Context, number int, b *logpb.Bootstrap, list []string) error {
	replies, err := a.survey(ctx, number, b, list)
	if err != nil {
		return err
	}

	sh := a.shards[number]
	old := b.GetSignUpRule()
	rule := &logpb.SignUpRule{Revision: old.GetRevision() + 1, Next: list}
	if isPrepared(b, list) {
		rule.Regions = list
		rule.AgreedIn = b.GetOrigin()
		for region, reply := range replies {
			if err := a.learnNames(ctx, region, number, reply.GetOpen()); err != nil {
				return fmt.Errorf("copy the usernames of %s: %w", region, err)
			}
		}
	} else {
		rule.Regions = old.GetRegions()
		rule.Lost = old.GetLost()
		if err := addEarlyProfiles(ctx, sh); err != nil {
			return err
		}
	}

	_, err = sh.Execute(ctx, &logpb.Command{SetSignUpRule: rule})
	return err
}

// addEarlyProfiles finishes the indexing that follows an upgrade. Users from the first release get their profiles from
// that indexing, and other regions learn their names from the profiles.
func addEarlyProfiles(ctx context.Context, sh shard.Shard) error {
	for {
		if result, err := sh.Execute(ctx, &logpb.Command{IndexThreads: true}); err != nil || result.Progress == 0 {
			return err
		}
	}
}

// survey returns the replies of all linked regions if a shard can take its next step toward a list. Otherwise the error
// tells an operator what the step is waiting for.
func (a *Agreement) survey(
	ctx context.Context, number int, b *logpb.Bootstrap, list []string,
) (map[string]*logpb.SignUpReply, error) {
	linked := a.linked()
	if len(list) > 0 && !slices.Equal(list, linked) {
		return nil, errors.New("links has just changed")
	}
	if err := checkUnlinked(b.GetSignUpRule(), linked); err != nil {
		return nil, err
	}

	others := slices.DeleteFunc(linked, func(region string) bool { return region == a.name })
	ask := func(ctx context.Context, region string) (*logpb.SignUpReply, error) {
		return a.ask(ctx, region, number)
	}
	replies := make(map[string]*logpb.SignUpReply)
	for _, answer := range fanout.Each(ctx, askTimeout, others, ask) {
		if answer.Err != nil {
			return nil, answer.Err
		}
		if err := checkReply(answer.From, answer.Value, list, isPrepared(b, list)); err != nil {
			return nil, err
		}
		replies[answer.From] = answer.Value
	}
	return replies, nil
}

// checkUnlinked returns an error if the regions that a change leaves out could go on registering names by themselves.
func checkUnlinked(rule *logpb.SignUpRule, linked []string) error {
	for _, list := range [][]string{rule.GetRegions(), rule.GetNext()} {
		left := slices.DeleteFunc(slices.Clone(list), func(region string) bool {
			return slices.Contains(linked, region) || slices.Contains(rule.GetLost(), region)
		})
		if 2*len(left) > len(list) {
			return fmt.Errorf("links lacks %s, a majority of the agreed regions: add them again, "+
				"or run parley admin remove-region --lost for each one that is gone", strings.Join(left, ", "))
		}
	}
	return nil
}

// checkReply returns an error unless a region lets a shard take its next step toward a list.
func checkReply(region string, reply *logpb.SignUpReply, list []string, isSecondStep bool) error {
	switch theirs := reply.GetConfigured(); {
	case isSecondStep && slices.Equal(reply.GetNext(), list):
		return nil
	case len(theirs) == 0 && len(list) > 0:
		return fmt.Errorf("auth.accounts.registration_only is off in %s: set it in all regions or in none", region)
	case len(theirs) > 0 && len(list) == 0:
		return fmt.Errorf("auth.accounts.registration_only is on in %s: set it in all regions or in none", region)
	case !slices.Equal(theirs, list):
		return fmt.Errorf("the regions are %s according to %s: list the same regions in links everywhere",
			strings.Join(theirs, ", "), region)
	case isSecondStep:
		return fmt.Errorf("%s has not begun the change: if this persists, run parley status there", region)
	}
	return nil
}

var signUpCall = regioncall.Declare("/parley.link.v1.Region/SignUp", (*Agreement).answer,
	regioncall.Policy{Timeout: askTimeout, Callers: regioncall.NamedRegion, Unreachable: regioncall.Fails})

// ask returns the reply of another region.
func (a *Agreement) ask(ctx context.Context, region string, number int) (*logpb.SignUpReply, error) {
	q := &logpb.SignUpRequest{Region: a.name, Shard: uint32(number), Shards: uint32(len(a.shards))}
	reply, err := signUpCall.Ask(ctx, a, region, q)
	if err != nil {
		return nil, fmt.Errorf("%s doesn't respond: %w", region, err)
	}
	return reply, nil
}

// answer tells another region where one of this region's shards stands.
func (a *Agreement) answer(ctx context.Context, q *logpb.SignUpRequest) (*logpb.SignUpReply, error) {
	sh, err := a.shards.Requested(a.name, q)
	if err != nil {
		return nil, err
	}
	b, err := sh.Bootstrap(ctx)
	if err != nil {
		return nil, err
	}

	found, err := sh.Logins(ctx, &logpb.LoginsQuery{Reservations: true})
	isOthers := func(x *logpb.Reservation) bool { return x.GetRegion() != a.name }
	return &logpb.SignUpReply{
		Version:    b.GetInUse(),
		Configured: a.configured(),
		Next:       b.GetSignUpRule().GetNext(),
		Open:       slices.DeleteFunc(found.GetReservations(), isOthers),
	}, err
}

// learnNames copies the names of another region once its open registrations are decided. Those registrations may rest
// on votes under an earlier list, or on a vote that this region has lost with its log.
func (a *Agreement) learnNames(ctx context.Context, region string, number int, open []*logpb.Reservation) error {
	waiting, cancel := context.WithTimeout(ctx, openTimeout)
	defer cancel()

	for len(open) > 0 {
		if !retry.Sleep(waiting, 200*time.Millisecond) {
			return fmt.Errorf("the registration of %s is still open", open[0].GetUser())
		}
		reply, err := a.ask(ctx, region, number)
		if err != nil {
			return err
		}
		open = slices.DeleteFunc(open, func(x *logpb.Reservation) bool {
			isSame := func(y *logpb.Reservation) bool { return bytes.Equal(x.GetClaim(), y.GetClaim()) }
			return !slices.ContainsFunc(reply.GetOpen(), isSame)
		})
	}

	return a.peers.CopyNames(ctx, region, number)
}
