package drill

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// maxListed is the maximum number of violations of one kind in a report.
const maxListed = 10

// checkPromises checks the promises once all faults have ended. It adds what it finds to the violations.
func (c *conversation) checkPromises(ctx context.Context, w *world) {
	waitCtx, cancel := context.WithTimeout(ctx, w.patience)
	c.waitFor(waitCtx, func(m *message) bool {
		return m.isRefused || (m.isAnswered() && len(m.receivedBy) == len(c.users))
	})
	cancel()

	c.mu.Lock()
	missing := 0
	for _, m := range c.messages {
		for _, t := range c.users {
			if m.isAcknowledged() && !m.isReceivedBy(t) {
				missing++
				if missing <= maxListed {
					c.violations = append(c.violations, fmt.Sprintf("lost: %s did not receive message %d from %s",
						t.name, m.number, m.from.name))
				}
			}
		}
	}
	if missing > maxListed {
		c.violations = append(c.violations, fmt.Sprintf("lost: %d more", missing-maxListed))
	}
	c.mu.Unlock()

	c.checkHomes(ctx, w)
	c.checkBelongings(ctx, w)

	for i, room := range c.rooms {
		var first []string
		for _, r := range w.regions {
			history, err := w.history(ctx, r, c.users, room)
			if err != nil {
				c.addViolation("room %d cannot be read in %s: %v", i+1, r.name, err)
				continue
			}

			if first == nil {
				first = history
				c.checkHistory(i, room, history)
				continue
			}
			if at := firstDifference(first, history); at >= 0 {
				c.addViolation("%s and %s have different histories for room %d: at position %d, %s and %s",
					w.regions[0].name, r.name, i+1, at+1, entryAt(first, at), entryAt(history, at))
			}
		}
	}
}

// checkHistory checks that the history of a room has each acknowledged message once, and each sender's messages in
// order.
func (c *conversation) checkHistory(number int, room event.Conv, history []string) {
	c.mu.Lock()
	defer c.mu.Unlock()

	at := make(map[string]int, len(history))
	for i, entry := range history {
		if _, twice := at[entry]; twice {
			c.violations = append(c.violations, fmt.Sprintf(
				"duplicated: the history of room %d contains message %s twice", number+1, entry))
		}
		at[entry] = i
	}

	last := make(map[*user]int)
	missing := 0
	for _, m := range c.messages {
		if m.conv != room || !m.isAcknowledged() {
			continue
		}

		i, found := at[m.from.name+" "+strconv.Itoa(m.number)]
		if !found {
			missing++
			continue
		}

		if before, ok := last[m.from]; ok && i < before {
			c.violations = append(c.violations, fmt.Sprintf(
				"out of order: the history of room %d has message %d from %s before an earlier one",
				number+1, m.number, m.from.name))
		}
		last[m.from] = i
	}

	if missing > 0 {
		c.violations = append(c.violations, fmt.Sprintf(
			"lost: the history of room %d is missing %d acknowledged messages", number+1, missing))
	}
}

// history returns the messages of a room as a client in a region reads them: the sender and number of each.
func (w *world) history(ctx context.Context, r *region, users []*user, room event.Conv) ([]string, error) {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()

	local := users[slices.IndexFunc(users, func(t *user) bool { return t.region == r.name })]
	reader, err := w.connect(local.name, r.name, []*region{r}, false, client.Handlers{})
	if err != nil {
		return nil, err
	}
	defer reader.Close()

	var all []string
	for before := (event.ID{}); ; {
		page, err := readPage(ctx, reader, wire.History{Conv: room, Before: before})
		if err != nil {
			return nil, err
		}

		for _, e := range slices.Backward(page.Events) {
			if e.Kind == event.KindMessage {
				all = append(all, e.From+" "+e.Text)
			}
		}

		if !page.More || len(page.Events) == 0 {
			slices.Reverse(all)
			return all, nil
		}
		before = page.Events[0].ID()
	}
}

// firstDifference returns the first position at which two histories differ, or -1.
func firstDifference(a, b []string) int {
	for i := range max(len(a), len(b)) {
		if i >= len(a) || i >= len(b) || a[i] != b[i] {
			return i
		}
	}
	return -1
}

func entryAt(history []string, i int) string {
	if i < len(history) {
		return history[i]
	}
	return "nothing"
}
