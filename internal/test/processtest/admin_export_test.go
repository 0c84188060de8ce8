package processtest

import (
	"archive/zip"
	"bytes"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/test/slowtest"
	"github.com/parley-chat/parley/region/event"
)

// unzipped returns the names and contents of all entries of an archive as one text.
func unzipped(t *testing.T, archive []byte) string {
	t.Helper()
	r, err := zip.NewReader(bytes.NewReader(archive), int64(len(archive)))
	require.NoError(t, err, "%.200s", archive)
	var all strings.Builder
	for _, f := range r.File {
		content, err := fs.ReadFile(r, f.Name)
		require.NoError(t, err)
		all.WriteString(f.Name + "\n" + string(content))
	}
	return all.String()
}

// runExport runs parley admin export, and returns what it printed and what it saved.
func runExport(t *testing.T, adminURL string, wantCode int, args ...string) (printed, saved string) {
	t.Helper()
	out := filepath.Join(t.TempDir(), "export.zip")
	done := parley(t, append([]string{"admin", "export", "--admin", adminURL, "--out", out}, args...)...)
	require.Equal(t, wantCode, done.Code, done.Out+done.Errors)
	if archive, err := os.ReadFile(out); err == nil {
		saved = unzipped(t, archive)
	}
	return done.Out + done.Errors, saved
}

// requireOnly checks which of the words of testExports an archive has.
func requireOnly(t *testing.T, archive, want string) {
	t.Helper()
	var found []string
	for word := range strings.FieldsSeq("public file answer shared private direct former deleted renamed") {
		if strings.Contains(archive, "zq-"+word) {
			found = append(found, word)
		}
	}
	require.Equal(t, want, strings.Join(found, " "))
	require.Contains(t, archive, `"complete": true`)
}

// The first region exports what mostly the others store: to an operator, to an administrator and to the user.
func testExports(t *testing.T, d *devProcess) {
	ctx, operator := t.Context(), d.Regions[0].Nodes[0].Admin
	boss, eve, fay := d.connect(0, "zip-boss"), d.connect(1, "zip-eve"), d.connect(2, "zip-fay")
	d.adminPrints(t, 0, `zip-boss`, "promote", "--user", boss.name)
	create := func(c wire.Create, word string) event.Conv {
		conv, err := eve.Create(ctx, c)
		require.NoError(t, err)
		eve.say(conv.ID, "zq-"+word)
		return conv.ID
	}
	with := []string{fay.name}
	public := create(wire.Create{Kind: event.ConvRoom, Name: "Lobby", Public: true, Members: with}, "public")
	shared := create(wire.Create{Kind: event.ConvRoom, Name: "Board", Members: []string{boss.name}}, "shared")
	private := create(wire.Create{Kind: event.ConvRoom, Name: "Union", Members: with}, "private")
	direct := create(wire.Create{Kind: event.ConvDM, Members: with}, "direct")
	former := create(wire.Create{Kind: event.ConvRoom, Name: "Old", Members: with}, "former")
	eve.sendFile(public, "zq-file")
	deletion := wire.Send{Conv: public, Kind: event.KindDelete, Ref: eve.say(public, "zq-deleted").ID}
	_, err := eve.Send(ctx, deletion)
	require.NoError(t, err)
	require.NoError(t, eve.Remove(ctx, former, eve.name))
	fay.waitFor(public, 1)
	fay.say(public, "zq-answer")
	boss.waitFor(shared, 2)
	until(t, func() string { // she becomes the owner
		if err := fay.Rename(ctx, former, "zq-renamed"); err != nil {
			return err.Error()
		}
		return ""
	})

	end := time.Now().Add(time.Hour).Truncate(time.Second)
	profile := wire.SetProfile{Status: new("<Hiking>"), StatusUntil: end.UnixMilli(), TimeZone: new("Asia/Tokyo")}
	require.NoError(t, eve.SetProfile(ctx, profile))

	printed, saved := runExport(t, operator, 0, "--user", eve.name)
	for _, want := range []string{"&lt;Hiking&gt;", `"time_zone": "Asia/Tokyo"`, end.UTC().Format(time.RFC3339)} {
		require.Contains(t, saved, want)
	}
	require.Contains(t, printed, "conversations: 5\nmessages: 6\nfiles: 1\n")
	requireOnly(t, saved, "public file shared private direct former renamed")
	requireOnly(t, unzipped(t, d.fetch(d.tokenOf(eve.name), "GET", "/v1/export", "")),
		"public file shared private direct former")
	_, saved = runExport(t, operator, 0, "--room", private.String())
	requireOnly(t, saved, "private")

	token := d.tokenOf(boss.name)
	saved = unzipped(t, d.fetch(token, "GET", "/v1/admin/export?user=zip-eve", ""))
	requireOnly(t, saved, "public file shared")
	require.Contains(t, saved, "administrators can't read them")
	require.NotContains(t, saved, direct.String())
	saved = unzipped(t, d.fetch(token, "POST", "/v1/admin/export", `{"room":"`+public.String()+`"}`))
	requireOnly(t, saved, "public file answer")
	require.Regexp(t, `"user": "zip-fay",\s+"role": "member"`, saved)
	require.Contains(t, string(d.fetch(token, "POST", "/v1/admin/export/preview", `{"user":"zip-eve"}`)),
		`"conversations":2,"left_out":["Direct messages`)
	for query, want := range map[string]int{
		"room=" + private.String():             http.StatusForbidden,
		"room=" + direct.String():              http.StatusNotFound,
		"user=zip-nobody":                      http.StatusNotFound,
		"room=Lobby":                           http.StatusBadRequest,
		"user=zip-eve&room=" + public.String(): http.StatusBadRequest,
	} {
		status, problem := d.request(token, "GET", "/v1/admin/export?"+query, "")
		require.Equal(t, want, status, "%s: %s", query, problem)
	}
	status, _ := d.request(d.tokenOf(fay.name), "GET", "/v1/admin/export?user=zip-eve", "")
	require.Equal(t, http.StatusForbidden, status)
	d.adminPrints(t, 0, `zip-boss +administrator +/export +{"user":"zip-eve"} +ok\n`, "audit", "--search", "zip-boss")
	d.adminPrints(t, 0, `zip-boss`, "demote", "--user", boss.name)
}

func TestExportReportsAnUnreachableRegion(t *testing.T) {
	slowtest.Mark(t, "check-archive")
	d := startDev(t, "--regions", "us-east,eu-west", "--nodes", "1", "--wan", "2ms")
	operator := d.Regions[0].Nodes[0].Admin
	ada, ben := d.connect(0, "ada"), d.connect(1, "ben")
	both, err := ben.Create(t.Context(), wire.Create{Kind: event.ConvRoom, Name: "both", Members: []string{"ada"}})
	require.NoError(t, err)
	alone, err := ben.Create(t.Context(), wire.Create{Kind: event.ConvRoom, Name: "alone"})
	require.NoError(t, err)
	ben.say(both.ID, "zq-shared")
	ben.sendFile(alone.ID, "zq-file")
	for range 600 { // more than a page
		ben.say(alone.ID, "zq-private")
	}
	ada.waitFor(both.ID, 2)
	printed, saved := runExport(t, operator, 0, "--user", "ben")
	require.Contains(t, printed, "messages: 602\n")
	requireOnly(t, saved, "file shared private")

	d.admin(admin.WANChange{From: "us-east", To: "eu-west", Cut: true})
	printed, saved = runExport(t, operator, 1, "--user", "ben")
	require.Contains(t, printed, "missing: eu-west didn't respond, so whatever only that region has is missing.")
	require.Contains(t, saved, "zq-shared")
	require.Contains(t, saved, "This export is incomplete")
	printed, saved = runExport(t, operator, 1, "--room", alone.ID.String())
	require.Contains(t, printed, "may be in eu-west")
	require.Empty(t, saved)
}

func TestExportKeepsPinnedRoomsInTheirZone(t *testing.T) {
	slowtest.Mark(t, "check-archive")
	w := startZonedWorld(t)
	ann := connect(t, w.secret, "ann", "eu-west", w.west.url)
	connect(t, w.secret, "dan", "eu-west", w.west.url)
	w.settle()
	pinned, open := newMarkedRoom(t, ann, "zqpinned", "eu", "dan"), newMarkedRoom(t, ann, "zqopen", "", "dan")
	pinned.post(ann)
	open.post(ann)

	printed, saved := runExport(t, w.central.admin, 0, "--user", "ann", "--zone", "eu")
	require.NotContains(t, printed, "left out")
	for _, word := range pinned.words() {
		require.Contains(t, saved, word)
	}
	for r, want := range map[*zonedRegion]string{w.central: "only if --zone", w.us: "export through eu-west"} {
		printed, saved = runExport(t, r.admin, 0, "--user", "ann")
		require.Contains(t, printed, want)
		require.Contains(t, saved, "zqopencontent")
		require.NotContains(t, saved, "zqpinned")
		require.NotContains(t, saved, pinned.String())
		_, saved = runExport(t, r.admin, 1, "--room", pinned.String())
		require.Empty(t, saved)
	}
	_, saved = runExport(t, w.us.admin, 0, "--user", "ann", "--zone", "eu")
	require.NotContains(t, saved, "zqpinned")
}
