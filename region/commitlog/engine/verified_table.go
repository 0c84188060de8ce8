package engine

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"io"
	"slices"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/cockroachdb/pebble/v2/sstable/block"
	"github.com/cockroachdb/pebble/v2/vfs"
)

// tableChunkBytes is about how much of a table is read and verified at a time.
const tableChunkBytes = 64 << 10

// errTruncated reports that a table was truncated while it was open.
var errTruncated = errors.New("it is truncated")

// verifiedTable reads a table's file from start to end, and returns each block only after it has verified it.
type verifiedTable struct {
	file         vfs.File
	checksum     block.ChecksumType
	footerOffset uint64
	footer       *bytes.Reader // as Pebble has verified it

	offset   uint64         // where the next chunk begins
	blocks   []block.Handle // the blocks from offset on, in order
	buffer   []byte
	verified []byte // the part of buffer that Read has yet to return
}

// verifyTable reads all blocks of a table.
func verifyTable(files vfs.FS, name string) error {
	table, err := openTable(files, name)
	if err != nil {
		return err
	}
	_, err = io.Copy(io.Discard, table)
	return errors.Join(err, table.Close())
}

// openTable returns a verifiedTable. It reads only the table's index and metadata.
func openTable(files vfs.FS, name string) (io.ReadCloser, error) {
	file, err := files.Open(name)
	if err != nil {
		return nil, err
	}
	r := &verifiedTable{file: file}
	if err := r.readLayout(); err != nil {
		return nil, errors.Join(err, file.Close())
	}
	return r, nil
}

// readLayout finds the table's blocks and its footer.
func (r *verifiedTable) readLayout() error {
	file := &tailRecorder{File: r.file}
	readable, err := sstable.NewSimpleReadable(file)
	if err != nil {
		return err
	}
	file.size = readable.Size()

	table, err := sstable.NewReader(context.Background(), readable, pebble.DefaultOptions().MakeReaderOptions())
	if err != nil {
		return err
	}
	r.checksum = table.BlockReader().ChecksumType()
	layout, err := table.Layout()
	if err := errors.Join(err, table.Close()); err != nil {
		return err
	}

	r.blocks = listBlocks(layout)
	r.footerOffset = layout.Footer.Offset
	r.footer = bytes.NewReader(file.tail[len(file.tail)-int(layout.Footer.Length):])
	return nil
}

// listBlocks returns the blocks of a table in order. Pebble's ValidateBlockChecksums would leave out the value blocks.
func listBlocks(l *sstable.Layout) []block.Handle {
	blocks := slices.Concat(l.Index, l.ValueBlock, []block.Handle{
		l.TopIndex, l.RangeDel, l.RangeKey, l.ValueIndex, l.Properties, l.MetaIndex, l.BlobReferenceIndex,
	})
	for _, data := range l.Data {
		blocks = append(blocks, data.Handle)
	}
	for _, filter := range l.Filter {
		blocks = append(blocks, filter.Handle)
	}

	blocks = slices.DeleteFunc(blocks, func(b block.Handle) bool { return b.Length == 0 })
	slices.SortFunc(blocks, func(a, b block.Handle) int { return cmp.Compare(a.Offset, b.Offset) })
	return blocks
}

// Read implements io.Reader.
func (r *verifiedTable) Read(p []byte) (int, error) {
	if len(r.verified) == 0 {
		if len(r.blocks) == 0 {
			return r.footer.Read(p)
		}
		if err := r.readChunk(); err != nil {
			return 0, err
		}
	}

	n := copy(p, r.verified)
	r.verified = r.verified[n:]
	return n, nil
}

// readChunk reads and verifies the next blocks. It doesn't advance if it fails.
func (r *verifiedTable) readChunk() error {
	count := 1
	for count < len(r.blocks) && r.blocks[count].Offset < r.offset+tableChunkBytes {
		count++
	}
	end := r.footerOffset
	if count < len(r.blocks) {
		end = r.blocks[count].Offset
	}

	size := int(end - r.offset)
	r.buffer = slices.Grow(r.buffer[:0], size)[:size]
	if _, err := r.file.ReadAt(r.buffer, int64(r.offset)); errors.Is(err, io.EOF) {
		return errTruncated
	} else if err != nil {
		return err
	}

	for _, b := range r.blocks[:count] {
		if b.Offset+b.Length+block.TrailerLen > end {
			return errors.New("its blocks overlap")
		}
		if err := block.ValidateChecksum(r.checksum, r.buffer[b.Offset-r.offset:], b); err != nil {
			return err
		}
	}

	r.offset = end
	r.blocks = r.blocks[count:]
	r.verified = r.buffer
	return nil
}

// Close closes the file.
func (r *verifiedTable) Close() error { return r.file.Close() }

// tailRecorder keeps what Pebble reads from the end of a table, because only Pebble can verify the footer there.
type tailRecorder struct {
	vfs.File
	size int64
	tail []byte
}

// ReadAt implements io.ReaderAt.
func (t *tailRecorder) ReadAt(p []byte, offset int64) (int, error) {
	n, err := t.File.ReadAt(p, offset)
	if offset+int64(n) == t.size {
		t.tail = bytes.Clone(p[:n])
	}
	return n, err
}

// Close leaves the file open.
func (*tailRecorder) Close() error { return nil }
