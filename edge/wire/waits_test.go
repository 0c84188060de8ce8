package wire

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestInvalidWaitsAreRefusedWithTheField(t *testing.T) {
	for waits, want := range map[string]string{
		`7`:           "waits: want an array",
		`[{}]`:        "waits: ms: missing",
		`[{"ms":-1}]`: "waits: ms: want an integer from 0",
		`[{"ms":1,"node":"` + strings.Repeat("x", maxNodeName+1) + `"}]`: "waits: node: 64 bytes: want at most 63",
		`[` + strings.Repeat(`{"ms":1},`, MaxWaits) + `{"ms":1}]`:        "waits: want at most 100",
	} {
		_, err := DecodeClient([]byte(`{"t":"ping","id":1,"waits":` + waits + `}`))
		require.ErrorContains(t, err, want)
	}
}
