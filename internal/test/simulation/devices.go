package simulation

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/golang-jwt/jwt/v5"
	"golang.org/x/oauth2"
)

// device is a session of a built-in account.
type device struct{ user, token string }

func signedIn(name string) fact { return fact{kind: isSignedIn, name: name} }

// passwordFor returns a password that follows the rules.
func passwordFor(word string) string { return "plum ferry lantern " + word }

// firstPassword is the password with which every account registers.
var firstPassword = passwordFor("at first")

// deviceVerbs are the requests of users with a password.
var deviceVerbs = []verb{
	{"register", topicDevices, 1, byNewAccount, args(argNewDevice), func(c *call) error {
		c.passwords[c.actor()] = firstPassword
		return c.signInWithPassword("/v1/login/register")
	}},
	{"sign-in", topicDevices, 2, byAccount, args(argNewDevice), func(c *call) error {
		err := c.signInWithPassword("/v1/login/password")
		if err == nil {
			c.checkNotErased()
		}
		return err
	}},
	{"terminal", topicDevices, 4, byAccount, args(argDevice, argNewDevice), signInTerminal},
	{"sign-out", topicDevices, 3, byAccount, args(argDevice), func(c *call) error {
		c.scope = everywhere
		c.sets(no, signedIn(c.arg(0)))
		return c.overHTTP(http.MethodDelete, "/v1/session", c.devices[c.arg(0)].token, nil, nil)
	}},
	{"sign-out-other", topicDevices, 2, byAccount, args(argDevice, argDevice), func(c *call) error {
		var claims jwt.RegisteredClaims
		_, _, err := jwt.NewParser().ParseUnverified(c.devices[c.arg(1)].token, &claims)
		if err != nil || c.devices[c.arg(0)].user != c.devices[c.arg(1)].user {
			return errors.Join(errNotSent, err)
		}
		c.scope = everywhere
		c.sets(no, signedIn(c.arg(1)))
		return c.overHTTP(http.MethodDelete, "/v1/account/devices/"+claims.ID, c.devices[c.arg(0)].token, nil, nil)
	}},
	{"password", topicDevices, 1, byAccount, args(argDevice, argWord, argNewDevice), func(c *call) error {
		return c.changePassword(http.MethodPut, "/v1/account/password")
	}},
	{"first-password", topicDevices, 1, byAccount, nil, tryFirstPassword},
}

// credentials is a right that ends with any revocation of all of a user's sessions.
func credentials(user string) fact { return fact{kind: hasCredentials, name: user} }

// signsOutAll declares that the step ends a user's sessions.
func (c *call) signsOutAll(user string) {
	c.sets(no, credentials(user))
	c.keepsToken(user)
	for name, d := range c.devices {
		if d.user == user {
			c.sets(no, signedIn(name))
		}
	}
}

// startsSession sends a request that returns the token of the device in the last argument.
func (c *call) startsSession(user, path string, body object) error {
	name := c.arg(len(c.step.Args) - 1)
	c.scope = everywhere
	c.uses(active(user), credentials(user))
	c.sets(yes, signedIn(name))
	var session struct{ Token string }
	err := c.overHTTP(http.MethodPost, path, "", body, &session)
	if err == nil {
		c.devices[name] = device{user: user, token: session.Token}
	}
	return err
}

func (c *call) signInWithPassword(path string) error {
	user := c.actor()
	return c.startsSession(user, path, object{"user": user, "password": c.passwords[user], "token": true})
}

// signInTerminal has one device approve another, as parley chat does.
func signInTerminal(c *call) error {
	browser, verifier := c.devices[c.arg(0)], strings.Repeat(c.arg(1)+"-", 43)[:43]
	var approval struct{ Code string }
	challenge := object{"challenge": oauth2.S256ChallengeFromVerifier(verifier)}
	if err := c.overHTTP(http.MethodPost, "/v1/terminal/code", browser.token, challenge, &approval); err != nil {
		return fmt.Errorf("%w: approve: %w", errNotSent, err)
	}
	c.requires(signedIn(c.arg(0)))
	return c.startsSession(browser.user, "/v1/terminal/token", object{"code": approval.Code, "verifier": verifier})
}

// changePassword sends a request that replaces the password and all sessions. The device that sends it gets a new one,
// which counts as another device. Its former token stands for a copy, and must stop working.
func (c *call) changePassword(method, path string) error {
	d, password := c.devices[c.arg(0)], passwordFor(c.arg(1))
	var proof struct{ Proof string }
	old := object{"password": c.passwords[d.user]}
	if err := c.overHTTP(http.MethodPost, "/v1/account/proof", d.token, old, &proof); err != nil {
		return fmt.Errorf("%w: prove: %w", errNotSent, err)
	}

	c.scope = everywhere
	c.uses(active(d.user), signedIn(c.arg(0)))
	c.signsOutAll(d.user)
	c.sets(yes, signedIn(c.arg(2)))

	header := bearer(d.token)
	header.Set("Parley-Proof", proof.Proof)
	var session struct{ Token string }
	err := c.overHTTPWith(method, path, header, object{"password": password, "token": true}, &session)
	if err == nil {
		if session.Token != "" { // an outage may have prevented a new session
			c.devices[c.arg(2)] = device{user: d.user, token: session.Token}
		}
		c.passwords[d.user] = password
		c.passwordChanges[d.user] = cmp.Or(c.passwordChanges[d.user], c.decision)
	}

	return err
}

// tryFirstPassword signs in as someone who knows only the actor's first password. That must fail once all regions have
// received a newer password, except while a region without a database is being recovered.
func tryFirstPassword(c *call) error {
	body := object{"user": c.actor(), "password": firstPassword, "token": true}
	err := c.overHTTP(http.MethodPost, "/v1/login/password", "", body, nil)
	change := c.passwordChanges[c.actor()]
	if err != nil || change == nil || !change.isSafe() {
		return err
	}
	isSettled := slices.ContainsFunc(c.settled, func(step int) bool { return change.end <= step })
	if isSettled && (c.scenario.HasDatabase || !c.mayBeRecovering()) {
		detail := fmt.Sprintf("%q has succeeded after %q", c.step, change.step)
		c.report(Violation{Promise: restrictionsWin, Case: "old password", Detail: detail})
	}
	return nil
}
