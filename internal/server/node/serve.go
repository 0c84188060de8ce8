package node

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/server/logqueue"
	"github.com/parley-chat/parley/internal/server/systemd"
)

// ServeOptions configure Serve.
type ServeOptions struct {
	Stdout   io.Writer // gets a line when the node serves clients, and a hint in a new installation
	Stderr   io.Writer // gets the node's logging
	Verbose  bool      // log at debug level, whatever log.level is
	Recovery Recovery
	// Load reads the configuration again, on SIGHUP.
	Load func() (*config.Config, error)
	// StderrQueue is the queue behind Stderr, whose dropped lines the node reports. It may be nil.
	StderrQueue *logqueue.Queue
	// LogsToJournal starts each line on Stderr with its priority, for systemd's journal.
	LogsToJournal bool
	// LoadNext is as in Options.
	LoadNext func() (*config.Config, error)
	// CheckBinary returns why the binary on disk would not start. Without it, the node refuses to restart.
	CheckBinary func(context.Context) error
	// ClockSteps has a duration on each line by which to step the node's clock, for drills. It may be nil.
	ClockSteps io.Reader
}

// Serve runs a node until ctx is done, or until it has stopped for a restart: it then returns ErrRestart. It logs any
// other error that it returns. With turn.only, it runs only a relay.
func Serve(ctx context.Context, cfg *config.Config, opts ServeOptions) (err error) {
	signal.Ignore(syscall.SIGPIPE) // a script may read only the first line, and be gone after a restart
	log, isRestarting, caller := newLogger(cfg, opts), false, ctx
	defer func() {
		if err != nil {
			log.Error("node stopped", "err", err)
		}
		if isRestarting && caller.Err() == nil { // even if it has not closed cleanly, but not after SIGTERM
			err = ErrRestart
		}
	}()
	if cfg.TURN.Only {
		if opts.Recovery.Requested {
			return errors.New("--recover: a process with turn.only has no commit log: want a voter's configuration")
		}
		return serveRelay(ctx, cfg, opts.Load, log)
	}
	now := time.Now
	if opts.ClockSteps != nil {
		now = readClockSteps(opts.ClockSteps, log.Logger)
	}
	if err := checkNotDuplicate(cfg); err != nil {
		return err
	}
	recovery, err := planRecovery(opts.Recovery, cfg, log.Logger)
	if err != nil {
		return err
	}
	log.logStart(cfg, recovery.Requested)
	hangups := make(chan os.Signal, 1)
	signal.Notify(hangups, syscall.SIGHUP)
	defer signal.Stop(hangups)

	certificates := newCertificateWatcher(cfg, log.Logger)
	defer certificates.stop()

	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	n, err := New(ctx, cfg, Options{Logger: log.Logger, Now: now, Recovery: recovery.Recovery, LoadNext: opts.LoadNext})
	if err != nil {
		return err
	}
	n.metrics.registerDroppedLines(log.queue)
	n.commitLog.OnFailure = func(err error) { stop(fmt.Errorf("%w: %w", errCommitLog, err)) }
	n.recovery.doneFile = recovery.doneFile
	n.checkBinary, n.restarts = opts.CheckBinary, make(chan string, 1)
	n.isAskedToStop = func() bool { return isRestarting || caller.Err() != nil }
	r := &reloader{node: n, load: opts.Load, log: log, inUse: *cfg, certificates: certificates}
	stopReloading := r.reloadWhileStarting(hangups)
	if err = n.claimName(ctx, stop); err == nil {
		err = n.Start(ctx)
	}
	reloaded := stopReloading()
	if err != nil && hasFailed(ctx) {
		err = context.Cause(ctx)
	}
	if err != nil {
		return errors.Join(err, n.Close())
	}
	defer func() { err = errors.Join(err, n.closeWithin(shutdownTimeout)) }()
	if shards := len(n.region.Shards()); shards != cfg.Log.Shards {
		log.Warn("log.shards: cannot be changed after the region's first start",
			"has", shards, "wanted", cfg.Log.Shards)
	}
	_, _ = fmt.Fprintf(opts.Stdout, "%s serves %s at %s\n", cfg.Node, cfg.Region, n.url) // nobody may be reading
	systemd.NotifyStarted(log.Logger, "Serving clients")
	n.background.run(func(ctx context.Context) { n.printSetupHint(ctx, opts.Stdout) })
	r.isStarted = true
	if reloaded {
		r.reload()
	}
	for {
		select {
		case <-hangups:
			r.reload()
		case <-certificates.due():
			certificates.check(&r.inUse, n.loaded)
		case <-n.cluster.Superseded():
			return errors.New("the region was recovered without this node: " +
				"restart it, and it will move its outdated commit log aside")
		case err := <-n.databaseFailure():
			return err
		case from := <-n.restarts:
			log.Info("node restarting: sending its clients to other nodes", "requested_through", from)
			isRestarting = true
			return nil
		case <-ctx.Done():
			if hasFailed(ctx) {
				return context.Cause(ctx)
			}
			log.Info("node stopping: sending its clients to other nodes", "reason", context.Cause(ctx))
			n.Retire()
			return nil
		}
	}
}

// errCommitLog means that this node's voter can't continue.
var errCommitLog = errors.New("commit log")

// hasFailed reports whether the node has ended its own context, and must exit with the cause.
func hasFailed(ctx context.Context) bool {
	cause := context.Cause(ctx)
	return errors.Is(cause, errDuplicate) || errors.Is(cause, errCommitLog)
}

const shutdownTimeout = 10 * time.Second

// closeWithin closes the node, but gives up after a timeout. The next start then does the rest, as after a crash.
func (n *Node) closeWithin(timeout time.Duration) error {
	closed := make(chan error, 1)
	go func() { closed <- n.Close() }()
	select {
	case err := <-closed:
		return err
	case <-time.After(timeout):
		return fmt.Errorf("node did not stop within %v: exiting", timeout)
	}
}
