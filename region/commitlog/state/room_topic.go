package state

import (
	"errors"
	"unicode/utf8"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// A topic is the only change of a room that can be deleted, which happens when its author is erased. The event loses
// its text like a message, and so does the room if that is still its topic. An earlier topic never returns.

// changeTopic sets or clears a room's topic.
func (t *txn) changeTopic(c *conversation, m *logpb.ConversationChange) (Result, error) {
	if len(m.GetTopic()) > event.MaxTopic || !utf8.ValidString(m.GetTopic()) {
		return refuse(coded.BadRequest, "topic: %d bytes, want UTF-8 up to %d", len(m.GetTopic()), event.MaxTopic), nil
	}
	if m.GetTopic() == c.topic.GetText() {
		return Result{}, nil
	}
	return t.writeServerEvent(c, &event.Event{From: m.GetBy(), Kind: event.KindTopic, Text: m.GetTopic()})
}

// setTopic sets a room's topic, unless a newer topic is stored. The same topic without text means that it was erased.
func (t *txn) setTopic(c *conversation, topic *logpb.Topic) {
	isErased := t.version >= versionEraseTopics && c.topic.GetText() != "" && topic.GetText() == "" &&
		topicPlace(c.topic) == topicPlace(topic)
	if isErased {
		t.recordDeletion()
	}
	if isErased || topicPlace(c.topic).Before(topicPlace(topic)) {
		c.topic = topic
		t.markDirty(c)
	}
}

func topicPlace(x *logpb.Topic) event.Place {
	return event.Place{Stamp: logpb.ToStamp(x.GetTs(), x.GetN()), Origin: x.GetOrigin()}
}

// isErasableTopic reports whether e sets a room's topic, and the current entry can delete it.
func (t *txn) isErasableTopic(e *event.Event) bool {
	return t.version >= versionEraseTopics && e.Kind == event.KindTopic && e.IsRoomChange()
}

// removeTopic writes an event that removes a room's topic on behalf of its author, unless the room has a different
// topic by now. Unlike the deletion, that event also reaches clients' headers and regions of earlier versions.
func (t *txn) removeTopic(c *conversation, author string, topic *logpb.Topic) error {
	isCurrent := c.topic.GetText() != "" && topicPlace(c.topic) == topicPlace(topic)
	if t.version < versionEraseTopics || !isCurrent || len(c.heads) == 0 {
		return nil
	}
	_, err := t.writeServerEvent(c, &event.Event{From: author, Kind: event.KindTopic})
	return err
}

// topicOf returns the topic that an event sets.
func (t *txn) topicOf(e *event.Event) *logpb.Topic {
	topic := &logpb.Topic{Text: e.Text, Ts: e.Stamp.Packed(), N: uint32(e.Stamp.N), Origin: e.Origin}
	if t.version >= versionEraseTopics {
		topic.Seq = e.Seq
	}
	if t.version >= versionTopicAuthors && e.Text != "" {
		topic.Author = e.From
	}
	return topic
}

// withoutErasedTopic returns an arriving event, without its text if it is a topic whose deletion has arrived first.
func (t *txn) withoutErasedTopic(e *event.Event) (*event.Event, error) {
	if !t.isErasableTopic(e) {
		return e, nil
	}
	isErased, err := t.has(idKey(tablePendingDeletion, e.Conv, e.ID()))
	if isErased {
		e = t.emptied(e)
	}
	return e, err
}

// eraseTopic applies the deletion of the event id to a room's topic. target is that event, or nil if it is not stored
// here.
func (t *txn) eraseTopic(c *conversation, id event.ID, target *event.Event) error {
	if target != nil && t.isErasableTopic(target) {
		t.setTopic(c, t.topicOf(target.Emptied()))
		return errors.Join(t.indexRoom(c), t.rewriteEvent(c, id, t.emptied))
	}

	old := c.topic
	if t.version >= versionEraseTopics && old != nil && id == (event.ID{Origin: old.GetOrigin(), Seq: old.GetSeq()}) {
		t.setTopic(c, &logpb.Topic{Ts: old.GetTs(), N: old.GetN(), Origin: old.GetOrigin(), Seq: old.GetSeq()})
		return t.indexRoom(c)
	}
	return nil
}

// mergeTopic applies the topic in a snapshot, whose sender may not have known that it was erased.
func (t *txn) mergeTopic(c *conversation, topic *logpb.Topic) error {
	t.setTopic(c, topic)
	if t.version < versionEraseTopics || topic.GetText() == "" {
		return nil
	}

	id := event.ID{Origin: topic.GetOrigin(), Seq: topic.GetSeq()}
	isErased, err := t.isDeleted(c.id, id)
	if err != nil || !isErased {
		return err
	}

	t.recordDeletion()
	return t.eraseTopic(c, id, nil)
}
