package login

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestNewPasswordsAreLongAndHardToGuess(t *testing.T) {
	t.Parallel()
	const long = "plum ferry lantern oak, and then some more "
	for password, want := range map[string]string{
		"plum ferry lantern": "",
		"雨の日は図書館で静かに本を読みます":                               "",
		long + strings.Repeat("é", maxPassword-len(long)): "",
		long + strings.Repeat("é", maxPassword):           "at most 256",
		"x7#Qp!2vLm9$Zk":                                  "at least 15",
		"雨の日は図書館で":                                        "at least 15",
		"passwordpassword":                                "too easy",
		"Password123456789":                               "too easy",
		"qwertyuiopasdfghjkl":                             "too easy",
		"abcdefghijklmnopq":                               "too easy",
		strings.Repeat(" ", 20):                           "too easy",
		"zorblax.quintavius1":                             "too easy",
		"parleyparley2026":                                "too easy",
		"P@ssw0rdDr4g0n123":                               "too easy",
		"drowssap0987654321":                              "too easy",
		"Michael1985-12-03":                               "too easy",
		"1qaz2wsx3edc4rfv":                                "too easy",
		strings.Repeat("雨", 15):                           "too easy",
		"x7#Qp!2vLm9$Zk4":                                 "",
	} {
		if err := checkNewPassword(password, "zorblax.quintavius"); want == "" {
			assert.NoError(t, err, password)
		} else {
			assert.ErrorContains(t, err, want, password)
		}
	}
}

func TestNewNamesAreLowerCaseASCII(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		" Alice.B-2_ ": "alice.b-2_", // phones add spaces

		"a": "", "alice:bot": "", "a@example.net": "", ".alice": "", "\u212Aate": "",
		strings.Repeat("a", 33): "",
	} {
		name, err := newName(text)
		assert.Equal(t, want, name)
		assert.Equal(t, want == "", err != nil, text)
	}
}

func TestDevicesAreNamedAfterTheirBrowser(t *testing.T) {
	t.Parallel()
	for agent, want := range map[string]string{
		"Mozilla/5.0 (Windows NT 10.0) Chrome/140.0 Safari/537.36 Edg/140.0":         "Edge on Windows",
		"Mozilla/5.0 (Linux; Android 10; K) Chrome/140.0 Mobile Safari/537.36":       "Chrome on Android",
		"Mozilla/5.0 (iPhone; CPU iPhone OS 18_0 like Mac OS X) Mobile Safari/604.1": "Safari on iPhone",
		"curl/8.14\x1b\u202e\n x": "curl/8.14 x",
		strings.Repeat("é", 300):  strings.Repeat("é", maxLabel),
		"":                        "Unknown device",
	} {
		assert.Equal(t, want, deviceName(agent))
	}
}

func BenchmarkCheckNewPassword(b *testing.B) {
	b.ReportAllocs()
	for b.Loop() {
		_ = checkNewPassword(strings.Repeat("4@8({[<3691!|70$5+%2", 12))
	}
}
