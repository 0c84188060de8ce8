package wire

import (
	"encoding/base64"
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/event"
)

const convText = "17e0b3e9-151b-5c3e-9734-9d6ad2162f4e"

func TestDecodeClientRefuses(t *testing.T) {
	long := func(n int) string { return strings.Repeat("x", n) }
	users := func(n int) string {
		list := make([]string, n)
		for i := range list {
			list[i] = fmt.Sprintf(`"u%d"`, i)
		}
		return strings.Join(list, ",")
	}
	send := func(fields string) string {
		return `{"t":"send","id":3,"conv":"` + convText + `",` + fields + `}`
	}
	for _, c := range []struct {
		name, msg, code, says string
		re                    uint64
	}{
		{"empty", ``, CodeBadFrame, "invalid JSON at byte 0", 0},
		{"array", `[{"t":"ping","id":1}]`, CodeBadFrame, "a single JSON object", 0},
		{"string", `"ping"`, CodeBadFrame, "a single JSON object", 0},
		{"two objects", `{"t":"ping","id":1}{}`, CodeBadFrame, "invalid JSON at byte 20: invalid character '{'", 0},
		{"cut short", `{"t":"ping","id":1`, CodeBadFrame, "unexpected end", 0},
		{"trailing comma", `{"t":"ping","id":1,}`, CodeBadFrame, "invalid JSON at byte 20", 0},
		{"single quotes", `{'t':'ping'}`, CodeBadFrame, "invalid JSON at byte 2", 0},
		{"leading zero", `{"t":"ping","id":01}`, CodeBadFrame, "invalid JSON at byte 19", 0},
		{"raw newline", "{\"t\":\"ping\",\"id\":1,\"x\":\"\n\"}", CodeBadFrame, "invalid JSON at byte 25", 0},
		{"bad escape", `{"t":"ping","id":1,"x":"\x"}`, CodeBadFrame, "invalid JSON at byte 26", 0},
		{"half an escape", `{"t":"ping","id":1,"x":"\u12"}`, CodeBadFrame, "invalid JSON at byte ", 0}, // 29, or 30 in Go 1.27
		{"twice", `{"t":"ping","id":1,"id":2}`, CodeBadFrame, "id: duplicate field", 0},
		{"twice, escaped", `{"t":"ping","id":1,"\u0069d":2}`, CodeBadFrame, "id: duplicate field", 0},
		{"no t", `{"id":1}`, CodeBadFrame, "t: want the frame", 1},
		{"null t", `{"t":null,"id":1}`, CodeBadFrame, "t: want the frame", 1},
		{"T", `{"T":"ping","id":1}`, CodeBadFrame, "t: want the frame", 1},
		{"number t", `{"t":1,"id":1}`, CodeBadFrame, "t: want the frame", 1},
		{"unknown t", `{"t":"dance","id":7}`, CodeUnsupported, `"dance"`, 7},
		{"server's t", `{"t":"event","id":7}`, CodeUnsupported, `"event"`, 7},
		{"no id", `{"t":"ping"}`, CodeBadRequest, "id: missing", 0},
		{"id 0", `{"t":"ping","id":0}`, CodeBadRequest, "id: want an integer from 1", 0},
		{"id -1", `{"t":"ping","id":-1}`, CodeBadRequest, "id: want an integer from 1", 0},
		{"id 1.5", `{"t":"ping","id":1.5}`, CodeBadRequest, "id: want an integer", 0},
		{"id text", `{"t":"ping","id":"1"}`, CodeBadRequest, "id: want an integer", 0},
		{"id 2^53", `{"t":"ping","id":9007199254740992}`, CodeBadRequest, "id: want an integer", 0},
		{"id huge", `{"t":"ping","id":99999999999999999999}`, CodeBadRequest, "id: want an integer", 0},
		{"rtt", `{"t":"ping","id":1,"rtt":{"us-east":-1}}`, CodeBadRequest, "rtt: \"us-east\": want a non-negative number of milliseconds", 1},
		{"rtt text", `{"t":"ping","id":1,"rtt":{"us-east":"1"}}`, CodeBadRequest, "rtt: \"us-east\": want a non-negative number of milliseconds", 1},
		{"rtt region", `{"t":"ping","id":1,"rtt":{"US":1}}`, CodeBadRequest, "rtt: invalid region", 1},
		{"rtt array", `{"t":"ping","id":1,"rtt":[1]}`, CodeBadRequest, "rtt: want an object", 1},
		{"no token", `{"t":"hello","id":1}`, CodeBadRequest, "token: missing", 1},
		{"empty token", `{"t":"hello","id":1,"token":""}`, CodeBadRequest, "token: empty", 1},
		{"long token", `{"t":"hello","id":1,"token":"` + long(MaxToken+1) + `"}`, CodeTooLarge, "token: 16385 bytes", 1},
		{"long device", `{"t":"hello","id":1,"token":"x","device":"` + long(129) + `"}`, CodeTooLarge, "device: 129 bytes", 1},
		{"away", `{"t":"ping","id":1,"away":1}`, CodeBadRequest, "away: want true or false", 1},
		{"cursors array", `{"t":"hello","id":1,"token":"x","cursors":[]}`, CodeBadRequest, "cursors: want an object", 1},
		{"cursors conv", `{"t":"hello","id":1,"token":"x","cursors":{"room":""}}`, CodeBadRequest, "cursors: invalid conversation", 1},
		{"cursors twice", `{"t":"hello","id":1,"token":"x","cursors":{"` + convText + `":"","` + convText + `":""}}`, CodeBadRequest, "duplicate conversation", 1},
		{"cursors number", `{"t":"hello","id":1,"token":"x","cursors":{"` + convText + `":1}}`, CodeBadRequest, "cursors: want a string", 1},
		{"cursor form", `{"t":"hello","id":1,"token":"x","cursors":{"` + convText + `":"us-east"}}`, CodeBadRequest, "origin:seq", 1},
		{"conv missing", `{"t":"send","id":3,"key":"k"}`, CodeBadRequest, "conv: missing", 3},
		{"conv upper", `{"t":"send","id":3,"conv":"` + strings.ToUpper(convText) + `","key":"k"}`, CodeBadRequest, "lowercase UUID", 3},
		{"conv nil", `{"t":"send","id":3,"conv":"00000000-0000-0000-0000-000000000000","key":"k"}`, CodeBadRequest, "conv: want a conversation", 3},
		{"key missing", send(`"text":"x"`), CodeBadRequest, "key: missing", 3},
		{"key empty", send(`"key":""`), CodeBadRequest, "key: invalid", 3},
		{"key long", send(`"key":"` + long(65) + `"`), CodeBadRequest, "key: invalid key of 65 bytes", 3},
		{"key not ASCII", send(`"key":"é"`), CodeBadRequest, "printable ASCII", 3},
		{"kind join", send(`"key":"k","kind":"join"`), CodeBadRequest, "message, edit, delete or reaction", 3},
		{"kind leave", send(`"key":"k","kind":"leave"`), CodeBadRequest, "message, edit, delete or reaction", 3},
		{"kind dup", send(`"key":"k","kind":"dup","ref":"us-east.1/1"`), CodeBadRequest, "message, edit, delete or reaction", 3},
		{"kind poll", send(`"key":"k","kind":"poll"`), CodeBadRequest, "message, edit, delete or reaction", 3},
		{"kind number", send(`"key":"k","kind":3`), CodeBadRequest, "kind: want a string", 3},
		{"edit without ref", send(`"key":"k","kind":"edit","text":"x"`), CodeBadRequest, "ref: missing", 3},
		{"delete without ref", send(`"key":"k","kind":"delete"`), CodeBadRequest, "ref: missing", 3},
		{"reaction without ref", send(`"key":"k","kind":"reaction","text":"x"`), CodeBadRequest, "ref: missing", 3},
		{"ref form", send(`"key":"k","ref":"17"`), CodeBadRequest, "ref: invalid event ID", 3},
		{"ref 0", send(`"key":"k","ref":"us-east.1/0"`), CodeBadRequest, "ref: invalid event ID", 3},
		{"text long", send(`"key":"k","text":"` + long(event.MaxText+1) + `"`), CodeTooLarge, "text: 16385 bytes: want at most 16384", 3},
		{"text long in bytes", send(`"key":"k","text":"` + strings.Repeat("é", event.MaxText/2+1) + `"`), CodeTooLarge, "text: 16386 bytes", 3},
		{"text number", send(`"key":"k","text":5`), CodeBadRequest, "text: want a string", 3},
		{"data long", send(`"key":"k","data":"` + base64.StdEncoding.EncodeToString(make([]byte, event.MaxData+1)) + `"`), CodeTooLarge, "data: ", 3},
		{"data very long", send(`"key":"k","data":"` + base64.StdEncoding.EncodeToString(make([]byte, event.MaxData+30)) + `"`), CodeTooLarge, "data: ", 3},
		{"data URL alphabet", send(`"key":"k","data":"-_-_"`), CodeBadRequest, "data: want standard base64", 3},
		{"data unpadded", send(`"key":"k","data":"AA"`), CodeBadRequest, "data: want standard base64", 3},
		{"data forwarded", send(`"key":"k","data":"AAAA","forward":{"conv":"` + convText + `","ref":"us-east.1/1"}`), CodeBadRequest, "data: not allowed with forward", 3},
		{"data array", send(`"key":"k","data":[1]`), CodeBadRequest, "data: want a string with the bytes in base64", 3},
		{"data object", send(`"key":"k","data":{}`), CodeBadRequest, "data: want a string with the bytes in base64", 3},
		{
			"push key object", `{"t":"push","id":3,"subscription":{"endpoint":"https://a","keys":{"p256dh":{},"auth":""}}}`,
			CodeBadRequest, "subscription: keys: p256dh: want a string with the bytes in base64url", 3,
		},
		{
			"push secret array", `{"t":"push","id":3,"subscription":{"endpoint":"https://a","keys":{"p256dh":"","auth":[1]}}}`,
			CodeBadRequest, "subscription: keys: auth: want a string with the bytes in base64url", 3,
		},
		{"many files", send(`"key":"k","files":[` + strings.Repeat(`{"id":"a.b"},`, 18_000) + `{"id":"a.b"}]`), CodeTooLarge, "files: want at most 10", 3},
		{"limit 0", `{"t":"history","id":4,"conv":"` + convText + `","limit":0}`, CodeBadRequest, "limit: want an integer from 1 to 200", 4},
		{"limit 201", `{"t":"list","id":4,"limit":201}`, CodeBadRequest, "limit: want an integer from 1 to 200", 4},
		{"before and after", `{"t":"history","id":4,"conv":"` + convText + `","before":"us-east.1/1","after":""}`, CodeBadRequest, "want only one of them", 4},
		{"after form", `{"t":"history","id":4,"conv":"` + convText + `","after":"us-east.1/1"}`, CodeBadRequest, "after: invalid cursor", 4},
		{"list after", `{"t":"list","id":4,"after":"x"}`, CodeBadRequest, "after: invalid conversation", 4},
		{"create kind", `{"t":"create","id":6,"kind":"channel","members":[]}`, CodeBadRequest, `want "dm", "group" or "room"`, 6},
		{"create no kind", `{"t":"create","id":6,"members":["bob"]}`, CodeBadRequest, "kind: missing", 6},
		{"create no members", `{"t":"create","id":6,"kind":"room"}`, CodeBadRequest, "members: missing", 6},
		{"dm of none", `{"t":"create","id":6,"kind":"dm","members":[]}`, CodeBadRequest, "members: want at least 1", 6},
		{"dm of three", `{"t":"create","id":6,"kind":"dm","members":["a","b","c"]}`, CodeTooLarge, "members: want at most 2 users", 6},
		{"named group", `{"t":"create","id":6,"kind":"group","name":"x","members":["a","b"]}`, CodeBadRequest, "name: not allowed", 6},
		{"name long", `{"t":"create","id":6,"kind":"room","name":"` + long(event.MaxName+1) + `","members":[]}`, CodeTooLarge, "name: 257 bytes", 6},
		{"many members", `{"t":"create","id":6,"kind":"room","members":[` + users(MaxUsers+1) + `]}`, CodeTooLarge, "members: want at most 200 users", 6},
		{"member form", `{"t":"create","id":6,"kind":"room","members":["a b"]}`, CodeBadRequest, "members: invalid user", 6},
		{"member number", `{"t":"create","id":6,"kind":"room","members":[1]}`, CodeBadRequest, "members: want a string", 6},
		{"members after", `{"t":"members","id":7,"conv":"` + convText + `","after":"ä"}`, CodeBadRequest, "after: invalid user", 7},
		{"add none", `{"t":"add","id":8,"conv":"` + convText + `","users":[]}`, CodeBadRequest, "users: want at least 1", 8},
		{"add missing", `{"t":"add","id":8,"conv":"` + convText + `"}`, CodeBadRequest, "users: missing", 8},
		{"remove object", `{"t":"remove","id":8,"conv":"` + convText + `","users":{}}`, CodeBadRequest, "users: want an array", 8},
		{"watch user", `{"t":"watch","id":8,"users":[""]}`, CodeBadRequest, "users: invalid user", 8},
		{"mark upto", `{"t":"mark","conv":"` + convText + `"}`, CodeBadRequest, "upto: missing", 0},
		{"mark order", `{"t":"mark","conv":"` + convText + `","upto":"us-east.1:1,eu-west.1:2"}`, CodeBadRequest, "sorted", 0},
		{"signal", `{"t":"signal","id":1,"conv":"` + convText + `","payload":""}`, CodeBadRequest, "payload: empty", 1},
		{
			"large signal",
			`{"t":"signal","id":1,"conv":"` + convText + `","payload":"` + strings.Repeat("x", MaxSignalPayload+1) + `"}`,
			CodeTooLarge, "payload", 1,
		},
		{
			"call ID",
			`{"t":"call","id":1,"conv":"` + convText + `","call":"a/b","state":"ended"}`,
			CodeBadRequest, "call: ", 1,
		},
		{
			"call state",
			`{"t":"call","id":1,"conv":"` + convText + `","call":"a","state":"busy"}`,
			CodeBadRequest, "state: ", 1,
		},
		{
			"call seconds",
			`{"t":"call","id":1,"conv":"` + convText + `","call":"a","state":"missed","seconds":3}`,
			CodeBadRequest, "seconds: ", 1,
		},
		{"typing", `{"t":"typing"}`, CodeBadRequest, "conv: missing", 0},
	} {
		t.Run(c.name, func(t *testing.T) {
			f, err := DecodeClient([]byte(c.msg))
			require.Nil(t, f)
			var e *Error
			require.ErrorAs(t, err, &e)
			require.Equal(t, c.code, e.Code, e.Message)
			require.Contains(t, e.Message, c.says)
			require.Equal(t, c.re, e.Re)
			require.Less(t, len(e.Message), 400)
		})
	}
}

func TestInvalidRecordRequestsAreRefusedWithTheField(t *testing.T) {
	large := `"` + strings.Repeat("x", event.MaxRecord) + `",`
	conv := `"conv":"` + convText + `"`
	for fields, want := range map[string]string{
		`"add_records","records":["a b"]`:                               "records: invalid record",
		`"add_records","records":[` + strings.Repeat(large, 3) + `"x"]`: "too_large: records: 4 with",
		`"add_records","records":["a"],"replace":true,` + conv:          "bad_request: replace: not allowed",
		`"records","sets":[{}]`:                                         "sets: user: want either",
		`"records","sets":[{"user":"bob",` + conv + `}]`:                "sets: user: want either",
		`"records","sets":[{"user":"bob","after":"AAAA"}]`:              "sets: after: ",
		`"create","kind":"room","members":[],"encrypted":true`:          "bad_request: key: missing",
	} {
		_, err := DecodeClient([]byte(`{"id":1,"t":` + fields + `}`))
		require.ErrorContains(t, err, want)
	}
}

func TestDecodeClientErrorNamesConversation(t *testing.T) {
	_, err := DecodeClient([]byte(`{"conv":"` + convText + `","t":"mark","upto":7}`))
	var e *Error
	require.ErrorAs(t, err, &e)
	require.Equal(t, convText, e.Conv.String())
}

func TestDecodeClientAccepts(t *testing.T) {
	conv := convA
	for _, c := range []struct {
		name, msg string
		want      ClientFrame
	}{
		{"spaces", " {\n\t\"t\" : \"ping\" , \"id\" : 1 }\r\n", &Ping{ID: 1}},
		{"unknown fields", `{"t":"ping","id":1,"ID":5,"x":{"id":[2,{"t":null}]},"\ud800":1.5e-3}`, &Ping{ID: 1}},
		{"escaped names", `{"\u0074":"p\u0069ng","i\u0064":1}`, &Ping{ID: 1}},
		{"null is absent", `{"t":"hello","id":1,"token":"x","device":null,"cursors":null,"away":null}`, &Hello{ID: 1, Token: "x"}},
		{"escapes", `{"t":"send","id":1,"conv":"` + convText + `","key":"k","text":"\"\\\/\b\f\n\r\t\u00e9\u20ac\ud83d\ude00 \u0000"}`,
			&Send{ID: 1, Conv: conv, Key: "k", Kind: "message", Text: "\"\\/\b\f\n\r\té€😀 \x00"}},
		{"escaped base64", `{"t":"send","id":1,"conv":"` + convText + `","key":"k","data":"\/\/8="}`,
			&Send{ID: 1, Conv: conv, Key: "k", Kind: "message", Data: []byte{0xff, 0xff}}},
		{"half a pair", `{"t":"send","id":1,"conv":"` + convText + `","key":"k","text":"\ud83d!"}`,
			&Send{ID: 1, Conv: conv, Key: "k", Kind: "message", Text: "\uFFFD!"}},
		{"largest text", `{"t":"send","id":1,"conv":"` + convText + `","key":"k","text":"` + strings.Repeat("x", event.MaxText) + `"}`,
			&Send{ID: 1, Conv: conv, Key: "k", Kind: "message", Text: strings.Repeat("x", event.MaxText)}},
		{"largest data", `{"t":"send","id":1,"conv":"` + convText + `","key":"k","data":"` + base64.StdEncoding.EncodeToString(make([]byte, event.MaxData)) + `"}`,
			&Send{ID: 1, Conv: conv, Key: "k", Kind: "message", Data: make([]byte, event.MaxData)}},
		{"reply", `{"t":"send","id":1,"conv":"` + convText + `","key":"k","ref":"us-east.k3/3","kind":"message"}`,
			&Send{ID: 1, Conv: conv, Key: "k", Kind: "message", Ref: event.ID{Origin: "us-east.k3", Seq: 3}}},
		{"default limit", `{"t":"history","id":1,"conv":"` + convText + `"}`, &History{ID: 1, Conv: conv, Limit: DefaultPage}},
		{"users once", `{"t":"watch","id":1,"users":["b","a","b"]}`, &Watch{ID: 1, Users: []string{"b", "a"}}},
		{"empty room", `{"t":"create","id":1,"kind":"room","members":[]}`, &Create{ID: 1, Kind: "room"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			f, err := DecodeClient([]byte(c.msg))
			require.NoError(t, err)
			require.Equal(t, c.want, f)
		})
	}
}

func TestInvalidUTF8IsRefused(t *testing.T) {
	for _, msg := range []string{
		"{\"t\":\"ping\",\"id\":1,\"x\":\"\xff\"}",
		"{\"t\":\"ping\",\"id\":1,\"\xc3\":1}",
		"\xed\xa0\x80",
		"{\"t\":\"ping\"\xc0\x80}",
	} {
		_, err := DecodeClient([]byte(msg))
		require.ErrorIs(t, err, ErrNotUTF8)
		_, err = DecodeServer([]byte(msg))
		require.ErrorIs(t, err, ErrNotUTF8)
	}
}

func TestUnknownServerFramesAreSkipped(t *testing.T) {
	f, err := DecodeServer([]byte(`{"t":"poll","re":4,"x":[1]}`))
	require.NoError(t, err)
	require.Equal(t, &Unknown{T: "poll", Re: 4}, f)

	f, err = DecodeServer([]byte(`{"t":"event","conv":"` + convText + `","origin":"us-east.k1","seq":1,"ts":5,"n":0,"from":"a","key":"k","kind":"poll"}`))
	require.NoError(t, err)
	require.Equal(t, "poll", f.(*Event).Event.Kind)
}

func TestDecodeServerRefuses(t *testing.T) {
	for _, c := range []struct{ msg, says string }{
		{`{"t":"event","conv":"` + convText + `","seq":1}`, "origin: missing"},
		{`{"t":"event","conv":"` + convText + `","origin":"us-east.k1","seq":0}`, "seq: want an integer"},
		{`{"t":"event","conv":"` + convText + `","origin":"US","seq":1,"ts":1,"n":1,"from":"a","key":"k","kind":"message"}`, "origin: invalid"},
		{`{"t":"event","conv":"` + convText + `","origin":"us.1","seq":1,"ts":1,"n":65536,"from":"a","key":"k","kind":"message"}`, "n: want an integer"},
		{`{"t":"page","re":1,"conv":"` + convText + `","events":[5],"more":false}`, "events: want an object"},
		{`{"t":"page","re":1,"conv":"` + convText + `","events":[{"conv":"x"}],"more":false}`, "origin: missing"},
		{`{"t":"gap","conv":"` + convText + `"}`, "head: missing"},
		{`{"t":"welcome","re":1,"user":"a","session":"s","region":"r","home":"h","node":"n","heartbeat_ms":1,"conversations":[{"id":"x"}]}`, "id: invalid conversation"},
		{`{"t":"pong"}`, "re: missing"},
	} {
		f, err := DecodeServer([]byte(c.msg))
		require.Nil(t, f)
		require.ErrorContains(t, err, c.says)
	}
}

func TestErrorsMatchByCode(t *testing.T) {
	err := fmt.Errorf("create: %w", &Error{Code: CodeNotFound, Message: "users: no such user bob"})
	require.ErrorIs(t, err, &Error{Code: CodeNotFound})
	require.NotErrorIs(t, err, &Error{Code: CodeConflict})
	require.Contains(t, err.Error(), "not_found: users: no such user bob")
	require.True(t, (&Error{Code: CodeUnavailable}).Retryable())
	require.False(t, (&Error{Code: CodeConflict}).Retryable())
}

// A node of an earlier release relays the query parameters that it doesn't know as strings.
func TestQuotedBooleansAreAccepted(t *testing.T) {
	decode := func(value string) (ClientFrame, error) {
		return DecodeClient([]byte(`{"t":"history","id":1,"conv":"` + convText + `","current":` + value + `}`))
	}
	for _, value := range []string{"true", "false"} {
		want, err := decode(value)
		require.NoError(t, err)
		got, err := decode(`"` + value + `"`)
		require.NoError(t, err)
		require.Equal(t, want, got)
	}
	for _, value := range []string{`""`, `"1"`, `"yes"`} {
		_, err := decode(value)
		require.ErrorContains(t, err, "current: want true or false")
	}
}

func TestSyncRefusesChangesAndTooManyDigests(t *testing.T) {
	for fields, want := range map[string]string{
		`"notify":{"id":3,"level":"none"}`:                      "notify: want only an id",
		`"pins":{"id":3}`:                                       "pins: conv: missing",
		`"known":[` + strings.Repeat(`"d",`, MaxKnown) + `"d"]`: "known: 17 digests: want at most 16",
		`"known":["` + strings.Repeat("d", MaxDigest+1) + `"]`:  "known: 65 bytes",
	} {
		_, err := DecodeClient([]byte(`{"t":"sync","id":2,` + fields + `}`))
		require.ErrorContains(t, err, want)
	}
}
