package homes

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
)

// ErrOutsideZone means that a user cannot move to a region, because it may not store one of their rooms.
var ErrOutsideZone = errors.New("the move would cross a zone boundary")

// CheckMove returns ErrOutsideZone if a user is in a pinned room that the region newHome may not store.
func (m *Moves) CheckMove(ctx context.Context, user, newHome string) error {
	if newHome == m.name {
		return nil
	}

	mayMove := func(v *state.View) bool { return m.zones.MayHold(newHome, v.Zone) }
	var rooms []*state.View
	for _, sh := range m.shards {
		views, err := sh.StoredConversations(ctx, user)
		if err != nil {
			return err
		}
		rooms = append(rooms, slices.DeleteFunc(views, mayMove)...)
	}
	if len(rooms) == 0 {
		return nil
	}

	room := rooms[0]
	others := ""
	if len(rooms) > 1 {
		others = fmt.Sprintf(", and in %d more that %s cannot store", len(rooms)-1, newHome)
	}

	if room.Settings.IsHidden() { // nobody can leave it
		return fmt.Errorf("%w: %s is in room %s of zone %s, which was deleted but may still be restored%s: "+
			"try again once all regions have confirmed the deletion, or after about %s",
			ErrOutsideZone, user, room.ID, room.Zone.GetName(), others, room.HiddenUntil().UTC().Format(time.RFC3339))
	}
	if room.Zone.Allows(newHome) {
		return fmt.Errorf("%w: %s is in room %s of zone %s%s: "+
			"add %s and its storage to the zone",
			ErrOutsideZone, user, room.ID, room.Zone.GetName(), others, newHome)
	}
	return fmt.Errorf("%w: %s is in room %s of zone %s (%s)%s: "+
		"choose one of those regions, or have the user leave the room first",
		ErrOutsideZone, user, room.ID, room.Zone.GetName(), strings.Join(room.Zone.GetRegions(), ", "), others)
}

// checkMoveAgain is CheckMove for a user whose conversations were copied: they may have joined a pinned room meanwhile.
// Then it reverts the move.
func (m *Moves) checkMoveAgain(ctx context.Context, u *logpb.UserHome) error {
	err := m.CheckMove(ctx, u.GetUser(), u.GetNextHome())
	if errors.Is(err, ErrOutsideZone) {
		_, revertErr := m.revertMove(ctx, u)
		return errors.Join(err, revertErr)
	}
	return err
}
