package simulation

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/wire"
)

// works is the fact that says whether the foothold in its item still gives access.
const works factKind = "works"

// foothold is access that doesn't depend on its user's sessions: a bot's token, an invitation, a reset link, or a token
// that someone has kept.
type foothold struct {
	// setUp is the request with which the user has created it. It is nil for a kept token.
	setUp *decision
	// use sends a request to a region's URL. The request succeeds only while the foothold works.
	use func(ctx context.Context, url string) error
}

// invitation is a link to a room.
type invitation struct{ token, room, by string }

func (i invitation) fact(name string) fact {
	return fact{kind: works, room: i.room, name: i.by, item: name}
}

// usesToken returns the foothold.use function for a token.
func (r *run) usesToken(token string) func(context.Context, string) error {
	return func(ctx context.Context, url string) error {
		return r.request(ctx, http.MethodGet, url+"/v1/conversations", bearer(token), nil, nil)
	}
}

// keepsToken declares that the step revokes a token that an application has just issued. Clients get a new token for
// each connection, so they never reveal whether an old token is refused.
func (c *call) keepsToken(user string) {
	if !c.isUser(user) {
		return
	}
	f := fact{kind: works, name: user, item: fmt.Sprint("the token from step ", c.now+1)}
	c.setsIf(!c.faults.hasSteppedClock, no, f) // a revocation selects tokens by their timestamps
	c.footholds[f] = foothold{use: c.usesToken(c.token(user))}
}

// endsBotTokens declares that the step revokes the tokens of the actor's bot.
func (c *call) endsBotTokens() {
	c.scope = everywhere
	for f, h := range c.footholds {
		if f.name == c.actor() && f.room == "" && h.setUp != nil {
			c.sets(no, f)
		}
	}
}

// issuesBotToken sends a request that returns the token of the actor's bot.
func (c *call) issuesBotToken(path string, body object) error {
	f := fact{kind: works, name: c.actor(), item: fmt.Sprint("the bot's token from step ", c.now+1)}
	c.endsBotTokens()
	c.sets(yes, f)
	var bot struct{ Token string }
	err := c.overHTTP(http.MethodPost, path, c.token(c.actor()), body, &bot)
	if err == nil {
		c.footholds[f] = foothold{setUp: c.decision, use: c.usesToken(bot.Token)}
	}
	return err
}

// invite creates an invitation that no scenario can use up or outlast.
func invite(c *call) error {
	request := wire.Invite{Conv: c.in(c.arg(0)).id, Uses: 100, Expires: time.Now().AddDate(0, 6, 0).UnixMilli()}
	link := invitation{room: c.room, by: c.actor()}
	c.sets(yes, link.fact(c.arg(1)))
	return c.asUser(func(u *client.Client) error {
		made, err := u.Invite(c.ctx, request)
		if err == nil {
			link.token = made.Token
			c.invitations[c.arg(1)] = link
			c.footholds[link.fact(c.arg(1))] = foothold{setUp: c.decision, use: c.usesInvitation(link.by, made)}
		}
		return err
	})
}

// usesInvitation returns the foothold.use function for an invitation. Its creator tries it, since that changes nothing
// in the room. A member's join succeeds even with a link that is used up, so the room must also list the link.
func (r *run) usesInvitation(creator string, made *wire.Invitation) func(context.Context, string) error {
	return func(ctx context.Context, url string) error {
		var listed struct{ Invitations []struct{ Expires int64 } }
		header, path := bearer(r.token(creator)), fmt.Sprintf("/v1/conversations/%s/invitations", made.Conv)
		if err := r.request(ctx, http.MethodGet, url+path, header, nil, &listed); err != nil {
			return err
		}
		if !slices.Contains(listed.Invitations, struct{ Expires int64 }{made.Expires}) { // a move changes its token
			return errNotSent
		}
		return r.request(ctx, http.MethodPost, url+"/v1/invitations/"+made.Token, header, object{}, nil)
	}
}

// observeFootholds records which footholds work at a region's URL.
func (r *run) observeFootholds(ctx context.Context, w witness, url string) error {
	var errs []error
	for f, h := range r.footholds {
		err := h.use(ctx, url)
		w.sees(f, valueOf(err == nil))
		if outcomeOf(err) == unknown {
			errs = append(errs, fmt.Errorf("%s: %w", f, err))
		}
	}
	return errors.Join(errs...)
}

// revocationOf returns the decision that revoked the credentials of a foothold's creator, after or concurrently with
// the foothold's creation. It returns nil if there is none, or if the fact isn't about a foothold.
func (r *run) revocationOf(a *authority, f fact) *decision {
	setUp := r.footholds[f].setUp
	if setUp == nil {
		return nil
	}
	for _, x := range a.attempts[credentials(f.name)] {
		if a.isFirm(x) && a.cannotHaveSeen(setUp, x.decision) {
			return x.decision
		}
	}
	return nil
}
