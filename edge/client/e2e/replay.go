package e2e

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/parley-chat/parley/region/event"
)

// maxRemembered bounds Device.opened, which has the keys below.
const maxRemembered = 100_000

type (
	eventKey struct { // its value is the event's target
		conv event.Conv
		id   event.ID
	}
	editKey struct { // its value is the signed time of the message's latest edit
		conv event.Conv
		target
	}
)

// checkReplay notes a verified event. It fails for a later copy of a message, and for an outdated edit. For an earlier
// copy it returns the ID of the one that it replaces.
func (d *Device) checkReplay(e *event.Event, c *content) (replaces event.ID, err error) {
	copies, err := d.store.noteCopy(e, c.TS)
	if err != nil {
		return event.ID{}, err
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.opened.Add(eventKey{e.Conv, e.ID()}, target{e.From, e.Key})
	if len(copies) > 0 {
		first := slices.MinFunc(copies, event.Order)
		if !e.Place().Before(first.Place()) {
			return event.ID{}, fail(CodeReplay)
		}
		replaces = first.ID()
	}
	if key := (editKey{e.Conv, c.Target}); c.Kind == event.KindEdit {
		if c.TS < d.editedAtLocked(key) {
			return event.ID{}, fail(CodeReplay)
		}
		d.opened.Add(key, c.TS)
	}
	return replaces, nil
}

// noteCopy records where a message is in its conversation, and returns its copies with other IDs. They were all signed
// at the same time, so they are in the same file.
func (s store) noteCopy(e *event.Event, signedAt int64) (others []*event.Event, err error) {
	path := filepath.Join(s.dir, seenDir, strconv.FormatInt(signedAt/time.Hour.Milliseconds(), 10))
	f, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE|os.O_APPEND, 0o600) //nolint:gosec // in the store
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, f.Close()) }()
	text, err := io.ReadAll(f)
	if err != nil {
		return nil, err
	}
	prefix, isNoted := "\n"+fileName(e.Conv.String(), e.From, e.Key)+" ", false
	for _, rest := range strings.Split(string(text), prefix)[1:] {
		var c event.Event
		line, _, _ := strings.Cut(rest, "\n")
		if _, err := fmt.Sscan(line, &c.Origin, &c.Seq, &c.Stamp.Epoch, &c.Stamp.TS, &c.Stamp.N); err != nil {
			continue // cut off by a crash
		}
		if c.ID() == e.ID() {
			isNoted = true
		} else {
			others = append(others, &c)
		}
	}
	if !isNoted {
		_, err = fmt.Fprintf(f, "%s%s %d %d %d %d", prefix, e.Origin, e.Seq, e.Stamp.Epoch, e.Stamp.TS, e.Stamp.N)
	}
	return others, err
}

// referenced returns the message that e refers to, or zero if the device hasn't opened it lately.
func (d *Device) referenced(e *event.Event) target {
	d.mu.Lock()
	defer d.mu.Unlock()
	known, _ := d.opened.Get(eventKey{e.Conv, e.Ref})
	t, _ := known.(target)
	return t
}

func (d *Device) editedAtLocked(key editKey) int64 {
	known, _ := d.opened.Get(key)
	ts, _ := known.(int64)
	return ts
}

// nextEdit returns the time to sign in an edit. It is after the previous edit, even if that came from a faster clock.
func (d *Device) nextEdit(conv event.Conv, t target, now int64) int64 {
	d.mu.Lock()
	defer d.mu.Unlock()
	return max(now, d.editedAtLocked(editKey{conv, t})+1)
}
