package event

import (
	"crypto/sha1"
	"encoding/hex"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/cespare/xxhash/v2"
	"github.com/google/uuid"
)

// conversationNamespace is the UUIDv5 namespace of direct conversations and of rooms with a key.
var conversationNamespace = uuid.MustParse("7c9f3a52-6d0e-5b41-9f6a-2f5c1f0b8e34")

// ErrInvalid is wrapped by each error of a Parse function in this package.
var ErrInvalid = errors.New("invalid")

func invalid(format string, args ...any) error {
	return fmt.Errorf("%w %s", ErrInvalid, fmt.Sprintf(format, args...))
}

// Conv identifies a conversation. It is a UUID.
type Conv [16]byte

// ParseConv parses a UUID in lower case with hyphens.
func ParseConv(s string) (Conv, error) {
	var c Conv
	if len(s) != 36 || s[8] != '-' || s[13] != '-' || s[18] != '-' || s[23] != '-' || strings.ToLower(s) != s {
		return c, invalid("conversation %q: want a lowercase UUID such as 7c9f3a52-6d0e-5b41-9f6a-2f5c1f0b8e34",
			clip(s))
	}

	var packed [32]byte
	n := copy(packed[:], s[:8])
	n += copy(packed[n:], s[9:13])
	n += copy(packed[n:], s[14:18])
	n += copy(packed[n:], s[19:23])
	copy(packed[n:], s[24:])
	if _, err := hex.Decode(c[:], packed[:]); err != nil {
		return Conv{}, invalid("conversation %q: want a lowercase UUID", clip(s))
	}
	return c, nil
}

// ConvFromBytes converts the 16 bytes of a UUID.
func ConvFromBytes(b []byte) (Conv, error) {
	var c Conv
	if len(b) != len(c) {
		return c, invalid("conversation ID of %d bytes: want 16 bytes", len(b))
	}
	copy(c[:], b)
	return c, nil
}

// String returns the UUID in lower case with hyphens.
func (c Conv) String() string { return uuid.UUID(c).String() }

// IsZero reports whether c is the zero value, which identifies no conversation.
func (c Conv) IsZero() bool { return c == Conv{} }

// Shard returns the shard of the log that contains c, in a region with the given number of shards.
func (c Conv) Shard(shards int) int {
	if c.IsEncryptedDirect() { // a block in either conversation of two users holds in both
		c, _ = c.DirectPair()
	}
	return int(xxhash.Sum64(c[:]) % uint64(shards))
}

// UserShard returns the shard of the log that contains a user's data, in a region with the given number of shards.
func UserShard(user string, shards int) int {
	return int(xxhash.Sum64String(user) % uint64(shards))
}

// NewRoom returns a random identifier for a new room.
func NewRoom() Conv { return Conv(uuid.New()) }

// Direct returns the identifier of the direct conversation between two users. The order of the users does not matter.
// If they are equal, it is the user's conversation with themselves.
func Direct(a, b string) Conv {
	if b < a {
		a, b = b, a
	}

	// This is uuid.NewSHA1 without its allocations: a watch derives an ID for each user in each shard.
	name := append(make([]byte, 0, 256), conversationNamespace[:]...)
	name = append(append(append(name, a...), '\n'), b...)
	sum := sha1.Sum(name)       //nolint:gosec // UUIDv5 is defined with SHA-1
	sum[8] = sum[8]&0x3f | 0x80 // the UUID's variant
	return Conv(sum[:len(Conv{})]).withVersion(keyedVersion)
}

// KeyedRoom returns the identifier of the room that creator creates with key. The same arguments always return the
// same identifier.
func KeyedRoom(creator, key string) Conv {
	return Conv(uuid.NewSHA1(conversationNamespace, []byte(creator+"\n\n"+key)))
}

// CheckUser returns an error if s is not a valid user name.
func CheckUser(s string) error {
	if s == "" || len(s) > MaxUser {
		return invalid("user %q: want 1 to %d characters", clip(s), MaxUser)
	}

	for i := 0; i < len(s); i++ {
		c := s[i]
		switch {
		case c >= 'A' && c <= 'Z', c >= 'a' && c <= 'z', c >= '0' && c <= '9':
		case c == '.', c == '_', c == ':', c == '@', c == '-':
		default:
			return invalid("user %q: want only letters, digits and the characters . _ : @ -", clip(s))
		}
	}
	return nil
}

// CheckKey returns an error if s is not a valid idempotency key.
func CheckKey(s string) error {
	if s == "" || len(s) > MaxKey {
		return invalid("key of %d bytes: want 1 to %d printable ASCII characters", len(s), MaxKey)
	}
	for i := 0; i < len(s); i++ {
		if s[i] < 0x20 || s[i] > 0x7e {
			return invalid("key %q: want only printable ASCII characters", clip(s))
		}
	}
	return nil
}

// regionFormat describes a valid name of a region or zone in error messages.
const regionFormat = "a lowercase letter followed by up to 31 lowercase letters, digits or hyphens"

// CheckRegion returns an error if s is not a valid region name.
func CheckRegion(s string) error {
	if s == "" || len(s) > maxRegion || s[0] < 'a' || s[0] > 'z' {
		return invalid("region %q: want %s", clip(s), regionFormat)
	}

	for i := 1; i < len(s); i++ {
		c := s[i]
		if (c < 'a' || c > 'z') && (c < '0' || c > '9') && c != '-' {
			return invalid("region %q: want %s", clip(s), regionFormat)
		}
	}
	return nil
}

// CheckOrigin returns an error if s is not a valid origin. An origin identifies one bootstrap of a region's log. It
// consists of the region's name, a dot and a suffix that is unique for the bootstrap.
func CheckOrigin(s string) error {
	region, suffix, dotted := strings.Cut(s, ".")
	if err := CheckRegion(region); err != nil {
		return invalid("origin %q: %v", clip(s), err)
	}

	if !dotted || suffix == "" || len(suffix) > maxOriginSuffix {
		return invalid(
			"origin %q: want a region, a dot and 1 to %d lowercase letters or digits, such as us-east.k3f9ab",
			clip(s), maxOriginSuffix)
	}
	for i := 0; i < len(suffix); i++ {
		if c := suffix[i]; (c < '0' || c > '9') && (c < 'a' || c > 'z') {
			return invalid("origin %q: want only lowercase letters and digits after the dot", clip(s))
		}
	}
	return nil
}

// NewOrigin returns the origin for the bootstrap of a region's log at a time. Two bootstraps of a region must be at
// least a millisecond apart.
func NewOrigin(region string, founded time.Time) string {
	return region + "." + strconv.FormatInt(founded.UnixMilli(), 36)
}

// Founded returns when the log with this origin was bootstrapped, in milliseconds since 1970, or 0 if origin is not
// valid.
func Founded(origin string) int64 {
	_, at, _ := strings.Cut(origin, ".")
	ms, err := strconv.ParseInt(at, 36, 64)
	if err != nil {
		return 0
	}
	return ms
}

// RegionOf returns the region that an origin belongs to.
func RegionOf(origin string) string {
	region, _, _ := strings.Cut(origin, ".")
	return region
}

// clip shortens a string from a client for an error message.
func clip(s string) string {
	if len(s) > 80 {
		return s[:80] + "..."
	}
	return s
}
