package disk

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"syscall"
)

// DamageError means that a file doesn't have what was written to it, and that no crash explains the difference.
type DamageError struct {
	File string
	Err  error
}

// Error names the file, and says what is wrong with it.
func (e *DamageError) Error() string {
	if errors.Is(e.Err, ErrMissing) {
		return e.File + " is missing"
	}
	return fmt.Sprintf("%s is damaged: %v", e.File, e.Err)
}

// Unwrap returns what is wrong.
func (e *DamageError) Unwrap() error { return e.Err }

// ErrMissing is the damage of a file that doesn't exist. Unlike with fs.ErrNotExist, nobody may create it again.
var ErrMissing = errors.New("missing")

// Damaged turns the error from reading or checking a file that must exist into a *DamageError. It leaves nil and I/O
// errors as they are: they say nothing about the content.
func Damaged(file string, err error) error {
	switch {
	case err == nil, DamageOf(err) != nil, IsIOError(err):
		return err
	case errors.Is(err, fs.ErrNotExist):
		return &DamageError{File: file, Err: ErrMissing}
	}
	return &DamageError{File: file, Err: err}
}

// DamageOf returns the damage that an error reports, or nil.
func DamageOf(err error) *DamageError {
	damage, _ := errors.AsType[*DamageError](err)
	return damage
}

// IsIOError reports whether the operating system has failed or refused an operation on a file that exists.
func IsIOError(err error) bool {
	return errors.As(err, new(syscall.Errno)) && !errors.Is(err, fs.ErrNotExist)
}

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// Checksum returns the CRC-32C of data.
func Checksum(data []byte) uint32 { return crc32.Checksum(data, castagnoli) }

// UpdateChecksum returns the Checksum of the bytes that sum covers, followed by data.
func UpdateChecksum(sum uint32, data []byte) uint32 { return crc32.Update(sum, castagnoli, data) }

// checksumField begins the last field of an object from MarshalChecked.
const checksumField = `,"checksum":`

// MarshalChecked encodes a struct as JSON, with a checksum in an additional field. An earlier version ignores that
// field, and leaves it out when it writes the object again.
func MarshalChecked(v any) ([]byte, error) {
	data, err := json.Marshal(v)
	if err != nil {
		return nil, err
	}
	fields := bytes.TrimSuffix(data, []byte("}"))
	return fmt.Appendf(fields, "%s%d}", checksumField, Checksum(fields)), nil
}

// UnmarshalChecked decodes JSON, after it has verified the checksum from MarshalChecked if there is one.
func UnmarshalChecked(data []byte, v any) error {
	fields, rest, hasChecksum := bytes.Cut(data, []byte(checksumField))
	if hasChecksum && !bytes.HasPrefix(rest, fmt.Appendf(nil, "%d}", Checksum(fields))) {
		return errors.New("checksum mismatch")
	}
	return json.Unmarshal(data, v)
}
