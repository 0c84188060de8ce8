package event

import (
	"strings"
	"testing"

	"github.com/google/uuid"
	"github.com/stretchr/testify/require"
)

func TestDirectIsTheUUIDv5OfBothNames(t *testing.T) {
	for n := range 300 {
		other := "b" + strings.Repeat("o", n)
		require.Equal(t, Conv(uuid.NewSHA1(conversationNamespace, []byte("alice\n"+other))), Direct(other, "alice"))
	}
}
