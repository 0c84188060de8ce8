package fold

import (
	"encoding/json"
	"os"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestTextIsFoldedAsPeopleTypeIt(t *testing.T) {
	file, err := os.ReadFile("testdata/cases.json")
	require.NoError(t, err)
	var cases [][2]string
	require.NoError(t, json.Unmarshal(file, &cases))
	for _, c := range cases {
		assert.Equal(t, c[1], Text(c[0]))
		assert.Equal(t, c[1], Text(c[1]))
	}
}

func TestNamesThatLookTheSameAreEqual(t *testing.T) {
	require.Equal(t, Name("dev ops"), Name(" # Dév\u00a0 Ops\u200b "))
	require.NotEqual(t, Name("C"), Name("C#"))
}

func BenchmarkText(b *testing.B) {
	for name, text := range map[string]string{"ASCII": "Release planning", "accents": "Café an der Straße"} {
		b.Run(name, func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				Text(text)
			}
		})
	}
}
