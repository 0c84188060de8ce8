package slackimport

import (
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/clock/clocktest"
)

const signInHTML = "<!DOCTYPE html><title>Sign in</title>"

// fakeSlack answers all requests of a client, whatever their host, without a network.
type fakeSlack struct {
	requests []*http.Request
	busy     int // how many further requests get a 429
}

// RoundTrip implements http.RoundTripper.
func (s *fakeSlack) RoundTrip(r *http.Request) (*http.Response, error) {
	s.requests = append(s.requests, r)
	w := httptest.NewRecorder()
	switch s.busy--; {
	case s.busy >= 0:
		w.Header().Set("Retry-After", "30")
		w.WriteHeader(http.StatusTooManyRequests)
	case r.URL.Path == "/broken":
		return nil, errors.New("connection reset")
	case r.URL.Path == "/elsewhere":
		http.Redirect(w, r, "https://team.slack.com/?redir=file", http.StatusFound)
	case r.URL.Path == "/gone":
		w.WriteHeader(http.StatusNotFound)
	case r.URL.Path == "/page" || r.Header.Get("Authorization") != "Bearer right":
		_, _ = io.WriteString(w, signInHTML)
	default:
		_, _ = io.WriteString(w, "content")
	}
	return w.Result(), nil
}

func sourcesOf(t *testing.T, slack *fakeSlack, token string, files map[string]string) *fileSources {
	t.Helper()
	s, err := newFileSources(zipped(t, files), Options{Token: token, HTTP: &http.Client{Transport: slack}}, 100)
	require.NoError(t, err)
	return s
}

// contentOf returns the content of a file, or why it is skipped.
func contentOf(t *testing.T, s *fileSources, f slackFile) string {
	t.Helper()
	if why := s.whySkipped(f); why != "" {
		return string(why)
	}
	content, _, err := s.open(t.Context(), f)
	if err != nil {
		return err.Error()
	}
	text, err := io.ReadAll(content)
	require.NoError(t, errors.Join(err, content.Close()))
	return string(text)
}

func TestFilesComeFromTheArchiveOrFromSlacksFileHostOnly(t *testing.T) {
	const at = "https://" + fileHost
	slack := &fakeSlack{}
	s := sourcesOf(t, slack, "right", map[string]string{
		"__uploads/F0000001/a.txt":           "in a folder",
		"general/attachments/F0000002-a.txt": "with a prefix",
		"__uploads/F0000003/a.txt":           signInHTML,
	})
	for _, c := range []struct {
		file slackFile
		want string
	}{
		{slackFile{ID: "F0000001", URL: at + "/a"}, "in a folder"},
		{slackFile{ID: "F0000002"}, "with a prefix"},
		{slackFile{ID: "F0000003", URL: at + "/a"}, "content"},
		{slackFile{ID: "F0000003"}, string(signInPage)},
		{slackFile{URL: at + "/page", Type: "text/html", Size: int64(len(signInHTML))}, signInHTML},
		{slackFile{URL: at + "/page", Type: "text/html", Size: 90}, string(signInPage)},
		{slackFile{URL: at + "/elsewhere"}, string(signInPage)},
		{slackFile{URL: at + "/gone"}, string(withheldFile)},
		{slackFile{Mode: "hidden_by_limit"}, string(withheldFile)},
		{slackFile{URL: at + "/a", Size: 101}, string(largeFile)},
		{slackFile{URL: at + ".example.net/a"}, string(otherHost)},
		{slackFile{URL: at + "@example.net/a"}, string(otherHost)},
		{slackFile{URL: at + ":8443/a"}, string(otherHost)},
		{slackFile{URL: "http://" + fileHost + "/a"}, string(otherHost)},
	} {
		require.Equal(t, c.want, contentOf(t, s, c.file), "%+v", c.file)
	}
	for _, r := range slack.requests {
		require.Equal(t, fileHost, r.URL.Host)
	}
}

func TestDownloadIsRetriedAndItsErrorHasNoToken(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		s := sourcesOf(t, &fakeSlack{busy: 2}, "right", nil)
		require.Equal(t, "content", contentOf(t, s, slackFile{URL: "https://" + fileHost + "/a"}))
		require.Equal(t, "connection reset", contentOf(t, s, slackFile{URL: "https://" + fileHost + "/broken?t=secret"}))
	})
}

func TestNoteNamesItsFile(t *testing.T) {
	for title, want := range map[string]string{
		"Q&amp;A [1]":                     "Q&amp;A (1)", // in Slack's markup, so escaped once
		"https://example.net/a/b.gif?x=1": "b.gif",
		"https://example.net/d/1x/edit":   "File at example.net",
	} {
		require.Equal(t, want+" (file not imported)", (&slackFile{Title: title}).note())
	}
}
