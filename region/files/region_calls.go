package files

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/files/internal/filespb"
	"github.com/parley-chat/parley/region/regioncall"
	"github.com/parley-chat/parley/region/shard"
)

// The calls between the files of regions. service.go has the stream that carries a file.
var (
	createCall    = declare("Create", (*Files).serveCreate, shard.Timeout)
	findCall      = declare("Find", (*Files).serveFind, shard.Timeout)
	appendCall    = declare("Append", (*Files).serveAppend, fileTimeout)
	finishCall    = declare("Finish", (*Files).serveFinish, regioncall.Lengthy)
	removeCall    = declare("Remove", (*Files).serveRemove, shard.Timeout)
	usedCall      = declare("Used", server.serveUsed, shard.Timeout)
	locateCall    = declare("Locate", server.serveLocate, locateTimeout)
	settleCall    = declare("Settle", server.serveSettle, keepTimeout)
	dependingCall = declare("Depending", server.serveDepending, dependingTimeout)
)

// server is Files, which makes calls of its own while it serves these.
type server interface {
	regioncall.Host
	serveUsed(context.Context, *filespb.UsedRequest) (*filespb.UsedReply, error)
	serveLocate(context.Context, *filespb.LocateRequest) (*filespb.LocateReply, error)
	serveSettle(context.Context, *filespb.SettleRequest) (*filespb.SettleReply, error)
	serveDepending(context.Context, *filespb.DependingRequest) (*filespb.DependingReply, error)
}

// declare declares a call whose errors are those of errorForRegion.
func declare[H regioncall.Host, Q, R any](
	name string, serve func(H, context.Context, *Q) (*R, error), timeout time.Duration,
) *regioncall.Call[H, *Q, *R] {
	policy := regioncall.Policy{Timeout: timeout, Callers: regioncall.AnyRegion, Unreachable: regioncall.Fails}
	return regioncall.Declare("/parley.files.v1.Files/"+name, func(h H, ctx context.Context, q *Q) (*R, error) {
		reply, err := serve(h, ctx, q)
		return reply, errorForRegion(err)
	}, policy)
}

// errorForRegion returns the error that another region gets, which remoteError converts back.
func errorForRegion(err error) error {
	switch {
	case err == nil, errors.Is(err, ErrRefused):
		return err
	case errors.Is(err, ErrNotFound):
		return coded.Errorf(coded.NotFound, "%s", err)
	}
	return fmt.Errorf("%w: %w", shard.ErrUnavailable, err)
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
		return nil, err
	}
	return &filespb.Upload{File: fromFile(u.File), Offset: u.Offset, Finished: u.Finished}, nil
}

// serveCreate begins an upload of a user whose home is this region.
func (f *Files) serveCreate(ctx context.Context, q *filespb.Upload) (*filespb.Upload, error) {
	return fromUpload(localUploads{f}.Create(ctx, q.GetUser(), toFile(q.GetFile())))
}

// serveFind returns an upload of a user.
func (f *Files) serveFind(ctx context.Context, q *filespb.Upload) (*filespb.Upload, error) {
	return fromUpload(localUploads{f}.Find(ctx, q.GetUser(), q.GetFile().GetId()))
}

// serveAppend writes data at the offset of an upload.
func (f *Files) serveAppend(ctx context.Context, q *filespb.Upload) (*filespb.Upload, error) {
	return fromUpload(Upload{},
		localUploads{f}.Append(ctx, q.GetUser(), q.GetFile().GetId(), q.GetOffset(), q.GetData()))
}

// serveFinish checks a complete upload, and makes it a file.
func (f *Files) serveFinish(ctx context.Context, q *filespb.Upload) (*filespb.Upload, error) {
	return fromUpload(localUploads{f}.Finish(ctx, q.GetUser(), q.GetFile().GetId()))
}

// serveRemove removes an upload that is not finished.
func (f *Files) serveRemove(ctx context.Context, q *filespb.Upload) (*filespb.Upload, error) {
	return fromUpload(Upload{}, localUploads{f}.Remove(ctx, q.GetUser(), q.GetFile().GetId()))
}

// serveUsed reports whether a message of a conversation has a file.
func (f *Files) serveUsed(ctx context.Context, q *filespb.UsedRequest) (*filespb.UsedReply, error) {
	conv, err := event.ConvFromBytes(q.GetConv())
	if err != nil {
		return &filespb.UsedReply{}, nil // no message can have it
	}

	if q.GetMember() != "" {
		err = f.checkMemberUse(ctx, conv, q.GetId(), q.GetMember())
	} else {
		err = f.checkUse(ctx, conv, q.GetId(), q.GetAskedRegions())
	}
	if errors.Is(err, ErrNotFound) {
		return &filespb.UsedReply{}, nil
	}
	return &filespb.UsedReply{Used: err == nil}, err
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

// serveLocate returns what this region knows of some files.
func (f *Files) serveLocate(ctx context.Context, q *filespb.LocateRequest) (*filespb.LocateReply, error) {
	if err := checkIDs(q.GetIds(), maxLocated); err != nil {
		return nil, err
	}
	reply, err := f.answerLocate(ctx, q, f.describedHoldings)
	return reply, err
}

// serveSettle fetches or removes a file. The caller decides nothing: this region acts on its own findings.
func (f *Files) serveSettle(ctx context.Context, q *filespb.SettleRequest) (*filespb.SettleReply, error) {
	if err := checkIDs([]string{q.GetId()}, 1); err != nil {
		return nil, err
	}
	isKeeper, err := f.answerSettleFor(ctx, q.GetId(), q.GetLeavingRegion())
	return &filespb.SettleReply{IsKeeper: isKeeper}, err
}

// serveDepending settles the files that this region knows, and counts those that only a leaving region keeps.
func (f *Files) serveDepending(ctx context.Context, q *filespb.DependingRequest) (*filespb.DependingReply, error) {
	if err := event.CheckRegion(q.GetLeavingRegion()); err != nil {
		return nil, refusalf("leaving_region: %v", err)
	}
	reply, err := f.answerDepending(ctx, q)
	return reply, err
}

// remoteUploads are the uploads of roaming users, which their home region stores.
type remoteUploads struct {
	*Files

	home string
}

func (r remoteUploads) call(
	ctx context.Context, c *regioncall.Call[*Files, *filespb.Upload, *filespb.Upload], q *filespb.Upload,
) (Upload, error) {
	u, err := c.Ask(ctx, r, r.home, q)
	if err != nil {
		return Upload{}, remoteError(r.home, err)
	}
	return Upload{File: toFile(u.GetFile()), Offset: u.GetOffset(), Finished: u.GetFinished()}, nil
}

// Create implements Uploads.
func (r remoteUploads) Create(ctx context.Context, user string, file event.File) (Upload, error) {
	return r.call(ctx, createCall, &filespb.Upload{User: user, File: fromFile(file)})
}

// Find implements Uploads.
func (r remoteUploads) Find(ctx context.Context, user, id string) (Upload, error) {
	return r.call(ctx, findCall, &filespb.Upload{User: user, File: &logpb.File{Id: id}})
}

// Append implements Uploads.
func (r remoteUploads) Append(ctx context.Context, user, id string, offset int64, data []byte) error {
	_, err := r.call(ctx, appendCall, &filespb.Upload{
		User:   user,
		File:   &logpb.File{Id: id},
		Offset: offset,
		Data:   data,
	})
	return err
}

// Finish implements Uploads.
func (r remoteUploads) Finish(ctx context.Context, user, id string) (Upload, error) {
	return r.call(ctx, finishCall, &filespb.Upload{User: user, File: &logpb.File{Id: id}})
}

// Remove implements Uploads.
func (r remoteUploads) Remove(ctx context.Context, user, id string) error {
	_, err := r.call(ctx, removeCall, &filespb.Upload{User: user, File: &logpb.File{Id: id}})
	return err
}
