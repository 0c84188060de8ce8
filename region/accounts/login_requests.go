package accounts

import (
	"context"
	"errors"
	"fmt"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/regioncall"
	"github.com/parley-chat/parley/region/shard"
)

// reconcileTimeout is how long a request waits for a shard to reconcile with the other regions.
const reconcileTimeout = 3 * time.Second

var loginCall = regioncall.Declare("/parley.link.v1.Region/ServeLogin", (*Logins).ServeLocal,
	regioncall.Policy{Timeout: shard.Timeout, Callers: regioncall.AnyRegion, Unreachable: regioncall.Fails})

// ask is send for a request that returns a login.
func (ls *Logins) ask(ctx context.Context, region string, q *logpb.LoginRequest) (*logpb.Login, error) {
	reply, err := ls.send(ctx, region, q)
	return reply.GetLogin(), err
}

// send sends a request to a region, which may be this one, and converts a refusal to an error of this package.
func (ls *Logins) send(ctx context.Context, region string, q *logpb.LoginRequest) (*logpb.LoginReply, error) {
	reply, err := loginCall.In(ctx, ls, region, q)
	code := coded.Code(reply.GetCode())
	switch {
	case err != nil || code == "":
		return reply, err
	case code == coded.Conflict && q.GetChange() == nil:
		return nil, ErrNameTaken
	case code == coded.Forbidden && q.GetChange().GetAdministrator() != "": // the role may have ended
	case refusalErrors[code] != nil:
		return nil, refusalErrors[code]
	}
	return nil, coded.Decode(code, reply.GetMessage(), reply.GetDetail())
}

var refusalErrors = map[coded.Code]error{
	coded.Conflict:     ErrStale,
	coded.Forbidden:    ErrDeactivated,
	coded.Moved:        ErrReadOnly,
	coded.NameReserved: shard.ErrNameReserved,
	coded.NotFound:     ErrNoAccount,
}

// ServeLocal handles a request in this region, whichever region has sent it.
func (ls *Logins) ServeLocal(ctx context.Context, q *logpb.LoginRequest) (*logpb.LoginReply, error) {
	var record *logpb.Login
	var votesAmong []string
	var err error
	switch {
	case q.GetRead() != "":
		record, err = ls.executeAndRead(ctx, q.GetRead(), nil, false)
	case q.GetChange() != nil:
		c := q.GetChange()
		record, err = ls.executeAndRead(ctx, c.GetUser(), &logpb.Command{ChangeLogin: c}, c.GetAtHome())
	case q.GetSettle() != nil:
		record, err = ls.executeAndRead(ctx, q.GetSettle().GetUser(), &logpb.Command{ReleaseName: q.GetSettle()}, true)
	case q.GetCheck() != "":
		votesAmong, err = ls.signUp.Vote(ctx, func() error { return ls.checkLocal(ctx, q.GetCheck()) })
	case q.GetReserve() != nil:
		votesAmong, err = ls.signUp.Vote(ctx, func() error { return ls.reserveLocal(ctx, q.GetReserve()) })
	case q.GetRelease() != nil:
		err = ls.inAllShards(ctx, q.GetRelease().GetUser(), execute(&logpb.Command{ReleaseName: q.GetRelease()}))
	case q.GetClaim() != nil:
		err = ls.claimLocal(ctx, q.GetClaim())
	default:
		err = shard.ErrUnsupported
	}

	if refusal := (*coded.Error)(nil); errors.As(err, &refusal) {
		reply := &logpb.LoginReply{Code: string(refusal.Code), Message: refusal.Message, Detail: refusal.Detail()}
		return reply, nil
	}
	return &logpb.LoginReply{Login: record, VotesAmong: votesAmong}, err
}

// executeAndRead executes a command, unless it is nil, in a user's shard, and returns their record. isIrreversible is
// as in waitReconciled.
func (ls *Logins) executeAndRead(
	ctx context.Context, user string, cmd *logpb.Command, isIrreversible bool,
) (*logpb.Login, error) {
	sh := ls.shards.OfUser(user)
	err := ls.waitReconciled(ctx, sh, isIrreversible)
	if err == nil && cmd != nil {
		_, err = sh.Execute(ctx, cmd)
	}
	if err != nil {
		return nil, err
	}

	return readLogin(ctx, sh, user)
}

// waitReconciled waits until a shard has what its database and the other regions know, so that a backup does not revive
// an old password or a spent link.
//
// It doesn't wait for a silent region, unless the shard was recovered and the request is irreversible. A sign-in is
// reversible: its device ends when a later password arrives.
func (ls *Logins) waitReconciled(ctx context.Context, sh shard.Shard, isIrreversible bool) error {
	ctx, cancel := context.WithTimeout(ctx, reconcileTimeout)
	defer cancel()

	if err := waitRestored(ctx, sh, isIrreversible); err != nil {
		return fmt.Errorf("%w: %s has not caught up with its database: %w", shard.ErrUnavailable, ls.name, err)
	}

	for _, region := range ls.peers.Names() {
		err := retry.Until(ctx, func() (bool, error) {
			at, err := sh.LinkPosition(ctx, region)
			if err != nil || at.GetOrigin() != "" {
				return err == nil, err
			}
			if ls.peers.Info(region).SilentSince.IsZero() {
				return false, nil
			}

			bootstrap, err := sh.Bootstrap(ctx)
			return err == nil && (!isIrreversible || !commitlog.IDOf(bootstrap).IsRecovered()), err
		})
		if err != nil {
			return fmt.Errorf("%w: %s has not caught up with %s: %w", shard.ErrUnavailable, ls.name, region, err)
		}
	}

	return nil
}

// waitRestored waits until a shard has the logins in the region's database. A log that began empty usually belongs to
// a new region, so there only irreversible requests wait.
func waitRestored(ctx context.Context, sh shard.Shard, isIrreversible bool) error {
	return retry.Until(ctx, func() (bool, error) {
		b, err := sh.Bootstrap(ctx)
		mustWait := b.GetAwaitsDatabase() && (isIrreversible || commitlog.IDOf(b).IsRecovered())
		return err == nil && !mustWait, err
	})
}

// inAllShards calls do for a user's shard and, if that succeeds, for the others in parallel.
func (ls *Logins) inAllShards(ctx context.Context, user string, do shardFunc) error {
	if err := do(ctx, ls.shards.OfUser(user)); err != nil {
		return err
	}
	return ls.accounts.inOtherShards(ctx, user, do)
}

// execute returns a function that executes a command in a shard.
func execute(cmd *logpb.Command) shardFunc {
	return func(ctx context.Context, sh shard.Shard) error {
		_, err := sh.Execute(ctx, proto.CloneOf(cmd)) // each append gets its own request ID
		return err
	}
}
