package request

import (
	"context"
	"encoding/base64"
	"errors"
	"strings"
	"time"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/util/admission"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/search"
	"github.com/parley-chat/parley/region/shard"
)

var searchFrames = []declaration{
	declare(searchMessages, parallel, readPolicy.Costing(searchCost).WithParticipants()).route("GET /v1/search"),
}

// maxSpans bounds the matching parts of a message's text in a response.
const maxSpans = 100

// searchMessages finds messages that the user may read.
func searchMessages(ctx context.Context, s *Session, f *wire.Search) (wire.ServerFrame, error) {
	admission.Leave(ctx) // searches are slow, and have their own queue on the voters

	if s.NoSearch {
		return nil, coded.Errorf(wire.CodeUnsupported, "t: message search is disabled on this server")
	}

	query, err := s.resolveQuery(ctx, f)
	if err != nil {
		return nil, err
	}
	after, err := base64.RawURLEncoding.DecodeString(f.After)
	if err != nil || (len(after) > 0 && !search.IsSortKey(after, f.Order == wire.OrderBest)) {
		return nil, coded.Errorf(coded.BadRequest,
			"after: want the value from the previous response, with the same order")
	}

	q := commitlog.Search{User: s.User, Query: query, Best: f.Order == wire.OrderBest, After: after, Limit: f.Limit}
	if s.Scope != nil {
		q.Convs = s.Scope.Convs
	}
	if !f.Conv.IsZero() {
		if err := s.checkMember(ctx, f.Conv); err != nil {
			return nil, err
		}
		q.Convs = []event.Conv{f.Conv}
	}

	found, err := s.Region.History.Search(ctx, q)
	names := search.Conversations(f.Query)
	switch {
	case err != nil:
		return nil, err
	case found.Refusal != nil:
		refusal := *found.Refusal
		refusal.Message = "query: " + refusal.Message
		return nil, &refusal
	case found.Failure != "":
		s.Log.Warn("search failed: the index is unusable", "err", found.Failure)
		return Unavailable(f.ID, "search is temporarily unavailable: see the node's logs"), nil
	case len(names) > 0 && !found.HasConversation && s.Hub.HasLostShard():
		return nil, shard.ErrLost
	case len(names) > 0 && !found.HasConversation:
		return nil, coded.Errorf(coded.BadRequest,
			"query: in:%s: want the name or ID of a room that you are in, or the other user of a direct conversation",
			strings.Join(names, " in:"))
	}

	response := &wire.Found{Re: f.ID, More: found.More, Incomplete: found.IsIncomplete}
	for _, m := range found.Messages {
		result := wire.FoundMessage{Event: m.Event}
		for _, span := range search.Spans(m.Text, query) {
			result.Spans = append(result.Spans, wire.Span(span))
			if len(result.Spans) == maxSpans {
				break
			}
		}
		response.Results = append(response.Results, result)
	}

	if n := len(wire.FitFound(response.Results)); n < len(response.Results) {
		response.Results = response.Results[:n]
		response.More = true
	}
	if n := len(response.Results); response.More && n > 0 {
		response.After = base64.RawURLEncoding.EncodeToString(found.Messages[n-1].SortKey)
	}
	return response, nil
}

// resolveQuery returns the query of a search with usernames and times, and refuses an invalid one.
func (s *Session) resolveQuery(ctx context.Context, f *wire.Search) (string, error) {
	location, err := locationOf(f.TimeZone)
	if err != nil {
		return "", err
	}

	// The directory doesn't hide contacts from a search: the user sees their names on the messages.
	names := &nameResolver{Session: s, directory: DirectoryContacts, hasDisplayNames: true, exists: s.isKnownHere}
	if s.isParticipant() {
		names.exists = s.isContact
	}
	resolve := func(name string) (string, error) {
		user, err := names.resolve(ctx, name)
		if errors.Is(err, shard.ErrLost) { // the other shards can answer for the name as it was typed
			user = ""
			err = nil
		}
		if user == "" && err == nil && strings.EqualFold(name, "me") {
			return s.User, nil
		}
		return user, err
	}

	query, err := search.Rewrite(f.Query, search.Searcher{User: s.User, Location: location, Resolve: resolve})
	if err != nil {
		return "", err
	}
	if err := search.Check(query); err != nil {
		return "", coded.Errorf(coded.BadRequest, "query: %v", err)
	}
	return query, nil
}

// locationOf returns the time zone with an IANA name or an offset, or UTC for "".
func locationOf(zone string) (*time.Location, error) {
	if at, err := time.Parse("-07:00", zone); err == nil {
		_, offset := at.Zone()
		return time.FixedZone(zone, offset), nil
	}

	location, err := time.LoadLocation(zone)
	if err != nil || zone == "Local" {
		return nil, coded.Errorf(coded.BadRequest,
			"time_zone: %q: want an IANA time zone, such as Europe/Berlin, or an offset, such as +01:00", zone)
	}
	return location, nil
}
