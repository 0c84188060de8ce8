package files

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"

	"google.golang.org/grpc"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/files/internal/filespb"
	"github.com/parley-chat/parley/region/shard"
)

// service serves other regions.
type service struct {
	filespb.UnimplementedFilesServer

	files *Files
}

// toStatus converts an error to a gRPC status, which remoteError converts back.
func toStatus(err error) error {
	switch {
	case err == nil:
		return nil
	case errors.Is(err, ErrNotFound):
		return shard.ToStatus(coded.Errorf(coded.NotFound, "%s", err))
	case errors.Is(err, ErrRefused):
		return shard.ToStatus(err)
	}
	return shard.ToStatus(fmt.Errorf("%w: %w", shard.ErrUnavailable, err))
}

// remoteError converts the error of a call to the files of the region home.
func remoteError(home string, err error) error {
	var refusal *coded.Error
	switch {
	case err == nil:
		return nil
	case errors.Is(err, shard.ErrUnsupported):
		return refusalf("region %s has no file storage", home)
	case !errors.As(err, &refusal):
		return errors.Join(shard.ErrUnavailable, err)
	case refusal.Code == coded.NotFound:
		return ErrNotFound
	}
	text := refusal.Text
	text.Message = strings.TrimPrefix(text.Message, "file refused: ") // 1.3.0 needs it
	return refusalWith(text)
}

func toFile(x *logpb.File) event.File {
	if x == nil {
		return event.File{}
	}
	return logpb.ToFiles([]*logpb.File{x})[0]
}

func fromFile(f event.File) *logpb.File { return logpb.FromFiles([]event.File{f})[0] }

func fromUpload(u Upload, err error) (*filespb.Upload, error) {
	if err != nil {
		return nil, toStatus(err)
	}
	return &filespb.Upload{File: fromFile(u.File), Offset: u.Offset, Finished: u.Finished}, nil
}

// Create implements the gRPC service.
func (s *service) Create(ctx context.Context, q *filespb.Upload) (*filespb.Upload, error) {
	return fromUpload(localUploads{s.files}.Create(ctx, q.GetUser(), toFile(q.GetFile())))
}

// Find implements the gRPC service.
func (s *service) Find(ctx context.Context, q *filespb.Upload) (*filespb.Upload, error) {
	return fromUpload(localUploads{s.files}.Find(ctx, q.GetUser(), q.GetFile().GetId()))
}

// Append implements the gRPC service.
func (s *service) Append(ctx context.Context, q *filespb.Upload) (*filespb.Upload, error) {
	return fromUpload(Upload{},
		localUploads{s.files}.Append(ctx, q.GetUser(), q.GetFile().GetId(), q.GetOffset(), q.GetData()))
}

// Finish implements the gRPC service.
func (s *service) Finish(ctx context.Context, q *filespb.Upload) (*filespb.Upload, error) {
	return fromUpload(localUploads{s.files}.Finish(ctx, q.GetUser(), q.GetFile().GetId()))
}

// Remove implements the gRPC service.
func (s *service) Remove(ctx context.Context, q *filespb.Upload) (*filespb.Upload, error) {
	return fromUpload(Upload{}, localUploads{s.files}.Remove(ctx, q.GetUser(), q.GetFile().GetId()))
}

// Read implements the gRPC service. It streams a file in this region's bucket.
func (s *service) Read(q *filespb.ReadRequest, to grpc.ServerStreamingServer[filespb.Part]) error {
	if HomeOf(q.GetId()) == "" {
		return toStatus(ErrNotFound)
	}

	file, content, err := s.files.openKept(to.Context(), q.GetId())
	if errors.Is(err, ErrNotFound) && q.GetIsUsed() {
		file, content, err = s.files.openIn(to.Context(), copyDir, q.GetId())
	}
	if err != nil {
		return toStatus(err)
	}
	defer content.Close()

	if !q.GetIsUsed() {
		if err := s.files.checkUnpinned(to.Context(), file); err != nil {
			return toStatus(err)
		}
	}

	if _, err := content.Seek(q.GetOffset(), io.SeekStart); err != nil {
		return toStatus(refusalf("offset %d: %v", q.GetOffset(), err))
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
			return toStatus(s.files.bucketError(err))
		}
	}
}

// Used implements the gRPC service. It returns whether a message of a conversation has a file.
func (s *service) Used(ctx context.Context, q *filespb.UsedRequest) (*filespb.UsedReply, error) {
	conv, err := event.ConvFromBytes(q.GetConv())
	if err != nil {
		return &filespb.UsedReply{}, nil // no message can have it
	}

	if q.GetMember() != "" {
		err = s.files.checkMemberUse(ctx, conv, q.GetId(), q.GetMember())
	} else {
		err = s.files.checkUse(ctx, conv, q.GetId(), q.GetAskedRegions())
	}
	if errors.Is(err, ErrNotFound) {
		return &filespb.UsedReply{}, nil
	}
	return &filespb.UsedReply{Used: err == nil}, toStatus(err)
}

// checkIDs refuses too many IDs, and invalid ones, which could be paths.
func checkIDs(ids []string, limit int) error {
	if len(ids) > limit {
		return refusalf("ids: %d files: want at most %d", len(ids), limit)
	}
	for _, id := range ids {
		if err := event.CheckFile(id); err != nil {
			return refusalf("%v", err)
		}
	}
	return nil
}

// Locate implements the gRPC service.
func (s *service) Locate(ctx context.Context, q *filespb.LocateRequest) (*filespb.LocateReply, error) {
	if err := checkIDs(q.GetIds(), maxLocated); err != nil {
		return nil, toStatus(err)
	}
	reply, err := s.files.answerLocate(ctx, q, s.files.describedHoldings)
	return reply, toStatus(err)
}

// Settle implements the gRPC service. The caller decides nothing: this region acts on its own findings.
func (s *service) Settle(ctx context.Context, q *filespb.SettleRequest) (*filespb.SettleReply, error) {
	if err := checkIDs([]string{q.GetId()}, 1); err != nil {
		return nil, toStatus(err)
	}
	isKeeper, err := s.files.answerSettleFor(ctx, q.GetId(), q.GetLeavingRegion())
	return &filespb.SettleReply{IsKeeper: isKeeper}, toStatus(err)
}

// Depending implements the gRPC service.
func (s *service) Depending(ctx context.Context, q *filespb.DependingRequest) (*filespb.DependingReply, error) {
	if err := event.CheckRegion(q.GetLeavingRegion()); err != nil {
		return nil, toStatus(refusalf("leaving_region: %v", err))
	}
	reply, err := s.files.answerDepending(ctx, q)
	return reply, toStatus(err)
}

// remoteUploads are the uploads of roaming users, which their home region stores.
type remoteUploads struct {
	*Files

	home string
}

func (r remoteUploads) call(
	ctx context.Context,
	method func(filespb.FilesClient, context.Context, *filespb.Upload, ...grpc.CallOption) (*filespb.Upload, error),
	q *filespb.Upload,
) (Upload, error) {
	conn, err := r.cfg.Conn(r.home)
	if err != nil {
		return Upload{}, errors.Join(shard.ErrUnavailable, err)
	}

	u, err := method(filespb.NewFilesClient(conn), ctx, q)
	if err != nil {
		return Upload{}, remoteError(r.home, err)
	}
	return Upload{File: toFile(u.GetFile()), Offset: u.GetOffset(), Finished: u.GetFinished()}, nil
}

// Create implements Uploads.
func (r remoteUploads) Create(ctx context.Context, user string, file event.File) (Upload, error) {
	return r.call(ctx, filespb.FilesClient.Create, &filespb.Upload{User: user, File: fromFile(file)})
}

// Find implements Uploads.
func (r remoteUploads) Find(ctx context.Context, user, id string) (Upload, error) {
	return r.call(ctx, filespb.FilesClient.Find, &filespb.Upload{User: user, File: &logpb.File{Id: id}})
}

// Append implements Uploads.
func (r remoteUploads) Append(ctx context.Context, user, id string, offset int64, data []byte) error {
	_, err := r.call(ctx, filespb.FilesClient.Append, &filespb.Upload{
		User:   user,
		File:   &logpb.File{Id: id},
		Offset: offset,
		Data:   data,
	})
	return err
}

// Finish implements Uploads.
func (r remoteUploads) Finish(ctx context.Context, user, id string) (Upload, error) {
	return r.call(ctx, filespb.FilesClient.Finish, &filespb.Upload{User: user, File: &logpb.File{Id: id}})
}

// Remove implements Uploads.
func (r remoteUploads) Remove(ctx context.Context, user, id string) error {
	_, err := r.call(ctx, filespb.FilesClient.Remove, &filespb.Upload{User: user, File: &logpb.File{Id: id}})
	return err
}
