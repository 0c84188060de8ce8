package history

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

// An erasure finds events through the commit logs. Before entry version 8, a database could have events that no log had
// any more, such as those of a lost region, and erasures missed them. Such events lose their content as they return to
// the log. Only the audit log says who was erased.

const (
	// eraseAction is the audit log's name for an erasure.
	eraseAction = "/erase"
	// auditPage is how many entries are read at a time.
	auditPage = 1000
)

// Erasures has the time of each erased user's latest erasure, in Unix milliseconds.
type Erasures map[string]int64

// Erasures returns the erasures that the audit log has.
func (h *History) Erasures(ctx context.Context) (Erasures, error) {
	all := make(Erasures)
	q := &logpb.ListQuery{Kind: logpb.ListQuery_AUDIT, Words: []string{eraseAction}, Limit: auditPage}
	for {
		page, err := h.shards[0].List(ctx, q)
		if err != nil {
			return nil, fmt.Errorf("read past erasures: %w", err)
		}

		for _, item := range page {
			user, err := h.erasedUser(ctx, item.GetAudit())
			if err != nil {
				return nil, err
			}
			if user != "" {
				all[user] = max(all[user], item.GetAudit().GetTime()/1000)
			}
			q.After = item.GetKey()
		}
		if len(page) < auditPage {
			return all, nil
		}
	}
}

// erasedUser returns the user whom an entry's command has erased, or "". A command that hasn't succeeded counts if the
// user is deactivated, which is the first thing that an erasure does.
func (h *History) erasedUser(ctx context.Context, x *logpb.AuditEntry) (string, error) {
	var request struct {
		User      string `json:"user"`
		OnlyCount bool   `json:"only_count"`
	}
	isErasure := x.GetAction() == eraseAction && json.Unmarshal([]byte(x.GetRequest()), &request) == nil
	if !isErasure || request.OnlyCount || event.CheckUser(request.User) != nil {
		return "", nil
	}
	if x.GetIsFinished() && x.GetError() == "" {
		return request.User, nil
	}

	account, err := h.shards.OfUser(request.User).Account(ctx, request.User)
	if err != nil || !state.IsDeactivated(account) {
		return "", err
	}
	return request.User, nil
}

// Apply returns an event without its content if an erasure would have deleted it, and otherwise the event itself.
func (x Erasures) Apply(e *event.Event) *event.Event {
	isPermanent := e.ServerMade() || (e.IsRoomChange() && e.Kind != event.KindTopic)
	if isPermanent || !e.HasContent() {
		return e
	}

	for _, user := range []string{e.From, state.BotCreator(e.From), e.Forwarded, state.BotCreator(e.Forwarded)} {
		if e.Stamp.TS < x[user] {
			return e.Emptied()
		}
	}
	return e
}
