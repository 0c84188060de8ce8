package main

import (
	"errors"
	"fmt"
	"log/slog"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/parley-chat/parley/region/commitlog/engine"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
)

// stateDir is the state's directory in the file system in memory.
const stateDir = "state"

// commitLog is the log of one shard, from its bootstrap on.
type commitLog struct {
	Test    string // the package whose tests wrote it, and the test if it is known
	Region  string
	Entries [][]byte // each is a logpb.Entry
}

// contents has all keys of a state, with their values.
type contents map[string][]byte

// apply applies a log to an empty state, and returns the result.
func apply(log commitLog) (contents, error) {
	fs := vfs.NewMem()
	logger := slog.New(slog.DiscardHandler)
	s, err := state.Open(engine.Config{Dir: stateDir, Region: log.Region, FS: fs, Logger: logger})
	if err != nil {
		return nil, err
	}
	if err := errors.Join(applyEntries(s, log.Entries), s.Close()); err != nil {
		return nil, err
	}
	return readContents(fs)
}

// applyEntries applies entries one at a time. Like a voter, it stops at an entry that fails. The state then shows which
// one that was, because it has the index of the last applied entry.
func applyEntries(s *state.State, entries [][]byte) error {
	for i, data := range entries {
		e := &logpb.Entry{}
		if err := e.UnmarshalVT(data); err != nil {
			return fmt.Errorf("entry %d: %w", i+1, err)
		}
		if _, _, err := s.Apply([]state.Entry{{Index: uint64(i + 1), Decoded: e}}); err != nil {
			break
		}
	}
	return nil
}

// readContents reads a closed state.
func readContents(fs vfs.FS) (keys contents, err error) {
	db, err := pebble.Open(stateDir, &pebble.Options{FS: fs, ReadOnly: true, Logger: quietLogger{pebble.DefaultLogger}})
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, db.Close()) }()

	it, err := db.NewIter(nil)
	if err != nil {
		return nil, err
	}
	keys = make(contents)
	for it.First(); it.Valid(); it.Next() {
		keys[string(it.Key())] = append([]byte(nil), it.Value()...)
	}
	return keys, it.Close()
}

// quietLogger logs only Pebble's errors.
type quietLogger struct{ pebble.Logger }

// Infof implements pebble.Logger.
func (quietLogger) Infof(string, ...any) {}
