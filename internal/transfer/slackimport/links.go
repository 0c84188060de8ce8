package slackimport

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"net"
	"net/url"
	"regexp"
	"strconv"
	"strings"

	"github.com/parley-chat/parley/internal/text/markdown/slack"
	"github.com/parley-chat/parley/internal/util/coded"
)

// A link to a message needs the ID that the message gets when it is written. So a conversation pauses at a link to a
// message that is still to come, and the conversation with that message continues in its place. Links lead back in
// time, so two conversations never wait for each other.

// permalink matches Slack's link to a conversation, or to a message with a time in microseconds.
var permalink = regexp.MustCompile(
	`(?i)https://[a-z0-9.-]+\.slack\.com/archives/([\w-]+)(?:/p(\d+))?/?(?:\?[\w.=&%-]*\w)?`)

// errAbandoned ends the import of a paused conversation after another one has failed.
var errAbandoned = errors.New("the import has ended")

// prepareLinks notes where links may lead. Without the web client's address, they all stay as they are.
func (r *run) prepareLinks() {
	if u, err := url.Parse(r.target.PageURL); err != nil || u.Host == "" || net.ParseIP(u.Hostname()).IsUnspecified() {
		r.report.warnf("links to messages still lead to Slack, because the node doesn't tell its URL: " +
			"set edge.advertise")
		return
	}

	r.linkable, r.workspace.RoomURLs = make(map[string]*conversation), make(map[string]string)
	for _, c := range r.conversations {
		if r.whySkipped(c, r.membersOf(c)) != "" {
			continue
		}
		r.linkable[strings.ToLower(c.ID)] = c
		if c.kind == publicChannel {
			r.linkable[strings.ToLower(c.Name)] = c // as in links before 2017
			r.workspace.RoomURLs[c.ID] = r.urlOf(c.roomID("", 0))
		}
	}
}

// urlOf returns the address of a conversation in the web client.
func (r *run) urlOf(conv fmt.Stringer) string {
	return strings.TrimSuffix(r.target.PageURL, "/") + "/#conv=" + conv.String()
}

// importConversations imports all conversations, in their order unless links need another one first.
func (r *run) importConversations(ctx context.Context) (err error) {
	resume := make(map[*conversation]func() (*conversation, bool))
	for _, first := range r.conversations {
		for c := first; !first.isImported; {
			if resume[c] == nil {
				next, stop := iter.Pull(r.stretchesOf(ctx, c, &err))
				defer stop()
				resume[c] = next
			}

			awaited, isPaused := resume[c]()
			if err != nil {
				return fmt.Errorf("%s: %w", r.labelOf(c), err)
			}
			c.isImported, c = !isPaused, awaited
			if !isPaused {
				c = first
			}
		}
	}

	return nil
}

// stretchesOf imports a conversation, and yields each one that it has to wait for. It sets *failure after an error.
func (r *run) stretchesOf(ctx context.Context, c *conversation, failure *error) iter.Seq[*conversation] {
	return func(yield func(*conversation) bool) {
		c.pause = yield
		if err := r.importConversation(ctx, c); err != nil && !errors.Is(err, errAbandoned) {
			*failure = err
		}
	}
}

// convert converts the content of a message, with links to this service in place of those to imported history.
func (w *writer) convert(ctx context.Context, m *slackMessage, x slack.Exported) (_ []slack.Message, err error) {
	x.Relink = func(markdown string) string {
		if !strings.Contains(markdown, "/archives/") {
			return markdown
		}
		return permalink.ReplaceAllStringFunc(markdown, func(link string) string {
			if err == nil {
				link, err = w.relink(ctx, m, link)
			}
			return link
		})
	}
	texts := w.workspace.Convert(x)
	return texts, err
}

// relink returns the address here of a permalink in a message, or the permalink if its target isn't imported.
func (w *writer) relink(ctx context.Context, m *slackMessage, link string) (string, error) {
	parts := permalink.FindStringSubmatch(link)
	c := w.linkable[strings.ToLower(parts[1])]
	if c != nil && parts[2] == "" && w.workspace.RoomURLs[c.ID] != "" {
		return w.workspace.RoomURLs[c.ID], nil
	}

	micros, _ := strconv.ParseInt(parts[2], 10, 64)
	ts := timestamp(micros)
	if c == nil || ts < c.first || ts >= m.TS { // only an edit can link to a later message
		return link, nil
	}

	if err := w.await(ctx, m, c, ts); err != nil || w.DryRun {
		return link, err
	}

	for conv, region := range c.rooms {
		found, err := w.api.FindMessage(ctx, region, conv, c.keyOf(ts), ts.millis())
		if code := coded.CodeOf(err); err != nil && code != coded.Unsupported && code != coded.NotFound {
			return link, err
		}
		if found.Thread != "" {
			return w.urlOf(conv) + "&message=" + found.Message + "&thread=" + found.Thread, nil
		} else if found.Message != "" {
			return w.urlOf(conv) + "&message=" + found.Message, nil
		}
	}

	return link, nil
}

// await pauses before a message until a conversation has been written up to an earlier time.
func (w *writer) await(ctx context.Context, m *slackMessage, c *conversation, ts timestamp) error {
	if w.events > 0 {
		if err := w.flush(ctx); err != nil {
			return err
		}
	}
	for w.c.waitsAt = m.TS; !c.isImported && c.waitsAt <= ts; {
		if !w.c.pause(c) {
			return errAbandoned
		}
	}
	return nil
}
