package files

import (
	"context"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/internal/util/progress"
	"github.com/parley-chat/parley/region"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/files/internal/filespb"
	"github.com/parley-chat/parley/region/shard"
)

// A personal path names its holder, and each download asks again whether they may open the file. So nothing has to
// find the paths that a removal, a deletion or a deactivation ends. A path doesn't depend on the token that requested
// it, because videos and caches outlast tokens.

// holderTimeout bounds the check of a holder, which may ask another region.
const holderTimeout = 10 * time.Second

// ErrUnused is ErrNotFound for a file that no message in its holder's conversations has anymore, so that a new path
// wouldn't help.
var ErrUnused = fmt.Errorf("%w: its message is deleted, or its user has left", ErrNotFound)

// holder is the user of a personal path, and the conversation in which they have found the file.
type holder struct {
	conv      event.Conv
	authority authority
	user      string
}

// authority identifies the credentials of a user. It changes when the user is signed out everywhere, which includes a
// deactivation, and for a bot also when its token ends.
type authority [8]byte

// newHolder returns a user as a holder, with their current authority.
func newHolder(ctx context.Context, r *region.Region, conv event.Conv, user string) (holder, error) {
	g, err := shard.Set(r.Shards()).Generation(ctx, user)
	if err != nil {
		return holder{}, err
	}
	described := fmt.Appendf(nil, "%x %d %d", g.GetClaim(), g.GetErased(), g.GetSignOuts())

	if state.MayBeBot(user) { // the generation is its creator's, and these revocations never expire
		revocations, err := r.Accounts.Revocations(ctx, user, "")
		if err != nil {
			return holder{}, err
		}
		for _, x := range revocations {
			described = fmt.Appendf(described, " %d", x.GetUpto())
		}
	}

	hash := sha256.Sum256(described)
	return holder{conv: conv, authority: authority(hash[:]), user: user}, nil
}

// String returns the holder's part of a signature.
func (h holder) String() string {
	return base64.RawURLEncoding.EncodeToString(slices.Concat(h.conv[:], h.authority[:], []byte(h.user)))
}

// parseHolder is the inverse of holder.String.
func parseHolder(text string) (h holder, err error) {
	data, err := base64.RawURLEncoding.DecodeString(text)
	if err != nil || len(data) <= len(h.conv)+len(h.authority) {
		return holder{}, ErrNotFound
	}

	data = data[copy(h.conv[:], data):]
	data = data[copy(h.authority[:], data):]
	h.user = string(data)
	return h, nil
}

// CheckHolder returns ErrNotFound if a permit is personal, and its user may no longer open the file. It asks the region
// that serves the user, because another region's replica may be out of date.
func (f *Files) CheckHolder(ctx context.Context, p Permit) error {
	if p.IsShared() {
		return nil
	}
	r, err := f.startedRegion()
	if err != nil {
		return err
	}
	h, err := parseHolder(p.holder)
	if err != nil {
		return err
	}

	ctx, cancel := progress.WithTimeout(ctx, holderTimeout)
	defer cancel()
	current, err := newHolder(ctx, r, h.conv, h.user)
	if err != nil {
		return err
	}
	if current != h {
		return ErrNotFound
	}

	err = f.checkUseAtHome(ctx, r, h, p.id)
	if errors.Is(err, ErrNotFound) {
		return ErrUnused
	}
	return err
}

// checkUseAtHome is checkMemberUse in the region that serves a holder.
func (f *Files) checkUseAtHome(ctx context.Context, r *region.Region, h holder, id string) error {
	home, err := r.Homes.ServingRegion(ctx, h.user)
	switch {
	case err != nil:
		return err
	case home == "":
		return ErrNotFound
	case home == f.cfg.Region:
		return f.checkMemberUse(ctx, h.conv, id, h.user)
	}

	isUsed, err := f.isUsedIn(ctx, home, &filespb.UsedRequest{Id: id, Conv: h.conv[:], Member: h.user})
	if err == nil && !isUsed {
		return ErrNotFound
	}
	return err
}

// checkMemberUse is CheckUse, and also returns ErrNotFound unless a user of this region is in the conversation.
func (f *Files) checkMemberUse(ctx context.Context, conv event.Conv, id, user string) error {
	r, err := f.startedRegion()
	if err != nil {
		return err
	}

	err = shard.Set(r.Shards()).CheckMember(ctx, user, conv)
	if _, isRefused := errors.AsType[*coded.Error](err); isRefused {
		return ErrNotFound
	}
	if err != nil {
		return err
	}
	return f.CheckUse(ctx, conv, id)
}
