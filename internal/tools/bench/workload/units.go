package workload

import (
	"context"
	"fmt"
	"path/filepath"
	"time"

	"github.com/parley-chat/parley/internal/tools/bench"
	"github.com/parley-chat/parley/internal/util/retry"
)

const (
	// onlineTime is how long the user of UnitCosts is online, for each message and reconnect.
	onlineTime = 10 * time.Minute
	// cooldownTime keeps the end of a phase's load out of its measurement.
	cooldownTime = 500 * time.Millisecond
	// A phase without load has a longer warmup, because nodes take up to 10 s to store who has disconnected. It is also
	// measured for longer, because idle connections cost little beside the nodes' own work.
	quietWarmups, quietDurations = 3, 2
)

// UnitCosts is what one user adds to the work of all regions.
type UnitCosts struct {
	Connection Cost `json:"idle_connection"` // for ten minutes, on the nodes that have the clients
	Message    Cost `json:"message"`         // with its typing signals and read marks
	Reconnect  Cost `json:"reconnect"`       // with the first screen
	// BaseCores is what all nodes and the database use without clients.
	BaseCores float64 `json:"cores_without_clients"`
}

// Figures lists the costs for a table.
func (u *UnitCosts) Figures() (all []Figure) {
	for _, unit := range []struct {
		name string
		cost Cost
	}{
		{"an online user", u.Connection.plus(1, u.Message).plus(1, u.Reconnect)},
		{"ten idle minutes", u.Connection},
		{"a message", u.Message},
		{"a reconnect", u.Reconnect},
	} {
		c := unit.cost
		all = append(all,
			Figure{"CPU time of " + unit.name + " (ms)", c.NodeCPUMillis + c.DatabaseCPUMillis},
			Figure{"  on voters", c.NodeCPUMillis - c.EdgeCPUMillis},
			Figure{"  on edge nodes", c.EdgeCPUMillis},
			Figure{"  on PostgreSQL", c.DatabaseCPUMillis},
			Figure{"Frames from clients for " + unit.name, c.ClientFrames},
			Figure{"Bytes to clients for " + unit.name, c.ClientBytes})
	}
	return append(all, Figure{"Raft entries for a message", u.Message.RaftEntries},
		Figure{"Cores without clients", u.BaseCores})
}

// sample is the work of a deployment during a steady load.
type sample struct {
	work    Cost
	seconds float64
	count   float64 // the messages or reconnects in that time, or the silent clients
}

// beyond returns the work that exceeds that of another sample in the same time.
func (s sample) beyond(base sample) Cost { return s.work.plus(-s.seconds/base.seconds, base.work) }

// unitCostsOf derives the unit costs from the sample of each phase, and from one without clients.
func unitCostsOf(phases map[bench.Phase]sample, empty sample) *UnitCosts {
	sending, reconnecting, silent := phases[bench.Sending], phases[bench.Reconnecting], phases[bench.Silent]

	// Idle connections cost the voters and the database less than their own work varies, so only edge nodes count.
	idle := silent.beyond(empty)
	idle.DatabaseCPUMillis = 0
	if silent.work.EdgeCPUMillis > 0 {
		idle.NodeCPUMillis = idle.EdgeCPUMillis
	}

	return &UnitCosts{
		Connection: idle.per(silent.count * silent.seconds / onlineTime.Seconds()),
		Message:    sending.beyond(silent).per(max(sending.count, 1)),
		Reconnect:  reconnecting.beyond(silent).per(max(reconnecting.count, 1)),
		BaseCores:  (empty.work.NodeCPUMillis + empty.work.DatabaseCPUMillis) / 1000 / empty.seconds,
	}
}

// checkCosts is the part of Check for the flags of costs.
func (c *Config) checkCosts() error {
	switch {
	case c.Conversations < 1:
		return fmt.Errorf("--conversations %d: want at least 1", c.Conversations)
	case c.Accounts < 1 || c.Accounts > c.Connections:
		return fmt.Errorf("--accounts %d: want 1 to %d, the number of connections", c.Accounts, c.Connections)
	case c.Resumes <= 0 || c.Resumes > float64(c.Accounts):
		return fmt.Errorf("--resumes %v: want more than 0, and at most %d, one for each account", c.Resumes, c.Accounts)
	case c.Warmup < 0:
		return fmt.Errorf("--warmup %s: want 0 or more", c.Warmup)
	}
	return c.accounts().Check("--accounts")
}

// costs measures a deployment in each bench.Phase, and then without clients.
func (r *run) costs(ctx context.Context) (*bench.Result, error) {
	samples := make(map[bench.Phase]sample)
	load := &bench.Phases{Web: *r.webLoad(ctx), ReconnectRate: r.Resumes}
	load.Duration += r.Warmup + cooldownTime

	var unsettled error
	load.Began = func() {
		retry.Sleep(ctx, r.Warmup)
		unsettled = r.own.waitForRegions(ctx) // the standbys are still copying the new users
		r.servers.begin()
	}
	load.Measure = func(ctx context.Context, phase bench.Phase, count func() int64) error {
		if unsettled != nil {
			return unsettled
		}

		var err error
		if phase == bench.Silent {
			samples[phase], err = r.takeQuietSample(ctx, phaseNames[phase], count())
			r.measure(ctx)
		} else if retry.Sleep(ctx, r.Warmup) {
			samples[phase], err = r.takeSample(ctx, phaseNames[phase], r.Duration, count)
		}
		return err
	}

	result, err := load.Run(ctx, r.service)
	if err != nil {
		return nil, err
	}
	empty, err := r.takeQuietSample(ctx, "empty", 0)
	if err != nil {
		return nil, err
	}

	r.units = unitCostsOf(samples, empty)
	return result, nil
}

// phaseNames name the directories with the profiles of each phase.
var phaseNames = map[bench.Phase]string{
	bench.Sending: "sending", bench.Reconnecting: "reconnecting", bench.Silent: "silent",
}

// takeQuietSample waits for the previous phase's work to end, and measures the deployment with silent clients.
func (r *run) takeQuietSample(ctx context.Context, name string, clients int64) (sample, error) {
	retry.Sleep(ctx, quietWarmups*r.Warmup)
	s, err := r.takeSample(ctx, name, quietDurations*r.Duration, func() int64 { return 0 })
	s.count = float64(clients)
	return s, err
}

// takeSample measures the deployment, and the growth of count.
func (r *run) takeSample(ctx context.Context, name string, d time.Duration, count func() int64) (sample, error) {
	fmt.Fprintf(r.out, "measuring for %s: %s\n", d, name)

	before := count()
	from, err := r.own.readCounters(ctx, false)
	if err != nil {
		return sample{}, err
	}

	if r.ProfileDir == "" {
		retry.Sleep(ctx, time.Until(from.at.Add(d)))
	} else {
		dir := filepath.Join(r.ProfileDir, name)
		if err := createWritableDir(dir); err != nil {
			return sample{}, err
		}
		if err := r.own.writeProfiles(ctx, dir, d); err != nil {
			return sample{}, err
		}
	}

	after := count()
	to, err := r.own.readCounters(ctx, false)
	return sample{
		work:    to.plus(-1, from.Cost),
		seconds: to.at.Sub(from.at).Seconds(),
		count:   float64(after - before),
	}, err
}
