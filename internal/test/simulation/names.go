package simulation

import (
	"context"
	"fmt"
	"net/http"
	"slices"
)

// holder is a person who has obtained a contested name.
type holder struct {
	*decision

	name, token string
	isAccount   bool // otherwise the token is from the application's own sign-in page
}

// nameVerbs are the requests of strangers who want the same few names, and the setting that decides what they need.
var nameVerbs = []verb{
	{"take-name", topicNames, 8, byStranger, args(argName, "password|token"), takeName},
	{"registration-only", topicNames, 1, byNobody, args(argOnOff), func(c *call) error {
		c.isRegistrationOnly = c.arg(0) == "on"
		for _, region := range c.world.Regions {
			for _, n := range region.RunningNodes() {
				n.Region().SignUp.Configure(c.isRegistrationOnly) // as a reload does
			}
		}
		return nil
	}},
}

// takeName registers a name, or signs in with a token for it.
func takeName(c *call) (err error) {
	c.scope = everywhere
	h := holder{decision: c.decision, name: c.arg(0), isAccount: c.arg(1) == "password"}

	if h.isAccount {
		var session struct{ Token string }
		body := object{"user": h.name, "password": passwordFor(c.actor()), "token": true}
		err = c.overHTTP(http.MethodPost, "/v1/login/register", "", body, &session)
		h.token = session.Token
	} else {
		h.token = c.world.Token(h.name, c.step.Region)
		err = c.overHTTP(http.MethodGet, "/v1/conversations", h.token, nil, nil)
	}

	if err == nil {
		c.holders = append(c.holders, h)
	}
	return err
}

// checkNames returns a violation for each name that two people have obtained. All tokens for a name stand for one
// person.
func (r *run) checkNames(ctx context.Context) (all []Violation) {
	isSignedIn := func(h holder) bool {
		url := r.world.Regions[0].URL() + "/v1/conversations"
		return r.request(ctx, http.MethodGet, url, bearer(h.token), nil, nil) == nil
	}

	for i, second := range r.holders {
		for _, first := range r.holders[:i] {
			var what string
			switch {
			case first.name != second.name:
			case first.isAccount && second.isAccount:
				if !first.isAtRisk || (isSignedIn(first) && isSignedIn(second)) {
					// If the first account may have been lost with a disk, this is a violation only if both still work.
					what = "two accounts"
				}
			case first.isAccount != second.isAccount:
				// A region that has lost its disks accepts any token, unless only registration creates users.
				if !slices.ContainsFunc(r.recoveries, func(at int) bool { return at < second.start }) {
					what = "an account and a token"
				}
			}

			if what != "" {
				detail := fmt.Sprintf("%q and %q have both succeeded", first.step, second.step)
				all = append(all, Violation{Promise: oneName, Case: what, Detail: detail})
			}
		}
	}
	return all
}
