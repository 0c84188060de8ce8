package accounts

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/querypb"
	"github.com/parley-chat/parley/region/regioncall"
)

// RoomSigners has the keys of a user's devices that have signed records of encrypted rooms.
type RoomSigners struct {
	Creators []string // they have created a room, which is unusable without their keys
	Others   []string // they have added or removed members
}

// SignerFinder collects the RoomSigners of one user.
type SignerFinder struct {
	RoomSigners

	devices map[string][]signingKey
}

// NewSignerFinder returns a finder for the devices that the records approve.
func (k KeyRecords) NewSignerFinder() *SignerFinder {
	return &SignerFinder{devices: newKeyGraph(k.all).keys}
}

// Add notes the device that has signed a room's record, if it is the user's. Any member can upload a record in the
// user's name, so the signature must be correct.
func (f *SignerFinder) Add(record string) {
	_, fields := decodePayload(record)
	list := &f.Others
	by := fields.text("by")
	if fields.text("t") == recordCreate {
		list = &f.Creators
	}
	if f.devices[by] != nil && !slices.Contains(*list, by) && isSignedBy(by, record) {
		*list = append(*list, by)
	}
}

// RoomSigners returns a user's signers in the rooms that this region stores, including rooms that the user has left.
func (er *Eraser) RoomSigners(ctx context.Context, user string) (signers RoomSigners, err error) {
	if err := event.CheckUser(user); err != nil {
		return signers, err
	}
	own, err := er.directory.SignedRecords(ctx, user)
	if err != nil {
		return signers, err
	}

	finder := KeyRecordsOf(user, own).NewSignerFinder()
	for _, sh := range er.shards {
		err := sh.EachJoined(ctx, user, func(conv event.Conv) error {
			if !conv.IsEncrypted() {
				return nil
			}
			records, err := readSignedSet(ctx, sh, &logpb.SignedSet{Conv: conv[:]})
			for _, record := range records {
				finder.Add(record.GetText())
			}
			return err
		})
		if err != nil {
			return signers, err
		}
	}

	return finder.RoomSigners, nil
}

var roomSignersCall = regioncall.Declare("/parley.link.v1.Region/RoomSigners", (*Eraser).serveRoomSigners,
	regioncall.Policy{Timeout: time.Minute, Callers: regioncall.AnyRegion, Unreachable: regioncall.Fails})

// serveRoomSigners is RoomSigners for another region.
func (er *Eraser) serveRoomSigners(
	ctx context.Context, q *querypb.RoomSignersRequest,
) (*querypb.RoomSignersReply, error) {
	signers, err := er.RoomSigners(ctx, q.GetUser())
	return &querypb.RoomSignersReply{Creators: signers.Creators, Others: signers.Others}, err
}

// allRoomSigners returns a user's signers in all regions. No single region need have all of the user's rooms.
func (er *Eraser) allRoomSigners(ctx context.Context, user string) (RoomSigners, error) {
	all, err := er.RoomSigners(ctx, user)
	if err != nil {
		return all, err
	}

	for _, name := range er.peers.All() {
		theirs, err := roomSignersCall.Ask(ctx, er, name, &querypb.RoomSignersRequest{User: user})
		if err != nil {
			return all, fmt.Errorf("ask %s about the user's rooms: %w", name, err)
		}
		all.Creators = append(all.Creators, theirs.GetCreators()...)
		all.Others = append(all.Others, theirs.GetOthers()...)
	}

	all.Creators = slices.Compact(slices.Sorted(slices.Values(all.Creators)))
	all.Others = slices.Compact(slices.Sorted(slices.Values(all.Others)))
	return all, nil
}
