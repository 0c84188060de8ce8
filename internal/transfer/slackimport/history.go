package slackimport

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/parley-chat/parley/internal/text/markdown/emoji"
	"github.com/parley-chat/parley/internal/text/markdown/slack"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

const (
	// A command has about this many events and bytes. The messages of people who are chatting wait while it is applied.
	batchEvents, batchBytes = 200, 128 << 10
	// maxBatchAge keeps an interruption from wasting more uploads.
	maxBatchAge = 10 * time.Second
	// maxAttempts bounds how often a conversation's destination may change during its import.
	maxAttempts = 3
)

// importConversation imports what is left of a conversation. If somebody begins to use the destination meanwhile, the
// rest goes to the next one.
func (r *run) importConversation(ctx context.Context, c *conversation) error {
	members := r.membersOf(c)
	defer r.setDone(c, c.messages)
	if why := r.whySkipped(c, members); why != "" {
		r.report.skip(why, r.labelOf(c))
		return nil
	}
	for series := (destination{isPublic: c.kind == publicChannel}); ; {
		d, err := r.importSeries(ctx, c, members, series)
		if err != nil || d == nil || d.first <= c.keyOf(c.first) {
			return err
		}
		series = destination{isPublic: d.isPublic, before: d.first}
	}
}

// importSeries returns the last destination of a series, or nil if the conversation is skipped.
func (r *run) importSeries(
	ctx context.Context, c *conversation, members []*person, series destination,
) (d *destination, err error) {
	done := c.done
	for range maxAttempts {
		d, err = r.findDestination(ctx, c, members, series)
		if d == nil {
			if err == nil {
				r.report.skip(deletedHere, r.labelOf(c))
			}
			return nil, err
		}

		r.setDone(c, done)
		err = r.newWriter(c, d, members).writeAll(ctx)
		switch coded.CodeOf(err) {
		case coded.Conflict, coded.NotFound:
		case coded.Forbidden:
			r.report.skip(blocked, r.labelOf(c))
			return nil, nil
		default:
			return d, err
		}
	}
	return nil, err
}

// setDone records how many of a conversation's messages are done.
func (r *run) setDone(c *conversation, n int) { r.done, c.done = r.done-c.done+n, n }

// writer writes the messages of a conversation to a destination.
type writer struct {
	*run

	c       *conversation
	to      *destination
	members []*person
	line    ConversationLine
	pins    map[timestamp]string // by whom
	roots   map[timestamp]root   // by Slack's ID of the thread
	last    timestamp

	batch         *logpb.Import
	events, bytes int
	batchBegan    time.Time
	pending       Counts // of the batch
	hasFlushed    bool
}

// root is the first message of a thread here.
type root struct {
	author *person
	ts     timestamp
}

func (r *run) newWriter(c *conversation, d *destination, members []*person) *writer {
	w := &writer{run: r, c: c, to: d, members: members, batch: r.header(c, d), batchBegan: time.Now()}
	w.line = ConversationLine{Name: r.labelOf(c), Kind: string(c.kind), Members: len(members)}
	if name := w.batch.GetName(); name != "" && name != w.line.Name {
		w.line.Room = name
	}
	w.pins, w.roots = make(map[timestamp]string), make(map[timestamp]root)
	for _, pin := range c.Pins {
		w.pins[pin.Message] = pin.User
	}
	return w
}

func (w *writer) writeAll(ctx context.Context) error {
	defer func() {
		if w.to.before == "" || w.line.Messages+w.line.Before > 0 {
			w.report.Conversations = append(w.report.Conversations, w.line)
		}
	}()

	err := w.c.eachMessage(func(m *slackMessage) error {
		if !w.covers(m) {
			return ctx.Err()
		}

		w.setDone(w.c, w.c.done+1)
		if w.done%runLength == 0 {
			w.progress(w.line.Name)
		}

		if err := w.add(ctx, m); err != nil {
			return err
		}

		if w.events < batchEvents && w.bytes < batchBytes && (w.events == 0 || time.Since(w.batchBegan) < maxBatchAge) {
			return ctx.Err()
		}
		return w.flush(ctx)
	})
	if err != nil {
		return err
	}

	isChannel := w.c.kind == publicChannel || w.c.kind == privateChannel
	if isNeeded := w.to.exists || w.hasFlushed || w.events > 0 || (isChannel && !w.to.isSeparate); !isNeeded {
		w.line.Room = ""
		return nil
	}

	w.batch.End = w.ending(w.c, w.to)
	return w.flush(ctx)
}

// covers reports whether a message belongs to the destination's series. The first series reports those without a time.
func (w *writer) covers(m *slackMessage) bool {
	if (w.to.first == "" && w.to.before == "") || m.TS < w.c.first {
		return w.to.before == ""
	}
	key := w.c.keyOf(m.TS)
	return key >= w.to.first && (w.to.before == "" || key < w.to.before)
}

// flush writes the batch, and starts the next one.
func (w *writer) flush(ctx context.Context) error {
	if !w.hasFlushed {
		w.c.rooms[w.to.id] = w.to.region
		if w.batch.GetPublic() {
			w.target.PublicRooms[w.to.id.String()] = w.batch.GetName()
		}
		addMembers(w.batch, w.c, w.members, w.to.region)
		if first := w.batch.GetMessages(); w.to.after != "" && len(first) > 0 { // a separate room begins here
			w.batch.Created = first[0].GetMessage().GetTs()
		}
	}

	if !w.DryRun {
		if err := w.api.Write(ctx, w.to.region, w.batch); err != nil {
			return err
		}
	}

	w.line.Messages += w.pending.Messages
	w.report.Imported.add(w.pending)
	w.batch.Members, w.batch.FormerMembers, w.batch.Messages = nil, nil, nil
	w.events, w.bytes, w.batchBegan, w.pending, w.hasFlushed = 0, 0, time.Now(), Counts{}, true
	w.progress(w.line.Name)
	return nil
}

// add adds a message to the batch, unless it is skipped or was imported before.
func (w *writer) add(ctx context.Context, m *slackMessage) error {
	why := m.whySkipped(w.now)
	if why == "" && m.TS == w.last {
		why = repeated
	}
	if why != "" {
		w.report.skip(why, w.placeOf(m))
		return nil
	}

	w.last = m.TS
	author := w.roster.authorOf(&m.envelope)
	if author.isErased {
		w.report.skip(erasedAuthor, w.placeOf(m))
		return nil
	}

	content := exported(m, author)
	if key := w.c.keyOf(m.TS); key <= w.to.after {
		w.line.Before++
		mayBeRoot := w.to.ownFirst != "" && key >= w.to.ownFirst && (m.isReply() || w.c.threads[m.TS])
		if mayBeRoot && len(m.files())+len(w.workspace.Convert(content)) > 0 {
			w.threadOf(m, author)
		}
		return nil
	}

	files, err := w.uploadFiles(ctx, m, author, &content)
	if err != nil {
		return err
	}

	texts, err := w.convert(ctx, m, content)
	if err != nil {
		return err
	}
	if len(texts)+len(files) == 0 {
		w.report.skip(noContent, w.placeOf(m))
		return nil
	}

	w.addParts(m, author, texts, slices.Collect(slices.Chunk(files, event.MaxFiles)))
	return nil
}

// exported returns the content of a message. What a person has typed is in both its text and its rich text blocks, and
// only the blocks say for certain what is markup. Their other blocks, such as calls, have less than the text.
func exported(m *slackMessage, author *person) slack.Exported {
	x := slack.Exported{Text: m.Text, Attachments: m.Attachments, IsByBot: author.standing == bot}
	if m.Text == "" || m.BotID != "" || x.IsByBot || bytes.Contains(m.Blocks, []byte(`"rich_text"`)) {
		x.Blocks = m.Blocks
	}
	if m.Subtype == "file_share" && m.File != nil { // its text only says that the file was shared
		x.Text = m.File.InitialComment.Text
	}
	return x
}

// uploadFiles returns the files of a message, and adds a note to its content for each that is left out.
func (w *writer) uploadFiles(
	ctx context.Context, m *slackMessage, author *person, content *slack.Exported,
) (files []event.File, _ error) {
	for _, f := range m.files() {
		file, err := w.files.upload(ctx, w.api, w.to.region, author.user, f)
		if _, isStored := w.files.stored[f.ID]; err == nil && w.DryRun && w.c.isDenied && !isStored {
			err = signInPage
		}

		var why reason
		switch {
		case errors.As(err, &why) && why.isAvoidable() && !w.SkipsFiles && !w.DryRun:
			return nil, fmt.Errorf("stopped rather than skip %q, one of the %w. %s", f.label(), why, skipHint)
		case why != "":
			w.report.skip(why, f.label()+" in "+w.line.Name)
			content.Notes = append(content.Notes, f.note())
		case err != nil:
			return nil, fmt.Errorf("file %s: %w", f.label(), err)
		default:
			files = append(files, file)
			w.pending.Files, w.pending.FileBytes = w.pending.Files+1, w.pending.FileBytes+file.Size
		}

		w.progress(w.line.Name)
	}
	return files, nil
}

// threadOf returns the message that a message replies to, if any. If a thread's first message is missing, its first
// reply takes that place.
func (w *writer) threadOf(m *slackMessage, author *person) (_ root, isReply bool) {
	thread := m.TS
	if m.isReply() {
		thread = m.ThreadTS
	}
	first, isKnown := w.roots[thread]
	if !isKnown && w.c.threads[thread] {
		w.roots[thread] = root{author, m.TS}
	}
	return first, isKnown
}

// addParts adds a message to the batch. It takes several if it is too long or has too many files. The first one gets
// the reactions, the pin and the replies.
func (w *writer) addParts(m *slackMessage, author *person, texts []slack.Message, files [][]event.File) {
	first, isReply := w.threadOf(m, author)
	for i := range max(len(texts), len(files)) {
		x := &logpb.Event{From: author.user, Key: w.c.keyOf(m.TS), Ts: m.TS.millis()}
		x.InThread = isReply && m.Subtype != "thread_broadcast" && m.Subtype != "reply_broadcast"
		if i < len(texts) {
			x.Text, x.Data, x.Mentions = texts[i].Text, texts[i].Data, texts[i].Mentions
		}
		if i < len(files) {
			x.Files = logpb.FromFiles(files[i])
		}

		part := &logpb.ImportedMessage{Message: x, Edited: m.Edited != nil}
		if isReply {
			part.RootFrom, part.RootKey = first.author.user, w.c.keyOf(first.ts)
		}
		if i == 0 {
			part.Reactions, part.PinnedBy = w.reactionsTo(m), w.pinnedBy(m)
		} else {
			x.Key += fmt.Sprintf("+%d", i)
		}

		w.batch.Messages = append(w.batch.Messages, part)
		w.events, w.bytes = w.events+1+len(part.GetReactions()), w.bytes+part.SizeVT()
	}

	w.pending.Messages++
}

// reactionsTo returns the reactions to a message. A custom emoji keeps its code, such as ":shipit:".
func (w *writer) reactionsTo(m *slackMessage) (reactions []*logpb.Event) {
	const maxName = 100
	for _, x := range m.Reactions {
		text := emoji.Expand(":"+cleanName(x.Name, maxName)+":", func(code string) string { return code })
		for _, id := range x.Users {
			if p := w.roster.byID[id]; p != nil && !p.isErased && x.Name != "" {
				reactions = append(reactions, &logpb.Event{From: p.user, Text: text})
			}
		}
	}
	w.pending.Reactions += len(reactions)
	return reactions
}

// pinnedBy returns who has pinned a message, or "".
func (w *writer) pinnedBy(m *slackMessage) string {
	by, isPinned := w.pins[m.TS]
	if !isPinned && !slices.Contains(m.PinnedTo, w.c.ID) {
		return ""
	}
	w.pending.Pins++
	if p := w.roster.byID[cmp.Or(by, m.PinnedInfo.By)]; p != nil {
		return p.user
	}
	return w.members[0].user
}

// placeOf says where a message is in the export.
func (w *writer) placeOf(m *slackMessage) string {
	if m.TS == 0 {
		return w.line.Name
	}
	return w.line.Name + ", " + time.UnixMicro(int64(m.TS)).UTC().Format(time.DateOnly)
}
