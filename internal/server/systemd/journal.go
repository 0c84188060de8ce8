package systemd

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"os"
	"sync"

	"github.com/coreos/go-systemd/v22/journal"
)

// IsJournal reports whether a writer is this process's standard output or error, and leads to the journal.
func IsJournal(w io.Writer) bool {
	var isJournal bool
	switch w {
	case os.Stdout:
		isJournal, _ = journal.StdoutIsJournalStream() // false after an error
	case os.Stderr:
		isJournal, _ = journal.StderrIsJournalStream()
	}
	return isJournal
}

// Informational returns a writer that marks each write, which must be one line, as informational.
func Informational(out io.Writer) io.Writer {
	return &prefixWriter{out: out, priority: journal.PriInfo}
}

// prefixWriter starts each write with a priority, which the journal removes.
type prefixWriter struct {
	out      io.Writer
	priority journal.Priority
}

// Write implements io.Writer.
func (w *prefixWriter) Write(line []byte) (int, error) {
	if _, err := fmt.Fprintf(w.out, "<%d>%s", w.priority, line); err != nil {
		return 0, err
	}
	return len(line), nil
}

// NewHandler returns a handler that formats records like the result of newHandler, and gives each line the priority of
// its level.
func NewHandler(out io.Writer, newHandler func(io.Writer) slog.Handler) slog.Handler {
	w := &prefixWriter{out: out}
	return handler{Handler: newHandler(w), mu: new(sync.Mutex), out: w}
}

type handler struct {
	slog.Handler

	mu  *sync.Mutex // guards out
	out *prefixWriter
}

// Handle implements slog.Handler.
func (h handler) Handle(ctx context.Context, r slog.Record) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.out.priority = priorityOf(r.Level)
	return h.Handler.Handle(ctx, r)
}

// WithAttrs implements slog.Handler.
func (h handler) WithAttrs(attrs []slog.Attr) slog.Handler {
	h.Handler = h.Handler.WithAttrs(attrs)
	return h
}

// WithGroup implements slog.Handler.
func (h handler) WithGroup(name string) slog.Handler {
	h.Handler = h.Handler.WithGroup(name)
	return h
}

func priorityOf(level slog.Level) journal.Priority {
	switch {
	case level >= slog.LevelError:
		return journal.PriErr
	case level >= slog.LevelWarn:
		return journal.PriWarning
	case level >= slog.LevelInfo:
		return journal.PriInfo
	}
	return journal.PriDebug
}
