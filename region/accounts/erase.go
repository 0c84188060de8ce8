package accounts

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/parley-chat/parley/internal/util/fanout"
	"github.com/parley-chat/parley/internal/util/knob"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/history"
	"github.com/parley-chat/parley/region/peers"
	"github.com/parley-chat/parley/region/querypb"
	"github.com/parley-chat/parley/region/regioncall"
	"github.com/parley-chat/parley/region/shard"
)

// The regions erase a user one after the other, and each erases all that it still has. So no region depends on another
// one that is down. A region first reads the logs of the others, so that it does not delete again what they have
// deleted.

const (
	// eraseCatchUpTimeout is how long a region reads the logs of the others before it erases anyway.
	eraseCatchUpTimeout = 10 * time.Second
	// erasePageEvents and erasePageBytes bound the events that are read and erased at once.
	erasePageEvents, erasePageBytes = 500, 1 << 20
)

// Uploads has the files that users have uploaded to a region.
type Uploads interface {
	// EraseUploads removes the uploads of a user, finished or not, and the files of theirs that the region keeps.
	EraseUploads(ctx context.Context, user string) error
}

// Eraser erases the content of users.
type Eraser struct {
	regioncall.Caller

	name      string // of this region
	shards    shard.Set
	peers     *peers.Peers
	accounts  *Accounts
	directory *Directory
	history   *history.History
	uploads   Uploads // nil without file storage
}

// SetUploads sets where Erase removes a user's uploads from. It must be called before the first Erase.
func (er *Eraser) SetUploads(u Uploads) { er.uploads = u }

// Erase deletes the content of a user and of their bots in all regions: messages, those that others have forwarded from
// them, topics, unsent uploads, profiles, credentials and settings for notifications. If onlyCount is true, it only
// counts the messages. Erased events keep their IDs and places. Erase continues after a failure, and may be called
// again: it does not count messages that are already deleted.
func (er *Eraser) Erase(ctx context.Context, user string, onlyCount bool) (events int, err error) {
	events, failures := er.eraseInEachRegion(ctx, user, onlyCount)
	errs := []error{failures[er.name]}
	for _, name := range slices.Sorted(maps.Keys(failures)) {
		if name != er.name {
			errs = append(errs, IncompleteErasure(name, failures[name]))
		}
	}
	return events, errors.Join(errs...)
}

// eraseInEachRegion is Erase with the first error of each region that has one.
func (er *Eraser) eraseInEachRegion(
	ctx context.Context, user string, onlyCount bool,
) (events int, failures map[string]error) {
	failures = make(map[string]error)
	note := func(region string, err error) {
		if err != nil && failures[region] == nil {
			failures[region] = err
		}
	}

	others := er.peers.Names()
	for accounts := []string{user}; len(accounts) > 0; accounts = accounts[1:] {
		n, err := er.EraseLocal(ctx, accounts[0], onlyCount)
		bots, botsErr := er.accounts.Bots(ctx, accounts[0])
		events += n
		note(er.name, cmp.Or(err, botsErr))
		for _, bot := range bots {
			accounts = append(accounts, bot.GetUser())
		}

		for _, name := range others {
			reply, err := eraseCall.Ask(ctx, er, name, &querypb.EraseRequest{User: accounts[0], OnlyCount: onlyCount})
			events += int(reply.GetEvents())
			note(name, cmp.Or(err, botsErr))
		}
	}

	if _, err := er.peers.Refresh(ctx); err != nil { // last, because the others have just reported their links
		note(er.name, IncompleteErasure(er.name, err))
	}
	for _, name := range er.peers.Unlinked() {
		note(name, er.peers.NoLinkError(name))
	}
	return events, failures
}

// IncompleteErasure returns the error for a region that may still have a user's content. history.Erasures recognizes
// its text in the audit log.
func IncompleteErasure(region string, reason error) error {
	return fmt.Errorf("the erasure in %s is incomplete: %w", region, reason)
}

var eraseCall = regioncall.Declare("/parley.link.v1.Region/Erase", (*Eraser).serveErase,
	regioncall.Policy{Timeout: regioncall.Lengthy, Callers: regioncall.AnyRegion, Unreachable: regioncall.Fails})

// serveErase is EraseLocal for another region.
func (er *Eraser) serveErase(ctx context.Context, q *querypb.EraseRequest) (*querypb.EraseReply, error) {
	events, err := er.EraseLocal(ctx, q.GetUser(), q.GetOnlyCount())
	return &querypb.EraseReply{Events: uint64(events)}, err
}

// EraseLocal is Erase for one account and for what this region has. With onlyCount, only one region counts each
// message.
func (er *Eraser) EraseLocal(ctx context.Context, user string, onlyCount bool) (events int, err error) {
	if err := event.CheckUser(user); err != nil {
		return 0, err
	}

	x := &erasure{Eraser: er, user: user, onlyCount: onlyCount}
	if !onlyCount {
		er.catchUp(ctx)
		x.eraseRecords(ctx)
	}
	for _, sh := range er.shards {
		x.eraseIn(ctx, sh)
	}
	if !onlyCount {
		x.eraseUploads(ctx)
	}
	return x.events, x.err
}

// eraseRecords erases what the user's own shard has about them.
func (x *erasure) eraseRecords(ctx context.Context) {
	x.note(errors.Join(x.directory.eraseProfile(ctx, x.user), x.accounts.eraseNotifications(ctx, x.user)))
	x.note(eraseLogin(ctx, x.shards.OfUser(x.user), x.user))
	x.note(x.accounts.eraseSeen(ctx, x.user))
	x.note(x.EraseSignedRecords(ctx, x.user))
}

// eraseIn erases the user's content in the conversations of a shard.
func (x *erasure) eraseIn(ctx context.Context, sh shard.Shard) {
	x.note(x.eraseJoined(ctx, sh))
	x.note(x.eraseForwarded(ctx, sh))
	if x.onlyCount || x.isLimited {
		return
	}

	_, err := sh.Execute(ctx, &logpb.Command{EraseReportedTexts: x.user})
	x.note(err)
	x.note(eraseNotices(ctx, sh, x.user))
}

func (x *erasure) eraseUploads(ctx context.Context) {
	if x.uploads != nil {
		x.note(x.uploads.EraseUploads(ctx, x.user))
	}
}

// catchUp waits until this region has read the logs of all regions that answer, for eraseCatchUpTimeout at most.
func (er *Eraser) catchUp(ctx context.Context) {
	// After an error, a message is at worst deleted and counted twice.
	_ = fanout.Do(ctx, eraseCatchUpTimeout, er.peers.Names(), func(ctx context.Context, name string) error {
		if _, err := er.peers.LastRows(ctx, name); err != nil {
			return err
		}
		return er.peers.WaitReplicated(ctx, name)
	})
}

// erasure is one run of EraseLocal, or of a shard's part in a recorded erasure.
type erasure struct {
	*Eraser

	user      string
	onlyCount bool

	// record is nil in EraseLocal, which erases everything. The other fields are for covers.
	record    *logpb.Erasure
	origin    string // of the shard's log
	isLimited bool   // the user may have written since the erasure

	events int   // the messages found so far
	err    error // the first failure
}

// note records a failure, after which the erasure continues with what is left.
func (x *erasure) note(err error) { x.err = cmp.Or(x.err, err) }

// eraseJoined erases the user's content in the conversations of a shard that the user is or was in.
func (x *erasure) eraseJoined(ctx context.Context, sh shard.Shard) error {
	return sh.EachJoined(ctx, x.user, func(conv event.Conv) error {
		snapshot, err := sh.ConversationSnapshot(ctx, conv)
		if err == nil && snapshot != nil {
			x.eraseConversation(ctx, sh, snapshot)
		}
		return err
	})
}

// eraseConversation erases the user's content in one conversation. Of the members' home regions, the one whose name
// sorts first also reads the events below its history start, and counts for a dry run.
func (x *erasure) eraseConversation(ctx context.Context, sh shard.Shard, c *logpb.ConversationSnapshot) {
	var homes []string
	hasReplica := false
	for _, m := range c.GetMemberships() {
		if !m.GetLeft() && c.GetZone().Allows(m.GetMember().GetHome()) { // a home outside the zone has nothing to erase
			homes = append(homes, m.GetMember().GetHome())
			hasReplica = hasReplica || m.GetMember().GetHome() == x.name || m.GetNextHome() == x.name
		}
	}

	// A former replica does not know the current topic. The deletions of the other regions reach it.
	withTopics := !x.onlyCount && (hasReplica || len(homes) == 0)
	if withTopics {
		x.note(x.eraseCurrentTopic(ctx, sh, c))
	}

	readsAll := len(homes) == 0 || slices.Min(homes) == x.name
	if readsAll && x.history.CanReadElsewhere(c.GetZone()) {
		err := x.erasePages(ctx, sh, c, false, withTopics)
		x.note(err)
		if err == nil {
			return
		}
	}

	if !x.onlyCount {
		x.note(x.erasePages(ctx, sh, c, true, withTopics))
	}
}

// eraseCurrentTopic erases a room's topic if it names the user as its author. The pages lack it if its event is lost.
func (x *erasure) eraseCurrentTopic(ctx context.Context, sh shard.Shard, c *logpb.ConversationSnapshot) error {
	topic := c.GetTopic()
	if topic.GetAuthor() != x.user {
		return nil
	}

	e := &event.Event{Origin: topic.GetOrigin(), Seq: topic.GetSeq(), Stamp: logpb.ToStamp(topic.GetTs(), topic.GetN())}
	if err := x.checkReactivation(ctx); err != nil || !x.covers(e) {
		return err
	}

	erase := &logpb.EraseEvents{Conv: c.GetConv(), User: x.user}
	addTopic(erase, e)
	_, err := sh.Execute(ctx, &logpb.Command{EraseEvents: erase})
	return err
}

// erasePages reads a conversation, and deletes the user's events in it. localOnly is as in history.Query.
func (x *erasure) erasePages(
	ctx context.Context, sh shard.Shard, c *logpb.ConversationSnapshot, localOnly, withTopics bool,
) error {
	conv := event.Conv(c.GetConv())
	q := history.Query{
		Forward:   true,
		Limit:     knob.ErasedEvents.Or(erasePageEvents),
		Bytes:     erasePageBytes,
		LocalOnly: localOnly,
	}

	// Events whose content is missing are erased too, so that a newer dump can't bring it back.
	for page, err := range history.Pages(ctx, x.history.RawPage, conv, q) {
		if err != nil {
			return fmt.Errorf("read %s: %w", conv, err)
		}
		if err := x.checkReactivation(ctx); err != nil {
			return err
		}

		erase := &logpb.EraseEvents{Conv: conv[:], User: x.user}
		for _, e := range page.Events {
			switch {
			case e.From != x.user || e.ServerMade() || (!e.HasContent() && !e.Stored) || !x.covers(e):
			case !e.IsRoomChange():
				x.addMessage(erase, e)
			case e.Kind == event.KindTopic && withTopics:
				addTopic(erase, e)
			}
		}

		// Every command also erases the user's thread marks, so the last page gets a command even without events.
		if (len(erase.Events) == 0 && (page.More || x.isLimited)) || x.onlyCount {
			continue
		}
		if _, err := sh.Execute(ctx, &logpb.Command{EraseEvents: erase}); err != nil {
			return err
		}
	}

	return nil
}

// addMessage adds an event that the user has sent to a command.
func (x *erasure) addMessage(erase *logpb.EraseEvents, e *event.Event) {
	id := e.ID()
	if e.Kind == event.KindEdit {
		id = e.Ref // an edit is erased with its message, which may be empty or lost
	} else {
		x.events++
	}
	erase.Events = append(erase.Events, &logpb.Pos{Origin: id.Origin, Seq: id.Seq})
}

// addTopic adds a topic that the user has set to a command. The user's topics are added in their order.
func addTopic(erase *logpb.EraseEvents, e *event.Event) {
	erase.Events = append(erase.Events, &logpb.Pos{Origin: e.Origin, Seq: e.Seq})
	erase.Topic = &logpb.Topic{Ts: e.Stamp.Packed(), N: uint32(e.Stamp.N), Origin: e.Origin}
}

// eraseForwarded deletes the messages of a shard that others have forwarded from the user. For a dry run, the region of
// a message's sender counts it.
func (x *erasure) eraseForwarded(ctx context.Context, sh shard.Shard) error {
	for after := []byte(nil); ; {
		messages, next, err := sh.ForwardedMessages(ctx, x.user, after)
		if err == nil {
			err = x.checkReactivation(ctx)
		}
		if err != nil {
			return err
		}

		for _, e := range messages {
			if e.From == x.user || (x.onlyCount && event.RegionOf(e.Origin) != x.name) {
				continue // erasePages or another region handles this message
			}
			if !x.covers(e) {
				continue
			}
			x.events++
			if x.onlyCount {
				continue
			}

			erase := &logpb.EraseEvents{Conv: e.Conv[:], User: x.user, Events: logpb.FromIDs([]event.ID{e.ID()})}
			if _, err := sh.Execute(ctx, &logpb.Command{EraseEvents: erase}); err != nil {
				return err
			}
		}

		if next == nil {
			return nil
		}
		after = next
	}
}
