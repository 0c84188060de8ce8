package adminserver

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/shard"
)

var auditRoute = route{admin.AuditPath, readAccess, noTarget, jsonHandler((*Backend).audit)}

const (
	// operatorAuditTimeout is how long an operator's command waits for the audit log. It must work without a leader.
	operatorAuditTimeout = time.Second
	// maxPendingAudits is how many entries wait for the commit log. Any more are only in the node's logging.
	maxPendingAudits = 1000
)

func (b *Backend) audit(ctx context.Context, req admin.PageRequest) (admin.AuditPage, error) {
	page := admin.AuditPage{Entries: []admin.AuditEntry{}}
	var found []*logpb.Listed
	for rest, hasMore := req, true; hasMore; {
		batch, err := listShards(ctx, b.Region.Shards(), logpb.ListQuery_AUDIT, rest)
		if errors.Is(err, shard.ErrLost) { // the other shards have only entries about void grants
			page.Unreachable = []string{b.RegionName}
			batch, err = listShards(ctx, b.Region.Shards()[:1], logpb.ListQuery_AUDIT, rest)
		}
		if err != nil {
			return page, err
		}

		hasMore = len(batch) > req.Size()
		if hasMore {
			rest.After = batch[len(batch)-1].GetKey()
		}
		if callerOf(ctx).isAdministrator {
			batch = b.maskDirectConversations(ctx, batch, req.Query)
		}

		found = append(found, batch...)
		hasMore = hasMore && len(found) <= req.Size() // a short page would reveal a masked match
	}

	found, page.Next = cutPage(found, req, (*logpb.Listed).GetKey)
	for _, item := range found {
		page.Entries = append(page.Entries, toAuditEntry(item.GetAudit()))
	}
	return page, nil
}

func toAuditEntry(x *logpb.AuditEntry) admin.AuditEntry {
	e := admin.AuditEntry{
		ID:      x.GetId(),
		Time:    time.UnixMicro(x.GetTime()).UTC(),
		Region:  x.GetRegion(),
		Node:    x.GetNode(),
		Who:     x.GetWho(),
		Role:    "operator",
		From:    x.GetFrom(),
		Action:  x.GetAction(),
		Request: x.GetRequest(),
		Outcome: "unknown",
		Error:   x.GetError(),
	}

	if x.GetIsAdministrator() {
		e.Role = "administrator"
	} else if e.Action == state.UndoAction && e.Who != "operator" {
		e.Role = "user"
	}

	if x.GetIsFinished() {
		e.Outcome = "ok"
	}
	if e.Error != "" {
		e.Outcome = "failed"
	}

	return e
}

// serveAudited serves a command between two writes to the audit log, so that even a crash leaves an entry. If the
// first one fails, an administrator's command does not run. An operator's does, because it may be the repair.
func (b *Backend) serveAudited(
	path string, run http.HandlerFunc, w http.ResponseWriter, r *http.Request, request []byte,
) {
	c, id, began := callerOf(r.Context()), rand.Text()[:16], b.Now()
	if c.isAdministrator && len(request) > maxAudited { // the entry might leave out what matters
		fail(w, r, coded.Errorf(coded.TooLarge, "body: want at most %d bytes", maxAudited))
		return
	}

	entry := func(isFinished bool, failure string) *logpb.AuditEntry {
		return &logpb.AuditEntry{
			Time:            began.UnixMicro(),
			Id:              id,
			Region:          b.RegionName,
			Node:            b.Node,
			Who:             auditText(c.name),
			IsAdministrator: c.isAdministrator,
			From:            r.RemoteAddr,
			Action:          path,
			Request:         auditText(string(request)),
			IsFinished:      isFinished,
			Error:           auditText(failure),
		}
	}

	timeout := operatorAuditTimeout
	if c.isAdministrator {
		timeout = otherRegionsTimeout
	}
	ctx := context.WithoutCancel(r.Context())
	err := b.writeAudit(ctx, entry(false, ""), timeout)
	if err != nil && c.isAdministrator {
		fail(w, r, fmt.Errorf("nothing was changed, because the audit log cannot be written: %w", err))
		return
	}

	response, failure := &auditedResponse{ResponseWriter: w, status: http.StatusOK}, incompleteResponse
	defer func() {
		finished := entry(true, failure)
		if err == nil {
			err = b.writeAudit(ctx, finished, timeout)
		}
		if err != nil {
			b.writeAuditLater(finished)
		}
	}()

	run(response, r)
	failure = response.failure()
}

// canonicalRequest rewrites an administrator's request so that the audit log reads as the command understands it:
// without padding, needless escapes, repeated fields, or names in another case, all of which package json accepts.
func canonicalRequest(body []byte) ([]byte, error) {
	var fields map[string]any
	if err := decodeStrictly(bytes.NewReader(body), &fields); err != nil || fields == nil {
		return nil, err
	}
	for name := range fields {
		if name != strings.ToLower(strings.ToUpper(name)) {
			return nil, fmt.Errorf("unknown field %.40q", name)
		}
	}
	return json.Marshal(fields)
}

func auditText(text string) string {
	return strings.ToValidUTF8(shorten([]byte(strings.TrimSpace(text))), "?")
}

func (b *Backend) writeAudit(ctx context.Context, x *logpb.AuditEntry, timeout time.Duration) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	_, err := b.Region.Shards()[0].Execute(ctx, &logpb.Command{Audit: x})
	return err
}

// writeAuditLater leaves an entry to WritePendingAudits, or drops it if too many are waiting.
func (b *Backend) writeAuditLater(x *logpb.AuditEntry) {
	select {
	case b.pendingAudits <- x:
	default:
	}
}

// WritePendingAudits writes the entries that the commit log could not take in time, until ctx is done.
func (b *Backend) WritePendingAudits(ctx context.Context) {
	for ctx.Err() == nil {
		select {
		case <-ctx.Done():
		case x := <-b.pendingAudits:
			_ = retry.Until(ctx, func() (bool, error) { // fails only with ctx
				return b.writeAudit(ctx, x, otherRegionsTimeout) == nil, nil
			})
		}
	}
}
