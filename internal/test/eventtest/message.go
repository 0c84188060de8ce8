package eventtest

import "github.com/parley-chat/parley/region/event"

// Secret is in every field of FullMessage that is content.
const Secret = "zqsecret"

// FullMessage returns a message in which every field that is content is set. The tests of the places that store or
// carry content use it, and so fail for a new field that one of them loses or leaks.
func FullMessage() *event.Event {
	return &event.Event{
		Conv:      event.Conv{1},
		Origin:    "aa.1",
		Seq:       2,
		Stamp:     event.Stamp{TS: 3},
		From:      "ann",
		Key:       "key",
		Kind:      event.KindMessage,
		Text:      Secret + " text",
		Data:      []byte(Secret + " data"),
		Files:     []event.File{{ID: "aa.1", Name: Secret + ".txt", Type: "text/plain", Size: 1}},
		Mentions:  []string{Secret + "-mentioned"},
		Forwarded: Secret + "-author",
	}
}
