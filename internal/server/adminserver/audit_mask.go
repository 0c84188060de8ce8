package adminserver

import (
	"context"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/google/uuid"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// Anybody can compute the ID of two users' direct conversation, so administrators must not find one in the audit log.
// The ID of a report begins with it too, but they can read reports anyway.

const (
	// maskedID replaces an ID. It shares no character with one, so a search that matches both forms tells nothing.
	maskedID = "***"
	// maskTimeout is how long the regions may take to confirm that an ID is a room's.
	maskTimeout = 3 * time.Second
)

var uuidPattern = regexp.MustCompile(`(?i)[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}`)

// maskDirectConversations masks each ID in audit entries that may be a direct conversation's, whether that exists or
// not. It returns the entries that still match the query. The rest of an entry stays, so that an administrator can't
// hide a command by adding such an ID to it.
func (b *Backend) maskDirectConversations(ctx context.Context, entries []*logpb.Listed, query string) []*logpb.Listed {
	ctx, cancel := context.WithTimeout(ctx, maskTimeout)
	defer cancel()

	mask := func(id string) string {
		conv, _ := event.ParseConv(strings.ToLower(id)) // it has matched the pattern
		plain, _ := conv.DirectPair()
		if conv.IsGroup() || (uuid.UUID(plain).Version() == 5 && b.checkIsRoom(ctx, conv) != nil) {
			return maskedID
		}
		return id
	}

	var masking sync.WaitGroup
	for _, item := range entries {
		masking.Go(func() {
			x := item.GetAudit()
			x.Request = uuidPattern.ReplaceAllStringFunc(x.GetRequest(), mask)
			x.Error = uuidPattern.ReplaceAllStringFunc(x.GetError(), mask)
		})
	}
	masking.Wait()

	words := strings.Fields(strings.ToLower(query))
	return slices.DeleteFunc(entries, func(item *logpb.Listed) bool {
		x := item.GetAudit()
		text := strings.ToLower(x.GetWho() + " " + x.GetAction() + " " + x.GetRequest())
		return slices.ContainsFunc(words, func(word string) bool { return !strings.Contains(text, word) })
	})
}
