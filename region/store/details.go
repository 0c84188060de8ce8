package store

import (
	"bytes"
	"encoding/json"
	"fmt"

	"github.com/parley-chat/parley/region/event"
)

// The column members of the table events is a list for an event that changes members, and an object for one with files,
// the author of a forwarded message, a place in a thread that its ref doesn't tell, a basis, or the mark of an import.

type details struct {
	Files     []event.File `json:"files"`
	Forwarded string       `json:"forwarded,omitempty"`
	Thread    event.ID     `json:"thread,omitzero"`
	InThread  bool         `json:"in_thread,omitempty"`
	Imported  bool         `json:"imported,omitempty"`

	Members []event.Member `json:"members,omitempty"`
	Basis   []byte         `json:"basis,omitempty"`
	Before  event.Cursor   `json:"before,omitempty"`
}

// encodeDetails returns the members or other details of an event as JSON, or nil for none.
func encodeDetails(e *event.Event) *string {
	var data []byte
	switch {
	case len(e.Basis) > 0, e.Imported && len(e.Members) > 0:
		change := details{Members: e.Members, Basis: e.Basis, Before: e.Before, Imported: e.Imported}
		data, _ = json.Marshal(change) // cannot fail
	case len(e.Members) > 0:
		data, _ = json.Marshal(e.Members) // cannot fail: a list of strings
	case len(e.Files) > 0 || e.Forwarded != "" || !e.Thread.IsZero() || e.InThread || e.Imported:
		other := details{
			Files:     e.Files,
			Forwarded: e.Forwarded,
			Thread:    e.Thread,
			InThread:  e.InThread,
			Imported:  e.Imported,
		}
		data, _ = json.Marshal(other) // cannot fail
	default:
		return nil
	}

	text := string(data)
	return &text
}

// decodeDetails is the inverse of encodeDetails.
func decodeDetails(data []byte) (members []event.Member, other details, err error) {
	switch {
	case len(data) == 0:
	case bytes.HasPrefix(data, []byte("{")):
		err = json.Unmarshal(data, &other)
		members = other.Members
	default:
		err = json.Unmarshal(data, &members)
	}

	if err != nil {
		err = fmt.Errorf("members of an event: %w", err)
	}
	return members, other, err
}
