package exporter

import (
	"bufio"
	"context"
	"errors"
	"io"
	"iter"
	"time"

	"github.com/parley-chat/parley/internal/transfer/archive"
	"github.com/parley-chat/parley/internal/util/progress"
	"github.com/parley-chat/parley/region/accounts"
	"github.com/parley-chat/parley/region/event"
)

const (
	// pageTimeout is how long a region may take for a page, which it may have to fetch from a third.
	pageTimeout = 20 * time.Second
	// bufferBytes is how much of an archive is sent at once, in bytes.
	bufferBytes = 64 << 10
)

// write writes the archive that was planned.
func (x *export) write(ctx context.Context, out io.Writer) error {
	buffered := bufio.NewWriterSize(out, bufferBytes)
	w := archive.NewWriter(buffered, x.manifest, x)
	if a := x.account; a != nil {
		a.Account.LastSeen = x.readLastSeen(ctx, &w.Omissions)
		if err := w.AddAccount(a.Account, a.Picture, a.PictureType); err != nil {
			return err
		}
	}

	for _, replicas := range x.conversations {
		c := replicas[0].Conversation
		if x.account != nil {
			x.account.addSettings(&c)
			c.FollowedThreads = x.readFollowedThreads(ctx, replicas, &w.Omissions)
		} else if err := x.addMembers(ctx, &c, replicas[0].region); err != nil {
			w.Missf("The list of members couldn't be read from %s.", replicas[0].region)
		}
		if err := w.AddConversation(ctx, c, x.events(ctx, replicas, &w.Omissions)); err != nil {
			return err
		}
	}

	if err := w.Close(); err != nil {
		return err
	}
	return buffered.Flush()
}

// addMembers adds the members of a room.
func (x *export) addMembers(ctx context.Context, c *archive.Conversation, from string) error {
	for after := ""; ; {
		call, cancel := progress.WithTimeout(ctx, pageTimeout)
		page, next, err := x.sources.Members(call, from, c.ID, after)
		cancel()
		c.Members, after = append(c.Members, page...), next
		if err != nil || after == "" {
			return err
		}
	}
}

// events returns the events that any replica of a conversation had when the export was planned. If a replica lags or
// fails, the next one continues. What remains unread is added to omissions.
func (x *export) events(ctx context.Context, replicas []replica, omissions *archive.Omissions) iter.Seq[archive.Event] {
	return func(yield func(archive.Event) bool) {
		var upto event.Cursor
		for _, r := range replicas {
			head, _ := event.ParseCursor(r.Head) // a region has printed it
			upto = upto.Max(head)
		}

		req, lost := eventsRequest{Conv: replicas[0].ID, Upto: upto.String(), Authors: x.authors}, 0
		isDone := func() bool {
			after, err := event.ParseCursor(req.After)
			return err == nil && after.Covers(upto)
		}

		for _, r := range replicas {
			for more := true; more && !isDone(); {
				page, err := x.readEvents(ctx, r.region, req)
				if err != nil {
					x.Logger.Info("an export cannot read a conversation", "conv", r.ID, "from", r.region, "err", err)
					break
				}

				for _, e := range page.Events {
					if !yield(e) {
						return
					}
				}
				more, req.After, lost = page.More && page.After != req.After, page.After, lost+page.Lost
			}
		}

		if title := replicas[0].Title(); !isDone() {
			omissions.Missf("Some messages in “%s” couldn't be read from any region.", title)
		} else if lost > 0 {
			omissions.LeaveOutf("Some messages in “%s” are lost: no region or database has them.", title)
		}
	}
}

func (x *export) readEvents(ctx context.Context, region string, req eventsRequest) (eventPage, error) {
	return eventsCall.In(ctx, x.Exporter, region, req)
}

// DisplayNames implements archive.Source.
func (x *export) DisplayNames(ctx context.Context, users []string) map[string]string {
	ctx, cancel := context.WithTimeout(ctx, usersTimeout)
	defer cancel()
	profiles, _ := x.Region.Directory.Profiles(ctx, users) // the pages have the usernames in any case
	names := make(map[string]string, len(profiles))
	for _, p := range profiles {
		names[p.GetUser()] = p.GetName()
	}
	delete(names, accounts.Team)
	return names
}

// OpenFile implements archive.Source. The file may come from any region.
func (x *export) OpenFile(ctx context.Context, id string) (io.ReadCloser, error) {
	if x.Files == nil {
		return nil, errors.New("this region has no file storage")
	}
	ctx, cancel := context.WithCancel(ctx)
	stall := time.AfterFunc(maxStall, cancel)
	defer stall.Stop()
	_, content, err := x.Files.Open(ctx, id)
	if err != nil {
		cancel()
		x.Logger.Info("an export cannot read a file", "file", id, "err", err)
		return nil, err
	}
	return &impatientReader{content, stall, cancel}, nil
}

// impatientReader gives up on a read after maxStall.
type impatientReader struct {
	content io.ReadCloser
	stall   *time.Timer // calls cancel
	cancel  func()      // ends the context of content
}

// Read implements io.Reader.
func (r *impatientReader) Read(p []byte) (int, error) {
	r.stall.Reset(maxStall)
	defer r.stall.Stop()
	return r.content.Read(p)
}

// Close implements io.Closer.
func (r *impatientReader) Close() error {
	defer r.cancel()
	return r.content.Close()
}
