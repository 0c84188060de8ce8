package store

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	lru "github.com/hashicorp/golang-lru"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/sony/gobreaker/v2"
	"golang.org/x/time/rate"

	"github.com/parley-chat/parley/internal/util/admission"
	"github.com/parley-chat/parley/region/job"
	"github.com/parley-chat/parley/region/keyring"
	"github.com/parley-chat/parley/region/residency"
	"github.com/parley-chat/parley/region/shard"
)

// Config configures a Store.
type Config struct {
	URL    string // postgres://..., for PostgreSQL and for CockroachDB
	Region string
	// KeepContent is how long the log keeps the content of events that the database has; 0 means forever.
	KeepContent time.Duration
	// MaxBacklogBytes is the size of a shard's backlog at which the shard refuses new messages; 0 means no limit.
	MaxBacklogBytes uint64
	// WriteInterval is how long a busy shard collects rows for one transaction; 0 means that it never waits.
	WriteInterval time.Duration
	// Timeout bounds each operation on the database, such as a transaction; 0 means defaultTimeout. All nodes must have
	// the same value, so it is only for tests.
	Timeout time.Duration
	// CheckInterval is how often a node checks and renews the partition's claim; 0 means defaultCheckInterval. It is
	// only for tests, like Timeout.
	CheckInterval time.Duration
	// OnUnavailable is called when the database stops answering. The function that it returns is called when the
	// database answers again. Neither may block. OnUnavailable may be nil.
	OnUnavailable func() (restored func())
	// Place returns where the database is declared to be. While a shard has pinned rooms that it may not hold, the
	// shard is not written. Nil means that nothing is declared.
	Place func() residency.Place
	// Keyring encrypts content. Nil means that nothing is encrypted.
	Keyring *keyring.Keyring
	// Jobs runs the periodic work. Nil means a runner whose metrics are not exported.
	Jobs   *job.Runner
	Logger *slog.Logger
}

const (
	// defaultTimeout is the default of Config.Timeout. Nodes of other versions rely on it (locks.go).
	defaultTimeout = 30 * time.Second
	// connectTimeout bounds the time to establish a connection.
	connectTimeout = 5 * time.Second
	// maxConnectionAge is how long a connection is used, plus up to connectionJitter. New connections reach nodes
	// that were added to the database, and leave nodes that drain. The URL can override both: pool_max_conn_lifetime,
	// pool_max_conn_lifetime_jitter.
	maxConnectionAge, connectionJitter = 5 * time.Minute, 30 * time.Second
	// breakerFailures is the number of consecutive failures after which requests are refused for breakerPause.
	breakerFailures = 3
	// breakerPause is how long requests are refused before the next attempt.
	breakerPause = 2 * time.Second
)

// Store writes and reads the history of one region.
type Store struct {
	cfg     Config
	pool    *pgxpool.Pool
	breaker *gobreaker.CircuitBreaker[struct{}]
	// lastFailure is the text of the latest error that the breaker has counted; nil before the first.
	lastFailure atomic.Pointer[string]
	// unreadableLog limits the log messages about rows that are missing or can't be decrypted.
	unreadableLog rate.Sometimes
	// reportedAt has the time.Time of each event.Conv's latest ReportMissing.
	reportedAt *lru.Cache
	// hostTurn selects the first host for the next connection to CockroachDB.
	hostTurn atomic.Uint32

	slow slowOperations
	// locksLog limits the log messages about failures to check locks.
	locksLog rate.Sometimes

	mu sync.Mutex
	// SQL statements by the names of their files; nil until the type of the server is known; guarded by mu.
	queries map[string]string
	// rejectedHints names the hints that queries lacks, because the server has rejected them; guarded by mu.
	rejectedHints []string

	writers atomic.Pointer[[]*writer] // by shard; nil before Follow
	// claims is nil before Follow. Until then the store has no log, and checks no claims.
	claims atomic.Pointer[claimChecker]
	// isPreviewing is set during a dry run of Adopt.
	isPreviewing atomic.Bool

	ctx     context.Context // ends with the store
	cancel  context.CancelFunc
	running sync.WaitGroup
}

// CheckURL returns the error with which Open would reject a URL or the files that it names, or nil.
func CheckURL(url string) error {
	_, err := parse(url)
	return err
}

// Open returns a store. It does not wait for the database, which may be unavailable.
func Open(cfg Config) (*Store, error) {
	c, err := parse(cfg.URL)
	if err != nil {
		return nil, err
	}

	if cfg.Place == nil {
		cfg.Place = func() residency.Place { return residency.Place{Kind: residency.Database, Setting: "store.zone"} }
	}
	cfg.Timeout = cmp.Or(cfg.Timeout, defaultTimeout)
	cfg.CheckInterval = cmp.Or(cfg.CheckInterval, defaultCheckInterval)
	cfg.Jobs = cmp.Or(cfg.Jobs, &job.Runner{Logger: cfg.Logger})

	reportedAt, err := lru.New(maxReported)
	if err != nil {
		return nil, err
	}
	s := &Store{
		reportedAt:    reportedAt,
		cfg:           cfg,
		unreadableLog: rate.Sometimes{Interval: time.Minute},
		slow:          slowOperations{added: make(chan struct{}, 1)},
		locksLog:      rate.Sometimes{Interval: relogInterval},
	}
	s.ctx, s.cancel = context.WithCancel(context.Background())
	s.hostTurn.Store(rand.Uint32N(1 << 16)) //nolint:gosec // only so that nodes start with different hosts

	s.configurePool(c)
	if s.pool, err = pgxpool.NewWithConfig(s.ctx, c); err != nil {
		return nil, fmt.Errorf("store: %w", err)
	}

	restored := func() {}
	s.breaker = gobreaker.NewCircuitBreaker[struct{}](gobreaker.Settings{
		Name: "store", Timeout: breakerPause,
		ReadyToTrip:  func(c gobreaker.Counts) bool { return c.ConsecutiveFailures >= breakerFailures },
		IsSuccessful: func(err error) bool { return err == nil || errors.Is(err, errPositionMoved) },
		IsExcluded:   func(err error) bool { return errors.Is(err, context.Canceled) }, // it proves nothing
		OnStateChange: func(_ string, from, to gobreaker.State) { // calls never overlap
			switch {
			case cfg.OnUnavailable == nil:
			case to == gobreaker.StateClosed:
				restored()
			case from == gobreaker.StateClosed:
				restored = cfg.OnUnavailable()
			}
		},
	})

	return s, nil
}

func parse(url string) (*pgxpool.Config, error) {
	c, err := pgxpool.ParseConfig(url)
	if err != nil {
		return nil, fmt.Errorf("store: want a URL such as postgres://parley@db.example.net/parley: %w", err)
	}

	c.ConnConfig.ConnectTimeout = connectTimeout
	if !strings.Contains(url, "pool_max_conn_lifetime=") {
		c.MaxConnLifetime = maxConnectionAge
	}
	if !strings.Contains(url, "pool_max_conn_lifetime_jitter=") {
		c.MaxConnLifetimeJitter = connectionJitter
	}
	if _, ok := c.ConnConfig.RuntimeParams["application_name"]; !ok {
		c.ConnConfig.RuntimeParams["application_name"] = "parley"
	}

	return c, nil
}

// Close ends the store. The writer of the next leader continues from the position in the database.
func (s *Store) Close() error {
	s.writeCollected()
	s.cancel()
	s.running.Wait()
	s.pool.Close()
	return nil
}

// operationFunc is an operation on the database. It gets the SQL statements by name.
type operationFunc func(ctx context.Context, queries map[string]string) error

// errTimeout means that an operation has reached Config.Timeout, and not a deadline of its caller.
var errTimeout = errors.New("the database did not respond")

// query runs an operation on the log's partition for at most Config.Timeout. It returns ErrUnavailable instead if
// recent operations have failed, or if the database isn't the log's. The operation's batches must come from newBatch.
func (s *Store) query(ctx context.Context, operation operationFunc) error {
	if err := s.Mismatch(); err != nil {
		return err
	}
	admission.Leave(ctx)
	defer s.slow.track(s.slowAfter())()

	_, err := s.breaker.Execute(func() (struct{}, error) {
		return struct{}{}, s.runUnchecked(ctx, s.withClaim(operation))
	})

	switch {
	case errors.Is(err, gobreaker.ErrOpenState) || errors.Is(err, gobreaker.ErrTooManyRequests):
		return &unavailableError{s.lastFailure.Load()}
	case err != nil && !errors.Is(err, errPositionMoved) && !errors.Is(err, context.Canceled):
		text := err.Error()
		s.lastFailure.Store(&text)
	}
	return err
}

// acceptedKey is the key under which the context of an operation has the claim that its transactions must find.
type acceptedKey struct{}

// withClaim returns an operation that waits until the partition is accepted, and repeats if its claim has changed.
func (s *Store) withClaim(operation operationFunc) operationFunc {
	c := s.claims.Load()
	if c == nil {
		return operation
	}

	return func(ctx context.Context, queries map[string]string) error {
		for {
			accepted, err := c.accepted(ctx)
			if err != nil {
				return err
			}

			err = operation(context.WithValue(ctx, acceptedKey{}, accepted), queries)
			if !errors.Is(err, errClaimChanged) {
				return err
			}
			if err := c.recheck(ctx); err != nil {
				return err
			}
		}
	}
}

// newBatch returns a batch that fails at its first statement unless the partition has the claim that ctx expects. The
// server runs the other statements anyway, so those that write need an explicit transaction.
func (s *Store) newBatch(ctx context.Context, queries map[string]string) *pgx.Batch {
	b := &pgx.Batch{}
	if accepted, ok := ctx.Value(acceptedKey{}).(claim); ok {
		s.queueClaim(b, queries, func(found claim) error {
			if found != accepted {
				return errClaimChanged
			}
			return nil
		})
	}
	return b
}

// read runs statements that only read in one round trip, and in one implicit transaction. It calls queue for each
// attempt.
func (s *Store) read(ctx context.Context, queue queueFunc) error {
	return s.query(ctx, func(ctx context.Context, queries map[string]string) error {
		b := s.newBatch(ctx, queries)
		queue(b, queries)
		return s.pool.SendBatch(ctx, b).Close()
	})
}

// runUnchecked runs an operation on any database for at most Config.Timeout, and explains its error.
func (s *Store) runUnchecked(ctx context.Context, operation operationFunc) error {
	ctx, cancel := context.WithTimeoutCause(ctx, s.cfg.Timeout, errTimeout)
	defer cancel()

	err := explainConnectionLimit(explainPooler(s.runWithHints(ctx, operation)))
	if err != nil && errors.Is(context.Cause(ctx), errTimeout) {
		err = fmt.Errorf("%w within %s: %w", errTimeout, s.cfg.Timeout, err)
	}
	if hasCode(err, readOnlyTransaction) {
		s.pool.Reset() // after a failover, only new connections look for the primary
	}
	return err
}

// runWithHints runs an operation, and runs it again if the server rejects one of its statements' hints.
func (s *Store) runWithHints(ctx context.Context, operation operationFunc) error {
	for {
		queries, err := s.prepare(ctx)
		if err != nil {
			return err
		}

		err = operation(ctx, queries)
		if err == nil || !s.dropRejectedHint(queries, err) {
			return explainSchema(err)
		}
	}
}

// explainSchema adds the remedy to an error about a table or column that the database lacks after an upgrade.
func explainSchema(err error) error {
	if hasCode(err, undefinedTable) || hasCode(err, undefinedColumn) {
		return fmt.Errorf("the database schema is out of date: run parley store migrate: %w", err)
	}
	return err
}

// explainPooler adds the remedy to an error about a prepared statement that belongs to another session.
func explainPooler(err error) error {
	if hasCode(err, undefinedStatement) || hasCode(err, duplicateStatement) {
		return fmt.Errorf("with PgBouncer, add default_query_exec_mode=cache_describe to the database's URL: %w", err)
	}
	return err
}

// explainConnectionLimit adds the remedy to an error about a server that accepts no more connections.
func explainConnectionLimit(err error) error {
	if hasCode(err, tooManyConnections) {
		return fmt.Errorf("the database has too many connections: raise its limit (usually max_connections), "+
			"or lower pool_max_conns in the nodes' store.url: %w", err)
	}
	return err
}

// unavailableError means that an operation was not tried, because recent operations have failed.
type unavailableError struct{ reason *string } // of the latest failure; nil if unknown

func (e *unavailableError) Error() string {
	if e.reason == nil {
		return "the database is unreachable"
	}
	return "the database is unreachable: " + *e.reason
}

// Is makes the error a shard.ErrUnavailable, without its text about the log.
func (*unavailableError) Is(target error) bool { return target == shard.ErrUnavailable }

// prepare determines the type of the server, on the first successful connection. It changes nothing.
func (s *Store) prepare(ctx context.Context) (map[string]string, error) {
	s.mu.Lock()
	queries := s.queries
	s.mu.Unlock()
	if queries != nil {
		return queries, nil
	}

	conn, err := s.pool.Acquire(ctx)
	if err != nil {
		return nil, fmt.Errorf("store: %w", err)
	}
	defer conn.Release()

	kind, err := serverOf(ctx, conn.Conn())
	if err != nil {
		return nil, err
	}
	if kind == cockroach {
		if err := requireRegion(ctx, conn.Conn(), s.cfg.Region); err != nil {
			return nil, err
		}
	}
	if queries, err = kind.queries(); err != nil {
		return nil, err
	}

	s.mu.Lock()
	isFirst := s.queries == nil // another operation may have got here first, and dropped a hint
	if isFirst {
		s.queries = queries
	}
	queries = s.queries
	s.mu.Unlock()

	if isFirst && kind == cockroach {
		s.pool.Reset() // the connections so far all went to the first host
	}
	return queries, nil
}

// IsBacklogFull reports whether a shard that this node leads has reached MaxBacklogBytes.
func (s *Store) IsBacklogFull(shard int) bool {
	w := s.writers.Load()
	return w != nil && (*w)[shard].isBacklogFull.Load()
}

// isLeader reports whether this node writes any shard.
func (s *Store) isLeader() bool {
	w := s.writers.Load()
	return w != nil && slices.ContainsFunc(*w, func(w *writer) bool { return w.isLeader.Load() })
}

// WrittenUpTo returns the row up to which the log can remove the rows of a shard. The database has these rows and, if
// KeepContent is set, their content was trimmed. WrittenUpTo returns 0 if this node does not lead the shard.
func (s *Store) WrittenUpTo(shard int) uint64 {
	writers := s.writers.Load()
	if writers == nil || !(*writers)[shard].isLeader.Load() {
		return 0
	}

	w := (*writers)[shard]
	if s.cfg.KeepContent > 0 {
		return min(w.writtenUpTo.Load(), w.trimmedUpTo.Load())
	}
	return w.writtenUpTo.Load()
}
