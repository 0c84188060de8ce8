package processtest

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/test/regiontest"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// releasedFeature is something that releases store besides conversations.
type releasedFeature struct {
	since uint32               // the first entry version whose data has it
	use   func(*releasedWorld) // has the release store it

	// describe writes what the transcript of the conversations leaves out. It runs against both the release and
	// today's binary, so its format never changes. Optional.
	describe func(*releasedWorld, io.Writer)
	// check tests that the feature still works after the upgrade. Optional.
	check func(*releasedWorld)
}

var releasedFeatures = []releasedFeature{
	{since: 3, use: (*releasedWorld).useStudio, describe: (*releasedWorld).describeStudio, check: (*releasedWorld).requireTokensWork},
	{since: 4, use: (*releasedWorld).useAccounts, describe: (*releasedWorld).describeAccounts, check: (*releasedWorld).requireAccountsWork},
	{since: 4, use: (*releasedWorld).useRoomSettings, describe: (*releasedWorld).describeRoomSettings},
	{since: 4, use: (*releasedWorld).useModeration, describe: (*releasedWorld).describeModeration, check: (*releasedWorld).requireBanHolds},
	{since: 4, use: (*releasedWorld).useThreads, describe: (*releasedWorld).describeThreads},
	{since: 4, use: (*releasedWorld).useEncryption, check: (*releasedWorld).requireKeysWork},
	{since: 5, use: (*releasedWorld).useSavedMessages, describe: (*releasedWorld).describeSavedMessages},
	{since: 5, use: (*releasedWorld).useImport, check: (*releasedWorld).requireImportIsRemembered},
	{since: 6, use: (*releasedWorld).useGroup, check: (*releasedWorld).requireSameGroup},
	{since: 7, use: (*releasedWorld).useParticipant},
	{since: 8, use: (*releasedWorld).useCurrentState, describe: (*releasedWorld).describeCurrentState},
	{since: 10, use: (*releasedWorld).usePersonWithColon, check: (*releasedWorld).requireNoBotsBesidePerson},
	{since: 10, use: (*releasedWorld).useDrain},
}

// releasedWorld is three regions that write or serve the data of a release.
type releasedWorld struct {
	*devProcess
	t     *testing.T
	data  releasedData
	dir   string      // the content of the ZIP file
	users []*testUser // the residents
}

// features returns the features that the release has.
func (w *releasedWorld) features() []releasedFeature {
	return slices.DeleteFunc(slices.Clone(releasedFeatures), func(f releasedFeature) bool { return f.since > w.data.Entries })
}

// describe returns the transcript of the conversations and of all features.
func (w *releasedWorld) describe() string {
	var text strings.Builder
	text.WriteString(transcript(w.t, w.users))
	for _, f := range w.features() {
		if f.describe != nil {
			f.describe(w, &text)
		}
	}
	return text.String()
}

func (w *releasedWorld) user(name string) *testUser { return findUser(w.users, name) }

// findUser returns the user with a name, who must be among users.
func findUser(users []*testUser, name string) *testUser {
	return users[slices.IndexFunc(users, func(p *testUser) bool { return p.name == name })]
}

// conversations returns ada's conversations.
func (w *releasedWorld) conversations() []*wire.Conversation {
	list, err := w.user("ada").List(w.t.Context(), wire.List{Limit: 100})
	require.NoError(w.t, err)
	return list.Conversations
}

// room returns the ID of one of ada's rooms.
func (w *releasedWorld) room(name string) event.Conv {
	all := w.conversations()
	i := slices.IndexFunc(all, func(c *wire.Conversation) bool { return c.Name == name })
	require.NotEqual(w.t, -1, i, "ada has no room %q", name)
	return all[i].ID
}

// create has ada create a conversation, and waits until its members have it.
func (w *releasedWorld) create(f wire.Create) event.Conv {
	c, err := w.user("ada").Create(w.t.Context(), f)
	require.NoError(w.t, err)
	for _, member := range append(f.Members, "ada") {
		w.user(member).waitFor(c.ID, 1)
	}
	return c.ID
}

// tell posts a message, and waits until another user has it.
func (w *releasedWorld) tell(from, to string, f wire.Send) event.ID {
	f.Kind = event.KindMessage
	sent, err := w.user(from).Send(w.t.Context(), f)
	require.NoError(w.t, err)
	for n := 1; w.user(to).waitFor(f.Conv, n)[n-1].ID() != sent.ID; {
		n++
	}
	return sent.ID
}

// runAdmin runs an admin command in the first region, and returns its output.
func (w *releasedWorld) runAdmin(args ...string) []byte {
	return []byte(mustRun(w.t, append([]string{"admin", "--admin", w.Regions[0].Nodes[0].Admin}, args...)...))
}

// listAll reads the page of an admin command. It repeats the command if a region has answered too late.
func (w *releasedWorld) listAll(command string, page any) {
	until(w.t, func() string {
		out := w.runAdmin(command, "--json")
		var p admin.Page
		require.NoError(w.t, json.Unmarshal(out, &p))
		if len(p.Unreachable) > 0 {
			return fmt.Sprint("no answer from ", p.Unreachable)
		}

		require.NoError(w.t, json.Unmarshal(out, page))
		return ""
	})
}

// tokensFile is the file with the releasedTokens in the data of a release.
const tokensFile = "tokens.json"

// releasedTokens are the tokens that a release has issued to ada, and their room.
type releasedTokens struct {
	Room                          string
	Bot, RemovedBot               string
	Invitation, RevokedInvitation string
}

func readReleasedTokens(t *testing.T, r releasedData) (tokens releasedTokens, room event.Conv) {
	t.Helper()
	require.NoError(t, json.Unmarshal(unzip(t, r, tokensFile), &tokens))
	room, err := event.ParseConv(tokens.Room)
	require.NoError(t, err)
	return tokens, room
}

// releasedInvitation reads the valid invitation from released data. It reads the log itself, because an invitation
// expires within a year, and clients do not see it after that.
func releasedInvitation(t *testing.T, r releasedData) *logpb.Invitation {
	t.Helper()
	tokens, room := readReleasedTokens(t, r)
	log := regiontest.OpenLog(t, commitlog.Config{
		Region: "us-east", Node: "us-east-1", Dir: filepath.Join(unpack(t, r), "us-east"), SegmentBytes: 4 << 20,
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
func (w *releasedWorld) requireTokensWork() {
	t, r := w.t, w.data
	tokens, room := readReleasedTokens(t, r)
	w.fetch(tokens.Bot, http.MethodPost, "/v1/conversations/"+tokens.Room+"/messages", `{"text":"again","key":"second"}`)
	status, _ := w.request(tokens.RemovedBot, http.MethodGet, "/v1/conversations", "")
	require.Equal(t, http.StatusUnauthorized, status)

	x := releasedInvitation(t, r)
	require.Equal(t, "by ada, 1 of 5 used", fmt.Sprintf("by %s, %d of %d used", x.GetBy(), x.GetUsed(), x.GetUses()))
	eve := w.user("eve")
	_, err := eve.Join(t.Context(), tokens.RevokedInvitation)
	require.ErrorContains(t, err, wire.CodeNotFound)
	if time.Until(time.UnixMilli(x.GetExpires())) > time.Hour {
		joined, err := eve.Join(t.Context(), tokens.Invitation)
		require.NoError(t, err)
		require.Equal(t, room, joined.ID)
	}
}

// describeStudio writes the files, threads, pins, profiles, settings and bots of the users, and the results of a search.
func (w *releasedWorld) describeStudio(text io.Writer) {
	t, ctx := w.t, w.t.Context()
	for _, p := range w.users {
		fmt.Fprintf(text, "%s\n", p.name)
		list, err := p.List(ctx, wire.List{Limit: 100})
		require.NoError(t, err)
		for _, c := range list.Conversations {
			fmt.Fprintf(text, "  %s: topic %q, blocked %t\n", c.ID, c.Topic, c.Blocked)
			describeMessages(text, p, c.ID)
		}
		profiles, err := p.Profiles(ctx, "ada", "ben", "cem")
		require.NoError(t, err)
		for _, x := range profiles {
			fmt.Fprintf(text, "  profile of %s: %q %q\n", x.User, x.Name, x.Picture)
			if x.Picture != "" {
				fmt.Fprintf(text, "    picture %.8x\n", sha256.Sum256(w.fetch(w.tokenOf(p.name), http.MethodGet, x.Picture, "")))
			}
		}
		s, err := p.Notify(ctx, wire.Notify{})
		require.NoError(t, err)
		fmt.Fprintf(text, "  level %q, of conversations %v, quiet %v, favourites %v, marked unread %v\n",
			s.Level, s.Convs, s.Quiet, s.Favourites, s.MarkedUnread)

		var found *wire.Found
		require.EventuallyWithT(t, func(t *assert.CollectT) { // the index catches up after a start
			found, err = p.Search(ctx, wire.Search{Query: "sketch", Limit: 10})
			require.NoError(t, err)
			require.False(t, found.Incomplete)
		}, patience, 100*time.Millisecond)
		for _, m := range found.Results {
			fmt.Fprintf(text, "  finds %s %q\n", m.Event.ID(), m.Event.Text)
		}
	}
	var list struct {
		Bots []struct {
			User, Access string
			Convs        []string
			Created      int64
		}
	}
	require.NoError(t, json.Unmarshal(w.fetch(w.tokenOf("ada"), http.MethodGet, "/v1/bots", ""), &list))
	fmt.Fprintf(text, "bots of ada: %+v\n", list.Bots)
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
