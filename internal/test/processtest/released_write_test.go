package processtest

import (
	"archive/zip"
	"bytes"
	"cmp"
	"encoding/base64"
	"encoding/json"
	"image"
	"image/png"
	"io/fs"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/test/releasetest"
	"github.com/parley-chat/parley/internal/test/storetest"
	"github.com/parley-chat/parley/region/event"
)

// TestWriteReleasedData writes the data of a release, with the program in TESTED_PARLEY. It is a tool: see
// testdata/released/README.md.
func TestWriteReleasedData(t *testing.T) {
	commit := os.Getenv("PARLEY_WRITE_RELEASED")
	if commit == "" {
		t.Skip("PARLEY_WRITE_RELEASED is not set")
	}
	version, err := output(t, program(t, "version"))
	require.NoError(t, err)
	require.Contains(t, version, commit, "TESTED_PARLEY: want the program of that commit")

	releases := releasetest.All(t)
	i := slices.IndexFunc(releases, func(r releasetest.Release) bool { return r.Commit == commit })
	require.NotEqual(t, -1, i, "PARLEY_WRITE_RELEASED: want a commit from the table of releases")

	for _, r := range dataOf(releases[i]) {
		t.Run(r.kind, func(t *testing.T) {
			t.Parallel()
			if _, err := os.Stat(r.path(".zip")); err == nil {
				t.Skip("released data never changes")
			}

			write := writeRegions
			switch r.kind {
			case "storage":
				write = writeStorage
			case "voters", "placed":
				write = writeVoters
			}
			dir := t.TempDir()
			text := write(t, r, dir)
			requireNoLocalPath(t, dir)
			require.False(t, t.Failed())

			var packed bytes.Buffer
			w := zip.NewWriter(&packed)
			require.NoError(t, w.AddFS(os.DirFS(dir)))
			require.NoError(t, w.Close())
			require.NoError(t, os.WriteFile(r.path(".txt"), []byte(text), 0o644))
			require.NoError(t, os.WriteFile(r.path(".zip"), packed.Bytes(), 0o644))
		})
	}
}

// writeRegions fills dir with the data of three regions, and returns their transcript.
func writeRegions(t *testing.T, r releasedData, dir string) string {
	var url string
	args := []string{"--nodes", "1", "--wan", "false", "--data", dir}
	if r.kind == "database" {
		url = storetest.Database(t)
		args = append(args, "--store", url, "--keep", "1s")
	}
	d := startDev(t, args...)
	w := &releasedWorld{devProcess: d, t: t, data: r, dir: dir, users: d.residents()}

	talkAndLeave(t, w.users)
	for _, f := range w.features() {
		f.use(w)
	}
	time.Sleep(5 * time.Second) //nolint:forbidigo // regions catch up and the log trims texts, which no command shows
	text := w.describe()

	for _, p := range w.users {
		p.Close()
	}
	if url == "" {
		d.end(os.Kill) // the next start restores from the log what the state lacks
	} else {
		d.end(os.Interrupt)
		writeDump(t, url, dir)
	}
	return text
}

// writeDump writes a database to parley.sql in dir.
func writeDump(t *testing.T, url, dir string) {
	dump, err := exec.CommandContext(t.Context(), "pg_dump", "--inserts", "--no-owner", url).Output()
	require.NoError(t, err)
	dump = regexp.MustCompile(`(?m)^\\.*`).ReplaceAll(dump, nil) // commands of psql
	require.NoError(t, os.WriteFile(filepath.Join(dir, "parley.sql"), dump, 0o600))
}

// requireNoLocalPath checks that no file in dir names the temporary or the working directory.
func requireNoLocalPath(t *testing.T, dir string) {
	working, err := os.Getwd()
	require.NoError(t, err)

	require.NoError(t, filepath.WalkDir(dir, func(file string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		content, err := os.ReadFile(file)
		for _, path := range []string{filepath.Dir(dir), working} {
			require.False(t, bytes.Contains(content, []byte(path)), "%s contains %s", file, path)
		}
		return err
	}))
}

// talkAndLeave makes the users do everything that the released data must contain. It returns when all regions have
// it.
func talkAndLeave(t *testing.T, users []*testUser) {
	t.Helper()
	by := make(map[string]*testUser)
	for _, p := range users {
		by[p.name] = p
	}
	ada, ben, cem, dora, eve := by["ada"], by["ben"], by["cem"], by["dora"], by["eve"]
	send := func(p *testUser, f wire.Send) event.ID {
		sent, err := p.Send(t.Context(), f)
		require.NoError(t, err)
		return sent.ID
	}
	harbour, err := ada.Create(t.Context(), wire.Create{Kind: event.ConvRoom, Name: "harbour", Members: []string{"ben", "cem", "dora", "eve"}, Key: "harbour"})
	require.NoError(t, err)
	room, n := harbour.ID, 1
	next := func(present ...*testUser) { // waits until all users have the next event
		for _, p := range present {
			p.waitFor(room, n)
		}
		n++
	}
	next(users...)
	var said []event.ID
	for _, p := range users {
		said = append(said, p.say(room, "hello from "+p.name).ID)
		next(users...)
	}
	send(ben, wire.Send{Conv: room, Kind: event.KindEdit, Text: "good evening from ben", Ref: said[2]})
	next(users...)
	send(cem, wire.Send{Conv: room, Kind: event.KindReaction, Text: "👍", Ref: said[0]})
	next(users...)
	wrong := ada.say(room, "this was sent by mistake").ID
	next(users...)
	send(ada, wire.Send{Conv: room, Kind: event.KindDelete, Ref: wrong})
	next(users...)
	send(dora, wire.Send{Conv: room, Kind: event.KindMessage, Text: "with \x00, ünïcödé and data", Data: []byte(`{"lat":43.3}`)})
	next(users...)
	require.NoError(t, ada.Remove(t.Context(), room, "dora"))
	next(ada, ben, cem, eve)
	eve.say(room, "I am leaving")
	next(ada, ben, cem, eve)
	require.NoError(t, eve.Remove(t.Context(), room, "eve"))
	next(ada, ben, cem)
	cem.say(room, "who is still here?")
	next(ada, ben, cem)

	direct, err := ada.Create(t.Context(), wire.Create{Kind: event.ConvDM, Members: []string{"ben"}})
	require.NoError(t, err)
	ben.waitFor(direct.ID, 1)
	ada.say(direct.ID, "shall we have lunch?")
	ben.waitFor(direct.ID, 2)
	ben.say(direct.ID, "at one")
	ada.waitFor(direct.ID, 3)

	read := event.Cursor{}.With(said[1].Origin, said[1].Seq)
	require.NoError(t, ben.Mark(room, read))
	noticed(cem, "ben has read something", func(f *wire.MarkNotice) bool { return f.From == "ben" }) // other users have read their own messages
	info, err := cem.Info(t.Context(), room)
	require.NoError(t, err)
	require.NoError(t, cem.Mark(room, info.Head))
	noticed(ada, "cem has read something", func(f *wire.MarkNotice) bool { return f.From == "cem" })
}

// useStudio makes ada, ben and cem use the features of entry version 3, in a room of its own.
func (w *releasedWorld) useStudio() {
	t, ctx := w.t, w.t.Context()
	ada, ben, cem, dora, eve := w.user("ada"), w.user("ben"), w.user("cem"), w.user("dora"), w.user("eve")
	studio, err := ada.Create(ctx, wire.Create{Kind: event.ConvRoom, Name: "draft", Members: []string{"ben", "cem"}})
	require.NoError(t, err)
	room := studio.ID
	tokens := releasedTokens{Room: room.String()}
	send := func(p *testUser, f wire.Send) event.ID { // returns when all three have the event
		f.Conv, f.Kind = room, cmp.Or(f.Kind, event.KindMessage)
		p.waitFor(room, 1)
		sent, err := p.Send(ctx, f)
		require.NoError(t, err)
		for _, to := range []*testUser{ada, ben, cem} {
			for n := 1; to.waitFor(room, n)[n-1].ID() != sent.ID; {
				n++
			}
		}
		return sent.ID
	}
	upload := func(p *testUser, name, mediaType string, content []byte) []string {
		id, err := p.Upload(ctx, event.File{Name: name, Type: mediaType, Size: int64(len(content))}, bytes.NewReader(content))
		require.NoError(t, err)
		return []string{id}
	}
	var picture bytes.Buffer
	require.NoError(t, png.Encode(&picture, image.NewGray(image.Rect(0, 0, 64, 48))))

	require.NoError(t, ada.Rename(ctx, room, "studio"))
	require.NoError(t, ada.SetTopic(ctx, room, "sketches and plans"))
	require.NoError(t, ada.Role(ctx, room, event.RoleOwner, "ben"))
	sketchFiles := upload(ada, "sketch.png", "image/png", picture.Bytes())
	sketch := send(ada, wire.Send{Text: "a sketch", Files: sketchFiles})
	plan := send(ben, wire.Send{
		Text: "the plan, @cem", Mentions: []string{"cem"}, Files: upload(ben, "plan.txt", "text/plain", []byte("first, tea")),
	})
	wrong := send(cem, wire.Send{Text: "the wrong file", Files: upload(cem, "wrong.txt", "text/plain", []byte("oops"))})
	send(cem, wire.Send{Kind: event.KindDelete, Ref: wrong})
	reply := send(cem, wire.Send{Text: "a fine sketch", Ref: sketch})
	send(ben, wire.Send{Text: "a sketch", Files: sketchFiles, Forward: wire.Original{Conv: room, Ref: sketch}})
	require.NoError(t, ada.Pin(ctx, room, plan))
	require.NoError(t, ben.Pin(ctx, room, sketch))
	require.NoError(t, ben.Pin(ctx, room, reply))
	require.NoError(t, ben.Unpin(ctx, room, reply))

	dataURL := "data:image/png;base64," + base64.StdEncoding.EncodeToString(picture.Bytes())
	require.NoError(t, ada.SetProfile(ctx, wire.SetProfile{Name: new("Ada Lovelace"), Picture: &dataURL}))
	require.NoError(t, cem.SetProfile(ctx, wire.SetProfile{Name: new("Cem Yılmaz")}))
	for _, f := range []wire.Notify{
		{Level: wire.LevelMentions, Quiet: &wire.QuietHours{From: "22:00", To: "07:30", Zone: "Europe/Berlin"}},
		{Conv: room, Level: wire.LevelAll, Favourite: new(true), MarkedUnread: new(true)},
	} {
		_, err := ben.Notify(ctx, f)
		require.NoError(t, err)
	}
	direct, err := eve.Create(ctx, wire.Create{Kind: event.ConvDM, Members: []string{"dora"}})
	require.NoError(t, err)
	require.NoError(t, eve.Block(ctx, direct.ID))

	addBot := func(body string) string {
		var bot struct{ Token string }
		require.NoError(t, json.Unmarshal(w.fetch(w.tokenOf("ada"), http.MethodPost, "/v1/bots", body), &bot))
		return bot.Token
	}
	tokens.Bot = addBot(`{"name":"deploy","convs":["` + tokens.Room + `"]}`)
	w.fetch(tokens.Bot, http.MethodPost, "/v1/conversations/"+tokens.Room+"/messages", `{"text":"deployed","key":"first"}`)
	tokens.RemovedBot = addBot(`{"name":"retired","access":"read"}`)
	w.fetch(w.tokenOf("ada"), http.MethodDelete, "/v1/bots/retired", "")

	invite := func() string {
		expires := time.Now().AddDate(1, 0, 0)
		x, err := ada.Invite(ctx, wire.Invite{Conv: room, Uses: 5, Expires: expires.UnixMilli()})
		require.NoError(t, err)
		return x.Token
	}
	tokens.Invitation, tokens.RevokedInvitation = invite(), invite()
	require.NoError(t, ada.Uninvite(ctx, room, tokens.RevokedInvitation))
	_, err = dora.Join(ctx, tokens.Invitation)
	require.NoError(t, err)
	send(dora, wire.Send{Text: "I came by the link"})

	encoded, err := json.Marshal(tokens)
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(filepath.Join(w.dir, tokensFile), encoded, 0o600))
}
