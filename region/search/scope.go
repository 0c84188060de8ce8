package search

import (
	"bytes"
	"slices"

	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

// scope has the conversations in which a user searches.
type scope struct {
	convs  []*state.View // the latest active first
	byTag  map[uint32]*state.View
	filter tagFilter
	events uint64 // how many the conversations have, which bounds their messages
}

func newScope(convs []*state.View) *scope {
	s := &scope{convs: convs, byTag: make(map[uint32]*state.View, len(convs))}
	for _, v := range convs {
		tag := tagOf(v.ID[:])
		s.byTag[tag] = v
		s.filter.add(tag)
		s.events += event.Cursor(nil).Count(v.Head)
	}
	return s
}

// find returns the conversation of a message, or nil if it is outside the scope.
func (s *scope) find(key *messageKey) *state.View {
	has := func(v *state.View) bool { return bytes.HasPrefix(v.ID[:], key.conv()) }
	if v := s.byTag[tagOf(key.conv())]; v == nil || has(v) {
		return v
	}

	if i := slices.IndexFunc(s.convs, has); i >= 0 { // two conversations share the tag
		return s.convs[i]
	}
	return nil
}
