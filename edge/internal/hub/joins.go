package hub

import (
	"slices"
	"time"

	"github.com/parley-chat/parley/edge/internal/errorframe"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/event"
)

// announcementTimeout is how long a request that has succeeded waits for its announcement. There may never be one: the
// user can be removed, or the room deleted, before this region or this client has learned of the join.
const announcementTimeout = time.Minute

// Join is a request to create or join a conversation, whose response is the conversation's announcement.
//
// The announcement often comes before the command's result. It then answers the request only if it is for the kind
// of event that the command writes. If someone else's add answered a join, the join could run after its response, and
// undo a removal. Events don't name their requests, so simultaneous joins of one user can still answer each other.
type Join struct {
	subscriber *Subscriber
	conv       event.Conv
	id         uint64
	data       string // the Data of the join event that the command writes; "" for a create

	// Guarded by user.mu.
	isClaimed bool        // an announcement is the response, and waits for a replay
	timeout   *time.Timer // nil until Finish
}

// BeginCreate registers a request that creates a conversation. Finish must follow.
func (s *Subscriber) BeginCreate(conv event.Conv, id uint64) *Join { return s.BeginJoin(conv, id, "") }

// BeginJoin registers a request that joins a room. data is event.SelfJoin or event.InvitedJoin. Finish must follow.
func (s *Subscriber) BeginJoin(conv event.Conv, id uint64, data string) *Join {
	s.local.mu.Lock()
	defer s.local.mu.Unlock()
	j := &Join{subscriber: s, conv: conv, id: id, data: data}
	s.joins = append(s.joins, j)
	return j
}

// Finish takes the result of the request's command. It reports whether the caller must respond, because the command has
// failed or the user was already a member. Otherwise, the hub responds, or has done so.
func (j *Join) Finish(hasSucceeded bool) (mustRespond bool) {
	s := j.subscriber
	s.local.mu.Lock()
	defer s.local.mu.Unlock()
	if !slices.Contains(s.joins, j) {
		return false
	}

	isMember := s.local.conversations[j.conv] != nil
	if j.isClaimed || (hasSucceeded && !isMember) {
		j.timeout = time.AfterFunc(announcementTimeout, j.expire)
		return false
	}

	j.removeLocked()
	return true
}

// expire answers a request whose announcement hasn't come in time.
func (j *Join) expire() {
	s := j.subscriber
	s.hub.mu.Lock()
	defer s.hub.mu.Unlock()
	s.local.mu.Lock()
	defer s.local.mu.Unlock()

	if !slices.Contains(s.joins, j) || s.Context.Err() != nil {
		return
	}
	if p := s.positions[j.conv]; p != nil && p.announcement != nil { // announced, but the client reads slowly
		j.timeout.Reset(announcementTimeout)
		return
	}

	j.removeLocked()
	e := errorframe.New(coded.Unavailable, sentence.ConversationNotArrived)
	e.Re = j.id
	s.queue.Send(e)
}

// isAnsweredBy reports whether the announcement of an event, or of a snapshot if cause is nil, can be the response.
func (j *Join) isAnsweredBy(cause *event.Event) bool {
	isCreate := j.data == ""
	isFinished := j.timeout != nil
	return isCreate || isFinished || (cause != nil && string(cause.Data) == j.data)
}

// removeLocked ends the request. The caller holds user.mu.
func (j *Join) removeLocked() {
	if j.timeout != nil {
		j.timeout.Stop()
	}
	j.subscriber.joins = slices.DeleteFunc(j.subscriber.joins, func(other *Join) bool { return other == j })
}

// claimJoinsLocked marks the requests that a new announcement answers. It returns the ID of the first one, or 0. The
// caller holds user.mu.
func (s *Subscriber) claimJoinsLocked(conv event.Conv, cause *event.Event) (first uint64) {
	for _, j := range slices.Backward(s.joins) {
		if j.conv == conv && j.isAnsweredBy(cause) {
			j.isClaimed = true
			first = j.id
		}
	}
	return first
}

// endJoinsLocked ends the requests that an announcement has claimed, now that it is queued. The frame can respond to
// only one request, so each other request gets a copy. The caller holds user.mu.
func (s *Subscriber) endJoinsLocked(frame *wire.Conversation) {
	for _, j := range slices.Clone(s.joins) {
		if j.conv != frame.ID || !j.isClaimed {
			continue
		}

		j.removeLocked()
		if j.id != frame.Re {
			copied := *frame
			copied.Re = j.id
			s.queue.Send(&copied)
		}
	}
}
