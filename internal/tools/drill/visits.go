package drill

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/util/retry"
)

// newUser is a user who signed in for the first time during a fault.
type newUser struct {
	name string
	home string // as named by the token, or ""
}

// connect opens a client of a user that uses the nodes of some regions. The token names the home region, or none. If
// the client may roam, it also learns the addresses of other regions.
func (w *world) connect(
	user, home string, regions []*region, roam bool, handlers client.Handlers,
) (*client.Client, error) {
	token, err := auth.Issue(auth.Key{Secret: w.secret}, user, home, time.Now().Add(24*time.Hour))
	if err != nil {
		return nil, err
	}

	log := w.log.With("user", user)
	onState := handlers.State
	handlers.State = func(s client.State) {
		if onState != nil {
			onState(s)
		}
		if s.Welcome != nil {
			log.Info("connected", "url", s.URL, "region", s.Welcome.Region, "home", s.Welcome.Home)
		}
	}

	cfg := client.Config{Token: client.StaticToken(token), Roam: roam, Handlers: handlers, Logger: log}
	for _, r := range regions {
		for _, n := range r.nodes {
			cfg.URLs = append(cfg.URLs, "http://"+n.Edge)
		}
	}
	return client.New(cfg)
}

// visit opens the app for three users one second after the beginning of a fault, and measures how long they wait: a
// user of an affected region who reads a room, and two new users who arrive in another region, if there is one.
func (c *conversation) visit(ctx context.Context, w *world, at place, waits *Visits) error {
	if !retry.Sleep(ctx, min(time.Second, w.outage/2)) {
		return ctx.Err()
	}
	arrival := at.regions[0]
	for _, r := range w.regions {
		if !at.affects(r.name) {
			arrival = r
		}
	}
	name := fmt.Sprint("new-user-", len(c.newUsers)+1)
	named, unnamed := newUser{name + "-with-home", arrival.name}, newUser{name, ""}
	c.newUsers = append(c.newUsers, named, unnamed)
	known := c.users[slices.IndexFunc(c.users, func(u *user) bool { return u.region == at.regions[0].name })]

	var visiting errgroup.Group
	open := func(wait *float64, user, home string, regions []*region, use func(*client.Client) error) {
		visiting.Go(func() error {
			began := time.Now()
			app, err := w.connect(user, home, regions, false, client.Handlers{})
			if err != nil {
				return err
			}
			defer app.Close()
			if _, err := app.Connected(ctx); err != nil {
				return fmt.Errorf("%s cannot sign in: %w", user, err)
			}
			if err := use(app); err != nil {
				return fmt.Errorf("%s cannot read a room: %w", user, err)
			}
			*wait = time.Since(began).Seconds()
			return nil
		})
	}
	onlySignIn := func(*client.Client) error { return nil }
	open(&waits.SignIn, named.name, named.home, []*region{arrival}, onlySignIn)
	open(&waits.SignInNoClaim, unnamed.name, unnamed.home, []*region{arrival}, onlySignIn)
	open(&waits.History, known.name, known.region, w.regions, func(app *client.Client) error {
		page, err := readPage(ctx, app, wire.History{Conv: c.rooms[0]})
		if err == nil && len(page.Events) == 0 {
			err = errors.New("it has no history")
		}
		return err
	})
	return visiting.Wait()
}

// readPage reads a page of a room, and tries again until ctx ends: a region may be about to send its clients elsewhere.
func readPage(ctx context.Context, app *client.Client, q wire.History) (*wire.Page, error) {
	for {
		page, err := app.History(ctx, q)
		if err == nil || !retry.Sleep(ctx, 100*time.Millisecond) {
			return page, err
		}
	}
}

// checkHomes checks that all regions have the same home for each new user, and that it is the one in their token.
func (c *conversation) checkHomes(ctx context.Context, w *world) {
	ctx, cancel := context.WithTimeout(ctx, w.patience)
	defer cancel()

	var asking errgroup.Group
	asking.SetLimit(10)
	for _, u := range c.newUsers {
		asking.Go(func() error {
			home := u.home
			for _, r := range w.regions {
				app, err := w.connect(u.name, u.home, []*region{r}, false, client.Handlers{})
				if err != nil {
					return err
				}
				welcome, err := app.Connected(ctx)
				app.Close()
				if err != nil {
					c.addViolation("%s cannot sign in to %s: %v", u.name, r.name, err)
					continue
				}

				if home == "" {
					home = welcome.Home
				}
				if welcome.Home != home {
					c.addViolation("the home region of %s is %s according to %s, but %s elsewhere",
						u.name, welcome.Home, r.name, home)
				}
			}
			return nil
		})
	}

	if err := asking.Wait(); err != nil {
		c.addViolation("cannot compare home regions: %v", err)
	}
}
