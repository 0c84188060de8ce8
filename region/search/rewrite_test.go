package search

import (
	"errors"
	"testing"
	"time"
	_ "time/tzdata"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/event"
)

// The results have only the syntax that released nodes parse, and mean the same in any time zone.
func TestRewriteResolvesNamesDaysAndQuotes(t *testing.T) {
	errAmbiguous := errors.New("ambiguous")
	resolve := func(name string) (string, error) {
		if name == "Twin" {
			return "", errAmbiguous
		}
		return map[string]string{"bob": "bob", "Bob": "bob", "Bob Lee": "bob"}[name], nil
	}
	for _, c := range []struct{ zone, query, want string }{
		{"UTC", "tea  on:2026-12-24 ti", "tea on:2026-12-24 ti"},
		{"UTC", "“tea time” „at five“ «or six» \"a “b” c\" \"d e”", `"tea time" "at five" "or six" "a “b” c" "d e"`},
		{"UTC", "From:@Bob from:“Bob Lee” from:eve", `from:@bob from:"@bob" from:eve`},
		{"UTC", "\u200efrom:\u200eBob\u200f on:٢٠٢٦-١٢-٢٤", "from:@bob on:2026-12-24"},
		{"UTC", "会議\u3000from：＠Bob\u3000ｏｎ：２０２６ー１２－２４ 件：a", "会議 from:@bob on:2026-12-24 件：a"},
		{"UTC", "in:bob in:Twin in:Bob", "in:bob in:Twin in:Bob in:" + event.Direct("ann", "bob").String()},
		{"Asia/Tokyo", "on:2026-12-24", "after:2026-12-23T15:00:00Z before:2026-12-24T15:00:00Z"},
		{"Asia/Tokyo", "before:2026-12-24 after:2026-12-01", "before:2026-12-23T15:00:00Z after:2026-12-01T15:00:00Z"},
		{"Asia/Tokyo", "after:2026-12-24T18:00:00+01:00 on:soon", "after:2026-12-24T18:00:00+01:00 on:soon"},
		{"America/Santiago", "on:9999-12-31", "on:9999-12-31"},
		{"Europe/Berlin", "on:2024-10-27", "after:2024-10-26T22:00:00Z before:2024-10-27T23:00:00Z"},
		{"America/Santiago", "on:2024-09-08", "after:2024-09-08T04:00:00Z before:2024-09-09T03:00:00Z"}, // no midnight
	} {
		location, err := time.LoadLocation(c.zone)
		require.NoError(t, err)
		got, err := Rewrite(c.query, Searcher{User: "ann", Location: location, Resolve: resolve})
		require.NoError(t, err)
		require.Equal(t, c.want, got)
	}
	_, err := Rewrite("from:Twin", Searcher{Resolve: resolve})
	require.ErrorIs(t, err, errAmbiguous)
}
