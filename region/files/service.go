package files

import (
	"errors"
	"io"

	"google.golang.org/grpc"

	"github.com/parley-chat/parley/region/files/internal/filespb"
	"github.com/parley-chat/parley/region/shard"
)

// service streams files to other regions.
type service struct {
	filespb.UnimplementedFilesServer

	files *Files
}

// Read implements the gRPC service.
func (s *service) Read(q *filespb.ReadRequest, to grpc.ServerStreamingServer[filespb.Part]) error {
	return shard.ToStatus(errorForRegion(s.files.sendFile(q, to)))
}

// sendFile streams a file in this region's bucket.
func (f *Files) sendFile(q *filespb.ReadRequest, to grpc.ServerStreamingServer[filespb.Part]) error {
	if HomeOf(q.GetId()) == "" {
		return ErrNotFound
	}

	file, content, err := f.openKept(to.Context(), q.GetId())
	if errors.Is(err, ErrNotFound) && q.GetIsUsed() {
		file, content, err = f.openIn(to.Context(), copyDir, q.GetId())
	}
	if err != nil {
		return err
	}
	defer content.Close()

	if !q.GetIsUsed() {
		if err := f.checkUnpinned(to.Context(), file); err != nil {
			return err
		}
	}

	if _, err := content.Seek(q.GetOffset(), io.SeekStart); err != nil {
		return refusalf("offset %d: %v", q.GetOffset(), err)
	}
	if err := to.Send(&filespb.Part{File: fromFile(file.File), Offset: q.GetOffset()}); err != nil {
		return err
	}
	if limit := q.GetMaxBytes(); limit > 0 && file.Size > limit {
		return nil
	}

	for {
		data := make([]byte, partBytes) // gRPC may keep it
		n, err := io.ReadFull(content, data)
		if n > 0 {
			if err := to.Send(&filespb.Part{Data: data[:n]}); err != nil {
				return err
			}
		}

		if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
			return nil
		}
		if err != nil {
			return f.bucketError(err)
		}
	}
}
