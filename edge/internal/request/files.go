package request

import (
	"context"
	"errors"
	"time"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/files"
)

// The route of this frame responds with a signed URL, so package api declares it with the upload and download routes.
var fileFrames = []declaration{
	declare(openFile, parallel, readPolicy.WithParticipants()),
}

// fileTimeout bounds how long the file storage may delay a session's messages.
const fileTimeout = 3 * time.Second

// errNoFiles refuses a file in a region without file storage.
var errNoFiles = coded.Errorf(wire.CodeUnsupported, "files: not enabled in this region: an operator can set files.to")

// uploadedFiles returns the descriptions of files that the user has uploaded.
func uploadedFiles(s *Session, f *wire.Send) ([]*logpb.File, error) {
	ctx, cancel := context.WithTimeout(s.Context, fileTimeout)
	defer cancel()

	described := make([]event.File, len(f.Files))
	for i, id := range f.Files {
		file, err := s.Files.Uploaded(ctx, id, s.User)
		if err == nil {
			err = s.Files.CheckZone(ctx, f.Conv, id)
		}
		if err != nil && !errors.Is(err, files.ErrNotFound) {
			return nil, err
		}

		file.ID = id
		described[i] = file
	}
	return logpb.FromFiles(described), nil
}

// openFile checks that the user may download a file.
func openFile(ctx context.Context, s *Session, f *wire.OpenFile) (wire.ServerFrame, error) {
	if s.Files == nil {
		return nil, errNoFiles
	}

	if err := s.checkMember(ctx, f.Conv); err != nil {
		return nil, err
	}

	err := s.Files.CheckUse(ctx, f.Conv, f.File)
	if errors.Is(err, files.ErrNotFound) {
		return nil, coded.Errorf(coded.NotFound, "file: %s is not attached to any message in this conversation", f.File)
	}
	if err != nil {
		return nil, err
	}
	return &wire.OK{Re: f.ID}, nil
}
