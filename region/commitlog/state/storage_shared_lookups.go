package state

import (
	"bytes"
	"errors"
	"io"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/parley-chat/parley/region/event"
)

// sharedLookups has what several queries about one user would each read from the same snapshot: the list of the user's
// conversations, and the record and read mark of each.
type sharedLookups struct {
	values map[string][]byte // by key; nil for a missing key
	convs  map[string][]event.Conv
}

// ReadTogether calls read with a reader of the current state between two entries, whose queries share their lookups.
// That reader is for one goroutine, and valid until read returns.
func (r Reader) ReadTogether(read func(Reader)) error {
	r, done := r.consistent()
	r.shared = &sharedLookups{values: make(map[string][]byte), convs: make(map[string][]event.Conv, 1)}
	read(r)
	return done()
}

// find is engine.Reader.Get, but reads a shared key only once.
func (r Reader) find(key []byte) ([]byte, io.Closer, error) {
	isShared := key[0] == tableConv || key[0] == tableReadMark || key[0] == tableMeta
	if r.shared == nil || !isShared {
		return r.r.Get(key)
	}

	value, isKnown := r.shared.values[string(key)]
	if !isKnown {
		stored, closer, err := r.r.Get(key)
		if err == nil {
			value = append([]byte{}, stored...)
			err = closer.Close()
		}
		if err != nil && !errors.Is(err, pebble.ErrNotFound) {
			return nil, nil, err
		}
		r.shared.values[string(key)] = value
	}

	if value == nil {
		return nil, nil, pebble.ErrNotFound
	}
	return value, nothingToClose, nil
}

var nothingToClose = io.NopCloser(bytes.NewReader(nil))

// currentConversations returns the conversations of a user that are not hidden, sorted by ID. The caller may change the
// result.
func (r Reader) currentConversations(user string) ([]event.Conv, error) {
	if r.shared == nil {
		return r.readCurrentConversations(user)
	}

	convs, isKnown := r.shared.convs[user]
	if !isKnown {
		var err error
		if convs, err = r.readCurrentConversations(user); err != nil {
			return nil, err
		}
		r.shared.convs[user] = convs
	}
	return slices.Clone(convs), nil
}
