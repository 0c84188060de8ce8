package commitlog

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/hashicorp/raft"

	"github.com/parley-chat/parley/region/commitlog/engine"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/internal/disk"
)

// The files in the snapshots' folder, and the prefixes of temporary ones that a crash may leave there.
const (
	markFile     = "mark"     // a flushMark
	receivedFile = "received" // a line with the raft.SnapshotMeta, followed by an archive of the state

	newPrefix  = "new-"  // a file that is being written
	workPrefix = "work-" // a folder with a copy of the state
)

// snapshots is the raft.SnapshotStore of a shard. The state is always on disk, so the voter's own snapshot is only a
// mark that the state includes all entries up to an index. The state is copied only when another voter needs a
// snapshot.
//
// The copy may be newer than the mark, but is sent with the mark's index, term and voters. The receiver then gets the
// entries after the mark from the log, so that its Raft sees every change of the voters; its state skips entries that
// it has applied. So the log must not be truncated further while a copy is sent. On a low-bandwidth link, the receiver
// also needs time for the entries that were written meanwhile, or it would get one copy after another. So after a slow
// copy, truncation is postponed by the time that the copy took. That happens only once between two truncations, because
// the copy may have failed, and may keep failing.
//
// A received snapshot becomes valid when it has replaced the state. Until then the previous mark is valid, and Raft
// has not changed the log that belongs to it.
type snapshots struct {
	fs    vfs.FS
	dir   string
	state *state.State

	mu        sync.Mutex
	mark      *flushMark         // nil before the first one
	received  *raft.SnapshotMeta // metadata of receivedFile, or nil
	sending   int                // number of copies being sent
	keepUntil time.Time          // until when the receiver of a copy needs the log; zero after a truncation
	sent      int                // number of copies made, for their names
}

var _ raft.SnapshotStore = (*snapshots)(nil)

// flushMark records that the state on disk includes all entries up to an index.
type flushMark struct {
	Meta raft.SnapshotMeta
	// Applied is the last entry that the state had applied. It is below Meta.Index if only Raft's own entries
	// followed.
	Applied uint64
}

// openSnapshots opens the snapshots in dir, or creates the folder. It brings the state and the log to the newest
// snapshot.
func openSnapshots(fs vfs.FS, dir string, st *state.State, log raft.LogStore, logger *slog.Logger) (*snapshots, error) {
	s := &snapshots{fs: fs, dir: dir, state: st}
	if err := fs.MkdirAll(dir, 0o750); err != nil {
		return nil, err
	}
	if err := s.syncFolder(fs.PathDir(dir)); err != nil {
		return nil, err
	}

	names, err := fs.List(dir)
	if err != nil {
		return nil, err
	}
	for _, name := range names {
		if strings.HasPrefix(name, newPrefix) || strings.HasPrefix(name, workPrefix) {
			if err := fs.RemoveAll(s.path(name)); err != nil {
				return nil, err
			}
		}
	}

	if s.mark, err = readMark(fs, dir); err != nil {
		return nil, err
	}
	if err := s.finishRestore(); disk.IsIOError(err) {
		return nil, err
	} else if err != nil {
		// The state and the log are unchanged, and the leader sends another snapshot.
		logger.Warn("cannot use a snapshot received before the restart: the leader will send another", "err", err)
	}
	if err := s.check(log); err != nil {
		return nil, err
	}
	return s, nil
}

func (s *snapshots) path(name string) string { return s.fs.PathJoin(s.dir, name) }

// readMark returns the mark in the snapshots' folder, or nil.
func readMark(fs vfs.FS, dir string) (*flushMark, error) {
	name := fs.PathJoin(dir, markFile)
	f, err := fs.Open(name)
	if errors.Is(err, os.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	data, err := io.ReadAll(f)
	if err := errors.Join(err, f.Close()); err != nil {
		return nil, err
	}

	m := &flushMark{}
	if err := disk.UnmarshalChecked(data, m); err != nil {
		return nil, disk.Damaged(name, err)
	}
	return m, nil
}

// finishRestore restores the state from a snapshot that was received before a crash, but not restored.
func (s *snapshots) finishRestore() error {
	meta, content, err := s.openReceived()
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}

	if err == nil && (s.mark == nil || meta.Index > s.mark.Meta.Index) {
		s.received = meta
		err = s.restore(content)
	}
	if content != nil {
		err = errors.Join(err, content.Close())
	}

	s.received = nil
	if disk.IsIOError(err) { // the state may have been replaced, so the next start must write the mark
		return err
	}
	return errors.Join(err, s.fs.RemoveAll(s.path(receivedFile)))
}

// check returns an error if a truncated log has no mark, or the state is older than the mark. If the log ends before
// the mark, check deletes the log, because Raft could not append to it. Raft itself deletes such a log after a restore,
// but a crash may come first.
func (s *snapshots) check(log raft.LogStore) error {
	first, err := log.FirstIndex()
	if err != nil {
		return err
	}
	if s.mark == nil {
		if first > 1 {
			return disk.Damaged(s.path(markFile), disk.ErrMissing)
		}
		return nil
	}

	meta, err := s.state.Meta()
	if err != nil {
		return err
	}
	if meta.GetApplied() < s.mark.Applied {
		return disk.Damaged(s.fs.PathJoin(s.fs.PathDir(s.dir), "state"),
			fmt.Errorf("it has applied entries up to %d, want %d", meta.GetApplied(), s.mark.Applied))
	}

	last, err := log.LastIndex()
	if err != nil || last == 0 || last >= s.mark.Meta.Index {
		return err
	}
	return log.DeleteRange(first, last)
}

// List implements raft.SnapshotStore. It returns the newest snapshot.
func (s *snapshots) List() ([]*raft.SnapshotMeta, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.mark == nil {
		return nil, nil
	}
	meta := s.mark.Meta
	return []*raft.SnapshotMeta{&meta}, nil
}

// Open implements raft.SnapshotStore. It returns the snapshot that was just received, or a new copy of the state.
func (s *snapshots) Open(id string) (*raft.SnapshotMeta, io.ReadCloser, error) {
	s.mu.Lock()
	if s.received != nil && s.received.ID == id {
		s.mu.Unlock()
		return s.openReceived()
	}
	if s.mark == nil {
		s.mu.Unlock()
		return nil, nil, fmt.Errorf("open snapshot %s: not found", id)
	}

	meta := s.mark.Meta // at least as new as the one requested
	s.sending++         // from here on the log is not truncated
	s.sent++
	dir := s.path(workPrefix + strconv.Itoa(s.sent))
	s.mu.Unlock()

	archive, err := s.state.Archive(dir)
	if err != nil {
		s.copySent(0)
		return nil, nil, fmt.Errorf("open snapshot %s: %w", id, err)
	}

	meta.Size = archive.Size
	sent := &sentCopy{Archive: archive, began: time.Now()}
	sent.done = sync.OnceFunc(func() { s.copySent(sent.took) })
	return &meta, sent, nil
}

// slowCopy is how long a copy must take for truncation to be postponed after the copy has ended.
const slowCopy = 5 * time.Second

func (s *snapshots) copySent(took time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.sending--
	if took >= slowCopy && s.keepUntil.IsZero() {
		s.keepUntil = time.Now().Add(took)
	}
}

// isSending reports whether a copy is being sent, or its receiver may still need the entries that follow it.
func (s *snapshots) isSending() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.isSendingLocked()
}

func (s *snapshots) isSendingLocked() bool { return s.sending > 0 || time.Now().Before(s.keepUntil) }

// sentCopy is a copy of the state that is sent to another voter.
type sentCopy struct {
	*engine.Archive
	done  func()
	began time.Time
	took  time.Duration // until the latest read, so that the wait for an unreachable voter doesn't count
}

// Read implements io.Reader.
func (c *sentCopy) Read(p []byte) (int, error) {
	c.took = time.Since(c.began)
	return c.Archive.Read(p)
}

// Close removes the copy.
func (c *sentCopy) Close() error {
	defer c.done()
	return c.Archive.Close()
}

// openReceived opens the received snapshot, and returns its metadata and a reader of its archive.
func (s *snapshots) openReceived() (*raft.SnapshotMeta, io.ReadCloser, error) {
	f, err := s.fs.Open(s.path(receivedFile))
	if err != nil {
		return nil, nil, err
	}

	r := bufio.NewReaderSize(f, 64<<10)
	meta := &raft.SnapshotMeta{}
	line, err := r.ReadBytes('\n')
	if err == nil {
		err = disk.UnmarshalChecked(line, meta)
	}
	info, statErr := f.Stat()
	if err := errors.Join(err, statErr); err != nil {
		return nil, nil, errors.Join(fmt.Errorf("read the received snapshot: %w", err), f.Close())
	}

	meta.Size = info.Size() - int64(len(line))
	return meta, struct {
		io.Reader
		io.Closer
	}{r, f}, nil
}

// restore replaces the state with the received snapshot, whose archive is content.
func (s *snapshots) restore(content io.Reader) error {
	s.mu.Lock()
	meta := s.received
	s.mu.Unlock()
	if meta == nil {
		return errors.New("restore: no snapshot was received")
	}

	if err := s.state.Restore(content, s.path(workPrefix+"restoring")); err != nil {
		return err
	}
	now, err := s.state.Meta()
	if err != nil {
		return err
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	if err := s.writeMarkLocked(&flushMark{Meta: *meta, Applied: now.GetApplied()}); err != nil {
		return err
	}
	s.received = nil

	// A crash may bring the file back until the next mark is written. It is not newer than this mark, so finishRestore
	// ignores it.
	return s.fs.Remove(s.path(receivedFile))
}

func (s *snapshots) writeMarkLocked(m *flushMark) error {
	data, err := disk.MarshalChecked(m)
	if err != nil {
		return err
	}
	temporary := s.path(newPrefix + markFile)
	f, err := s.fs.Create(temporary, vfs.WriteCategoryUnspecified)
	if err != nil {
		return err
	}
	_, err = f.Write(data)
	if err = errors.Join(err, f.Sync(), f.Close()); err == nil {
		err = s.rename(temporary, markFile)
	}
	if err != nil {
		return fmt.Errorf("write mark: %w", err)
	}
	s.mark = m
	return nil
}

// rename moves a file into the snapshots' folder, durably.
func (s *snapshots) rename(from, name string) error {
	if err := s.fs.Rename(from, s.path(name)); err != nil {
		return err
	}
	return s.syncFolder(s.dir)
}

func (s *snapshots) syncFolder(dir string) error {
	d, err := s.fs.OpenDir(dir)
	if err != nil {
		return err
	}
	return errors.Join(d.Sync(), d.Close())
}

// sink receives a snapshot. If nothing is written to it, it marks that the voter's own state is on disk. Otherwise it
// stores the leader's state. Raft may close or cancel it twice; only the first call counts.
type sink struct {
	s      *snapshots
	meta   raft.SnapshotMeta
	file   vfs.File // nil until the first write
	closed bool
}

// incoming is the file of a snapshot that is being received. Raft receives one at a time.
const incoming = newPrefix + receivedFile

// Create implements raft.SnapshotStore.
func (s *snapshots) Create(
	version raft.SnapshotVersion, index, term uint64, voters raft.Configuration, votersIndex uint64, _ raft.Transport,
) (raft.SnapshotSink, error) {
	return &sink{s: s, meta: raft.SnapshotMeta{
		Version: version, ID: fmt.Sprintf("%d-%d", term, index), Index: index, Term: term,
		Configuration: voters, ConfigurationIndex: votersIndex,
	}}, nil
}

// ID implements raft.SnapshotSink.
func (s *sink) ID() string { return s.meta.ID }

// Write stores a part of another voter's state.
func (s *sink) Write(p []byte) (int, error) {
	if s.file == nil {
		head, err := disk.MarshalChecked(s.meta)
		if err != nil {
			return 0, err
		}
		if s.file, err = s.s.fs.Create(s.s.path(incoming), vfs.WriteCategoryUnspecified); err != nil {
			return 0, err
		}
		if _, err := s.file.Write(append(head, '\n')); err != nil {
			return 0, err
		}
	}
	return s.file.Write(p)
}

// Close makes the snapshot durable.
func (s *sink) Close() error {
	if s.closed {
		return nil
	}
	s.closed = true

	if s.file == nil {
		return s.s.flushAndMark(s.meta)
	}
	if err := errors.Join(s.file.Sync(), s.file.Close()); err != nil {
		return fmt.Errorf("receive a snapshot: %w", err)
	}

	s.s.mu.Lock()
	defer s.s.mu.Unlock()
	if err := s.s.rename(s.s.path(incoming), receivedFile); err != nil {
		return fmt.Errorf("receive a snapshot: %w", err)
	}
	s.s.received = &s.meta
	return nil
}

// Cancel discards the snapshot.
func (s *sink) Cancel() error {
	if s.closed || s.file == nil {
		s.closed = true
		return nil
	}
	s.closed = true
	return errors.Join(s.file.Close(), s.s.fs.Remove(s.s.path(incoming)))
}

// flushAndMark flushes the state, and marks that it includes all entries up to the snapshot's index.
func (s *snapshots) flushAndMark(meta raft.SnapshotMeta) error {
	now, err := s.state.Meta()
	if err != nil {
		return err
	}
	if err := s.state.Flush(); err != nil {
		return err
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	if s.mark != nil && meta.Index < s.mark.Meta.Index {
		return fmt.Errorf(
			"discarded: a snapshot up to entry %d arrived while this one (up to entry %d) was being taken",
			s.mark.Meta.Index, meta.Index)
	}
	if s.isSendingLocked() {
		return errors.New("a snapshot is being sent: Raft log compaction is postponed")
	}

	s.keepUntil = time.Time{}
	return s.writeMarkLocked(&flushMark{Meta: meta, Applied: now.GetApplied()})
}
