package engine

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"sync"
	"syscall"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/parley-chat/parley/region/internal/disk"
)

// An archive packs the files of a directory into one stream. Numbers are big-endian.
//
//	archive  version (1 byte), files
//	file     length of the name (1 byte), name, size (8 bytes), content
const archiveVersion = 1

// Archive reads a copy of a state, and removes the copy when it is closed. Close may be called during a Read.
type Archive struct {
	// Size is the length of the archive in bytes.
	Size int64

	fs    vfs.FS
	dir   string
	blame func(error) error // see DB.blameOriginal

	mu        sync.Mutex
	parts     []part
	file      io.ReadCloser // the file being read, or nil
	isRemoved bool
}

// part is a file and the header that precedes it in the archive.
type part struct {
	head []byte
	name string
	size int64
}

// Archive copies the current state into the new directory dir, and returns a reader of the copy. Files that the copy
// shares with the state take no extra space. If a file is damaged, Archive fails, or Read does before the damaged part.
func (s *DB) Archive(dir string) (*Archive, error) {
	if err := s.damage.checkTables(); err != nil {
		return nil, err
	}

	meta, err := ReadMeta(s.Current())
	if err != nil {
		return nil, err
	}
	if err := s.Checkpoint(dir); err != nil {
		return nil, err
	}

	a := &Archive{fs: s.fs, dir: dir, blame: s.blameOriginal, Size: 1, parts: []part{{head: []byte{archiveVersion}}}}
	names, err := s.fs.List(dir)
	for _, name := range names {
		var info vfs.FileInfo
		if info, err = s.fs.Stat(s.fs.PathJoin(dir, name)); err != nil {
			break
		}
		if info.IsDir() {
			continue
		}

		head := fileHead(name, info.Size())
		a.parts = append(a.parts, part{head: head, name: name, size: info.Size()})
		a.Size += int64(len(head)) + info.Size()
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("list the state's checkpoint: %w", err), a.Close())
	}

	if lost, err := checkFiles(s.fs, dir, meta.GetApplied()); err != nil || lost != nil {
		return nil, errors.Join(a.blame(cmp.Or(err, lost)), a.Close())
	}
	return a, nil
}

// fileHead returns what precedes the content of a file in an archive.
func fileHead(name string, size int64) []byte {
	head := append([]byte{byte(len(name))}, name...)
	return binary.BigEndian.AppendUint64(head, uint64(size))
}

// termFile is the optional first file of an archive, with a Raft term in 8 bytes. Restore ignores it.
const termFile = "term"

// AddTerm records a Raft term in the archive, for ReadTerm. It must be called before the first Read.
func (a *Archive) AddTerm(term uint64) {
	file := binary.BigEndian.AppendUint64(fileHead(termFile, 8), term)
	a.parts = slices.Insert(a.parts, 1, part{head: file})
	a.Size += int64(len(file))
}

// ReadTerm returns the term that AddTerm has recorded in an archive, or 0 if there is none.
func ReadTerm(archive io.Reader) (uint64, error) {
	head := append([]byte{archiveVersion}, fileHead(termFile, 8)...)
	start := make([]byte, len(head)+8)
	if _, err := io.ReadFull(archive, start); err != nil || !bytes.HasPrefix(start, head) {
		return 0, err
	}
	return binary.BigEndian.Uint64(start[len(head):]), nil
}

// Read implements io.Reader.
func (a *Archive) Read(p []byte) (int, error) {
	a.mu.Lock()
	defer a.mu.Unlock()

	if a.isRemoved {
		return 0, errors.New("the archive is closed")
	}
	for len(a.parts) > 0 {
		next := &a.parts[0]
		if len(next.head) > 0 {
			n := copy(p, next.head)
			next.head = next.head[n:]
			return n, nil
		}
		if next.size == 0 {
			a.parts = a.parts[1:]
			if err := a.closeFile(); err != nil {
				return 0, err
			}
			continue
		}

		if a.file == nil {
			if err := a.openFile(next.name); err != nil {
				return 0, fmt.Errorf("read archive: %w", a.explain(next.name, err))
			}
		}

		n, err := a.file.Read(p[:min(int64(len(p)), next.size)])
		next.size -= int64(n)
		if err != nil && (n == 0 || !errors.Is(err, io.EOF)) {
			if errors.Is(err, io.EOF) {
				err = io.ErrUnexpectedEOF
			}
			return n, fmt.Errorf("read archive: %s: %w", next.name, a.explain(next.name, err))
		}
		return n, nil
	}
	return 0, io.EOF
}

// openFile begins to read a file. A table is verified as it is read, because a receiver gives up if no bytes arrive.
func (a *Archive) openFile(name string) (err error) {
	path := a.fs.PathJoin(a.dir, name)
	if isTable(name) {
		a.file, err = openTable(a.fs, path)
	} else {
		a.file, err = a.fs.Open(path)
	}
	return err
}

// explain turns an error from reading a file into a damage report if the file is damaged. Otherwise it returns err.
func (a *Archive) explain(name string, err error) error {
	isRemoved := errors.Is(err, os.ErrNotExist) // the copy was removed with its shard
	if isRemoved || !isTable(name) {
		return err
	}
	if errors.Is(err, syscall.EIO) {
		return a.blame(readError{err, name})
	}
	return a.blame(disk.Damaged(a.fs.PathJoin(a.dir, name), err))
}

func (a *Archive) closeFile() error {
	if a.file == nil {
		return nil
	}
	err := a.file.Close()
	a.file = nil
	return err
}

// Close removes the copy.
func (a *Archive) Close() error {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.isRemoved {
		return nil
	}
	a.isRemoved = true
	return errors.Join(a.closeFile(), a.fs.RemoveAll(a.dir))
}

// unpack writes the files of an archive into the new directory dir.
func unpack(fs vfs.FS, dir string, r io.Reader) error {
	if err := fs.MkdirAll(dir, 0o750); err != nil {
		return err
	}

	var version [1]byte
	if _, err := io.ReadFull(r, version[:]); err != nil {
		return err
	}
	if version[0] != archiveVersion {
		return fmt.Errorf("archive version %d: this binary supports %d: run the same version on all voters",
			version[0], archiveVersion)
	}

	for {
		var length [1]byte
		if _, err := io.ReadFull(r, length[:]); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
		if err := unpackFile(fs, dir, r, int(length[0])); err != nil {
			return err
		}
	}
}

func unpackFile(fs vfs.FS, dir string, r io.Reader, length int) error {
	head := make([]byte, length+8)
	if _, err := io.ReadFull(r, head); err != nil {
		return errors.Join(err, io.ErrUnexpectedEOF)
	}
	name := string(head[:length])
	size := binary.BigEndian.Uint64(head[length:])
	if length == 0 || name == "." || name == ".." || bytes.ContainsAny(head[:length], "/\\\x00") {
		return fmt.Errorf("file %q: want a name without a path", name)
	}

	file, err := fs.Create(fs.PathJoin(dir, name), vfs.WriteCategoryUnspecified)
	if err != nil {
		return err
	}
	n, err := io.Copy(file, io.LimitReader(r, int64(min(size, 1<<62))))
	if err == nil && uint64(n) != size {
		err = io.ErrUnexpectedEOF
	}
	return errors.Join(err, file.Close())
}
