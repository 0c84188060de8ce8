// Package outage tests the web client against real nodes while old messages are unavailable.
package outage

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/edge/web/browser"
	"github.com/parley-chat/parley/internal/test/storetest"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/region/event"
)

const (
	us = "us-east"
	eu = "eu-west"
	ap = "ap-south"
)

// homes has the users of the scripts.
var homes = map[string]string{"alice": us, "carol": us, "bob": eu, "dave": eu}

// source is what us-east can't reach during an outage.
type source string

const (
	partition source = "partition" // eu-west
	database  source = "database"  // PostgreSQL
	standby   source = "standby"   // ap-south, the standby of eu-west
)

// outage is a fault that a script begins and ends through outage.mjs.
type outage struct {
	source   source
	isSilent bool // connections hang instead of being refused
}

// deployment is the regions of one script, which sends it one command at a time.
type deployment struct {
	outage

	world      *worldtest.World
	edges      map[string]*proxy // by region; they lead the browser into the world's network
	postgres   *storetest.Server // nil unless the source is the database
	toPostgres *proxy
}

// runEach runs a script for each source, with refused and with silent connections.
func runEach(t *testing.T, script string, sources ...source) {
	t.Helper()
	for _, s := range sources {
		t.Run(string(s)+"/refused", func(t *testing.T) { run(t, script, outage{source: s}) })
		t.Run(string(s)+"/silent", func(t *testing.T) { run(t, script, outage{source: s, isSilent: true}) })
	}
}

// run starts new regions, and runs a script against them.
func run(t *testing.T, script string, o outage) {
	t.Helper()
	d := start(t, o)
	control := httptest.NewServer(d)
	defer control.Close()

	links := make(map[string]string)
	for user, home := range homes {
		d.world.Region(home).SignIn(user).Close()
		links[user] = "http://" + d.edges[home].address() + "/#token=" + d.world.Token(user, home)
	}

	env := []string{browser.LinksOf(t, links), "PARLEY_CONTROL=" + control.URL, "PARLEY_SOURCE=" + string(o.source)}
	t.Logf("%s", browser.Run(t, script, env...))
}

// start starts the regions and the database that an outage needs.
func start(t *testing.T, o outage) *deployment {
	t.Helper()
	d := &deployment{outage: o, edges: make(map[string]*proxy)}
	cfg := worldtest.Config{Regions: []string{us, eu}, Shards: 1, Configure: d.configure}
	cfg.HasTightDisks = o.source != database // so that old messages stay in the other region
	if o.source == database {
		cfg.Database = d.startPostgres(t)
	}
	if o.source == standby {
		cfg.Regions = append(cfg.Regions, ap)
		cfg.Standbys = map[string]string{eu: ap}
	}
	for _, name := range cfg.Regions {
		d.edges[name] = newProxy(t)
	}

	d.world = worldtest.New(t, cfg)
	for name, edge := range d.edges {
		address := d.world.Region(name).URL()[len("http://"):]
		go edge.serve(func() (net.Conn, error) { return d.world.Dial(t.Context(), "tcp", address) })
	}
	return d
}

func (d *deployment) configure(c *config.Config) {
	c.Edge.Advertise = "http://" + d.edges[c.Region].address()
	c.Log.Keep = time.Millisecond
	c.Limits.SendBurst = 10_000
	c.Users.Directory = "all"
}

// startPostgres returns the URL of an empty database behind a proxy.
func (d *deployment) startPostgres(t *testing.T) string {
	t.Helper()
	d.postgres = storetest.New(t)
	c, err := pgx.ParseConfig(d.postgres.Database(t))
	require.NoError(t, err)

	d.toPostgres = newProxy(t)
	go d.toPostgres.serve(func() (net.Conn, error) { return net.Dial("unix", filepath.Join(c.Host, ".s.PGSQL.5432")) })
	return "postgres://" + c.User + "@" + d.toPostgres.address() + "/" + c.Database + "?sslmode=disable"
}

// ServeHTTP runs a command of outage.mjs.
func (d *deployment) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var err error
	switch r.URL.Path {
	case "/begin":
		err = d.begin()
	case "/end":
		err = d.end(r.Context())
	case "/hold":
		d.toPostgres.hold()
	case "/trim":
		d.toPostgres.release()
		err = d.waitTrimmed(r.Context(), r.FormValue("conv"), r.FormValue("id"))
	default:
		err = fmt.Errorf("unknown command %s", r.URL.Path)
	}

	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
	}
}

func (d *deployment) begin() error {
	unreachable := eu
	if d.source == standby {
		unreachable = ap
	}

	switch {
	case d.source == database && d.isSilent:
		d.toPostgres.hold()
	case d.source == database:
		return d.postgres.Stop()
	case d.isSilent:
		return d.world.WAN.Isolate(unreachable)
	default:
		d.world.Split(d.world.Region(unreachable).Nodes...)
	}
	return nil
}

func (d *deployment) end(ctx context.Context) error {
	switch {
	case d.source == database && d.isSilent:
		d.toPostgres.release()
	case d.source == database:
		return d.postgres.Start(context.WithoutCancel(ctx))
	default:
		d.world.Heal()
	}
	return nil
}

// waitTrimmed waits until no commit log has the content of a message.
func (d *deployment) waitTrimmed(ctx context.Context, convText, idText string) error {
	conv, convErr := event.ParseConv(convText)
	id, idErr := event.ParseID(idText)
	if err := errors.Join(convErr, idErr); err != nil {
		return err
	}

	return worldtest.Poll(ctx, func(ctx context.Context) error {
		for _, r := range d.world.Regions {
			e, err := r.Node().Region().ShardOf(conv).Event(ctx, conv, id)
			if err != nil {
				return err
			}
			if !e.Stored {
				return fmt.Errorf("%s hasn't trimmed %s", r.Name, idText)
			}
		}
		return nil
	})
}
