package inventory

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/parley-chat/parley/region"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/replicas"
)

const (
	// maxEvents is how many events a region reads for one request, the newest of each conversation first.
	maxEvents = 1_000_000
	// pageSize and pageBytes bound one read of the log.
	pageSize, pageBytes = 1000, 4 << 20
	// explainTimeout is how long the other regions may take to say why a replica has to stay.
	explainTimeout = 5 * time.Second
)

// holdings is what a region's log contains about a subject.
type holdings struct {
	role          string // why the region stores the data, such as "home" or "standby for eu-west"; "" if it has none
	conversations int    // only set for a user
	events        int
	ownEvents     int // the events that this region accepted itself, and therefore exports
	files         map[string]struct{}
	view          *state.View // only set for a room

	kept      string    // until when or why a room's unneeded replica stays
	unneeded  int       // how many of a user's conversations are unneeded replicas with the user's events
	keptUntil time.Time // when the last of their grace periods ends; zero for never

	read        int // number of events read, by any author
	isTruncated bool
}

// holdingsOf reads what the log contains about a subject.
func holdingsOf(ctx context.Context, r *region.Region, subject Subject) (*holdings, error) {
	h := &holdings{files: make(map[string]struct{})}
	var err error
	if subject.User != "" {
		err = h.addUser(ctx, r, subject.User)
	} else {
		err = h.addRoom(ctx, r, subject.Room)
	}
	return h, err
}

func (h *holdings) addRoom(ctx context.Context, r *region.Region, conv event.Conv) (err error) {
	shard := r.ShardOf(conv)
	if h.view, err = shard.Conversation(ctx, conv); err != nil || h.view == nil {
		return err
	}
	snapshot, err := shard.ConversationSnapshot(ctx, conv)
	if err != nil {
		return err
	}

	var guestsFrom []string // the homes of members for whom this region has a replica too
	h.role = "former replica"
	for _, m := range snapshot.GetMemberships() {
		switch home := m.GetMember().GetHome(); {
		case m.GetLeft():
		case home == r.Name():
			h.role = "replica"
		case m.GetNextHome() == r.Name() && !slices.Contains(guestsFrom, home):
			guestsFrom = append(guestsFrom, home)
		}
	}
	if h.role != "replica" && len(guestsFrom) > 0 {
		h.role = guestRole(r, guestsFrom)
	}

	switch {
	case r.Replicas.IsOutsideZone(h.view):
		h.role = "copy outside its zone"
	case h.view.IsKept:
		h.role = "keeper of the empty room"
	}
	if r.Replicas.IsUnneeded(h.view) {
		ctx, cancel := context.WithTimeout(ctx, explainTimeout)
		defer cancel()
		h.kept = r.Replicas.Explain(ctx, h.view)
	}

	return h.addEvents(ctx, r, conv, "")
}

func (h *holdings) addUser(ctx context.Context, r *region.Region, user string) error {
	for _, shard := range r.Shards() {
		err := shard.EachJoined(ctx, user, func(conv event.Conv) error {
			h.conversations++
			return h.addEventsOf(ctx, r, conv, user)
		})
		if err != nil {
			return err
		}
	}

	u, err := r.UserShard(user).UserHome(ctx, user)
	if err != nil {
		return err
	}

	profiles, err := r.Directory.Profiles(ctx, []string{user})
	switch {
	case u.GetHome() == r.Name():
		h.role = "home"
	case u.GetNextHome() == r.Name():
		h.role = guestRole(r, []string{u.GetHome()})
	case h.conversations > 0:
		h.role = "replicas"
	case len(profiles) > 0:
		h.role = "profile"
	case u.GetHome() != "":
		h.role = "name and home region"
	}
	return err
}

// addEventsOf adds a user's events in a conversation, and notes whether the region is going to drop them.
func (h *holdings) addEventsOf(ctx context.Context, r *region.Region, conv event.Conv, user string) error {
	before := h.events
	if err := h.addEvents(ctx, r, conv, user); err != nil || h.events == before {
		return err
	}

	v, err := r.ShardOf(conv).Conversation(ctx, conv)
	if v == nil || !r.Replicas.IsUnneeded(v) {
		return err
	}

	h.unneeded++
	if until := r.Replicas.KeptUntil(v); until.After(h.keptUntil) {
		h.keptUntil = until
	}
	return nil
}

// guestRole says why a region has data of users whose homes are other regions.
func guestRole(r *region.Region, homes []string) string {
	var standbyFor []string
	for _, f := range r.Failovers.Decisions() {
		if slices.Contains(homes, f.GetRegion()) {
			standbyFor = append(standbyFor, f.GetRegion())
		}
	}

	if len(standbyFor) > 0 {
		return "standby for " + strings.Join(standbyFor, ", ")
	}
	return "moving from " + strings.Join(homes, ", ")
}

// addEvents adds a conversation's events from the log. Unless author is "", it adds only that author's events.
func (h *holdings) addEvents(ctx context.Context, r *region.Region, conv event.Conv, author string) error {
	for q := (state.Query{Limit: pageSize, Bytes: pageBytes}); ; {
		if h.read >= maxEvents {
			h.isTruncated = true
			return nil
		}

		page, err := r.ShardOf(conv).Page(ctx, conv, q)
		if err != nil {
			return err
		}

		h.read += len(page.Events)
		for _, e := range page.Events {
			if author != "" && e.From != author {
				continue
			}
			h.events++
			if event.RegionOf(e.Origin) == r.Name() {
				h.ownEvents++
			}
			for i := range e.Files {
				if len(h.files) <= maxFiles { // one more, so that Collect notices the limit
					h.files[e.Files[i].ID] = struct{}{}
				}
			}
		}

		if !page.More || len(page.Events) == 0 {
			return nil
		}
		q.Before = page.Events[0].Place()
	}
}

// String describes the holdings.
func (h *holdings) String() string {
	switch {
	case h.conversations > 0:
		return h.role + ": " + count(h.events, "event") + " in " + count(h.conversations, "conversation") +
			h.describeUnneeded()
	case h.kept != "":
		return h.role + ": " + count(h.events, "event") + ", " + h.kept
	case h.events > 0:
		return h.role + ": " + count(h.events, "event")
	case h.view != nil:
		return h.role + ": name and members"
	}
	return h.role
}

// describeUnneeded returns a clause about a user's unneeded replicas, or "" if there are none.
func (h *holdings) describeUnneeded() string {
	switch {
	case h.unneeded == 0:
		return ""
	case h.keptUntil.IsZero():
		return fmt.Sprintf(" (%d no longer needed, kept because drop_replicas_after is 0)", h.unneeded)
	}
	return fmt.Sprintf(" (%d no longer needed, kept until at least %s)",
		h.unneeded, h.keptUntil.UTC().Format(replicas.TimeFormat))
}
