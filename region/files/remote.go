package files

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/parley-chat/parley/internal/util/progress"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/files/internal/filespb"
	"github.com/parley-chat/parley/region/shard"
)

const (
	// partBytes is the size of the messages in which a file is sent. The receiver sees no progress while the sender
	// reads one from its bucket.
	partBytes = 64 << 10
	// partTimeout is how long a region that is still connected may send nothing of a file.
	partTimeout = time.Minute
)

// sources returns the other regions, ordered by how likely they are to have a file.
func (f *Files) sources(x *findings) []string {
	rank := func(name string) int {
		switch {
		case x.holdings[name] != nil:
			return 0
		case name == HomeOf(x.id):
			return 1
		}
		return 2
	}

	names := f.regions()[1:]
	slices.SortStableFunc(names, func(a, b string) int { return rank(a) - rank(b) })
	return names
}

// readRemote requests a file from the first of the given regions that has it. The caller closes the content. The error
// is ErrNotFound only if all regions have answered.
func (f *Files) readRemote(ctx context.Context, sources []string, q *filespb.ReadRequest) (event.File, *parts, error) {
	failure := ErrNotFound
	for i, name := range sources {
		file, content, err := f.readFrom(ctx, name, q)
		if err == nil {
			f.addFallback(ctx, content, sources[i+1:], q)
			return file, content, nil
		}
		// Any region may lack file storage, except the one in the ID.
		if errors.Is(err, shard.ErrUnavailable) || (name == HomeOf(q.GetId()) && errors.Is(failure, ErrNotFound)) {
			failure = err
		}
	}
	return event.File{}, nil, failure
}

// addFallback makes a stream continue from other regions if it fails, for example at a damaged chunk.
func (f *Files) addFallback(ctx context.Context, content *parts, others []string, q *filespb.ReadRequest) {
	ctx, cancel := context.WithCancel(ctx)
	first := *content
	content.cancel = func() {
		first.cancel()
		cancel()
	}

	remainder := &filespb.ReadRequest{Id: q.GetId(), Offset: q.GetOffset(), IsUsed: q.GetIsUsed()}
	content.next = func() ([]byte, error) {
		data, failure := first.next()
		if failure == nil || errors.Is(failure, io.EOF) {
			remainder.Offset += int64(len(data))
			return data, failure
		}

		_, rest, err := f.readRemote(ctx, others, remainder)
		if err != nil {
			return nil, failure
		}
		content.next = func() ([]byte, error) { return rest.next() } // rest may fall back too, and ends with ctx
		return nil, nil
	}
}

// readFrom is readRemote for the region home.
func (f *Files) readFrom(
	ctx context.Context, home string, q *filespb.ReadRequest,
) (file event.File, content *parts, err error) {
	conn, err := f.cfg.Conn(home)
	if err != nil {
		return file, nil, remoteError(home, err)
	}

	ctx, timer := progress.WithTimer(ctx, partTimeout)
	defer func() {
		timer.Pause()
		if err != nil {
			timer.Cancel()
		}
	}()

	stream, err := filespb.NewFilesClient(conn).Read(ctx, q)
	if err != nil {
		return file, nil, remoteError(home, err)
	}
	first, err := stream.Recv()
	if err != nil {
		return file, nil, remoteError(home, err)
	}

	file = toFile(first.GetFile())
	if err := file.Check(); err != nil || file.ID != q.GetId() {
		return file, nil, refusalf("region %s describes %s as %s: %v", home, q.GetId(), file.ID, err)
	}
	if first.GetOffset() != q.GetOffset() {
		return file, nil, refusalf("region %s does not support range requests yet", home)
	}

	return file, &parts{cancel: timer.Cancel, next: func() ([]byte, error) {
		timer.Restart()
		defer timer.Pause() // the reader may take its time

		part, err := stream.Recv()
		if errors.Is(err, io.EOF) {
			return nil, io.EOF
		}
		if err != nil {
			return nil, remoteError(home, err)
		}

		progress.Report(ctx)
		f.metrics.fetched.Add(float64(len(part.GetData())))
		return part.GetData(), nil
	}}, nil
}

// parts reads a stream.
type parts struct {
	next   func() ([]byte, error)
	cancel func() // ends the stream
	rest   []byte
	err    error
}

// Read implements io.Reader.
func (p *parts) Read(into []byte) (int, error) {
	for len(p.rest) == 0 {
		if p.err != nil {
			return 0, p.err
		}
		p.rest, p.err = p.next()
	}

	n := copy(into, p.rest)
	p.rest = p.rest[n:]
	return n, nil
}

// Close implements io.Closer.
func (p *parts) Close() error {
	p.cancel()
	return nil
}

// remoteFile is the content of a file that is read from another region, without a copy.
type remoteFile struct {
	ctx    context.Context // of the request that reads it
	cancel func()          // ends ctx, even while http.ServeContent is still reading
	files  *Files
	file   event.File
	found  *findings

	offset  int64
	content *parts // from the offset on; nil until the next Read
}

func newRemoteFile(ctx context.Context, f *Files, file event.File, found *findings) *remoteFile {
	r := &remoteFile{files: f, file: file, found: found}
	r.ctx, r.cancel = context.WithCancel(ctx)
	return r
}

// Size implements Object.
func (r *remoteFile) Size() int64 { return r.file.Size }

// Read implements io.Reader.
func (r *remoteFile) Read(into []byte) (n int, err error) {
	if r.offset >= r.file.Size {
		return 0, io.EOF
	}

	if r.content == nil {
		q := &filespb.ReadRequest{Id: r.file.ID, Offset: r.offset, IsUsed: r.found.isUsed()}
		if _, r.content, err = r.files.readRemote(r.ctx, r.files.sources(r.found), q); err != nil {
			return 0, err
		}
	}

	n, err = r.content.Read(into)
	r.offset += int64(n)
	if errors.Is(err, io.EOF) { // the stream ended before the end of the file
		err = io.ErrUnexpectedEOF
	}
	return n, err
}

// Seek implements io.Seeker.
func (r *remoteFile) Seek(offset int64, whence int) (int64, error) {
	switch whence {
	case io.SeekCurrent:
		offset += r.offset
	case io.SeekEnd:
		offset += r.file.Size
	}
	if offset < 0 {
		return 0, fmt.Errorf("seek to %d: want at least 0", offset)
	}

	if offset != r.offset && r.content != nil {
		r.content.cancel()
		r.content = nil
	}
	r.offset = offset
	return offset, nil
}

// Close implements io.Closer.
func (r *remoteFile) Close() error {
	r.cancel()
	return nil
}
