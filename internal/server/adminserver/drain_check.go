package adminserver

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/util/fanout"
	"github.com/parley-chat/parley/region/regioncall"
)

var (
	// It needs full access, because it hands files over.
	drainCheckRoute = route{admin.DrainCheckPath, fullAccess, operatorsOnly, jsonHandler((*Backend).checkDrain)}
	drainCheckCall  = regioncall.DeclareJSON("drain/check", (*Backend).checkDrainHere, regioncall.Lengthy)
	catchUpCall     = regioncall.DeclareJSON("drain/catch-up", (*Backend).catchUpHere, regioncall.Lengthy)
)

const (
	// catchUpTimeout is how long another region may take to replicate what a drained one has.
	catchUpTimeout = 5 * time.Second
	// drainReplyTimeout is how long a region may take to respond about a drain, apart from counting and catching up.
	drainReplyTimeout = 5 * time.Second
)

func (b *Backend) checkDrain(ctx context.Context, req admin.DrainCheckRequest) (admin.DrainVerdict, error) {
	if err := b.checkDrainable(req.Region); err != nil {
		return admin.DrainVerdict{}, err
	}
	ctx, cancel := context.WithTimeout(ctx, checkTimeOf(req)+drainReplyTimeout)
	defer cancel()
	return drainCheckCall.In(ctx, b, req.Region, req)
}

// drainCheck is one verdict on this region.
type drainCheck struct {
	*Backend
	admin.DrainVerdict

	isDrained bool
}

func addClause(to *[]string, format string, args ...any) {
	*to = append(*to, fmt.Sprintf(format, args...))
}

func (b *Backend) checkDrainHere(ctx context.Context, req admin.DrainCheckRequest) (admin.DrainVerdict, error) {
	ctx, cancel := context.WithTimeout(ctx, checkTimeOf(req))
	defer cancel()

	c := &drainCheck{Backend: b, isDrained: b.Region.Peers.Drain(b.RegionName) != nil}
	c.checkClients(ctx)
	c.checkLinks(ctx)
	c.checkSignUp(ctx)
	c.checkProtected()
	if b.Region.Standby.Name() == "" {
		addClause(&c.Obstacles, "it has no standby, so its users would be offline")
		return c.DrainVerdict, nil
	}

	c.checkStandby(ctx)
	c.checkPinnedRooms(ctx)
	c.checkFiles(ctx) // last, because it may use up the time
	return c.DrainVerdict, nil
}

func (c *drainCheck) checkClients(ctx context.Context) {
	if len(c.Region.Peers.Substitutes()) == 0 {
		addClause(&c.Obstacles, "no other region can take its clients, so it stays in DNS")
	}
	if !c.isDrained {
		return
	}

	p, err := c.drainProgressHere(ctx, struct{}{})
	c.Clients = p.Clients
	switch {
	case err != nil:
		addClause(&c.Obstacles, "%v", err)
	case p.Waiting != "":
		addClause(&c.Pending, "it is %s", p.Waiting)
	case p.Clients > 0:
		addClause(&c.Obstacles, "clients that still depend on it: %d", p.Clients)
	}
}

// checkLinks checks that the other regions have all of this one's messages, and know of its drain.
func (c *drainCheck) checkLinks(ctx context.Context) {
	lost := c.Region.Failovers.Lost() // their standbys need the messages instead
	others := slices.DeleteFunc(c.Region.Peers.All(), func(name string) bool {
		return lost[name] != "" && c.Region.Peers.Info(name).IsImpaired()
	})
	ask := func(ctx context.Context, name string) (bool, error) {
		return catchUpCall.In(ctx, c.Backend, name, c.isDrained)
	}

	for _, a := range fanout.Each(ctx, catchUpTimeout+drainReplyTimeout, others, ask) {
		if a.Err != nil {
			addClause(&c.Obstacles, "%s may lack its latest messages: %v", a.From, a.Err)
		} else if !a.Value {
			addClause(&c.Pending, "%s hasn't caught up with it", a.From)
		}
	}
}

// catchUpHere reports whether this region soon has all current rows of the asking one, and agrees on its drain.
func (b *Backend) catchUpHere(ctx context.Context, isDrained bool) (bool, error) {
	ctx, cancel := context.WithTimeout(ctx, catchUpTimeout)
	defer cancel()

	asking := regioncall.AskingRegion(ctx)
	err := b.Region.Peers.WaitReplicated(ctx, asking)
	return err == nil && (!isDrained || b.Region.Peers.Drain(asking) != nil), nil
}

// checkSignUp checks that people can register with built-in accounts without this region.
func (c *drainCheck) checkSignUp(ctx context.Context) {
	if !c.SignIn.HasAccounts() {
		return
	}

	s, err := c.Region.SignUp.Status(ctx)
	switch {
	case err != nil:
		addClause(&c.Pending, "it is unknown which regions a registration needs: %v", err)
	case s == nil || len(s.Regions) == 0:
		addClause(&c.Obstacles, "a registration needs every region, so nobody could create an account. "+
			"With auth.accounts.registration_only, a majority is enough")
	default:
		left := slices.DeleteFunc(slices.Clone(s.Regions), func(name string) bool {
			return name == c.RegionName || !c.Links.HasLink(name) || c.Region.Peers.Info(name).IsImpaired()
		})
		if len(left) < s.Needs {
			addClause(&c.Obstacles, "a registration needs %d regions, and %d would be left, so nobody could create "+
				"an account", s.Needs, len(left))
		}
	}
}

// checkProtected checks the regions whose standby this one is.
func (c *drainCheck) checkProtected() {
	for _, f := range c.Region.Failovers.Decisions() {
		if f.GetActive() {
			addClause(&c.Obstacles, "it is serving the users of %s as their standby", f.GetRegion())
		} else {
			addClause(&c.Warnings, "%s has no standby while %s is stopped", f.GetRegion(), c.RegionName)
		}
	}
}

// whyStandbyWontServe returns why this region's standby doesn't take over in a drain, or "".
func (b *Backend) whyStandbyWontServe() string {
	standby := b.Region.Standby.Name()
	switch decision := b.Region.Failovers.StandbyDecision(); {
	case b.Region.Peers.Info(standby).IsImpaired():
		return "is unavailable"
	case decision == nil:
		return "doesn't know that it is the standby"
	case decision.GetHeld() && decision.GetActive():
		return ""
	case decision.GetHeld():
		return "is held by parley admin failover --back --hold"
	case !b.Region.Peers.IsInService(standby):
		return "is out of service itself"
	}
	return ""
}

// checkStandby checks that the standby can serve all users, with their whole history.
func (c *drainCheck) checkStandby(ctx context.Context) {
	standby := c.Region.Standby.Name()
	if why := c.whyStandbyWontServe(); why != "" {
		addClause(&c.Obstacles, "its standby, %s, %s", standby, why)
		return
	}

	if p := c.standbyProgress(ctx); p.Why != "" || p.Prepared < p.Users {
		addClause(&c.Pending, "%s is prepared for only %d of its %d users", standby, p.Prepared, p.Users)
	}
	switch lack := c.askStandbyForLack(ctx); {
	case lack == nil:
		addClause(&c.Pending, "%s doesn't say how much history it lacks", standby)
	case lack.Why != "":
		addClause(&c.Pending, "conversations whose history %s can't copy: %d: %s",
			standby, lack.Conversations, lack.Why)
	case lack.Conversations > 0:
		addClause(&c.Pending, "conversations whose history %s is still copying: %d", standby, lack.Conversations)
	}
}

func (c *drainCheck) checkPinnedRooms(ctx context.Context) {
	switch users, err := c.Region.Standby.CountPinnedOut(ctx); {
	case err != nil:
		addClause(&c.Pending, "%v", err)
	case users > 0:
		addClause(&c.Obstacles, "users who lack a pinned room while %s serves them, because it is outside the zone: %d",
			c.Region.Standby.Name(), users)
	}
}

// checkFiles hands over the files that only this region keeps, and counts those that remain.
func (c *drainCheck) checkFiles(ctx context.Context) {
	if c.Files == nil {
		return
	}

	switch d, err := c.Files.Depending(ctx, c.RegionName, false); {
	case errors.Is(ctx.Err(), context.DeadlineExceeded):
		addClause(&c.Pending, "its files weren't all checked in time")
	case err != nil:
		addClause(&c.Pending, "its files can't be checked: %v", err)
	case d.Remaining > 0:
		addClause(&c.Pending, "files that only it has: %d, with %d bytes", d.Remaining, d.RemainingBytes)
	}
}

// minDrainCheck and maxDrainCheck bound the time for counting a region's pinned rooms and files.
const minDrainCheck, maxDrainCheck = 20 * time.Second, 24 * time.Hour

func checkTimeOf(req admin.DrainCheckRequest) time.Duration {
	return time.Duration(min(max(req.WithinSeconds, minDrainCheck.Seconds()), maxDrainCheck.Seconds())) * time.Second
}
