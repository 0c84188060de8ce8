package rooms

import (
	"bytes"
	"context"
	"slices"
	"time"

	"github.com/parley-chat/parley/internal/text/fold"
	"github.com/parley-chat/parley/internal/text/lookalike"
	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// nameTimeout is how long CheckName waits for other regions.
const nameTimeout = 2 * time.Second

// ErrInvisibleName refuses a room name that has no visible characters.
var ErrInvisibleName = coded.New(coded.BadRequest, sentence.RoomNameInvisible)

// CheckName returns a refusal if a name is invisible, or if another public room that isn't archived has a name that
// looks the same. It considers the regions that respond, so two regions that are cut off from each other can still
// choose the same name.
func (r *Rooms) CheckName(ctx context.Context, conv event.Conv, name string, isPinned bool) error {
	if lookalike.IsInvisible(name) {
		return ErrInvisibleName
	}
	if fold.Name(name) == "" {
		return nil
	}

	q := Query{Scope: logpb.RoomsQuery_PUBLIC, Text: name}
	if isPinned { // its name must not leave the zone
		q.Text = ""
	}
	ctx, cancel := context.WithTimeout(ctx, nameTimeout)
	defer cancel()
	page, _ := r.ListAll(ctx, q) // after the timeout, it has the rooms of the regions that responded

	i := slices.IndexFunc(page.Rooms, func(room *logpb.ListedRoom) bool {
		isRival := !room.GetSettings().IsArchived() && !bytes.Equal(room.GetConv(), conv[:])
		return isRival && lookalike.Same(room.GetName(), name)
	})
	if i < 0 {
		return nil
	}

	return coded.New(coded.Conflict, sentence.RoomNameTaken(page.Rooms[i].GetName()))
}

// ClaimsName reports whether some changes of a room's settings require its name to be unique.
func ClaimsName(old *logpb.RoomSettings, changes []string) bool {
	becomes := func(is bool, on, off string) bool {
		return slices.Contains(changes, on) || (is && !slices.Contains(changes, off))
	}
	return (!old.IsPublic() || old.IsArchived()) &&
		becomes(old.IsPublic(), event.SettingPublic, event.SettingPrivate) &&
		!becomes(old.IsArchived(), event.SettingArchived, event.SettingUnarchived)
}
