package simulation

import (
	"net/url"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/test/storetest"
	"github.com/parley-chat/parley/region/store"
)

// PostgreSQL runs outside the bubble of virtual time, whose clock stands still while a node waits for a real socket. To
// the nodes, every statement therefore takes no time. A silent connection or a held lock would stop the clock for good,
// so package scenarios tests those in real time.

// These are the values of log.keep. They are short, so that most content is only in the database.
const (
	keepWithoutDumps = time.Second
	keepWithDumps    = 30 * time.Second
)

// maxDumpAge leaves the nodes time to notice a restore before their logs trim what the dump lacks.
const maxDumpAge = keepWithDumps - 10*time.Second

// inEachRegion is the word of a scenario's line "database" for Scenario.HasOwnDatabases.
const inEachRegion = "in-each-region"

// databases are the history databases of a run, all on one server. The zero value has none.
type databases struct {
	server *storetest.Server
	all    []*database
	of     map[string]*database // by region
	// otherURL is that of an empty database, if the scenario has the step "wrong-database".
	otherURL string
	// spares are migrated databases, one for each recovery that may need an empty one.
	spares []string
}

// database is the database of one region, or of all.
type database struct {
	url    string
	isDown bool
	// written is the number of steps whose decisions the database certainly has.
	written int
	// dumped is the latest dump of the step "dump", or nil.
	dumped *dump
}

// dump is a backup of a database.
type dump struct {
	file    string
	step    int
	takenAt time.Time
	written int // as in database
}

// createDatabases creates all the databases that a scenario needs. A migration isn't part of the history, and the order
// of its goroutines doesn't always repeat.
func createDatabases(t testing.TB, s *Scenario) databases {
	t.Helper()
	dbs := databases{server: storetest.ForVirtualTime(t), of: make(map[string]*database)}
	create := func(regions ...string) string {
		url := dbs.server.Database(t)
		_, err := store.Migrate(t.Context(), url, store.Regions{Names: regions})
		require.NoError(t, err)
		return url
	}

	for i, region := range s.Regions {
		if s.HasOwnDatabases {
			dbs.all = append(dbs.all, &database{url: create(region)})
		} else if i == 0 {
			dbs.all = append(dbs.all, &database{url: create(s.Regions...)})
		}
		dbs.of[region] = dbs.all[len(dbs.all)-1]
	}

	if s.has("wrong-database") {
		dbs.otherURL = create()
	}
	for _, step := range s.Steps {
		if s.HasOwnDatabases && isDatabaseLoss(step) {
			dbs.spares = append(dbs.spares, create(step.Args[0]))
		}
	}
	return dbs
}

func (dbs *databases) drop(t testing.TB) {
	t.Helper()
	urls := slices.Clone(dbs.spares)
	for _, db := range dbs.all {
		urls = append(urls, db.url)
	}
	if dbs.otherURL != "" {
		urls = append(urls, dbs.otherURL)
	}

	for _, url := range urls {
		dbs.server.Drop(t, url)
	}
}

func (dbs *databases) isAnyDown() bool {
	return slices.ContainsFunc(dbs.all, func(db *database) bool { return db.isDown })
}

// has reports whether a region's partition certainly has what the region knew of a decision.
func (dbs *databases) has(region string, d *decision) bool {
	db := dbs.of[region]
	return db != nil && d.end < db.written
}

// The argument of these verbs is a region. If it shares its database, the step affects all regions.
var databaseVerbs = []verb{
	{"database-outage", topicDatabase, 0, byNobody, args(argRegion), func(c *call) error {
		db := c.databases.of[c.arg(0)]
		if db == nil {
			return errNotSent
		}

		c.databases.server.Refuse(c.t, db.url)
		db.isDown = true
		return nil
	}},
	{"dump", topicDatabase, 0, byNobody, args(argRegion), func(c *call) error {
		db := c.databases.of[c.arg(0)]
		if db == nil || db.isDown {
			return errNotSent
		}

		db.dumped = c.takeDump(c.arg(0))
		return nil
	}},
	{"restore", topicDatabase, 0, byNobody, args(argRegion), restoreDump},
	{"wrong-database", topicDatabase, 0, byNobody, args(argRegion), useWrongDatabase},
}

// useWrongDatabase restarts a region with the URL of an empty database, until the repair. To the region, that must be
// like an outage of its own.
func useWrongDatabase(c *call) error {
	region := c.world.Region(c.arg(0))
	if !c.scenario.HasDatabase || c.hasOutage() || c.isRemoved(region.Name) {
		return errNotSent // after an outage, a new commit log may not have reached its own database yet
	}

	region.Configure = func(cfg *config.Config) { cfg.Store.URL = c.urlForNodes(c.databases.otherURL) }
	region.Crash()
	c.startRegion(region)
	return nil
}

// urlForNodes returns the store.url for a database.
func (r *run) urlForNodes(database string) string {
	u, err := url.Parse(database)
	require.NoError(r.t, err)

	query := u.Query()
	query.Set("pool_max_conns", "4") // the default grows with the machine's CPUs
	if r.opts.DatabaseHost != "" {
		query.Set("host", r.opts.DatabaseHost)
	}
	u.RawQuery = query.Encode()
	return u.String()
}

// keep returns the scenario's log.keep.
func (s *Scenario) keep() time.Duration {
	if s.has("restore") {
		return keepWithDumps
	}
	return keepWithoutDumps
}

// takeDump dumps the database of a region.
func (r *run) takeDump(region string) *dump {
	db := r.databases.of[region]
	return &dump{file: r.databases.server.Dump(r.t, db.url), step: r.now, takenAt: time.Now(), written: db.written}
}

// restoreDump replaces a database with its latest dump while the nodes run, which also ends an outage. That must lose
// nothing, so the step is skipped if the dump is too old, or if a commit log was lost since.
func restoreDump(c *call) error {
	db := c.databases.of[c.arg(0)]
	if db == nil {
		return errNotSent
	}
	from := db.dumped
	if from == nil || time.Since(from.takenAt) > maxDumpAge || c.hasRecovery(from.step, c.now) {
		return errNotSent
	}

	db.forgetAfter(from)
	c.replaceDatabase(c.arg(0), from)
	for _, p := range c.posts {
		c.noteIf(p.start > from.step && p.isSafe(), stakeRestored)
	}
	return nil
}

// forgetAfter records that a database is about to go back to a dump, or to nothing for nil.
func (db *database) forgetAfter(from *dump) {
	db.written = 0
	if from != nil {
		db.written = from.written
	}
}

// replaceDatabase replaces the database of a region with a dump, or with an empty database for nil.
func (r *run) replaceDatabase(region string, from *dump) {
	dbs, db := &r.databases, r.databases.of[region]
	if from != nil {
		dbs.server.Restore(r.t, db.url, from.file)
	} else {
		dbs.server.Replace(r.t, db.url, dbs.spares[0])
		dbs.spares = dbs.spares[1:]
	}
	db.isDown = false
}

// isDatabaseLoss reports whether a step destroys a region together with its database, if it has its own.
func isDatabaseLoss(step Step) bool {
	return step.Verb == "recover" && (step.Args[1] == "with-dump" || step.Args[1] == "without-dump")
}

// losesDatabases reports whether any step destroys a region's database.
func (s *Scenario) losesDatabases() bool {
	return s.HasDatabase && s.HasOwnDatabases && slices.ContainsFunc(s.Steps, isDatabaseLoss)
}

// repairDatabases ends the outages of all databases.
func (r *run) repairDatabases() {
	for _, db := range r.databases.all {
		if db.isDown {
			r.databases.server.Accept(r.t, db.url)
			db.isDown = false
		}
	}
}
