package search

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/event"
)

func TestWordsMatchAsTheyLook(t *testing.T) {
	for _, c := range []struct {
		text, query string
		want        bool
	}{
		{"エラー500", "500", true},
		{"エラー500", "エラー", true},
		{"ｴﾗｰ５００", "エラー500", true},
		{"サーバーdown", "down", true},
		{"〆3日", "3", true},
		{"エラー500", "エラー501", false},
		{"pass\u00adword", `"password"`, true},
		{"de\u200bploy\u2060ment", `"deployment"`, true},
		{"deployment", "\ufeffde\u200dploy", true},
		{"東\u200b京", "東京", true},
		{"葛\U000e0100城", "葛城", true},
		{"Auf\u200clage", "auflage", true},
		{"می\u200cخواهم", `"می خواهم"`, true},
		{"می\u200cخواهم", "میخواهم", true},
		{"می\u200cخواهم", "می\u200cخواهم", true},
		{"میخواهم", "می\u200cخواهم", true},
		{"من می خواهم", "می\u200cخواهم", true},
		{"کتاب ها", "کتابها", true},
		{"خطأ ٥٠٠", "500", true},
		{"error 509", "۵۰۹", true},
		{"त्रुटि ४०४", "404", true},
		{"รหัส๕๐๐", "500", true},
		{"tea time", "“tea time”", true},
		{"time for tea", "“tea time”", false},
	} {
		q, err := parse(c.query)
		require.NoError(t, err)
		require.Equal(t, c.want, q.matches(documentOf(&event.Event{}, c.text)), "%q in %q", c.query, c.text)
	}
	require.Equal(t, []Span{{3, 6}}, Spans("エラー500", "500"))
	require.Equal(t, []Span{{0, 8}}, Spans("می\u200cخواهم", "میخواهم"))
	require.Equal(t, []Span{{0, 9}}, Spans("pass\u00adword", "password"))
}
