package drill

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"strings"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/parley-chat/parley/internal/tools/dev"
	"github.com/parley-chat/parley/internal/util/retry"
)

const (
	// pause is the time between two faults.
	pause = 3 * time.Second
	// detourTime is how long regions may take to route around a cut link.
	detourTime = 5 * time.Second
)

// Config configures a drill.
type Config struct {
	Program  string        // the file of parley
	Regions  int           // 1 to dev.MaxRegions
	Nodes    int           // of each region, 1, 3 or 5
	Duration time.Duration // at least; 0 causes each fault once
	Seed     uint64        // selects the order and the places of faults
	Faults   []string      // the names of some faults; none means all that are possible
	Rate     float64       // messages per second
	Outage   time.Duration // how long a fault lasts; 0 means 10 s
	Standby  bool          // each region has the next one as its standby
	Progress io.Writer
}

// Check returns an error if the configuration is not valid.
func (cfg Config) Check() error {
	if cfg.Regions < 1 || cfg.Regions > dev.MaxRegions {
		return fmt.Errorf("regions: %d: want 1 to %d", cfg.Regions, dev.MaxRegions)
	}
	if cfg.Nodes != 1 && cfg.Nodes != 3 && cfg.Nodes != 5 {
		return fmt.Errorf("nodes: %d: want 1, 3 or 5", cfg.Nodes)
	}
	if cfg.Rate <= 0 || cfg.Rate > 1000 {
		return fmt.Errorf("rate: %v: want more than 0 and at most 1000", cfg.Rate)
	}
	if cfg.Outage < 0 || cfg.Outage > time.Hour {
		return fmt.Errorf("outage: %v: want at most 1h", cfg.Outage)
	}
	if cfg.Standby && cfg.Regions < 2 {
		return errors.New("standby: requires at least 2 regions")
	}
	if _, _, err := chosen(cfg); err != nil {
		return fmt.Errorf("faults: %w", err)
	}
	return nil
}

// Run runs a drill. It returns a report also if a promise is broken; the error is about the drill itself. Call
// EnterSandbox first.
func Run(ctx context.Context, cfg Config) (_ *Report, err error) {
	if err := cfg.Check(); err != nil {
		return nil, err
	}
	kinds, skipped, err := chosen(cfg)
	if err != nil {
		return nil, err
	}
	for _, why := range skipped {
		fmt.Fprintln(cfg.Progress, "skipping", why)
	}
	dir, err := os.MkdirTemp("", "parley-drill-")
	if err != nil {
		return nil, err
	}
	keep := false // the logs of the nodes explain a broken promise
	defer func() {
		if !keep {
			err = errors.Join(err, os.RemoveAll(dir))
		}
	}()
	w, err := newWorld(ctx, cfg, dir)
	if w != nil {
		defer func() { err = errors.Join(err, w.close()) }()
	}
	if err != nil {
		return nil, err
	}
	fmt.Fprintf(cfg.Progress, "starting %d regions of %d nodes; faults: %s\n",
		cfg.Regions, cfg.Nodes, strings.Join(namesOf(kinds), ", "))
	if err := w.start(ctx); err != nil {
		keep = true
		return nil, fmt.Errorf("the regions failed to start: %w; see the logs in %s", err, dir)
	}
	c, err := newConversation(ctx, w)
	defer c.close()
	if err != nil {
		return nil, err
	}
	random := rand.New(rand.NewPCG(cfg.Seed, 0)) //nolint:gosec // repeatable
	sendCtx, stop := context.WithCancel(ctx)
	var writing sync.WaitGroup
	writing.Go(func() { c.sendMessages(sendCtx, cfg.Rate, rand.New(rand.NewPCG(cfg.Seed, 1))) }) //nolint:gosec // repeatable
	defer writing.Wait()
	defer stop()

	r := &Report{Regions: cfg.Regions, Nodes: cfg.Nodes, Seed: cfg.Seed}
	retry.Sleep(ctx, pause)
	for next := []fault(nil); ctx.Err() == nil; next = next[1:] {
		if len(next) == 0 {
			if len(r.Faults) > 0 && time.Since(c.began) >= cfg.Duration {
				break
			}
			next = append(next, kinds...)
			random.Shuffle(len(next), func(i, j int) { next[i], next[j] = next[j], next[i] })
		}
		o, err := c.causeFault(ctx, w, next[0], random)
		if err != nil {
			keep = true
			return nil, fmt.Errorf("fault %s: %w; see the logs in %s", next[0].name, err, dir)
		}
		r.Faults = append(r.Faults, o)
		fmt.Fprintf(cfg.Progress, "%6.0fs  %-8s %-19s %s\n", o.Start, o.Fault, o.Where, o.summary())
	}
	stop()
	writing.Wait()
	if ctx.Err() != nil {
		return nil, ctx.Err()
	}
	fmt.Fprintln(cfg.Progress, "comparing what was sent, received and stored")
	c.checkPromises(ctx, w)
	r.complete(c)
	if len(r.Violations) > 0 {
		keep, r.Logs = true, dir
	}
	return r, nil
}

// causeFault causes a fault, and waits until the service has recovered.
func (c *conversation) causeFault(ctx context.Context, w *world, f fault, random *rand.Rand) (Outcome, error) {
	at, err := f.choose(ctx, w, random)
	if err != nil {
		return Outcome{}, err
	}
	o := Outcome{Fault: f.name, Where: at.name}

	owned, err := w.newBelongings(ctx, fmt.Sprint("owner-", len(c.belongings)+1), at.regions[0])
	if err != nil {
		return o, err
	}
	c.belongings = append(c.belongings, owned)

	local, err := w.newResident(ctx, owned, at.node)
	if err != nil {
		return o, err
	}
	defer local.app.Close()

	start := time.Since(c.began)
	visitCtx, endVisits := context.WithCancel(ctx)
	defer endVisits()
	var visits errgroup.Group
	visits.Go(func() error { return c.visit(visitCtx, w, at, &o.Visits) })
	visits.Go(func() error { return owned.change(visitCtx, w) })
	visits.Go(func() error {
		longest, err := local.talk(visitCtx, w.outage)
		o.Wait = longest.Seconds()
		return err
	})

	if err := f.cause(ctx, w, at); err != nil {
		endVisits()
		_ = visits.Wait() // they were interrupted
		return o, err
	}
	end := time.Since(c.began)

	settling, cancel := context.WithTimeout(ctx, w.patience)
	defer cancel()
	defer context.AfterFunc(settling, endVisits)()
	err = w.settle(settling)
	if !c.waitFor(settling, (*message).isAnswered) {
		err = cmp.Or(err, errors.New("messages are not being accepted"))
	}
	if err = cmp.Or(err, visits.Wait()); err != nil && ctx.Err() == nil {
		c.addViolation("%s after fault %s at %s ended: %v", w.patience, f.name, at.name, err)
	}

	o.Start, o.End, o.Settled = start.Seconds(), end.Seconds(), time.Since(c.began).Seconds()
	retry.Sleep(ctx, pause)
	c.measureWaits(&o, at, start)
	if f.hasDetour && len(w.regions) > 2 && w.outage >= 2*detourTime && o.Delivery >= w.outage.Seconds() {
		c.addViolation("no detour: messages waited %.1f s until fault %s at %s ended", o.Delivery, f.name, at.name)
	}
	return o, nil
}

// measureWaits records the longest waits for the messages since the start of a fault.
func (c *conversation) measureWaits(o *Outcome, at place, start time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()

	for _, m := range c.messages {
		if m.sentAt < start {
			continue
		}
		wait := (m.answeredAt - m.sentAt).Seconds()
		if at.affects(m.from.region) {
			o.Wait = max(o.Wait, wait)
		} else {
			o.WaitElsewhere = max(o.WaitElsewhere, wait)
		}

		arrivedAt := m.arrivedAt
		if !m.isRefused && len(m.receivedBy) < len(c.users) {
			arrivedAt = time.Since(c.began) // or later
		}
		o.Delivery = max(o.Delivery, (arrivedAt - m.sentAt).Seconds())
	}
}
