package wire

import (
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/require"
)

// A frame says the same in both forms.
func TestBinaryAndJSONFramesAreEquivalent(t *testing.T) {
	for _, f := range clientFrames() {
		binary, err := ClientBinary(AppendClient(nil, f))
		require.NoError(t, err)
		text, err := ClientText(binary)
		require.NoError(t, err)
		back, err := DecodeClient(text)
		require.NoError(t, err, "%s", text)
		require.Equal(t, f, back)
	}
	for _, f := range serverFrames() {
		binary, err := ServerBinary(AppendServer(nil, f))
		if _, unknown := f.(*Unknown); unknown {
			require.ErrorIs(t, err, ErrUnknown)
			continue
		}
		require.NoError(t, err)
		text, err := ServerText(binary)
		require.NoError(t, err)
		back, err := DecodeServer(text)
		require.NoError(t, err, "%s", text)
		require.Equal(t, f, back)
	}
}

// FuzzClientText: whatever comes in, what becomes of it can be decoded, or is refused.
func FuzzClientText(f *testing.F) {
	for _, frame := range clientFrames() {
		binary, err := ClientBinary(AppendClient(nil, frame))
		require.NoError(f, err)
		f.Add(binary)
	}
	f.Add([]byte("\xff"))
	f.Fuzz(func(t *testing.T, binary []byte) {
		text, err := ClientText(binary)
		if err != nil {
			return
		}
		frame, err := DecodeClient(text)
		if err != nil {
			requireProtocolError(t, text, err)
			return
		}
		require.True(t, json.Valid(text))
		again, err := ClientBinary(AppendClient(nil, frame))
		require.NoError(t, err)
		require.NotEmpty(t, again)
	})
}

func TestBinaryRejectsOtherJSONWhereAListBelongs(t *testing.T) {
	for _, users := range []string{`5`, `"ann"`, `true`, `{"ann":"ben"}`} {
		_, err := ClientBinary([]byte(`{"t":"watch","id":1,"users":` + users + `}`))
		require.ErrorIs(t, err, errWrongType, users)
	}
}
