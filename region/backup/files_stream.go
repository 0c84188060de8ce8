package backup

import (
	"archive/tar"
	"context"
	"errors"
	"fmt"
	"io"
	"iter"
	"strings"
	"sync"

	"github.com/parley-chat/parley/region/files"
)

// CopyFiles copies the files that a sink lacks, and returns those that belong to the backup. See files.Files.BackUp.
type CopyFiles func(ctx context.Context, to files.Sink) (ids []string, err error)

// SendFiles writes all files of a backup as a tar archive.
func SendFiles(ctx context.Context, to io.Writer, copyFiles CopyFiles) error {
	sink := &tarSink{archive: tar.NewWriter(to)}
	if _, err := copyFiles(ctx, sink); err != nil {
		return err
	}
	return sink.archive.Close()
}

// tarSink writes one object at a time.
type tarSink struct {
	turn    sync.Mutex // held during I/O: only the copies of one SendFiles wait for it
	archive *tar.Writer
}

// Put implements files.Sink.
func (s *tarSink) Put(_ context.Context, name string, content io.Reader, size int64) error {
	s.turn.Lock()
	defer s.turn.Unlock()
	if err := s.archive.WriteHeader(&tar.Header{Name: name, Size: size, Mode: 0o600}); err != nil {
		return err
	}
	_, err := io.Copy(s.archive, content)
	return err
}

// List implements files.Sink. It lists nothing, because the receiver starts empty.
func (*tarSink) List(context.Context, string) iter.Seq2[files.Stored, error] {
	return func(func(files.Stored, error) bool) {}
}

// damagedDir has an empty object in the archive for each file that is left out because it is damaged.
const damagedDir = "damaged/"

// ListingDamage is the sink of SendFiles that also names the damaged files.
type ListingDamage struct{ files.Sink }

// SkipDamaged implements files.DamageSink.
func (s ListingDamage) SkipDamaged(ctx context.Context, id string) error {
	return s.Put(ctx, damagedDir+id, strings.NewReader(""), 0)
}

// ReceiveFiles stores the archive of SendFiles in the folder of one backup, and returns the size of the files. It
// calls onDamaged for each file that ListingDamage has listed.
func ReceiveFiles(
	ctx context.Context, from io.Reader, dir Folder, region string, onDamaged func(id string),
) (bytes int64, err error) {
	pool, err := dir.Files(region, true)
	if err != nil {
		return 0, err
	}

	for archive := tar.NewReader(from); ; {
		header, err := archive.Next()
		if errors.Is(err, io.EOF) {
			ids, err := files.InBackup(ctx, pool)
			if err != nil {
				return 0, err
			}
			return bytes, writeList(ctx, pool, manualList, ids)
		}
		if err != nil {
			return 0, err
		}

		if id, isDamaged := strings.CutPrefix(header.Name, damagedDir); isDamaged {
			onDamaged(id)
			continue
		}
		if !files.IsBackupName(header.Name) {
			return 0, fmt.Errorf("the node sent %q: want a file or its metadata", header.Name)
		}

		if err := pool.Put(ctx, header.Name, archive, header.Size); err != nil {
			return 0, err
		}
		bytes += header.Size
	}
}
