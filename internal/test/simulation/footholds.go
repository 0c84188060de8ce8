package simulation

import (
	"context"
	"fmt"
	"net/http"
)

// foothold is a bot's token or an invitation: access that a user has set up, and that needs no session of theirs.
type foothold struct {
	*decision

	// use sends a request that succeeds only while the foothold works, to a region's URL.
	use func(ctx context.Context, url string) error
}

// issuesBotToken sends a request that returns the token of one of the actor's bots.
func (c *call) issuesBotToken(path string, body object) error {
	var bot struct{ Token string }
	err := c.overHTTP(http.MethodPost, path, c.token(c.actor()), body, &bot)
	if err == nil {
		c.footholds = append(c.footholds, foothold{c.decision, func(ctx context.Context, url string) error {
			return c.request(ctx, http.MethodGet, url+"/v1/conversations", bearer(bot.Token), nil, nil)
		}})
	}
	return err
}

// hasInvited records an invitation of the actor. They try it themselves, since that changes nothing in the room.
func (c *call) hasInvited(name, token string) {
	c.invitations[name] = invitation{token: token, room: c.room, by: c.actor()}
	c.footholds = append(c.footholds, foothold{c.decision, func(ctx context.Context, url string) error {
		return c.request(ctx, http.MethodPost, url+"/v1/invitations/"+token, bearer(c.token(c.actor())), object{}, nil)
	}})
}

// checkFootholds returns the footholds that work although their account was taken back, later or concurrently.
func (r *run) checkFootholds(ctx context.Context) (all []Violation) {
	a := r.authority()
	for _, f := range r.footholds {
		for _, x := range a.attempts[credentials(f.step.Actor)] {
			if !a.isFirm(x) || !a.cannotHaveSeen(f.decision, x.decision) {
				continue
			}
			for _, region := range r.world.Regions {
				if f.use(ctx, region.URL()) == nil {
					detail := fmt.Sprintf("what %q has set up works in %s after %q", f.step, region.Name, x.step)
					all = append(all, Violation{Promise: restrictionsWin, Case: "after " + f.step.Verb, Detail: detail})
				}
			}
			break
		}
	}
	return all
}
