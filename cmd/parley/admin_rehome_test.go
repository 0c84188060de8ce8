package main

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/stretchr/testify/require"
)

// The stages are those that released nodes send.
func TestRehomeDescribesEachStage(t *testing.T) {
	t.Parallel()
	mux := http.NewServeMux()
	mux.HandleFunc("POST /leaving", func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprintln(w, `{"people":["ben"]}`)
	})
	mux.HandleFunc("POST /move", func(w http.ResponseWriter, _ *http.Request) {
		for _, stage := range []string{"copying", "waiting: no leader", "moving", "telling", "parting", "moved"} {
			fmt.Fprintf(w, `{"stage":%q}`, stage)
		}
	})
	server := httptest.NewServer(mux)
	defer server.Close()
	r := parley(t, "admin", "rehome", "--admin", server.URL, "--user", "ben", "--to", "us-east")
	require.Equal(t, "moved to us-east: 1 of 1\n", r.Out, r.Errors)
	require.Contains(t, r.Errors, `ben: copying conversations
ben: waiting: no leader
ben: switching the home region
ben: notifying the other regions
ben: cleaning up
ben: moved
`)
}
