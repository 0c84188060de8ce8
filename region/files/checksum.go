package files

import (
	"bytes"
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"io/fs"

	"github.com/parley-chat/parley/region/internal/disk"
	"github.com/parley-chat/parley/region/keyring"
)

// A description has a checksum for each chunk of its file, and ends with a checksum of itself. With one checksum for
// all content, damage would only show after it was served, and never in a download that resumes with a range.
//
// Each region computes the checksums of what it stores, and verifies what it sends. A description that an earlier
// version has written has neither field.

// checksums has the big-endian CRC-32C of each chunkBytes of a file's plaintext.
type checksums []byte

// verify checks the chunk at an offset, unless there are no checksums.
func (c checksums) verify(offset int64, chunk []byte) error {
	if len(c) == 0 {
		return nil
	}
	at := int(offset / chunkBytes * crc32.Size)
	if at+crc32.Size > len(c) || binary.BigEndian.Uint32(c[at:]) != disk.Checksum(chunk) {
		return fmt.Errorf("%w in bytes %d to %d", errChecksum, offset, offset+int64(len(chunk))-1)
	}
	return nil
}

// checksummer computes the checksums of what is written to it.
type checksummer struct {
	sums checksums
	left int // bytes until the last chunk is full
}

// Write implements io.Writer.
func (c *checksummer) Write(data []byte) (int, error) {
	for rest := data; len(rest) > 0; {
		if c.left == 0 {
			c.sums = binary.BigEndian.AppendUint32(c.sums, 0)
			c.left = chunkBytes
		}

		n := min(len(rest), c.left)
		last := c.sums[len(c.sums)-crc32.Size:]
		binary.BigEndian.PutUint32(last, disk.UpdateChecksum(binary.BigEndian.Uint32(last), rest[:n]))
		c.left -= n
		rest = rest[n:]
	}
	return len(data), nil
}

// matcher fails the last write of a file's content unless all of it has the wanted checksums.
type matcher struct {
	want checksums
	left int64 // bytes of the file
	got  checksummer
}

// Write implements io.Writer.
func (m *matcher) Write(data []byte) (int, error) {
	n, err := m.got.Write(data)
	m.left -= int64(n)
	if m.left <= 0 && !bytes.Equal(m.got.sums, m.want) {
		return 0, fmt.Errorf("the replacement is damaged too: %w", errChecksum)
	}
	return n, err
}

// openFile is open for the content of a described file. Its reads return no byte of a damaged chunk.
func (v vault) openFile(ctx context.Context, name string, d description) (plaintext, error) {
	content, err := v.open(ctx, name, d.Size)
	if err != nil {
		v.damage.report(name, 0, err)
		return plaintext{}, err
	}

	if len(d.Checksums) == 0 && content.key == keyring.Plaintext {
		return content, nil
	}

	check := func(offset int64, chunk []byte, err error) error {
		if err == nil {
			err = d.Checksums.verify(offset, chunk)
		}
		if err != nil {
			err = fmt.Errorf("%s in %s: %w", name, v.bucket, err)
			v.damage.report(name, offset, err)
		}
		return err
	}

	verified := &chunks{content: io.NewSectionReader(&source{Object: content.Object}, 0, d.Size), check: check}
	content.Object = verifiedObject{io.NewSectionReader(verified, 0, d.Size), content.Object}
	return content, nil
}

// verifiedObject is content whose reads detect damage.
type verifiedObject localObject

// verifyAll reads all of a file unless that can't detect damage. It doesn't move the offset.
func verifyAll(content Object) error { return verifyRange(content, 0, content.Size()) }

// verifyRange is verifyAll for a part of a file.
func verifyRange(content Object, offset, length int64) error {
	verified, ok := content.(verifiedObject)
	if !ok {
		return nil
	}
	_, err := io.Copy(io.Discard, io.NewSectionReader(verified, offset, length))
	return err
}

// jsonChecksumField begins the last field of a description, which covers the bytes before it. No JSON string can
// contain it, because quotes are escaped there.
const jsonChecksumField = `,"CRC32C":`

// jsonEnd returns the rest of a JSON object that begins with some fields.
func jsonEnd(fields []byte) []byte {
	return fmt.Appendf(nil, `%s"%08x"}`, jsonChecksumField, disk.Checksum(fields))
}

// addJSONChecksum adds a checksum to a JSON object that has at least one field.
func addJSONChecksum(object []byte) []byte {
	fields := object[:len(object)-1]
	return append(fields, jsonEnd(fields)...)
}

// openDescription returns a description as it is stored, verified and in memory, or fs.ErrNotExist. A bad disk may
// return other bytes with each read, so a copy must be made of the very bytes that were verified.
func (v vault) openDescription(ctx context.Context, name string) (plaintext, error) {
	var data json.RawMessage
	key, err := v.readJSON(ctx, name, &data)
	if errors.Is(err, ErrNotFound) {
		return plaintext{}, fs.ErrNotExist
	}
	if err != nil {
		return plaintext{}, err
	}

	content := io.NewSectionReader(bytes.NewReader(data), 0, int64(len(data)))
	return plaintext{localObject{content, io.NopCloser(content)}, key}, nil
}

// isJSONIntact reports whether a JSON object matches its checksum, or has none.
func isJSONIntact(object []byte) bool {
	at := bytes.LastIndex(object, []byte(jsonChecksumField))
	return at < 0 || bytes.Equal(object[at:], jsonEnd(object[:at]))
}
