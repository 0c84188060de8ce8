package notify

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/history"
	"github.com/parley-chat/parley/region/homes"
)

const (
	// maxDigestChats and maxDigestLines bound a digest: its conversations, and the messages that it shows of each.
	maxDigestChats, maxDigestLines = 20, 5
	// maxDigestLine bounds a message in a digest, in bytes.
	maxDigestLine = 200
	// requestInterval is how often a digest is requested for a user, but at least twice within Mail.After. So the
	// notifications of messages since the last request have ended when the digest is due.
	requestInterval = time.Minute
)

// requestDigests records that digests are due later for the users whom the questions have found. The shard of each user
// stores that.
func (w *worker) requestDigests(ctx context.Context, questions []*question) error {
	if w.cfg.Mail == nil {
		return nil
	}

	now := time.Now()
	due := w.cfg.Now().Add(w.cfg.Mail.After).UnixMilli()
	requests := make([][]*logpb.Notice, len(w.region.Shards()))
	for _, q := range questions {
		for _, n := range q.found {
			user := n.settings.GetUser()
			if state.ConfirmedEmail(n.settings) == "" || now.Before(w.digestAskedUntil[user]) {
				continue
			}

			w.digestAskedUntil[user] = now.Add(min(requestInterval, w.cfg.Mail.After/2))
			shard := event.UserShard(user, len(requests))
			requests[shard] = append(requests[shard], &logpb.Notice{User: user, Due: due})
		}
	}

	for i, add := range requests {
		if len(add) == 0 {
			continue
		}
		if _, err := w.region.Shards()[i].Execute(ctx, &logpb.Command{Notices: &logpb.Notices{Add: add}}); err != nil {
			for _, n := range slices.Concat(requests[i:]...) { // so that a retry doesn't skip them
				delete(w.digestAskedUntil, n.GetUser())
			}
			return err
		}
	}

	if len(w.digestAskedUntil) > maxNotices {
		clear(w.digestAskedUntil)
	}
	return nil
}

// startDigest sends the digest of a user whose notice is due.
func (w *worker) startDigest(ctx context.Context, n *logpb.Notice, key readKey) {
	o := &outcome{sentTo: []readKey{key}}
	o.begin()
	if w.duties[n.GetHome()].Responsibility != homes.Responsible {
		w.end(o, &logpb.Notice{
			User:     n.GetUser(),
			Due:      n.GetDue(),
			Attempts: n.GetAttempts(),
			FirstDue: n.GetFirstDue(),
			Held:     true,
		}, nil)
		return
	}

	w.startFor(ctx, o, &logpb.Notice{
		User:     n.GetUser(),
		Attempts: n.GetAttempts(),
		FirstDue: cmp.Or(n.GetFirstDue(), n.GetDue()),
	}, func() {
		// Ends with its requests, which have a timeout.
		holder := w.shard.LimitHolder(ctx, n.GetUser())
		if w.sends.Acquire(ctx, holder) != nil {
			return
		}
		defer w.sends.Release(holder)

		next, mailed, err := w.sendDigest(ctx, n)
		if err != nil && ctx.Err() != nil {
			return // the next leader retries the digest
		}

		w.recordDigest(ctx, mailed)
		if errors.Is(err, errRefused) {
			w.log.Info("the mail server rejected a digest", "user", n.GetUser(), "err", err)
		} else if err != nil {
			w.log.Warn("cannot send a digest", "user", n.GetUser(), "attempt", n.GetAttempts()+1, "err", err)
			next = &logpb.Notice{
				User:     n.GetUser(),
				Attempts: n.GetAttempts() + 1,
				FirstDue: cmp.Or(n.GetFirstDue(), n.GetDue()),
			}
			next.Due = w.cfg.Now().Add(min(minRetry<<n.GetAttempts(), maxRetryAfter)).UnixMilli()
			if next.GetAttempts() >= maxAttempts {
				next = nil
			}
		}

		if next != nil {
			w.end(o, next, nil)
		} else {
			w.end(o, nil, n)
		}
	})
}

// recordDigest records which messages a digest included, in the shards of their conversations. The mail server has
// accepted the digest, so if a shard has no leader, only the write is retried, not the digest.
func (w *worker) recordDigest(ctx context.Context, mailed [][]*logpb.Notice) {
	record := func(ctx context.Context) (isComplete bool) {
		isComplete = true
		for i, notices := range mailed {
			if len(notices) == 0 {
				continue
			}
			_, err := w.region.Shards()[i].Execute(ctx, &logpb.Command{Notices: &logpb.Notices{Mailed: notices}})
			if refusal := (*coded.Error)(nil); err != nil && !errors.As(err, &refusal) {
				isComplete = false
				continue
			}
			mailed[i] = nil
		}
		return isComplete
	}

	stopCtx, cancel := withStopTime(ctx)
	defer cancel()
	if record(stopCtx) {
		return
	}

	w.log.Info("cannot record a sent digest: retrying")
	w.tasks.running.Go(func() { // ends with the leadership
		for delays := retry.New(100*time.Millisecond, 10*time.Second); delays.Wait(ctx) && !record(ctx); {
		}
	})
}

// sendDigest sends the digest of a user, if there are messages for it. It returns the notice for the next digest, or
// nil, and the notices that record this digest, by shard.
func (w *worker) sendDigest(
	ctx context.Context, n *logpb.Notice,
) (next *logpb.Notice, mailed [][]*logpb.Notice, err error) {
	user := n.GetUser()
	all, err := w.region.Accounts.Notifications(ctx, []string{user})
	x := all[user]
	if err != nil || w.cfg.Mail == nil || state.ConfirmedEmail(x) == "" {
		return nil, nil, err
	}

	now := w.cfg.Now()
	next = &logpb.Notice{User: user, Due: now.Add(w.cfg.Mail.After).UnixMilli()}
	if end := quietUntil(x.GetQuiet(), now); !end.IsZero() {
		next.Due = end.UnixMilli()
		return next, nil, nil
	}

	active, err := w.cfg.Active(ctx, []string{user})
	if err != nil {
		return nil, nil, err
	}
	d := digest{to: x.GetEmail(), user: user, due: cmp.Or(n.GetFirstDue(), n.GetDue())}
	mailed, err = w.fillDigest(ctx, &d, x)
	if err != nil || len(d.chats) == 0 {
		return nil, nil, err
	}
	if active[user] {
		return next, nil, nil
	}

	if d.unsubscribe, err = w.unsubscribeLink(ctx, x); err != nil {
		return nil, nil, err
	}

	sendCtx, cancel := withStopTime(ctx)
	defer cancel()
	err = w.cfg.Mail.sendDigest(sendCtx, d, w.cfg.URL)
	w.observe(byMail, err)
	if err != nil {
		return nil, nil, err
	}

	return next, mailed, nil
}

// fillDigest adds the unread messages of which the user was notified, and which were in no digest. It returns the
// notices that record this, by shard.
func (w *worker) fillDigest(
	ctx context.Context, d *digest, x *logpb.NotificationSettings,
) (mailed [][]*logpb.Notice, err error) {
	texts := &digestTexts{history: w.region.History}
	mailed = make([][]*logpb.Notice, len(w.region.Shards()))
	for i, shard := range w.region.Shards() {
		notices, err := shard.NoticesOf(ctx, d.user)
		if err != nil {
			return nil, err
		}

		for _, n := range notices {
			if len(n.GetConv()) == 0 || len(d.chats) == maxDigestChats {
				continue
			}

			conv := event.Conv(n.GetConv())
			chat, err := shard.View(ctx, conv, d.user)
			if err != nil {
				return nil, err
			}
			if chat == nil {
				continue
			}

			messages, err := w.unmailedMessages(ctx, chat, n, texts)
			if err != nil {
				return nil, err
			}
			threads, err := shard.ThreadMarks(ctx, conv, d.user, messages)
			if err != nil {
				return nil, err
			}
			wanted := &notification{settings: x, unread: unreadBy(x, chat, messages, chat.Read, threads)}
			if err := w.removeBlocked(ctx, wanted); err != nil {
				return nil, err
			}
			unread := wanted.unread
			if len(unread) == 0 {
				continue
			}

			if err := w.addToDigest(ctx, d, chat, unread[max(0, len(unread)-MaxCount):]); err != nil {
				return nil, err
			}
			mailed[i] = append(mailed[i], &logpb.Notice{
				User:   d.user,
				Conv:   conv[:],
				Mailed: logpb.FromCursor(chat.Head),
			})
		}
	}

	return mailed, nil
}

// unmailedMessages returns the latest messages that the user of a notice may not have read, and that were in no digest.
func (w *worker) unmailedMessages(
	ctx context.Context, chat *state.View, n *logpb.Notice, texts *digestTexts,
) ([]*event.Event, error) {
	now := w.cfg.Now()
	mailed := logpb.ToCursor(n.GetMailed())
	isLeftOut := func(e *event.Event) bool { return covers(mailed, e.ID()) || !isRecent(e, now) }

	messages, err := latestMessages(func(upto event.Cursor) ([]*event.Event, bool, error) {
		q := state.Query{Select: state.AllMessages, Upto: upto, Limit: MaxCount, Member: n.GetUser()}
		page, err := w.region.ShardOf(chat.ID).Page(ctx, chat.ID, q)
		return page.Events, page.More, err
	}, chat.Head, mailed, time.Time{})
	if err != nil {
		return nil, err
	}

	get := w.contentReader(ctx, chat.ID, n.GetUser(), texts)
	messages, err = get(unreadIDs(slices.DeleteFunc(messages, isLeftOut), chat.Read))
	if err != nil {
		return nil, err
	}
	messages, err = withLatest(standingMessages(messages), n, get)
	return slices.DeleteFunc(messages, isLeftOut), err
}

// contentReader is messageReader for any shard. It adds trimmed content, and leaves out a message whose edit is lost.
func (w *worker) contentReader(ctx context.Context, conv event.Conv, user string, texts *digestTexts) readMessages {
	return func(ids []event.ID) ([]*event.Event, error) {
		var stored []*event.Event
		for chunk := range slices.Chunk(ids, MaxCount/2) { // with their edits, they make a page
			events, err := w.region.ShardOf(conv).Messages(ctx, conv, chunk, user)
			if err != nil {
				return nil, err
			}
			stored = append(stored, events...)
		}

		events, err := texts.withContent(ctx, stored)
		if err != nil {
			return nil, err
		}

		isOutdated := make(map[event.ID]bool)
		for i, e := range stored {
			if e.Kind == event.KindEdit {
				isOutdated[e.Ref] = history.IsLost(events[i])
			}
		}
		return slices.DeleteFunc(events, func(e *event.Event) bool { return isOutdated[e.ID()] }), nil
	}
}

func (w *worker) addToDigest(ctx context.Context, d *digest, chat *state.View, unread []*event.Event) error {
	part := digestChat{count: len(unread)}
	d.unread += len(unread)
	defer func() { d.chats = append(d.chats, part) }()
	if w.hidesContentOf(chat.ID) {
		return nil
	}

	users := titleUsers(chat, d.user)
	for _, e := range unread {
		users = append(users, e.From)
	}
	names, err := w.namesOf(ctx, users)
	if err != nil {
		return err
	}

	for _, e := range unread[max(0, len(unread)-maxDigestLines):] {
		part.lines = append(part.lines, shorten(cmp.Or(names[e.From], e.From)+": "+oneLine(textOf(e)), maxDigestLine))
	}
	latest := unread[len(unread)-1].From
	part.title = cmp.Or(oneLine(titleOf(chat, d.user, names)), names[latest], latest)
	return nil
}
