package store

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/event"
)

// Without them, a restored decision could not be void.
func TestDetailsKeepTheBasisOfADecision(t *testing.T) {
	e := &event.Event{
		Members: []event.Member{{User: "ann", Home: "aa", Role: event.RoleMember}},
		Basis:   []byte{1, 0xff},
		Before:  event.Cursor{{Origin: "aa.1", Seq: 7}},
	}
	members, other, err := decodeDetails([]byte(*encodeDetails(e)))
	require.NoError(t, err)
	decoded := &event.Event{Members: members, Basis: other.Basis, Before: other.Before}
	require.Equal(t, e, decoded)
}
