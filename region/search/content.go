package search

import (
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/history"
)

// source is a message with its latest edit, as in commitlog.FoundMessage.
type source struct {
	message, edit *event.Event
	// wasEdited means that the message has had another text, even if that edit is deleted. It is only set if content is
	// missing.
	wasEdited bool
}

type eventID struct {
	conv event.Conv
	id   event.ID
}

// sourceOf pairs a message with its latest edit.
func sourceOf(r state.Reader, message *event.Event) (source, error) {
	edit, err := r.LatestEditOf(message)
	if err != nil {
		return source{}, err
	}

	s := source{message: message, edit: edit}
	if len(s.missing()) > 0 {
		s.wasEdited, err = r.WasEdited(message)
	}
	return s, err
}

func (s source) isSearchable() bool {
	e := s.message
	return e.Kind == event.KindMessage && !e.IsDeleted() && !e.Conv.IsEncrypted()
}

// missing returns the trimmed events whose content the document needs.
func (s source) missing() (ids []event.ID) {
	if !s.isSearchable() {
		return nil
	}

	needsOriginal := s.edit == nil || len(s.message.Files) > 0 // an edit lacks the names of the files
	if s.message.Stored && needsOriginal {
		ids = append(ids, s.message.ID())
	}
	if s.edit != nil && s.edit.Stored {
		ids = append(ids, s.edit.ID())
	}
	return ids
}

// withContent returns the source with the content that was found for its trimmed events.
func (s source) withContent(found map[event.ID]history.Content) source {
	restore := func(e *event.Event) *event.Event {
		if e == nil || !e.Stored {
			return e
		}
		content, isFound := found[e.ID()]
		if !isFound {
			return e
		}
		return content.AddTo(e)
	}

	s.message = restore(s.message)
	s.edit = restore(s.edit)
	return s
}

// document returns the document of a message that is missing no content, or nil if it isn't searchable.
func (s source) document() *document {
	switch {
	case !s.isSearchable():
		return nil
	case s.edit != nil:
		return documentOf(s.message, s.edit.Text)
	}
	return documentOf(s.message, s.message.Text)
}
