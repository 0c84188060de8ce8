package files

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"strconv"
	"strings"
	"time"

	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/feature"
)

// The last element of a file's path is its signature: "[private-]UNTIL[~HOLDER].MAC". The MAC covers the file's ID and
// all that precedes it.
const (
	privateMark = "private-" // no cache may store the file
	holderMark  = "~"        // see holder.go
)

// urlPeriod is how long the URL of a file stays the same. It is valid for one to two of these periods.
const urlPeriod = 7 * 24 * time.Hour

// SharedPath returns a path at which everybody can download a file until it expires. All users get the same path, so
// that a CDN can cache the file.
func (f *Files) SharedPath(ctx context.Context, id string) (path string, expires time.Time, err error) {
	return f.signPath(ctx, id, "", "")
}

// PersonalPath returns a path that works until it expires, but only while a user may open the file in a conversation.
// The user keeps getting the same path, so that their browser can cache the file, unless the room is pinned to a zone.
func (f *Files) PersonalPath(
	ctx context.Context, id string, conv event.Conv, user string,
) (path string, expires time.Time, err error) {
	r, err := f.startedRegion()
	if err != nil {
		return "", time.Time{}, err
	}
	var prefix string
	if conv.IsPinned() {
		prefix = privateMark
	}

	isSupported, err := r.Peers.Has(ctx, r.UserShard(user), feature.PersonalURLs)
	if err != nil {
		return "", time.Time{}, err
	}
	if !isSupported { // 1.3.0 needs it: its nodes would reject a holder
		return f.signPath(ctx, id, prefix, "")
	}

	h, err := newHolder(ctx, r, conv, user)
	if err != nil {
		return "", time.Time{}, err
	}
	return f.signPath(ctx, id, prefix, holderMark+h.String())
}

// signPath returns a path whose signature has its expiry between a prefix and a suffix.
func (f *Files) signPath(ctx context.Context, id, prefix, suffix string) (path string, expires time.Time, err error) {
	m, err := f.bucketMarker(ctx)
	if err != nil {
		return "", time.Time{}, err
	}

	expires = f.cfg.Now().Truncate(urlPeriod).Add(2 * urlPeriod)
	terms := prefix + strconv.FormatInt(expires.Unix(), 36) + suffix
	return "/v1/files/" + id + "/" + terms + "." + sign(m.Key, id, terms), expires, nil
}

func sign(key []byte, id, terms string) string {
	mac := hmac.New(sha256.New, key)
	_, _ = mac.Write([]byte(id + " " + terms)) // never fails
	return hex.EncodeToString(mac.Sum(nil)[:16])
}

// Permit is what a valid signature allows.
type Permit struct {
	Expires     time.Time
	IsCacheable bool

	id     string
	holder string // encoded, and "" for a shared path
}

// IsShared reports whether everybody gets the same path.
func (p Permit) IsShared() bool { return p.holder == "" }

// CheckSignature returns what the signature in a path allows, or ErrNotFound if it is invalid or has expired. It sends
// no query, and the caller must also call CheckHolder.
func (f *Files) CheckSignature(ctx context.Context, id, signature string) (Permit, error) {
	m, err := f.bucketMarker(ctx)
	if err != nil {
		return Permit{}, err
	}

	terms, mac, _ := strings.Cut(signature, ".")
	until, holder, _ := strings.Cut(terms, holderMark)
	until, isPrivate := strings.CutPrefix(until, privateMark)
	seconds, err := strconv.ParseInt(until, 36, 64)
	isSignedBy := func(key []byte) bool { return hmac.Equal([]byte(mac), []byte(sign(key, id, terms))) }
	isValid := isSignedBy(m.Key) || (len(m.FormerKey) > 0 && seconds <= m.FormerUntil && isSignedBy(m.FormerKey))
	if err != nil || !isValid || !f.cfg.Now().Before(time.Unix(seconds, 0)) {
		return Permit{}, ErrNotFound
	}

	return Permit{Expires: time.Unix(seconds, 0), IsCacheable: !isPrivate, id: id, holder: holder}, nil
}
