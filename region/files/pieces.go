package files

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
	"strconv"
	"strings"

	"github.com/parley-chat/parley/region/keyring"
	"github.com/parley-chat/parley/region/shard"
)

// No lock spans the nodes, so a request that its client has given up can write a piece long after the upload has
// resumed elsewhere. The name of a piece therefore determines its range: a write never shortens what has arrived, and
// pieces may overlap.

// pieceName returns the name of the piece of an upload with some bytes from an offset on. Only a piece that could be
// longer has its length in its name. Nodes of earlier versions ignore those, and ask the client for that range again.
func pieceName(d description, offset, bytes int64) string {
	name := fmt.Sprintf("%s%s/"+pieceFormat, uploadDir, d.ID, offset)
	if bytes < min(PieceBytes, d.Size-offset) {
		name += "-" + strconv.FormatInt(bytes, 10)
	}
	return name
}

// piece is a stored part of an upload.
type piece struct {
	Stored // with the size of its plaintext

	overlap int64 // how many of its first bytes the pieces before it have
}

// received is the content of an upload up to its first gap.
type received struct {
	pieces  []piece
	bytes   int64
	objects int64 // all stored pieces, including those that add nothing
}

// listPieces returns what has arrived of an upload.
func (f *Files) listPieces(ctx context.Context, d description) (r received, err error) {
	for o, err := range f.cfg.Bucket.List(ctx, uploadDir+d.ID+"/") {
		if err != nil {
			return received{}, f.bucketError(err)
		}
		offset, length, _ := strings.Cut(path.Base(o.Name), "-")
		start, err := strconv.ParseInt(offset, 10, 64)
		if err != nil { // the description
			continue
		}
		r.objects++
		most, err := strconv.ParseInt(length, 10, 64)
		if err != nil {
			most = min(PieceBytes, d.Size-start)
		}
		if o.Bytes == keyring.EncryptedSize(most) {
			o.Bytes = most
		} else if o.Bytes > most { // it is damaged, so the client sends it again
			continue
		}
		if end := start + o.Bytes; start <= r.bytes && r.bytes < end {
			r.pieces, r.bytes = append(r.pieces, piece{o, r.bytes - start}), end
		}
	}
	return r, nil
}

// errPiecesChanged means that an upload was finished, removed or rewritten after its pieces were listed.
var errPiecesChanged = fmt.Errorf("%w: another request is modifying the upload", shard.ErrUnavailable)

// pieceReader reads the pieces of an upload one after the other.
type pieceReader struct {
	ctx    context.Context // of the assembly that reads it
	vault  vault
	pieces []piece
	open   Object // or nil
}

// Read implements io.Reader.
func (r *pieceReader) Read(p []byte) (int, error) {
	for {
		if r.open == nil {
			if err := r.openNext(); err != nil {
				return 0, err
			}
		}
		n, err := r.open.Read(p)
		if !errors.Is(err, io.EOF) {
			return n, err
		}
		r.Close()
		if n > 0 {
			return n, nil
		}
	}
}

// openNext opens the next piece after its overlap, or returns io.EOF.
func (r *pieceReader) openNext() error {
	if len(r.pieces) == 0 {
		return io.EOF
	}
	next := r.pieces[0]
	object, err := r.vault.open(r.ctx, next.Name, next.Bytes)
	switch {
	case errors.Is(err, fs.ErrNotExist), errors.As(err, new(sizeError)): // a node of an earlier version has replaced it
		return errPiecesChanged
	case err != nil:
		return err
	case next.overlap > 0:
		_, err = object.Seek(next.overlap, io.SeekStart)
	}
	if err != nil {
		return errors.Join(err, object.Close())
	}
	r.open, r.pieces = object, r.pieces[1:]
	return nil
}

// Close closes the open piece.
func (r *pieceReader) Close() {
	if r.open != nil {
		_ = r.open.Close() // it was only read
		r.open = nil
	}
}
