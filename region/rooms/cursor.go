package rooms

import (
	"bytes"
	"context"
	"encoding/base64"
	"errors"
	"strings"

	"google.golang.org/protobuf/proto"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
)

// cursor is the end of a page. A position has its room's name, so a pinned room's position must stay in its zone.
type cursor struct {
	position []byte // of the last room
	zone     string // of that room; "" if it is not pinned
	unpinned []byte // the position of the last room that is not pinned
}

// parseCursor is the inverse of String. The error is a refusal.
func parseCursor(text string) (cursor, error) {
	first, rest, isPinned := strings.Cut(text, ".")
	second, zone, _ := strings.Cut(rest, ".")
	unpinned, err := base64.RawURLEncoding.DecodeString(first)
	position, positionErr := base64.RawURLEncoding.DecodeString(second)
	if errors.Join(err, positionErr) != nil || (isPinned && zone == "") {
		return cursor{}, coded.Errorf(coded.BadRequest, "after: want the next of the previous page")
	}

	if !isPinned {
		position = unpinned
	}
	return cursor{position: position, zone: zone, unpinned: unpinned}, nil
}

// String returns the cursor as in Page.Next.
func (c cursor) String() string {
	text := base64.RawURLEncoding.EncodeToString(c.unpinned)
	if c.zone == "" {
		return text
	}
	return text + "." + base64.RawURLEncoding.EncodeToString(c.position) + "." + c.zone
}

// advance returns the cursor at the end of the next page.
func (c cursor) advance(rooms []*logpb.ListedRoom) cursor {
	for _, room := range rooms {
		c.position = room.GetPosition()
		c.zone = room.GetZone()
		if c.zone == "" {
			c.unpinned = c.position
		}
	}
	return c
}

// listIn returns another region's page after a cursor. A region outside the cursor's zone is asked for the rooms after
// the last unpinned one instead, and then only learns positions that it has returned itself.
func (r *Rooms) listIn(ctx context.Context, region string, q *logpb.RoomsQuery, c cursor) (*logpb.ListedRooms, error) {
	if c.zone == "" || r.isInZone(region, c.zone) {
		return listCall.Ask(ctx, r, region, q)
	}

	found := &logpb.ListedRooms{More: true}
	q = proto.CloneOf(q)
	q.After = c.unpinned
	for found.GetMore() && len(found.GetRooms()) < int(q.GetLimit()) {
		page, err := listCall.Ask(ctx, r, region, q)
		if err != nil {
			return nil, err
		}

		found.More = page.GetMore()
		found.Incomplete = found.GetIncomplete() || page.GetIncomplete()
		found.IsCutShort = found.GetIsCutShort() || page.GetIsCutShort()
		for _, room := range page.GetRooms() {
			// Earlier pages already included that region's rooms in other zones, up to the cursor.
			q.After = room.GetPosition()
			if bytes.Compare(q.GetAfter(), c.position) > 0 {
				found.Rooms = append(found.Rooms, room)
			}
		}
	}

	return found, nil
}

func (r *Rooms) isInZone(region, name string) bool {
	zone, err := r.cfg.Zones.NewZone(name)
	return err == nil && r.cfg.Zones.MayHold(region, zone)
}
