package node

import (
	"context"
	"errors"
	"slices"
	"sync"

	"github.com/parley-chat/parley/cluster/report"
)

// parts are the features of a node. They open in this order, then start in this order, and close in reverse order. A
// new background feature goes at the end.
var parts = []func(*Node) part{
	recoveryPart, // rewrites the commit log, so it must come before anything is opened
	commitLogPart,
	crashesPart, // closes late, so that it covers the shutdown
	memoryPart,
	regionPart,
	rollbackPart,

	// Storage is attached to the region before anything reads from the region.
	encryptionPart,
	filesPart,
	databasePart,

	// Readers of the commit log. They close before the database, the links and the log that they use.
	backupsPart,
	exportsPart,
	zonesPart, // reloads after the links and the export targets, which its declarations refer to
	notificationsPart,
	searchPart,
	latencyPart,
	purgePart, // purges the search index too

	// Clients and other regions are served once everything that their requests use is running.
	failoversPart,
	turnPart,
	edgePart,
	signInPart,
	presencePart,
	replicationPart,
	adminPart,

	maintenancePart,
	retentionPart,
	probesPart,
	followPart,
	targetsPart,
	conditionsPart,
}

// part is a feature of a node. All hooks are optional, so a feature that is turned off is the zero part. State that no
// other part needs belongs in the variables of the function that returns the part.
type part struct {
	// open runs before the commit log opens and the peer port serves. It is the only place to register a service with
	// Node.peerServer, or to change Node.commitLog.
	open func(context.Context) error
	// start runs after all parts have opened and the earlier ones have started. It registers the part's metrics.
	start func(context.Context) error
	// status adds to what the node reports for parley status. It runs once, after all parts have started.
	status func(*report.Sources)
	// run does background work until ctx is done. It begins after all parts have started, and returns before any
	// closes.
	run func(context.Context)
	// reload applies a new configuration to the started part. A setting that no part claims needs a restart.
	reload func(*reload)
	// close releases what the part holds. It runs if open or start has succeeded.
	close func() error

	needsClose bool
}

// startParts opens and starts all parts.
func (n *Node) startParts(ctx context.Context) error {
	for _, newPart := range parts {
		p := newPart(n)
		n.parts = append(n.parts, &p)
		if err := p.call(ctx, p.open); err != nil {
			return err
		}
	}
	for _, p := range n.parts {
		if err := p.call(ctx, p.start); err != nil {
			return err
		}
	}
	return nil
}

// call runs the open or start hook, if the part has it.
func (p *part) call(ctx context.Context, hook func(context.Context) error) error {
	if hook == nil {
		return nil
	}
	if err := hook(ctx); err != nil {
		return err
	}
	p.needsClose = p.close != nil
	return nil
}

// runParts starts the background work of all parts.
func (n *Node) runParts() {
	for _, p := range n.parts {
		if p.run != nil {
			n.background.run(p.run)
		}
	}
}

// closeParts stops all background work, and then closes the parts.
func (n *Node) closeParts() error {
	n.background.stop()
	var errs []error
	for _, p := range slices.Backward(n.parts) {
		if p.needsClose {
			errs = append(errs, p.close())
		}
	}
	return errors.Join(errs...)
}

// background is a group of goroutines that stop together.
type background struct {
	ctx     context.Context
	cancel  context.CancelFunc
	running sync.WaitGroup
}

func (b *background) run(work func(context.Context)) { b.running.Go(func() { work(b.ctx) }) }

func (b *background) stop() {
	b.cancel()
	b.running.Wait()
}
