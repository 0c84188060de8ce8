package simulation

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
)

// An administrator's reset link is a foothold in another user's account. It must end with the administrator's role and
// sessions, and with the sessions of that user.

// resets is the fact that says whether the link in its item still resets a user's account.
const resets factKind = "resets"

var resetLinkVerbs = []verb{
	{"reset-link", topicResetLinks, 0, byAdministrator, args(argAnyone), createResetLink},
	{"secure", topicResetLinks, 0, byAccount, args(argDevice, argWord, argNewDevice), func(c *call) error {
		return c.changePassword(http.MethodPost, "/v1/account/secure")
	}},
}

// drawResetLinks begins some scenarios with a reset link, and takes away something that it rests on. Its users appear
// in no other step, and the link must stay dead through all later faults. It has its own random source.
func (d *drawer) drawResetLinks(seed uint64) {
	d.rand = rand.New(rand.NewPCG(seed, 351)) //nolint:gosec // as in Draw
	if !d.chance(15) {
		return
	}

	const admin, user = "ida", "joe"
	by := func(actor, verb string, args ...string) Step {
		return Step{Actor: actor, Region: oneOf(d, d.s.Regions...), Verb: verb, Args: args}
	}
	steps := []Step{
		by(admin, "arrive"), by(user, "register", "phone"), {Verb: "settle"},
		by(operator, "promote", admin), {Verb: "settle"},
		by(admin, "reset-link", user), {Verb: oneOf(d, "settle", "check")},
	}

	if d.chance(50) {
		steps = append(steps, Step{Verb: "isolate", Args: []string{oneOf(d, d.s.Regions...)}})
	}
	steps = append(steps, oneOf(d,
		by(operator, "demote", admin), by(operator, "deactivate", admin), by(operator, "revoke", admin),
		by(user, "secure", "phone", "secured", "secured-phone")))
	if d.chance(30) {
		steps = append(steps, by(admin, "reset-link", user))
	}

	steps = append(steps, Step{Verb: "repair"}, Step{Verb: "settle"})
	if d.chance(30) {
		steps = append(steps, by(operator, "reactivate", admin), by(operator, "promote", admin), Step{Verb: "settle"})
	}
	d.s.Steps = append(steps, d.s.Steps...)
}

// createResetLink creates a link that no step redeems.
func createResetLink(c *call) error {
	f := fact{kind: resets, name: c.arg(0), item: fmt.Sprint("the link from step ", c.now+1)}
	c.sets(yes, f)
	var made struct{ URL string }
	if err := c.changeAccount("/reset-link", &made); err != nil {
		return err
	}

	_, link, _ := strings.Cut(made.URL, "#")
	r := c.run
	preview := func(ctx context.Context, url string) error {
		return r.request(ctx, http.MethodPost, url+"/v1/login/link", nil, object{"link": link}, nil)
	}
	c.footholds[f] = foothold{setUp: c.decision, use: preview}
	return nil
}

// expectOfResetLink is expect for a fact of the kind resets. A link must work only until anything else happens.
func (r *run) expectOfResetLink(a *authority, f fact) (verdict, bool) {
	setUp := r.footholds[f].setUp
	creator := setUp.step.Actor
	for _, right := range []fact{administrator(creator), credentials(creator), credentials(f.name)} {
		for _, x := range a.attempts[right] {
			if x.value == no && a.isFirm(x) && a.cannotHaveSeen(setUp, x.decision) {
				return verdict{value: no, because: x.decision}, true
			}
		}
	}

	mayInterfere := func(d *decision) bool {
		return d != setUp && d.step.Verb != "settle" && d.step.Verb != "check" && !a.hasSeen(setUp, d)
	}
	return verdict{value: yes, because: setUp}, a.firm[setUp] && !slices.ContainsFunc(r.decisions, mayInterfere)
}
