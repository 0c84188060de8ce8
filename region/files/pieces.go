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

	"github.com/parley-chat/parley/region/internal/disk"
	"github.com/parley-chat/parley/region/keyring"
	"github.com/parley-chat/parley/region/shard"
)

// No lock spans the nodes, so a request that its client has abandoned can write a piece long after the upload has
// resumed elsewhere. The name of a piece therefore determines its range: a write never shortens what has arrived, and
// pieces may overlap.

// pieceName returns the name of an encrypted piece with some bytes from an offset on. Only a piece that could be longer
// has its length in its name.
func pieceName(d description, offset, bytes int64) string {
	name := fmt.Sprintf("%s%s/"+pieceFormat, uploadDir, d.ID, offset)
	if bytes < min(PieceBytes, d.Size-offset) {
		name += "-" + strconv.FormatInt(bytes, 10)
	}
	return name
}

// putPiece stores a piece. The name of an unencrypted piece has its length and its checksum. Nodes that can't parse
// that suffix use the size of the object, which is only right without encryption. Ciphertext is authenticated anyway.
func (v vault) putPiece(ctx context.Context, d description, offset int64, data []byte) error {
	primary, err := v.keys.Primary()
	if err != nil {
		return err
	}

	size := int64(len(data))
	if primary != keyring.Plaintext {
		return v.put(ctx, pieceName(d, offset, size), newBytes(data), size)
	}

	name := fmt.Sprintf("%s%s/"+pieceFormat+"-%d-%08x", uploadDir, d.ID, offset, size, disk.Checksum(data))
	return v.bucket.Put(ctx, name, newBytes(data), size)
}

// piece is a stored part of an upload.
type piece struct {
	Stored // with the size of its plaintext

	overlap  int64  // number of leading bytes that earlier pieces already cover
	checksum string // in hex, or ""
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

		length, checksum, _ := strings.Cut(length, "-")
		most, err := strconv.ParseInt(length, 10, 64)
		if err != nil {
			most = min(PieceBytes, d.Size-start)
		}
		if o.Bytes == keyring.EncryptedSize(most) {
			o.Bytes = most
		} else if o.Bytes > most || (checksum != "" && o.Bytes < most) { // it is damaged, so the client sends it again
			continue
		}

		if end := start + o.Bytes; start <= r.bytes && r.bytes < end {
			r.pieces = append(r.pieces, piece{o, r.bytes - start, checksum})
			r.bytes = end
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

	current piece
	open    Object // of current, or nil
	read    int64  // bytes read from current
	sum     uint32 // checksum of those bytes
}

// Read implements io.Reader. It removes a damaged piece, so that the client sends it again.
func (r *pieceReader) Read(p []byte) (n int, err error) {
	for n == 0 && err == nil && len(p) > 0 {
		if r.open == nil {
			err = r.openNext()
		} else {
			n, err = r.readOpen(p)
		}
	}

	if isDamage(err) {
		r.vault.damage.report(r.current.Name, 0, err)
		err = errors.Join(err, r.vault.bucket.Remove(r.ctx, r.current.Name))
	}
	return n, err
}

// readOpen reads from the open piece, and drops its overlap. It returns the last bytes only if the piece is intact.
func (r *pieceReader) readOpen(p []byte) (int, error) {
	p = p[:min(int64(len(p)), r.current.Bytes-r.read)]
	if _, err := io.ReadFull(r.open, p); err != nil {
		return 0, fmt.Errorf("%s: %w", r.current.Name, err)
	}

	overlap := min(max(r.current.overlap-r.read, 0), int64(len(p)))
	r.read += int64(len(p))
	r.sum = disk.UpdateChecksum(r.sum, p)

	if r.read == r.current.Bytes {
		r.Close()
		if want := r.current.checksum; want != "" && want != fmt.Sprintf("%08x", r.sum) {
			return 0, fmt.Errorf("%s: %w", r.current.Name, errChecksum)
		}
	}
	return copy(p, p[overlap:]), nil
}

// openNext opens the next piece, or returns io.EOF.
func (r *pieceReader) openNext() error {
	if len(r.pieces) == 0 {
		return io.EOF
	}

	r.current = r.pieces[0]
	object, err := r.vault.open(r.ctx, r.current.Name, r.current.Bytes)
	switch {
	case errors.Is(err, fs.ErrNotExist), errors.As(err, new(sizeError)): // another request has replaced it
		return errPiecesChanged
	case err != nil:
		return err
	}

	r.open = object
	r.pieces = r.pieces[1:]
	r.read = 0
	r.sum = 0
	return nil
}

// Close closes the open piece.
func (r *pieceReader) Close() {
	if r.open != nil {
		_ = r.open.Close() // it was only read
		r.open = nil
	}
}
