package simulation

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// searchWord is in the text of every message.
const searchWord = "note"

// The name of a message or an edit says what it contains. Without one of these suffixes, it has only text.
const (
	withData = "+data"
	onlyData = "=data"
)

// dataPrefix begins all data. It is neither valid UTF-8 nor valid in a text column.
const dataPrefix = "\x00\xff"

// drawData renames some of the messages and edits, so that they have data. It has its own random source.
func (d *drawer) drawData(seed uint64) {
	d.rand = rand.New(rand.NewPCG(seed, 12)) //nolint:gosec // as in Draw
	suffixes := make(map[string]string)
	for _, step := range d.s.Steps {
		switch {
		case step.Verb == "forward": // which copies only text
			if suffixes[step.Args[0]] == onlyData {
				suffixes[step.Args[0]] = withData
			}
		case step.Verb == "edit" || slices.Contains(findVerb(step.Verb).args, argNewMessage):
			suffixes[step.Args[len(step.Args)-1]] = oneOf(d, "", "", "", "", "", withData, withData, onlyData)
		}
	}

	for i, step := range d.s.Steps {
		d.s.Steps[i].Args = slices.Clone(step.Args) // a retry shares them
		for j, name := range step.Args {
			d.s.Steps[i].Args[j] += suffixes[name]
		}
	}
}

// message returns a message whose name is the step's last argument.
func (c *call) message(conv string) wire.Send {
	name := c.arg(len(c.step.Args) - 1)
	c.content = fmt.Sprintf("%s %s in %s.", searchWord, name, conv)
	f := wire.Send{Key: name, Text: c.content}
	if c.faults.isNarrow { // so that a few messages fill the links
		f.Text += strings.Repeat(".", event.MaxText-len(f.Text))
	}

	switch {
	case strings.HasSuffix(name, withData):
		f.Data = []byte(dataPrefix + c.content)
	case strings.HasSuffix(name, onlyData):
		f.Data = []byte(dataPrefix + f.Text)
		f.Text = ""
	}
	return f
}

// describeContent returns an event's text and data.
func describeContent(e *event.Event) string {
	if len(e.Data) == 0 {
		return e.Text
	}
	return fmt.Sprintf("%s with the data %q", e.Text, e.Data)
}

// checkReceivedContent reports the posts that a client has received with other content than they were sent with.
func (r *run) checkReceivedContent() {
	for _, s := range r.sessions {
		for _, e := range s.Received() {
			p := r.posts[e.Key]
			if p == nil || !p.is(e) || !e.HasContent() {
				continue
			}

			r.noteIf(len(p.frame.Data) > 0, stakeData)
			if !p.matches(e) {
				r.report(s.violation(exactlyOnce, "altered delivery",
					"receives %q as %.80q", p.step, describeContent(e)))
			}
		}
	}
}

// observeEdited records what a list, such as a conversation's pins, shows of some messages. Each must have the content
// of its latest edit.
func (u reader) observeEdited(c summarized, list factKind, shown []*event.Event) {
	for _, e := range shown {
		i := slices.IndexFunc(c.events, func(x *event.Event) bool { return x.Conv == e.Conv && x.ID() == e.ID() })
		if i < 0 || e.Kind != event.KindMessage || !e.HasContent() {
			continue
		}

		f := fact{kind: "content in " + list, room: c.name, name: u.Name, item: e.Key}
		u.sees(f, describeContent(e))
		u.counts(f, describeContent(c.latestVersion(c.events[i])))
	}
}
