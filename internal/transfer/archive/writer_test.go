package archive

import (
	"archive/zip"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/url"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/iotest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/event"
)

const markup = `"'><script>alert(1)</script>`

// testSource has the content of files by ID, and gives everybody markup as their display name.
type testSource map[string]io.Reader

func (s testSource) OpenFile(_ context.Context, id string) (io.ReadCloser, error) {
	if s[id] == nil {
		return nil, fs.ErrNotExist
	}
	return io.NopCloser(s[id]), nil
}

func (testSource) DisplayNames(_ context.Context, users []string) map[string]string {
	return map[string]string{users[0]: markup}
}

type testArchive struct {
	*zip.Reader
	Manifest
	t *testing.T
}

// build writes and opens the archive of a user with one room.
func build(t *testing.T, files testSource, name string, events ...Event) testArchive {
	t.Helper()
	var out bytes.Buffer
	w := NewWriter(&out, Manifest{User: "ann", Created: time.Unix(1e9, 0)}, files)
	require.NoError(t, w.AddAccount(Account{User: "ann", Name: name, Devices: []Item{{Name: name}}}, []byte("x"), name))
	room := Conversation{ID: event.Conv{1}.String(), Kind: event.ConvRoom, Name: name, Topic: name}
	require.NoError(t, w.AddConversation(t.Context(), room, slices.Values(events)))
	require.NoError(t, w.Close())
	r, err := zip.NewReader(bytes.NewReader(out.Bytes()), int64(out.Len()))
	require.NoError(t, err)
	m, err := ReadManifest(r)
	require.NoError(t, err)
	return testArchive{r, m, t}
}

func (a testArchive) read(name string) string {
	a.t.Helper()
	content, err := fs.ReadFile(a.Reader, name)
	require.NoError(a.t, err)
	return string(content)
}

func (a testArchive) html(page int) string {
	return a.read(strings.TrimSuffix(a.Conversations[0].Pages[page], "json") + "html")
}

func (a testArchive) requireLinksWork() {
	for _, f := range a.File {
		if path.Ext(f.Name) != ".html" || strings.HasPrefix(f.Name, "files/") {
			continue
		}
		for _, match := range regexp.MustCompile(`(?:href|src)="([^#"]+)"`).FindAllStringSubmatch(a.read(f.Name), -1) {
			target, err := url.PathUnescape(match[1])
			require.NoError(a.t, err)
			_, err = fs.Stat(a.Reader, path.Join(path.Dir(f.Name), target))
			require.NoError(a.t, err, "in %s", f.Name)
		}
	}
}

func message(number int, text string, files ...File) Event {
	return Event{ID: fmt.Sprint("aa.1/", number), From: "ann", Kind: event.KindMessage, Text: text, Files: files}
}

func TestNamesAndTextStayText(t *testing.T) {
	for _, name := range []string{
		markup, "../../etc/passwd", `C:\x\..\y.exe`, "/abs", "..", "CON.txt", "a. ", "a?b#c%41.json", "\u202egnp.exe",
		"javascript:alert(1)", "résumé 履歴書.pdf", strings.Repeat("é", 120) + ".tar.gz",
	} {
		file := File{ID: "aa.f1", Name: name, Type: "image/png", Size: 2}
		a := build(t, testSource{file.ID: strings.NewReader("ok")}, name,
			message(1, name, file),
			Event{From: "ann", Kind: event.KindReaction, Ref: "aa.1/1", Text: name},
			Event{ID: "aa.1/3", From: "ann", Kind: event.KindMessage, Ref: "aa.1/1", Files: []File{file}},
			Event{From: "ann", Kind: name, Text: name})
		require.Len(t, a.File, 7, name)
		for _, f := range a.File {
			require.Regexp(t, `^((files|conversations/[\pL\d_-]+)/)?[\pL\d][\pL\d._-]*[\pL\d]$`, f.Name)
			require.Less(t, len(f.Name), 160)
		}
		require.NotContains(t, a.html(0)+a.read("index.html"), "<script")
		a.requireLinksWork()
		var events []Event
		require.NoError(t, json.Unmarshal([]byte(a.read(a.Conversations[0].Pages[0])), &events))
		require.Equal(t, []string{name, name}, []string{events[0].Text, events[0].Files[0].Name})
		require.Equal(t, "ok", a.read(events[2].Files[0].Path))
		require.Regexp(t, `^parley-[\pL\d_-]+-2001-09-09\.zip$`, FileName(name, a.Created))
	}
	require.Equal(t, "files/aa_f1-résumé_履歴書.pdf", pathOf(File{ID: "aa.f1", Name: "résumé 履歴書.pdf"}))
}

func TestNoUploadedFileCanRun(t *testing.T) {
	type upload struct{ name, mediaType, want string }
	uploads := []upload{
		{"cat.html", "image/png", "cat_html.png"},
		{"cat.png", "text/html", "cat.png"},
		{"IMG.JPG", "image/jpeg", "IMG.jpg"},
		{"logo.svg", "image/svg+xml", "logo_svg.txt"},
		{"page", "text/html", "page.txt"},
		{"a.png.exe", "", "a_png_exe.txt"},
		{"a.exe.png", "", "a_exe.png"},
		{"a.exe. .", "", "a_exe.txt"},
		{"a.exe ", "", "a_exe.txt"},
		{"a.exe::$DATA", "", "a_exe___DATA.txt"},
		{"a\u202egnp.exe", "", "a_gnp_exe.txt"},
	}
	for _, e := range strings.Fields(`HTM xhtml mht svgz xml xsl hta js vbs ps1 bat cmd com scr msi lnk url scf reg chm
		iso jar py sh command terminal app pkg dmg webloc fileloc desktop AppImage deb docm xlsm doc rtf csv`) {
		uploads = append(uploads, upload{"a." + e, "application/" + e, "a_" + e + ".txt"})
	}
	for _, u := range uploads {
		file := File{ID: "aa.f1", Name: u.name, Type: u.mediaType, Size: int64(len(markup))}
		a := build(t, testSource{file.ID: strings.NewReader(markup)}, "html", message(1, "", file))
		var events []Event
		require.NoError(t, json.Unmarshal([]byte(a.read(a.Conversations[0].Pages[0])), &events))
		require.Equal(t, "files/aa_f1-"+u.want, events[0].Files[0].Path)
		require.Equal(t, markup, a.read(events[0].Files[0].Path))
		require.Equal(t, u.name, events[0].Files[0].Name)
		require.Contains(t, a.html(0), "<bdi>"+strings.ReplaceAll(u.name, "\u202e", "\ufffd")+"</bdi>")
		require.Equal(t, "profile-picture.txt", a.File[0].Name)
	}
}

func TestPagesSayWhatAnAdministratorDid(t *testing.T) {
	a := build(t, nil, "ops", Event{From: event.Administrator, Kind: event.KindLeave, Text: "bob"})
	require.Contains(t, a.html(0), "An administrator removed")
}

func TestEncryptedConversationIsExplained(t *testing.T) {
	var out bytes.Buffer
	w := NewWriter(&out, Manifest{}, testSource{})
	c := Conversation{ID: event.EncryptedRoom("ann", "k", "").String()}
	events := []Event{{ID: "aa.1/1", From: "ann", Kind: event.KindMessage, Data: []byte(event.CiphertextPrefix)}}
	require.NoError(t, w.AddConversation(t.Context(), c, slices.Values(events)))
	require.Contains(t, w.LeftOut[0], "included as ciphertext")

	out.Reset()
	require.NoError(t, templates.ExecuteTemplate(&out, "page", page{IsEncrypted: true, Lines: linesOf(events)}))
	require.Contains(t, out.String(), "This message is end-to-end encrypted.")
}

func TestLongConversationsAreSplitIntoPages(t *testing.T) {
	events := []Event{
		message(0, "draft"),
		{From: "ann", Kind: event.KindEdit, Ref: "aa.1/0", Text: "final"},
		{From: "bob", Kind: event.KindEdit, Ref: "aa.1/0", Text: "not his"},
		{From: "bob", Kind: event.KindReaction, Ref: "aa.1/0", Text: "👍"},
	}
	for len(events) < pageEvents {
		events = append(events, Event{From: "ann", Kind: event.KindReaction, Ref: "aa.1/0", Text: "👍"})
	}
	a := build(t, nil, "long", append(events, Event{From: "ann", Kind: event.KindEdit, Ref: "aa.1/0", Text: "late"})...)
	require.Len(t, a.Conversations[0].Pages, 2)
	require.Equal(t, 1, a.Conversations[0].Messages)
	require.Regexp(t, `(?s)· edited.*>final<.*👍</bdi> bob, ann<.*>Newer<`, a.html(0))
	require.NotContains(t, a.html(0), "draft")
	require.Regexp(t, `(?s)>Older<.*ann edited an earlier message: .*late`, a.html(1))
	a.requireLinksWork()
}

func TestUnreadableFilesAreReported(t *testing.T) {
	files := testSource{
		"aa.whole":  strings.NewReader("1234"),
		"aa.short":  strings.NewReader("12"),
		"aa.broken": io.MultiReader(strings.NewReader("1"), iotest.ErrReader(errors.New("link down"))),
	}
	var attached []File
	for _, id := range []string{"aa.whole", "aa.short", "aa.broken", "aa.gone"} {
		attached = append(attached, File{ID: id, Name: "a.txt", Size: 4})
	}
	a := build(t, files, "files", message(1, "", attached...))
	require.False(t, a.Complete)
	require.Equal(t, 1, a.Files)
	require.Equal(t, []string{
		"The file files/aa_short-a.txt is cut off: only 2 of its 4 bytes could be read.",
		"The file files/aa_broken-a.txt is cut off: only 1 of its 4 bytes could be read.",
		"The file files/aa_gone-a.txt couldn't be read.",
	}, a.Missing)
	require.Contains(t, a.read("index.html"), "This export is incomplete")
	require.Equal(t, 3, strings.Count(a.html(0), "is missing from this export"))
}

type failingWriter struct{}

func (failingWriter) Write([]byte) (int, error) { return 0, io.ErrClosedPipe }

func TestWriterStopsReadingWhenItsOutputFails(t *testing.T) {
	read, text := 0, strings.Repeat("x", pageBytes/4)
	events := func(yield func(Event) bool) {
		for read < 100 && yield(message(read, text)) {
			read++
		}
	}
	err := NewWriter(failingWriter{}, Manifest{}, testSource{}).AddConversation(t.Context(), Conversation{}, events)
	require.ErrorIs(t, err, io.ErrClosedPipe)
	require.Equal(t, 4, read, "it holds one page")
}

func BenchmarkWriteMessages(b *testing.B) {
	b.ReportAllocs()
	events := func(yield func(Event) bool) {
		for i := 0; b.Loop() && yield(message(i, "The quick brown fox jumps over the lazy dog.")); {
			i++
		}
	}
	w := NewWriter(io.Discard, Manifest{}, testSource{})
	require.NoError(b, w.AddConversation(b.Context(), Conversation{}, events))
}

func TestRepliesLinkToEarlierPages(t *testing.T) {
	events := make([]Event, pageEvents+3)
	for i := range events {
		events[i] = message(i, "tea")
	}
	inThread, quoting, orphan := &events[pageEvents], &events[pageEvents+1], &events[pageEvents+2]
	inThread.Ref, inThread.Thread, inThread.InThread = "aa.1/1", "aa.1/1", true
	quoting.Ref, orphan.Ref = "aa.1/2", "bb.1/1"
	a := build(t, nil, "tea", events...)
	first := "../../" + link(a.Conversations[0].Pages[0])
	require.Contains(t, a.html(1), `<a href="`+first+`#aa.1%2f1">In the thread of an earlier message</a>`)
	require.Contains(t, a.html(1), `<a href="`+first+`#aa.1%2f2">Reply to an earlier message</a>`)
	require.Contains(t, a.html(1), `<p class="muted">Reply to an earlier message</p>`)
}
