package main

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestRehomeFollowsUsersAndExemptsThem(t *testing.T) {
	t.Parallel()
	changes := make(chan string, 10)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch body, _ := io.ReadAll(r.Body); {
		case r.Method == http.MethodOptions: // the search for a credential
		case r.URL.Path == "/users/visits" && strings.Contains(string(body), "ann"):
			fmt.Fprintln(w, `{"user":"ann","home":"us-east","to":"eu-west"}`)
		case r.URL.Path == "/users/visits":
			fmt.Fprintln(w, `{"user":"ben","home":"us-east","stays":"exempt","visits":[
				{"day":"2027-01-04T00:00:00Z","region":"eu-west"}, {"day":"2027-01-05T00:00:00Z","region":"us-east"},
				{"day":"2027-01-05T00:00:00Z","region":"eu-west","diverted":true}]}`)
		case r.URL.Path != "/users/roaming":
			changes <- r.URL.Path + " " + strings.TrimSpace(string(body))
			fmt.Fprintln(w, `{}`)
		case strings.Contains(string(body), "shard"):
			fmt.Fprintln(w, `{"users":[{"user":"ann","to":"eu-west","days":5}]}`)
		default:
			fmt.Fprintln(w, `{"users":[{"user":"ben","to":"eu-west","days":7,"stays":"exempt"}],"next":{"shard":1}}`)
		}
	}))
	defer server.Close()
	rehome := func(flags string) (out, errors string) {
		r := parley(t, append([]string{"admin", "rehome", "--admin", server.URL}, strings.Fields(flags)...)...)
		return r.Out, r.Errors
	}
	for _, c := range []struct{ flags, out, change string }{
		{"--follow --dry-run", `USER  CONNECTS THROUGH  DAYS  STAYS BECAUSE
ann   eu-west           5     -
ben   eu-west           7     exempt
users who would move: 1
`, ""},
		{"--follow --dry-run --user ann", "ann would move from us-east to eu-west\n", ""},
		{"--follow --dry-run --user ben", `ben stays in us-east: exempt
DAY                   CONNECTED THROUGH  NOTE
2027-01-04T00:00:00Z  eu-west            -
2027-01-05T00:00:00Z  us-east            home
2027-01-05T00:00:00Z  eu-west            diverted
`, ""},
		{"--follow", "moved: 1 of 1\n", `/users/follow {"user":"ann","to":"eu-west"}`},
		{"--user ben --exempt=false", "ben is no longer exempt\n", `/users/exempt {"user":"ben","exempt":false}`},
	} {
		out, errors := rehome(c.flags)
		require.Equal(t, c.out, out, errors)
		if c.change != "" {
			require.Equal(t, c.change, <-changes)
		}
	}
	for flags, want := range map[string]string{
		"--user ben":                    `"to" not set`,
		"--follow --to eu-west":         "follow",
		"--follow --user ben":           "needs --dry-run",
		"--follow --from us-east":       "from",
		"--from us-east --exempt":       "exempt",
		"--user ben --exempt --dry-run": "dry-run",
	} {
		_, errors := rehome(flags)
		require.Contains(t, errors, want)
	}
	require.Empty(t, changes)
}
