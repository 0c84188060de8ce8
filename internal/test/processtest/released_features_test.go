package processtest

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/test/regiontest"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// tokensFile is the file with the releasedTokens in the data of a release.
const tokensFile = "tokens.json"

// releasedTokens are the tokens that a release has issued to ada, and their room.
type releasedTokens struct {
	Room                          string
	Bot, RemovedBot               string
	Invitation, RevokedInvitation string
}

func readReleasedTokens(t *testing.T, name string) (tokens releasedTokens, room event.Conv) {
	t.Helper()
	require.NoError(t, json.Unmarshal(unzip(t, name, tokensFile), &tokens))
	room, err := event.ParseConv(tokens.Room)
	require.NoError(t, err)
	return tokens, room
}

// releasedInvitation reads the valid invitation from released data. It reads the log itself, because an invitation
// expires within a year, and clients do not see it after that.
func releasedInvitation(t *testing.T, name string) *logpb.Invitation {
	t.Helper()
	tokens, room := readReleasedTokens(t, name)
	log := regiontest.OpenLog(t, commitlog.Config{
		Region: "us-east", Node: "us-east-1", Dir: filepath.Join(unpack(t, name), "us-east"), SegmentBytes: 4 << 20,
	})
	leader, err := log.Shards()[0].WaitLeadership(t.Context())
	require.NoError(t, err)
	all, err := leader.Invitations(room)
	require.NoError(t, err)
	for _, x := range all {
		if strings.HasSuffix(tokens.Invitation, x.GetSecret()) {
			return x
		}
	}
	require.FailNow(t, "the invitation is gone")
	return nil
}

// requireTokensWork checks that the bots and invitations of a release admit whom they did, and nobody else.
func (d *devProcess) requireTokensWork(t *testing.T, name string, users []*testUser) {
	t.Helper()
	tokens, room := readReleasedTokens(t, name)
	d.fetch(tokens.Bot, http.MethodPost, "/v1/conversations/"+tokens.Room+"/messages", `{"text":"again","key":"second"}`)
	status, _ := d.request(tokens.RemovedBot, http.MethodGet, "/v1/conversations", "")
	require.Equal(t, http.StatusUnauthorized, status)

	x := releasedInvitation(t, name)
	require.Equal(t, "by ada, 1 of 5 used", fmt.Sprintf("by %s, %d of %d used", x.GetBy(), x.GetUsed(), x.GetUses()))
	eve := users[3]
	_, err := eve.Join(t.Context(), tokens.RevokedInvitation)
	require.ErrorContains(t, err, wire.CodeNotFound)
	if time.Until(time.UnixMilli(x.GetExpires())) > time.Hour {
		joined, err := eve.Join(t.Context(), tokens.Invitation)
		require.NoError(t, err)
		require.Equal(t, room, joined.ID)
	}
}

// featureTranscript returns what users receive besides the transcript: files, threads, pins, profiles, settings, bots
// and the results of a search.
func (d *devProcess) featureTranscript(users []*testUser) string {
	t, ctx := d.t, d.t.Context()
	t.Helper()
	var text strings.Builder
	for _, p := range users {
		fmt.Fprintf(&text, "%s\n", p.name)
		list, err := p.List(ctx, wire.List{Limit: 100})
		require.NoError(t, err)
		for _, c := range list.Conversations {
			fmt.Fprintf(&text, "  %s: topic %q, blocked %t\n", c.ID, c.Topic, c.Blocked)
			describeMessages(&text, p, c.ID)
		}
		profiles, err := p.Profiles(ctx, "ada", "ben", "cem")
		require.NoError(t, err)
		for _, x := range profiles {
			fmt.Fprintf(&text, "  profile of %s: %q %q\n", x.User, x.Name, x.Picture)
			if x.Picture != "" {
				fmt.Fprintf(&text, "    picture %.8x\n", sha256.Sum256(d.fetch(d.tokenOf(p.name), http.MethodGet, x.Picture, "")))
			}
		}
		s, err := p.Notify(ctx, wire.Notify{})
		require.NoError(t, err)
		fmt.Fprintf(&text, "  level %q, of conversations %v, quiet %v, favourites %v, marked unread %v\n",
			s.Level, s.Convs, s.Quiet, s.Favourites, s.MarkedUnread)

		var found *wire.Found
		require.EventuallyWithT(t, func(t *assert.CollectT) { // the index catches up after a start
			found, err = p.Search(ctx, wire.Search{Query: "sketch", Limit: 10})
			require.NoError(t, err)
			require.False(t, found.Incomplete)
		}, patience, 100*time.Millisecond)
		for _, m := range found.Results {
			fmt.Fprintf(&text, "  finds %s %q\n", m.Event.ID(), m.Event.Text)
		}
	}
	var list struct {
		Bots []struct {
			User, Access string
			Convs        []string
			Created      int64
		}
	}
	require.NoError(t, json.Unmarshal(d.fetch(d.tokenOf("ada"), http.MethodGet, "/v1/bots", ""), &list))
	fmt.Fprintf(&text, "bots of ada: %+v\n", list.Bots)
	return text.String()
}

// describeMessages writes the threads, mentions, files and pins of a conversation.
func describeMessages(text io.Writer, p *testUser, conv event.Conv) {
	t, ctx := p.t, p.t.Context()
	t.Helper()
	page, err := p.History(ctx, wire.History{Conv: conv, Onward: true, Limit: wire.MaxPage})
	require.NoError(t, err)
	for _, e := range page.Events {
		if e.Kind == event.KindMessage && (!e.Root().IsZero() || len(e.Mentions) > 0 || e.Forwarded != "") {
			fmt.Fprintf(text, "    %s in thread %s, mentions %v, forwarded %q\n", e.ID(), e.Root(), e.Mentions, e.Forwarded)
		}
		for _, f := range e.Files {
			body, err := p.Download(ctx, conv, f.ID)
			require.NoError(t, err)
			content, err := io.ReadAll(body)
			require.NoError(t, err)
			require.NoError(t, body.Close())
			fmt.Fprintf(text, "    %s has %s %q %s, %d bytes, %dx%d, content %.8x, preview %.8x\n",
				e.ID(), f.ID, f.Name, f.Type, f.Size, f.Width, f.Height, sha256.Sum256(content), sha256.Sum256(f.Preview))
		}
	}
	pins, err := p.Pins(ctx, wire.ListPins{Conv: conv, Limit: 100})
	require.NoError(t, err)
	for _, e := range pins.Events {
		fmt.Fprintf(text, "    pinned: %s %q\n", e.ID(), e.Text)
	}
}

// tokenOf returns a new token for a user.
func (d *devProcess) tokenOf(user string) string {
	d.t.Helper()
	token, err := auth.Issue(auth.Key{Secret: d.secret}, user, "", time.Now().Add(time.Hour))
	require.NoError(d.t, err)
	return token
}

// request sends a request to the HTTP API of the first region.
func (d *devProcess) request(token, method, path, body string) (status int, answer []byte) {
	d.t.Helper()
	r, err := http.NewRequestWithContext(d.t.Context(), method, d.Regions[0].Nodes[0].URL+path, strings.NewReader(body))
	require.NoError(d.t, err)
	r.Header.Set("Authorization", "Bearer "+token)
	r.Header.Set("Content-Type", "application/json")
	response, err := http.DefaultClient.Do(r)
	require.NoError(d.t, err)
	defer func() { require.NoError(d.t, response.Body.Close()) }()
	answer, err = io.ReadAll(response.Body)
	require.NoError(d.t, err)
	return response.StatusCode, answer
}

// fetch is request for a request that must succeed.
func (d *devProcess) fetch(token, method, path, body string) []byte {
	d.t.Helper()
	status, answer := d.request(token, method, path, body)
	require.Less(d.t, status, http.StatusMultipleChoices, "%s %s: %s", method, path, answer)
	return answer
}
