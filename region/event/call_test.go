package event

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestCallIsReadBackAndDescribed(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		call                       Call
		key, text, summary, action string
	}{
		{Call{Kind: KindCallStarted}, "call/x/start", "voice", "Voice call", "started a voice call"},
		{Call{KindCallMissed, true, 0}, "call/x/end", "video", "Missed video call", "got no answer to a video call"},
		{Call{Kind: KindCallDeclined}, "call/x/end", "voice", "Declined voice call", "declined a voice call"},
		{Call{Kind: KindCallEnded}, "call/x/end", "voice", "Voice call", "ended a voice call"},
		{Call{KindCallEnded, true, 125}, "call/x/end", "video 125", "Video call, 2:05", "ended a video call after 2:05"},
		{
			Call{KindCallEnded, false, 3725},
			"call/x/end", "voice 3725", "Voice call, 1:02:05", "ended a voice call after 1:02:05",
		},
	} {
		e := &Event{Kind: c.call.Kind, Key: c.call.Key("x"), Text: c.call.Text()}
		require.Equal(t, []string{c.key, c.text, "x"}, []string{e.Key, e.Text, e.CallID()})
		call, ok := e.Call()
		require.True(t, ok)
		require.Equal(t, c.call, call)
		require.Equal(t, []string{c.summary, c.action}, []string{call.Summary(), call.Action()})
		_, ok = e.Emptied().Call()
		require.False(t, ok, "deleted")
	}
	_, ok := (&Event{Kind: KindMessage, Text: "voice"}).Call()
	require.False(t, ok)
}
