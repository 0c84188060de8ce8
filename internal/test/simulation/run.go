package simulation

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/internal/transport/transporttest"
	"github.com/parley-chat/parley/internal/util/knob"
	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

const (
	// connectTimeout is how long a user waits for a connection before giving up on a request.
	connectTimeout = 3 * time.Second
	// requestTimeout is how long anyone waits for a response.
	requestTimeout = 15 * time.Second
	// pause is the time between two steps. It is shorter than many delays between regions.
	pause = 50 * time.Millisecond
)

// Options adjust a run.
type Options struct {
	// Known lists the signatures of violations that won't go away, so that the run doesn't wait for them to clear.
	Known []string
	// StopsEarly ends the run after the first step with any other violation.
	StopsEarly bool
	// DatabaseHost is another directory with a socket of PostgreSQL, which the nodes then use. It may be "".
	DatabaseHost string
	// ObserveWrite is as in worldtest.Config.
	ObserveWrite transporttest.Observer `json:"-"`
}

func (o Options) isUnknown(v Violation) bool { return !slices.Contains(o.Known, v.Signature()) }

// Result is the outcome of a run.
type Result struct {
	Violations []Violation // at most one with each signature
	// Log lists each step with its outcome.
	Log []string
	// Acknowledged contains the verbs that have succeeded.
	Acknowledged map[string]bool
	// Checked contains the verbs whose facts were compared with what users get back.
	Checked map[string]bool
	// Commands contains the names of the commands that reached a commit log.
	Commands map[string]bool
	// Comparisons counts the moves and failovers whose users were compared before and after.
	Comparisons int
	// Stakes contains the situations that have put a promise at stake.
	Stakes map[Stake]bool
}

// Run executes the steps of a scenario in virtual time, repairs all faults, and checks the promises. A violation
// doesn't fail the test.
func Run(t *testing.T, s *Scenario, opts Options) Result {
	t.Helper()
	for name, value := range s.Limits {
		knob.All[name].Turn(value)
		defer knob.All[name].Turn(0)
	}
	knob.PasswordMemory.Turn(8)
	defer knob.PasswordMemory.Turn(0)
	knob.RecentKeys.Turn(2)
	defer knob.RecentKeys.Turn(0)
	if s.has("days") {
		knob.RetentionSpeed.Turn(retentionSpeed)
		defer knob.RetentionSpeed.Turn(0)
	}

	r := newRun(s, opts)
	if s.HasDatabase {
		r.databases = createDatabases(t, s)
		defer r.databases.drop(t)
	}
	worldtest.InVirtualTime(t, r.play)

	r.mu.Lock()
	defer r.mu.Unlock()
	return r.result
}

// run is the state of one run. The test's goroutine owns it, except for what mu guards.
type run struct {
	history

	t         testing.TB
	scenario  *Scenario
	opts      Options
	world     *worldtest.World
	databases databases
	now       int       // the index of the current step
	current   *decision // the step that is being taken, or else the last one

	users       []User // users with a token
	convs       map[string]*conversation
	posts       map[string]*post
	invitations map[string]invitation
	footholds   map[fact]foothold
	devices     map[string]device
	passwords   map[string]string // by user
	sessions    map[User]*session // by user, and by the region or node that they connect to
	standbys    map[string]string // as in the scenario, until a region is removed
	removed     []string          // removed regions
	unprepared  []string          // users whom the successor of a lost region wasn't ready to serve
	faults      faults
	erasures    []*decision
	marks       []sentMark

	passwordChanges    map[string]*decision // each user's first password change
	holders            []holder
	isRegistrationOnly bool

	mu         sync.Mutex
	result     Result
	backfilled map[event.Conv]bool // in any region
	filePaths  map[urlHolder]string
	accepted   int           // counts the commands that aren't periodic
	morning    chan struct{} // closed when the clients may connect again; nil unless days have begun to pass
}

// newRun returns a run without a world.
func newRun(s *Scenario, opts Options) *run {
	return &run{
		scenario:        s,
		opts:            opts,
		convs:           make(map[string]*conversation),
		posts:           make(map[string]*post),
		invitations:     make(map[string]invitation),
		footholds:       make(map[fact]foothold),
		standbys:        maps.Clone(s.Standbys),
		devices:         make(map[string]device),
		passwords:       make(map[string]string),
		passwordChanges: make(map[string]*decision),
		sessions:        make(map[User]*session),
		faults:          newFaults(),
		backfilled:      make(map[event.Conv]bool),
		filePaths:       make(map[urlHolder]string),
		result: Result{
			Acknowledged: make(map[string]bool),
			Checked:      make(map[string]bool),
			Commands:     make(map[string]bool),
			Stakes:       make(map[Stake]bool),
		},
	}
}

func (r *run) play(t *testing.T) {
	t.Helper()
	r.t = harnessReporter{TB: t, run: r}
	defer recoverFromHarness()

	r.world = worldtest.New(r.t, r.worldConfig())
	for _, u := range r.scenario.Users {
		r.world.Region(u.Home).SignIn(u.Name).Close()
		r.users = append(r.users, u)
		r.listenOnAllNodes(u)
	}
	for _, region := range r.world.Regions {
		r.takeSnapshot(region, nil)
	}
	r.world.WaitLinked()

	for _, step := range r.scenario.Steps {
		r.take(step)
		if r.opts.StopsEarly && r.hasViolation(r.opts.isUnknown) {
			return
		}
	}

	r.take(Step{Verb: "repair"})
	r.repairAll()
	r.finishErasures()
	r.checkPromises()
}

func (r *run) worldConfig() worldtest.Config {
	s := r.scenario
	cfg := worldtest.Config{
		Regions:        s.Regions,
		VotersIn:       make(map[string]int),
		Delay:          s.Delay,
		Standbys:       r.standbys,
		HasTightDisks:  s.HasTightDisks,
		ObserveCommand: r.observeCommand,
		ObserveWrite:   r.opts.ObserveWrite,
		Configure: func(c *config.Config) {
			c.Auth.Accounts.Enabled, c.Auth.Accounts.SignUp, c.Auth.Accounts.AttemptsPerAddress = true, true, 0
			c.Auth.Accounts.RegistrationOnly = r.isRegistrationOnly
			if s.has("travel") {
				c.Homes.Period = state.DaysPerPeriod * travelDay
			}
			if s.HasShortGrace {
				c.DropReplicasAfter = shortGrace
			}
			c.Log.Keep = s.keep()
			if s.HasDatabase {
				c.Store.URL = r.urlForNodes(r.databases.of[c.Region].url)
			}
		},
	}

	for _, region := range s.Regions {
		cfg.VotersIn[region] = s.votersIn(region)
	}
	if s.Zone != nil {
		cfg.Zones = map[string][]string{zoneName: s.Zone}
	}
	return cfg
}

// take executes a step, unless the step refers to something that no earlier step has created.
func (r *run) take(step Step) {
	if step.Verb != "read" {
		r.awaitMarks()
	}

	v := findVerb(step.Verb)
	d := &decision{step: step, topic: v.topic, start: r.now}
	r.current = d
	r.prepareSessions()

	finishInterruption, err := r.beginInterruption(v), errNotSent
	if r.knowsNames(v, step) {
		timeout := requestTimeout
		if v.by == byNobody || v.topic == topicHomes {
			timeout = worldtest.Patience
		}
		ctx, cancel := context.WithTimeout(r.t.Context(), timeout)
		err = v.run(&call{run: r, decision: d, ctx: ctx})
		cancel()
	}
	d.outcome, d.end = outcomeOf(err), r.now
	if d.outcome == unknown {
		d.end = never
	}
	r.decisions = append(r.decisions, d)
	r.sides = append(r.sides, r.faults.sides(r.scenario.Regions))
	finishInterruption()
	r.log(d, err)
	r.wait(pause)
	r.collectAnswers()
	r.now++
}

func (r *run) log(d *decision, err error) {
	line := fmt.Sprintf("%s %-45s %s", time.Now().Format("15:04:05.000"), d.step, d.outcome)
	if err != nil {
		line += ": " + err.Error()
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.result.Log = append(r.result.Log, line)
	if err == nil {
		r.result.Acknowledged[d.step.Verb] = true
	}
}

// noteChecked records that the facts set by the given decisions were as expected.
func (r *run) noteChecked(decisions ...*decision) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, d := range decisions {
		r.result.Checked[d.step.Verb] = true
	}
}

func (r *run) wait(d time.Duration) { retry.Sleep(r.t.Context(), d) }

// knowsNames reports whether everything that a step refers to exists, and nothing that it introduces does.
func (r *run) knowsNames(v *verb, step Step) bool {
	if r.isRemoved(step.Region) {
		return false
	}

	isKnown := true
	switch v.by {
	case byNobody, byOperator, byStranger:
	case byNewcomer, byNewAccount:
		isKnown = !r.isUser(step.Actor) && r.passwords[step.Actor] == ""
	case byAccount:
		isKnown = r.passwords[step.Actor] != ""
	default:
		isKnown = step.Actor == operator || r.isUser(step.Actor)
	}

	for i, name := range step.Args {
		isKnown = isKnown && r.knowsName(v.args[i], name)
	}
	return isKnown
}

func (r *run) knowsName(kind argument, name string) bool {
	switch conv := r.convs[name]; kind {
	case argRegion, argNode:
		region, _, _ := strings.Cut(name, "-")
		return !r.isRemoved(region)
	case argRoom, argDirect:
		return conv != nil && conv.isDirect == (kind == argDirect)
	case argConv:
		return conv != nil
	case argNewRoom, argNewDirect:
		return conv == nil
	case argUser, argMember, argNewMember, argOwner, argNewOwner, argAdmin, argNewAdmin:
		return r.isUser(name)
	case argAnyone:
		return r.isUser(name) || r.passwords[name] != ""
	case argMessage:
		return r.posts[name] != nil && r.posts[name].outcome == acknowledged
	case argNewMessage:
		return r.posts[name] == nil
	case argInvitation:
		return r.invitations[name].token != ""
	case argDevice:
		return r.devices[name].token != ""
	case argNewDevice:
		return r.devices[name].token == ""
	}
	return true
}

func (r *run) isUser(name string) bool { return r.firstHome(name) != "" }

// firstHome returns the region in a user's tokens, or "" if the user has none.
func (r *run) firstHome(name string) string {
	if i := slices.IndexFunc(r.users, func(u User) bool { return u.Name == name }); i >= 0 {
		return r.users[i].Home
	}
	return ""
}

// token returns a new token for a user.
func (r *run) token(user string) string {
	if r.isSketch() {
		return ""
	}
	return r.world.Token(user, r.firstHome(user))
}

// observeCommand records a command that a commit log has accepted.
func (r *run) observeCommand(_ string, command *logpb.Command) {
	names := commandNames(command)
	r.mu.Lock()
	defer r.mu.Unlock()
	if conv, err := event.ConvFromBytes(command.GetBackfill().GetConv()); err == nil {
		r.backfilled[conv] = true
	}
	for _, name := range names {
		r.result.Commands[name] = true
		if !slices.Contains(periodicCommands, name) {
			r.accepted++
		}
	}
}
