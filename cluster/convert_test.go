package cluster

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/cluster/internal/clusterpb"
	"github.com/parley-chat/parley/internal/util/coded"
)

// The first three refusals are those of released leaders, word for word.
func TestCommandThatTheLeaderDoesNotKnowIsUnsupported(t *testing.T) {
	for _, c := range []struct {
		code, message string
		want          coded.Code
	}{
		{"bad_request", "an empty draft", coded.Unsupported},
		{"bad_request", "empty or unknown command", coded.Unsupported},
		{
			"conflict", "the region cannot store revocations until its upgrade is finalized: see parley admin finalize-upgrade",
			coded.Unsupported,
		},
		{"bad_request", `email: "empty or unknown command": want an address`, coded.BadRequest},
		{"conflict", "key: used with other content", coded.Conflict},
	} {
		r, err := toResult(&clusterpb.Result{Refusal: &clusterpb.Refusal{Code: c.code, Message: c.message, Conv: make([]byte, 16)}})
		require.NoError(t, err)
		require.Equal(t, c.want, r.Refusal.Code, c.message)

		want := []string{c.code, c.message}
		if c.want == coded.Unsupported {
			want = []string{"bad_request", "empty or unknown command"} // by which released nodes recognize it
		}
		sent := fromResult(r).GetRefusal()
		require.Equal(t, want, []string{sent.GetCode(), sent.GetMessage()})
	}
}
