package edge

import (
	"encoding/base64"
	"fmt"
	"log/slog"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/search"
)

const ciphertext = event.CiphertextPrefix + "v1\n"

// encrypted creates an encrypted conversation.
func (p *peer) encrypted(kind string, members ...string) *wire.Conversation {
	p.t.Helper()
	p.id++
	p.send(&wire.Create{ID: p.id, Kind: kind, Members: members, Key: "k", Encrypted: true})
	return answer[*wire.Conversation](p, p.id)
}

func (p *peer) addRecords(conv event.Conv, records ...string) {
	p.t.Helper()
	p.id++
	p.send(&wire.AddRecords{ID: p.id, Conv: conv, Records: records})
	answer[*wire.OK](p, p.id)
}

func (p *peer) watchRecords(sets ...wire.RecordQuery) []wire.RecordSet {
	p.t.Helper()
	p.id++
	p.send(&wire.GetRecords{ID: p.id, Sets: sets, Watch: true})
	return answer[*wire.Records](p, p.id).Sets
}

// nextChange skips all frames up to the next notice of changed records.
func (p *peer) nextChange() wire.RecordsChanged {
	for {
		if f, ok := p.read().(*wire.RecordsChanged); ok {
			return *f
		}
	}
}

func TestEncryptedRoomRefusesPlainTextOnEveryWayIn(t *testing.T) {
	t.Parallel()
	n, _ := startWithFiles(t)
	ann, welcome := n.connect("ann")
	require.True(t, welcome.Encryption)
	open := ann.room()
	plain := answer[*wire.Sent](ann, ann.say(open, "hello")).ID
	created := ann.encrypted(event.ConvRoom)
	room, api := created.ID, n.apiUser("ann")
	require.Equal(t, event.EncryptedRoom("ann", "k", ""), room)
	require.True(t, created.Encrypted)

	secret := []string{api.upload("a", "image/png", ciphertext+"only printable")}
	ann.send(&wire.Send{ID: 50, Conv: room, Key: "first", Data: []byte(ciphertext), Files: secret})
	first := answer[*wire.Sent](ann, 50).ID
	for _, f := range []*wire.Send{
		{Text: "hello"},
		{Text: "hello", Data: []byte(ciphertext)},
		{Data: []byte(`{"text":"hello"}`)},
		{Files: secret},
		{Data: []byte(ciphertext), Files: []string{api.upload("a", event.CiphertextType, "hello")}},
		{Text: "hello", Forward: wire.Original{Conv: open, Ref: plain}},
		{Kind: event.KindEdit, Ref: first, Text: "hello"},
		{Kind: event.KindReaction, Ref: first, Text: "👍"},
		{Kind: event.KindDelete, Ref: first, Text: "hello"},
	} {
		f.ID, f.Conv, f.Key = 51, room, "second"
		require.Contains(t, ann.refusalOf(f), "forbidden: This conversation is end-to-end encrypted", "%+v", f)
	}
	for want, f := range map[string]wire.ClientFrame{
		"can't be forwarded": &wire.Send{
			ID: 52, Conv: open, Key: "out", Files: secret, Forward: wire.Original{Conv: room, Ref: first},
		},
		"can't be public": &wire.Configure{ID: 52, Conv: room, Public: new(true)},
		"An encrypted room can't": &wire.Create{
			ID: 52, Kind: event.ConvRoom, Name: "Tea", Key: "other", Encrypted: true, Public: true,
		},
		"Webhooks can't": &wire.AddBot{ID: 52, Name: "hook", Convs: []event.Conv{room}, Access: wire.AccessWrite},
	} {
		require.Contains(t, ann.refusalOf(f), want)
	}

	bot := api.bot(`{"name":"helper","convs":["` + room.String() + `"]}`)
	messages := "/v1/conversations/" + room.String() + "/messages"
	for _, path := range []string{messages, "/v1/hooks/" + room.String() + "/" + bot.token} {
		status, _, _ := bot.call("POST", path, `{"text":"hello"}`)
		require.Equal(t, http.StatusForbidden, status, path)
	}
	bot.must("POST", messages, `{"data":"`+base64.StdEncoding.EncodeToString([]byte(ciphertext))+`"}`)
	ann.send(&wire.Send{ID: 53, Conv: room, Key: "third", Kind: event.KindDelete, Ref: first})
	answer[*wire.Sent](ann, 53)
}

func TestEncryptedDirectConversationIsARoomThatSharesBlocks(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	ann, _ := n.connect("ann")
	ben, _ := n.connect("ben")
	direct := ann.encrypted(event.ConvDM, "ben")
	_, welcome := n.connect("ben")
	for _, c := range []*wire.Conversation{direct, next[*wire.Conversation](ben), welcome.Conversations[0]} {
		require.Equal(t, event.EncryptedDirect("ann", "ben"), c.ID)
		require.Equal(t, []string{event.ConvRoom, "ann, ben (encrypted)"}, []string{c.Kind, c.Name})
		require.True(t, c.Encrypted && c.Direct)
		require.Len(t, c.Members, 2)
	}
	require.Contains(t, ann.refusalOf(&wire.Add{ID: 50, Conv: direct.ID, Users: []string{"ben"}}), "can't add people")

	ann.send(&wire.Create{ID: 51, Kind: event.ConvDM, Members: []string{"ben"}})
	plain := answer[*wire.Conversation](ann, 51)
	require.Equal(t, event.ConvDM, plain.Kind)
	ann.send(&wire.Block{ID: 52, Conv: plain.ID})
	answer[*wire.OK](ann, 52)
	message := &wire.Send{ID: 53, Conv: direct.ID, Key: "k", Data: []byte(ciphertext)}
	require.Equal(t, "forbidden: This message can't be sent.", ben.refusalOf(message))
	ann.send(&wire.Unblock{ID: 54, Conv: direct.ID})
	answer[*wire.OK](ann, 54)
	answer[*wire.Sent](ben, ben.say(plain.ID, "hello"))
}

func TestCallsWorkInAnEncryptedDirectConversation(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	ben, _ := n.connectForCalls("ben")
	ann, _ := n.connectForCalls("ann")
	conv := ann.encrypted(event.ConvDM, "ben").ID
	next[*wire.Conversation](ben)
	next[*wire.Event](ben)
	next[*wire.Event](ann)
	ann.signal(conv, "", "signed")
	require.Equal(t, "signed", next[*wire.SignalNotice](ben).Payload)
	ann.reportCall(wire.ReportCall{Conv: conv, Call: "c", State: wire.CallStarted})
	_, welcome := n.connect("ben")
	require.True(t, welcome.Conversations[0].Last.IsCall(), "it must not look like a message with plain text")
	ann.refusesCalls(ann.encrypted(event.ConvRoom, "ben").ID, wire.CodeForbidden, "in a direct message")
}

func TestWatchedRecordSetsAnnounceTheirChanges(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	ann, _ := n.connect("ann")
	ben, _ := n.connect("ben")
	cyd, _ := n.connect("cyd")
	room := ann.encrypted(event.ConvRoom, "ben").ID
	ofAnn, ofRoom := wire.RecordQuery{User: "ann"}, wire.RecordQuery{Conv: room}
	require.Equal(t, []wire.RecordSet{{User: "ann", Watched: true}, {Conv: room, Watched: true}},
		ben.watchRecords(ofAnn, ofRoom))

	ann.addRecords(event.Conv{}, "a.1", "a.2", "a.1")
	require.Equal(t, wire.RecordsChanged{User: "ann"}, ben.nextChange())
	ann.addRecords(room, "r.1")
	require.Equal(t, wire.RecordsChanged{Conv: room}, ben.nextChange())
	sets := ben.watchRecords(ofAnn, ofRoom)
	require.ElementsMatch(t, []string{"a.1", "a.2"}, sets[0].Records)
	require.Equal(t, []string{"r.1"}, sets[1].Records)
	ofAnn.Digest = sets[0].Digest
	require.Equal(t, []wire.RecordSet{{User: "ann", Digest: ofAnn.Digest, Watched: true}}, ben.watchRecords(ofAnn))

	require.Contains(t, cyd.refusalOf(&wire.GetRecords{ID: 50, Sets: []wire.RecordQuery{ofRoom}}), "not_found")
	require.Contains(t, cyd.refusalOf(&wire.AddRecords{ID: 51, Conv: room, Records: []string{"x"}}), "not_found")

	n.apiUser("ann").must("POST", "/v1/records", `{"records":["a.3"]}`)
	require.Equal(t, wire.RecordsChanged{User: "ann"}, ben.nextChange())
	found := n.apiUser("cyd").must("POST", "/v1/records/query", `{"sets":[{"user":"ann"}],"watch":true}`)["sets"]
	require.Len(t, found.([]any)[0].(map[string]any)["records"], 3)
	require.NotContains(t, found.([]any)[0], "watched")

	other := n.apiUser("ben").bot(`{"name":"other","convs":["` + ben.encrypted(event.ConvRoom).ID.String() + `"]}`)
	status, _, _ := other.call("POST", "/v1/records/query", `{"sets":[{"conv":"`+room.String()+`"}]}`)
	require.Equal(t, http.StatusForbidden, status)
}

func TestRecordSetsComeInPagesThatFitAFrame(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	var pending []wire.RecordQuery
	var reader *peer
	want, got := make(map[string]int), make(map[string]int)
	for _, user := range []string{"ann", "ben"} {
		reader, _ = n.connect(user)
		for i := range 4 {
			record := fmt.Sprint(user, i, strings.Repeat("x", 60<<10))
			reader.addRecords(event.Conv{}, record)
			want[record[:4]] = 1
		}
		pending = append(pending, wire.RecordQuery{User: user})
	}
	for len(pending) > 0 {
		sets := reader.watchRecords(pending...)
		require.Less(t, len(wire.AppendServer(nil, &wire.Records{Sets: sets})), wire.PageBytes)
		pending = nil
		for _, set := range sets {
			for _, record := range set.Records {
				got[record[:4]]++
			}
			if set.More {
				pending = append(pending, wire.RecordQuery{User: set.User, After: set.After})
			}
		}
	}
	require.Equal(t, want, got)
}

func TestSearchSkipsEncryptedMessages(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	t.Cleanup(search.Start(search.Config{Shards: n.log.Shards, Logger: slog.New(slog.DiscardHandler)}).Close)
	ann, _ := n.connect("ann")
	plain, encrypted := ann.encrypted(event.ConvDM, "ann").ID.DirectPair() // one index has both
	ann.send(&wire.Send{ID: 50, Conv: encrypted, Key: "k", Data: []byte(ciphertext)})
	answer[*wire.Sent](ann, 50)
	ann.send(&wire.Create{ID: 51, Kind: event.ConvDM, Members: []string{"ann"}})
	answer[*wire.Conversation](ann, 51)
	answer[*wire.Sent](ann, ann.say(plain, "hello"))
	var results []any
	user := n.apiUser("ann")
	require.Eventually(t, func() bool {
		_, found, _ := user.call("GET", "/v1/search?query=from:ann", "")
		results, _ = found["results"].([]any) // the index may not be open yet
		return strings.Contains(fmt.Sprint(results), "hello")
	}, time.Minute, 10*time.Millisecond)
	require.Len(t, results, 1)
}

func TestOnlyTheirUserGetsTheNamesOfDevices(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	ann, _ := n.connect("ann")
	ben, _ := n.connect("ben")
	record := func(payload string) string {
		return "h." + base64.RawURLEncoding.EncodeToString([]byte(payload)) + ".s"
	}
	public := []string{record(`{"t":"root"}`), record(`{"t":"approve","T":"request"}`), "malformed"}
	ann.addRecords(event.Conv{}, public...)
	const requests = 12 // several pages
	for i := range requests {
		ann.addRecords(event.Conv{}, record(fmt.Sprintf(`{"t":"request","name":"%045000d"}`, i)))
	}
	readAll := func(reader *peer) (all []string) {
		for page := (wire.RecordSet{More: true}); page.More; {
			page = reader.watchRecords(wire.RecordQuery{User: "ann", After: page.After})[0]
			all = append(all, page.Records...)
		}
		return all
	}
	require.Len(t, readAll(ann), len(public)+requests)
	ofOthers := readAll(ben)
	require.Len(t, ofOthers, len(public))
	require.ElementsMatch(t, public, ofOthers)
}
