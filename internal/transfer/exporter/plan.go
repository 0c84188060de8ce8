package exporter

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/parley-chat/parley/internal/server/hosting"
	"github.com/parley-chat/parley/internal/transfer/archive"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/internal/util/progress"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/residency"
)

const (
	// homeTimeout is how long the regions may take to find the home of a user.
	homeTimeout = 10 * time.Second
	// usersTimeout is how long they may take for an account, or for some profiles.
	usersTimeout = 8 * time.Second
	// planTimeout is how long they may take to find the conversations of an export.
	planTimeout = 20 * time.Second
)

// Recipient is who gets an archive: an operator, an administrator, or else the user whom it is about.
type Recipient struct {
	User            string // "" for an operator
	IsAdministrator bool

	home  string          // of the user
	place residency.Place // where the operator stores the archive
}

// export is the plan of an archive.
type export struct {
	*Exporter
	to            Recipient
	manifest      archive.Manifest
	fileName      string
	account       *exportedAccount // nil for a room
	authors       []string         // the user and their bots; nil for a room
	conversations [][]replica      // the replicas of each, the best first
	reachable     []string         // the regions that have listed their replicas
	// withoutThreads are the regions that have failed to return followed threads. They aren't asked again, so that one
	// that hangs delays the export only once.
	withoutThreads []string
}

// plan finds the conversations of an archive in all regions, and selects those that its recipient may have.
func (ex *Exporter) plan(ctx context.Context, req Request, to Recipient) (x *export, err error) {
	if (req.User == "") == (req.Room == "") {
		return nil, errors.New("want either user or room")
	}

	ctx, cancel := progress.WithTimeout(ctx, homeTimeout+usersTimeout+planTimeout)
	defer cancel()
	switch {
	case to.User == "":
		to.place, err = ex.sources.Place(req.Zone)
	case req.Zone != "":
		err = errors.New("zone: only for operators; an administrator's home region counts")
	default:
		to.home, err = ex.HomeOf(ctx, to.User)
	}
	if err != nil {
		return nil, err
	}

	x = &export{Exporter: ex, to: to}
	x.manifest = archive.Manifest{Created: ex.sources.Now().UTC().Truncate(time.Second), Region: ex.RegionName}
	if req.User != "" {
		err = x.planUser(ctx, req.User)
	} else {
		err = x.planRoom(ctx, req.Room)
	}
	if err != nil {
		return nil, err
	}
	return x, nil
}

func (x *export) planUser(ctx context.Context, user string) error {
	if err := x.readAccount(ctx, user); err != nil {
		return err
	}
	x.manifest.User, x.fileName = user, archive.FileName(user, x.manifest.Created)
	if x.to.IsAdministrator { // whether there are any or not, which is private too
		x.manifest.LeaveOutf("Direct messages, and private rooms that %s isn't a member of, are left out, "+
			"because administrators can't read them. The user or an operator can export them.", x.to.User)
	}

	found, _ := x.findReplicas(ctx, replicasRequest{Authors: x.authors})
	for _, replicas := range found {
		if !x.to.mayRead(replicas) {
			if best := replicas[0]; best.IsOpen && !best.IsCurrent {
				x.manifest.LeaveOutf("Rooms that no longer have members are left out. An operator can export them.")
			}
			continue
		}
		if refusal := x.checkZone(replicas[0].zone()); refusal != nil {
			x.manifest.LeaveOutf("%s", refusal)
			continue
		}
		x.conversations = append(x.conversations, replicas)
	}
	return nil
}

func (x *export) planRoom(ctx context.Context, room string) error {
	conv, err := hosting.ParseRoom(room)
	if err != nil {
		return err
	}

	found, unreachable := x.findReplicas(ctx, replicasRequest{Room: conv.String()})
	switch {
	case len(found) == 0 && len(unreachable) > 0:
		return hosting.RoomUnreachable(unreachable[0])
	case len(found) == 0:
		return hosting.NoRoom(x.RegionName)
	case !x.to.mayRead(found[0]):
		return coded.Errorf(coded.Forbidden,
			"Administrators can export only public rooms and rooms that they're a member of. Ask an operator.")
	}

	best := found[0][0]
	x.conversations, x.manifest.Room = found, best.ID
	x.fileName = archive.FileName(best.Title(), x.manifest.Created)
	return x.checkZone(best.zone())
}

// findReplicas returns the replicas of each conversation, by title, and the regions that didn't respond.
func (x *export) findReplicas(ctx context.Context, req replicasRequest) (found [][]replica, unreachable []string) {
	req.Recipient = x.to.User
	byID := make(map[string][]replica)
	for _, a := range replicasCall.Everywhere(ctx, x.Exporter, req) {
		if a.Err != nil {
			unreachable = append(unreachable, a.From)
			x.manifest.Missf("%s didn't respond, so whatever only that region has is missing.", a.From)
		} else {
			x.reachable = append(x.reachable, a.From)
		}
		if a.Value.HasPinned && req.Room == "" {
			x.manifest.LeaveOutf("Rooms that are pinned to a zone outside %s are left out. To get them, "+
				"export through %s.", x.RegionName, a.From)
		}
		for _, r := range a.Value.Replicas {
			r.region = a.From
			byID[r.ID] = append(byID[r.ID], r)
		}
	}

	maps.DeleteFunc(byID, func(_ string, replicas []replica) bool {
		return slices.ContainsFunc(replicas, func(r replica) bool { return r.IsDeleted })
	})

	for _, replicas := range byID {
		slices.SortStableFunc(replicas, func(a, b replica) int { return x.rank(a) - x.rank(b) })
		found = append(found, replicas)
	}
	slices.SortFunc(found, func(a, b []replica) int {
		return cmp.Or(strings.Compare(a[0].Title(), b[0].Title()), strings.Compare(a[0].ID, b[0].ID))
	})
	return found, unreachable
}

// rank is lowest for the replica that is best to read.
func (x *export) rank(r replica) int {
	switch {
	case !r.IsCurrent:
		return 3
	case r.IsKept:
		return 2
	case r.region != x.RegionName:
		return 1
	}
	return 0
}

// mayRead reports whether the recipient may have a conversation. For an administrator, all current replicas must
// agree: one that lags or has no members may not know that the room has become private.
func (to Recipient) mayRead(replicas []replica) bool {
	refuses := func(r replica) bool { return r.IsCurrent && !r.IsOpen }
	return !to.IsAdministrator ||
		(replicas[0].Kind == event.ConvRoom && replicas[0].IsCurrent && !slices.ContainsFunc(replicas, refuses))
}

// checkZone refuses a pinned room whose zone the recipient is not in.
func (x *export) checkZone(zone *logpb.Zone) error {
	switch {
	case x.to.User == "" && !x.to.place.MayHold(zone):
		return coded.Errorf(coded.Forbidden, "Rooms that are pinned to the %s zone are exported only if "+
			"--zone declares that the archive is stored within %s.",
			zone.GetName(), strings.Join(zone.GetRegions(), ", "))
	case x.to.User != "" && !x.Region.Zones.MayHold(x.to.home, zone):
		return coded.Errorf(coded.Forbidden,
			"Rooms that are pinned to the %s zone can't be exported by users of %s.", zone.GetName(), x.to.home)
	}
	return nil
}
