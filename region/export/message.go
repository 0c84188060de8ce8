package export

import (
	"encoding/json"
	"strings"
	"time"

	"github.com/parley-chat/parley/region/event"
)

// contentType is the type of a message's body: a CloudEvent in JSON.
const contentType = "application/cloudevents+json"

// batchContentType is the content type of an array of CloudEvents.
const batchContentType = "application/cloudevents-batch+json"

// message is an event as a target receives it.
type message struct {
	conv event.Conv
	id   string // of the CloudEvent
	kind string // its type without typePrefix
	body []byte
}

// typePrefix begins the type of each CloudEvent.
const typePrefix = "chat.parley."

// cloudEvent is the JSON format of CloudEvents 1.0.
type cloudEvent struct {
	SpecVersion     string          `json:"specversion"`
	ID              string          `json:"id"`
	Source          string          `json:"source"`
	Type            string          `json:"type"`
	Subject         string          `json:"subject"`
	Time            time.Time       `json:"time"`
	DataContentType string          `json:"datacontenttype"`
	Data            json.RawMessage `json:"data"`
}

// newMessage returns the message for an event. Its ID is the same whenever the event is sent. The notice that an event
// has become a dup has an ID of its own, so that a receiver does not drop it as a repetition of the event.
func newMessage(e *event.Event, data []byte) (*message, error) {
	m := &message{conv: e.Conv, id: e.Conv.String() + "/" + e.ID().String(), kind: kindName(e.Kind)}
	if e.Kind == event.KindDup {
		m.id += "/" + event.KindDup
	}

	return m, m.encode(event.RegionOf(e.Origin), time.UnixMilli(e.Stamp.TS), data)
}

// encode sets the body of a message whose other fields are set.
func (m *message) encode(region string, at time.Time, data []byte) (err error) {
	m.body, err = json.Marshal(&cloudEvent{
		SpecVersion:     "1.0",
		ID:              m.id,
		Source:          "/regions/" + region,
		Type:            typePrefix + m.kind,
		Subject:         m.conv.String(),
		Time:            at.UTC(),
		DataContentType: "application/json",
		Data:            data,
	})
	return err
}

// kindName returns the kind of an event for the type of its CloudEvent, or "other" for a client-defined kind that does
// not look like a name, or is that of the notice of an expiry.
func kindName(kind string) string {
	isOther := func(c rune) bool {
		return (c < 'a' || c > 'z') && (c < 'A' || c > 'Z') && (c < '0' || c > '9') && !strings.ContainsRune("-_.", c)
	}
	if strings.ContainsFunc(kind, isOther) || kind == kindExpired {
		return "other"
	}
	return kind
}
