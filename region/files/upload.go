package files

import (
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"path"
	"strings"
	"unicode"

	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/internal/util/progress"
	"github.com/parley-chat/parley/region/event"
)

const (
	// PieceBytes is the maximum size of a piece of an upload.
	PieceBytes = 2 << 20
	// An upload can have freePieces, and one more for each minPieceBytes. Each piece is an object that the quota
	// doesn't count, and that each later request lists.
	freePieces, minPieceBytes = 1000, 16 << 10
	// maxRecent is how many finished uploads a node remembers.
	maxRecent = 1000
)

// Upload is the state of an upload.
type Upload struct {
	File     event.File // Type is what the client states, until the upload is finished
	Offset   int64      // how much has arrived
	Finished bool
}

// Uploads are the uploads of the users of one home region.
type Uploads interface {
	// Create begins an upload if it fits the user's quota. Any path and control characters are stripped from the file's
	// name.
	Create(ctx context.Context, user string, file event.File) (Upload, error)
	// Find returns an upload of a user, or ErrNotFound.
	Find(ctx context.Context, user, id string) (Upload, error)
	// Append writes at most PieceBytes at the offset of an upload.
	Append(ctx context.Context, user, id string, offset int64, data []byte) error
	// Finish checks a complete upload, and makes it a file. It may be repeated, and continues after ctx has ended.
	Finish(ctx context.Context, user, id string) (Upload, error)
	// Remove removes an upload that is not finished.
	Remove(ctx context.Context, user, id string) error
}

// UploadsTo returns the uploads of users with a home region.
func (f *Files) UploadsTo(home string) Uploads {
	if home == f.cfg.Region {
		return localUploads{f}
	}
	return remoteUploads{f, home}
}

// HomeOf returns the region to which a file was uploaded, or "" if the ID is invalid.
func HomeOf(id string) string {
	if event.CheckFile(id) != nil {
		return ""
	}
	return event.RegionOf(id)
}

type localUploads struct{ *Files }

func newSuffix() string { return strings.ToLower(rand.Text()) }

func newBytes(data []byte) io.Reader { return bytes.NewReader(data) }

// refusalWith returns an ErrRefused with a text.
func refusalWith(text sentence.Text) error {
	return &coded.Error{Code: coded.BadRequest, Text: text, Cause: ErrRefused}
}

func refusalf(format string, args ...any) error {
	return refusalWith(sentence.Plain(fmt.Sprintf(format, args...)))
}

// tooLarge returns the sentence for a file over a limit in bytes. It uses the largest unit that the limit fills, as in
// 1.5 MB.
func tooLarge(limit int64) sentence.Text {
	in := func(unit float64) string { return fmt.Sprintf("%.4g", float64(limit)/unit) }
	switch {
	case limit >= 1<<30:
		return sentence.FileTooLargeGB(in(1 << 30))
	case limit >= 1<<20:
		return sentence.FileTooLargeMB(in(1 << 20))
	case limit >= 1<<10:
		return sentence.FileTooLargeKB(in(1 << 10))
	}
	return sentence.FileTooLargeBytes(limit)
}

// Create implements Uploads.
func (l localUploads) Create(ctx context.Context, user string, file event.File) (Upload, error) {
	if file.Size < 1 {
		return Upload{}, refusalWith(sentence.FileEmpty)
	}
	if file.Size > l.cfg.MaxBytes {
		return Upload{}, refusalWith(tooLarge(l.cfg.MaxBytes))
	}

	stated := parseType(file.Type)
	file = event.File{ID: l.cfg.Region + "." + newSuffix(), Name: cleanName(file.Name), Type: stated, Size: file.Size}
	d := description{File: file, User: user, Uploaded: l.cfg.Now().UnixMilli()}
	l.setPayer(ctx, &d)

	if err := l.charge(ctx, d); err != nil {
		return Upload{}, err
	}
	if err := l.write(ctx, uploadDir+file.ID+uploadInfo, d); err != nil {
		l.refund(ctx, d) // the client doesn't learn the ID, so no content follows
		return Upload{}, err
	}

	return Upload{File: file}, nil
}

// cleanName returns the name of a file without its path and without control characters, and shortens it.
func cleanName(name string) string {
	name = strings.ToValidUTF8(name, "\uFFFD")
	name = path.Base("/" + strings.ReplaceAll(name, `\`, "/"))
	name = strings.TrimSpace(strings.Map(func(c rune) rune {
		if unicode.IsControl(c) || unicode.Is(unicode.Bidi_Control, c) { // these could disguise the extension
			return -1
		}
		return c
	}, name))

	if len(name) > event.MaxFileName {
		suffix := path.Ext(name)
		if len(suffix) > 20 {
			suffix = ""
		}
		name = strings.ToValidUTF8(name[:event.MaxFileName-len(suffix)], "") + suffix
	}

	if strings.Trim(name, "./") == "" {
		return "file"
	}
	return name
}

// find returns the description of an upload that is not finished, and the content received so far.
func (l localUploads) find(ctx context.Context, user, id string) (d description, r received, err error) {
	if HomeOf(id) != l.cfg.Region {
		return d, r, ErrNotFound
	}

	if err = l.read(ctx, uploadDir+id+uploadInfo, &d); err == nil && d.User != user {
		err = ErrNotFound
	}
	if err == nil {
		r, err = l.listPieces(ctx, d)
	}
	return d, r, err
}

// findFinished returns an uploaded file as a finished Upload, or ErrNotFound.
func (l localUploads) findFinished(ctx context.Context, user, id string) (Upload, error) {
	file, err := l.Uploaded(ctx, id, user)
	return Upload{File: file, Offset: file.Size, Finished: true}, err
}

// Find implements Uploads. If all of an unfinished upload has arrived, it reports the last byte as missing. The client
// sends that byte again, and finishes the upload.
func (l localUploads) Find(ctx context.Context, user, id string) (Upload, error) {
	d, r, err := l.find(ctx, user, id)
	if errors.Is(err, ErrNotFound) {
		return l.findFinished(ctx, user, id)
	}
	if err != nil {
		return Upload{}, err
	}

	if r.objects > freePieces+r.bytes/minPieceBytes {
		if err := l.abandon(ctx, d); err != nil {
			return Upload{}, err
		}
		return Upload{}, refusalf("content: sent in %d small requests: want at least %d bytes per request",
			r.objects, minPieceBytes)
	}

	return Upload{File: d.File, Offset: min(r.bytes, d.Size-1)}, nil
}

// Append implements Uploads.
func (l localUploads) Append(ctx context.Context, user, id string, offset int64, data []byte) error {
	if len(data) > PieceBytes {
		return refusalf("chunk of %d bytes: want at most %d", len(data), PieceBytes)
	}

	var d description
	if HomeOf(id) != l.cfg.Region {
		return ErrNotFound
	}
	if err := l.read(ctx, uploadDir+id+uploadInfo, &d); err != nil {
		return err
	}
	if d.User != user {
		return ErrNotFound
	}

	if offset < 0 || offset+int64(len(data)) > d.Size {
		return refusalf("content: want %d bytes, as declared in Upload-Length", d.Size)
	}
	if offset == 0 && int64(len(data)) >= min(d.Size, sniffBytes) { // refuse it before the rest arrives
		if _, err := l.typeOf(d.Type, data); err != nil {
			return err
		}
	}

	ctx, cancel := progress.WithTimeout(ctx, pieceTimeout)
	defer cancel()
	return l.bucketError(l.vault().putPiece(ctx, d, offset, data))
}

// assemble checks a complete upload, and makes it a file.
func (l localUploads) assemble(ctx context.Context, user, id string) (Upload, error) {
	d, r, err := l.find(ctx, user, id)
	if err != nil {
		return Upload{}, err
	}
	if r.bytes != d.Size {
		return Upload{}, refusalf("content: received %d bytes: want %d", r.bytes, d.Size)
	}

	content := &pieceReader{ctx: ctx, vault: l.vault(), pieces: r.pieces}
	defer content.Close()
	head := make([]byte, min(d.Size, sniffBytes))
	if _, err := io.ReadFull(content, head); err != nil {
		return Upload{}, l.bucketError(err)
	}
	if d.Type, err = l.typeOf(d.Type, head); err != nil {
		return Upload{}, errors.Join(err, l.Remove(ctx, user, id))
	}

	d.Checksums, err = l.putContent(ctx, fileDir+id, io.MultiReader(bytes.NewReader(head), content), d.Size, nil)
	if err != nil {
		return Upload{}, err
	}
	if strings.HasPrefix(d.Type, "image/") {
		if err := l.addPicture(ctx, &d); err != nil {
			return Upload{}, err
		}
	}

	if err := l.checkStillWanted(ctx, d); err != nil {
		return Upload{}, err
	}

	// A file without its description does not exist, and one that is listed as unsent can be removed.
	if err := l.bucketError(l.cfg.Bucket.Put(ctx, unsentDir+id, newBytes(nil), 0)); err != nil {
		return Upload{}, err
	}
	if err := l.write(ctx, fileDir+id+infoSuffix, d); err != nil {
		return Upload{}, err
	}
	// Charge again, because a Remove on another node may have refunded it, or a version without quotas has created the
	// upload.
	if err := l.putCharge(ctx, d); err != nil {
		return Upload{}, err
	}

	l.remember(d)
	l.metrics.uploaded.Add(float64(d.Size))
	_ = l.removeUpload(ctx, id) // on failure, Clean removes it as an old upload
	return Upload{File: d.File, Offset: d.Size, Finished: true}, nil
}

func (f *Files) remember(d description) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if len(f.recent) == maxRecent {
		clear(f.recent)
	}
	d.Checksums = nil // they can be large
	f.recent[d.ID] = d
}

func (f *Files) forget(id string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	delete(f.recent, id)
}

// Remove implements Uploads.
func (l localUploads) Remove(ctx context.Context, user, id string) error {
	d, _, err := l.find(ctx, user, id)
	if err != nil {
		return err
	}
	return l.abandon(ctx, d)
}

// removeUpload removes the description first: without it, the upload does not exist.
func (f *Files) removeUpload(ctx context.Context, id string) error {
	names := []string{uploadDir + id + uploadInfo}
	for o, err := range f.cfg.Bucket.List(ctx, uploadDir+id+"/") {
		if err != nil {
			return f.bucketError(err)
		}
		names = append(names, o.Name)
	}

	for _, name := range names {
		if err := f.cfg.Bucket.Remove(ctx, name); err != nil {
			return f.bucketError(err)
		}
	}
	return nil
}
