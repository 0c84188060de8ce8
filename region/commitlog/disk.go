package commitlog

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/parley-chat/parley/internal/util/atomicfile"
	"github.com/parley-chat/parley/region/commitlog/engine"
	"github.com/parley-chat/parley/region/commitlog/internal/raftlog"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/internal/disk"
)

// openState opens the state of the shard in dir.
func (cfg Config) openState(dir string) (*state.State, error) {
	c, err := cfg.stateConfig(dir)
	if err != nil {
		return nil, err
	}
	return state.Open(c)
}

// stateConfig returns the configuration for the state of the shard in dir.
func (cfg Config) stateConfig(dir string) (engine.Config, error) {
	mark, err := readMark(vfs.Default, filepath.Join(dir, "snapshots"))
	if err != nil && disk.DamageOf(err) == nil { // openSnapshots reports damage, and salvage needs the state despite it
		return engine.Config{}, err
	}

	c := engine.Config{
		Dir:          filepath.Join(dir, "state"),
		Region:       cfg.Region,
		FS:           cfg.FS,
		MaxOpenFiles: cfg.MaxOpenFiles,
		Memory:       cfg.memory,
		SuspectFiles: cfg.suspectFiles,
		Logger:       cfg.Logger,
	}
	if mark != nil {
		c.MinApplied = mark.Applied
	}
	if cfg.damage != nil {
		c.ObserveReadError = cfg.damage.observe
		c.ObserveStall = cfg.damage.stop
	}
	if cfg.disk != nil {
		c.FS = cfg.disk.Files()
		c.ObserveFlush = func(err error) { cfg.disk.ReportAttempt(dir+" state", err) }
	}

	return c, nil
}

func (cfg Config) openRaft(dir string) (*raftlog.ReopeningLog, error) {
	c := raftlog.Config{
		SegmentBytes: cfg.SegmentBytes,
		Logger:       hclogger{log: cfg.Logger},
		VFS:          cfg.RaftFS,
		ObserveWrite: cfg.ObserveWrite,
	}
	if cfg.disk != nil {
		c.ReportReopen = func(err error) {
			cfg.disk.ReportResult(dir+" raft", err)
			if damage := disk.DamageOf(err); damage != nil && cfg.damage != nil { // reopening can't succeed
				cfg.damage.stop(damage)
			}
		}
		c.Retry = cfg.disk.Retry
		c.Tracker = cfg.disk
	}
	if cfg.damage != nil {
		c.ReportError = cfg.damage.observe
	}

	return raftlog.OpenReopening(filepath.Join(dir, "raft"), c)
}

// makeDir creates a folder and its parents, and makes them durable.
func makeDir(dir string) error {
	if _, err := os.Stat(dir); !errors.Is(err, fs.ErrNotExist) {
		return err
	}

	parent := filepath.Dir(dir)
	if err := makeDir(parent); err != nil {
		return err
	}
	if err := os.Mkdir(dir, 0o750); err != nil && !errors.Is(err, fs.ErrExist) {
		return err
	}
	return atomicfile.SyncDir(parent)
}

// writeFile writes a file atomically and durably.
func writeFile(name string, data []byte) error {
	return atomicfile.Write(name, data, 0o666)
}
