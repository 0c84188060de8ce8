package retry

import (
	"log/slog"
	"time"
)

const (
	// warnAfter is how long an operation must fail before that is a warning. Restarts and elections take less.
	warnAfter = time.Minute
	// lineInterval is the least time between two errors in the log. The text of some differs each time, such as by a
	// port.
	lineInterval = 30 * time.Second
)

// FailureLog logs the failures of an operation that is repeated. It logs new errors at INFO, warns once when the
// operation has failed for a minute, and logs the success after a warning. It is not safe for concurrent use.
type FailureLog struct {
	log     *slog.Logger
	message string

	since     time.Time // of the first failure after a success; zero while the operation succeeds
	lastError string    // in the log
	loggedAt  time.Time
	hasWarned bool
}

// NewFailureLog returns a FailureLog that logs failures with a message.
func NewFailureLog(log *slog.Logger, message string) *FailureLog {
	return &FailureLog{log: log, message: message}
}

// Record records the result of an attempt. args are further attributes of a failure.
func (f *FailureLog) Record(err error, args ...any) {
	if err == nil {
		if f.hasWarned {
			f.log.Info("resolved: "+f.message, "after", time.Since(f.since).Round(time.Second))
		}
		f.Reset()
		return
	}

	isNew := f.since.IsZero() || (err.Error() != f.lastError && time.Since(f.loggedAt) >= lineInterval)
	if f.since.IsZero() {
		f.since = time.Now()
	}

	switch lasted := time.Since(f.since); {
	case !f.hasWarned && lasted >= warnAfter:
		f.hasWarned = true
		f.log.With(args...).Warn(f.message, "err", err, "failing_for", lasted.Round(time.Second))
	case isNew:
		f.log.With(args...).Info(f.message, "err", err)
	default:
		return
	}

	f.lastError, f.loggedAt = err.Error(), time.Now()
}

// Reset forgets the failures, for a caller that no longer attempts the operation.
func (f *FailureLog) Reset() { f.since, f.hasWarned = time.Time{}, false }
