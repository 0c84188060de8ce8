package lookalike

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestNamesWithoutAVisibleCharacterAreInvisible(t *testing.T) {
	for _, name := range []string{" ", "\u200b", "\u3164", "\u2800", "\u200d \ufe0f", "\uffa0\u00ad", "\u0301"} {
		assert.True(t, IsInvisible(name), "%+q", name)
	}
	for _, name := range []string{"", "a\u200b", "#", "🎉", "한", "\u2801"} {
		assert.False(t, IsInvisible(name), "%+q", name)
	}
}

func TestNamesThatLookAlikeAreTheSame(t *testing.T) {
	for _, pair := range [][2]string{
		{"general", "g\u0435neral"},
		{"General", "GeneraI"},
		{"team", "\u0422eam"},
		{"INFO", "inf\u03bf"},
		{"top", "t0p"},
		{"team", "tearn"},
		{"tearn", "team"},
		{"MAIL", "MA\u0406L"},
		{"API", "AP1"},
		{"inf\u03bf", "inf0"},
		{"Café", "#cafe"},
		{"dev ops", "dev\u3164ops\u2800"},
		{"dev", "d\u200bev"},
	} {
		assert.True(t, Same(pair[0], pair[1]), "%+q", pair)
		assert.True(t, Filter(strings.ToLower(pair[0]))(strings.ToLower(pair[1])), "%+q", pair)
	}
	for _, pair := range [][2]string{{"mail", "mall"}, {"team", "тема"}, {"パン", "ハン"}, {"हंस", "हस"}, {"q1", "q2"}} {
		assert.False(t, Same(pair[0], pair[1]), "%+q", pair)
	}
}
