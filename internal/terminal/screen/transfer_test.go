package screen

import (
	"cmp"
	"context"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"

	tea "charm.land/bubbletea/v2"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// fakeFiles is the file storage of a fake. A file's ID is its content.
type fakeFiles struct {
	stalls   bool   // transfers stop halfway, until they are canceled
	rejected string // the name of a file whose next upload fails
	uploads  int
}

func (f *fake) UploadFor(ctx context.Context, _ event.Conv, file event.File, content io.ReaderAt) (string, error) {
	f.mu.Lock()
	state := f.files
	if f.files.uploads++; state.rejected == file.Name {
		f.files.rejected = ""
	}
	f.mu.Unlock()
	switch {
	case state.rejected == file.Name:
		return "", &client.FileError{Code: wire.CodeBadRequest, Detail: "You're out of storage."}
	case state.stalls:
		_, err := content.ReadAt(make([]byte, file.Size/2), 0)
		<-ctx.Done()
		return "", cmp.Or(err, ctx.Err())
	}
	data, err := io.ReadAll(io.NewSectionReader(content, 0, file.Size))
	return string(data), err
}

func (f *fake) Download(ctx context.Context, _ event.Conv, id string) (io.ReadCloser, error) {
	if !f.files.stalls {
		return io.NopCloser(strings.NewReader(id)), nil
	}
	r, w := io.Pipe()
	context.AfterFunc(ctx, func() { _ = w.CloseWithError(ctx.Err()) })
	return io.NopCloser(io.MultiReader(strings.NewReader(id[:len(id)/2]), r)), nil
}

// homeWith makes a new folder with files the home and the working directory. Each file contains its name.
func homeWith(t *testing.T, names ...string) string {
	home := t.TempDir()
	t.Setenv("HOME", home)
	t.Setenv("XDG_DOWNLOAD_DIR", "")
	t.Chdir(home)
	for _, name := range names {
		require.NoError(t, os.MkdirAll(filepath.Dir(name), 0o700))
		require.NoError(t, os.WriteFile(name, []byte(name), 0o600))
	}
	return home
}

// contentsOf returns the files of a folder by name.
func contentsOf(t *testing.T, folder string) map[string]string {
	synctest.Wait()
	entries, err := os.ReadDir(folder)
	require.NoError(t, err)
	files := make(map[string]string)
	for _, entry := range entries {
		data, err := os.ReadFile(filepath.Join(folder, entry.Name()))
		require.NoError(t, err)
		files[entry.Name()] = string(data)
	}
	return files
}

// joinWithFiles connects to a server that takes files of up to 20 bytes.
func (p *play) joinWithFiles() {
	w := &wire.Welcome{User: "alice", Region: "us-east", Home: "us-east", Conversations: []*wire.Conversation{room}}
	w.Limits.FileBytes = 20
	p.in.put(client.State{Welcome: w})
	synctest.Wait()
}

// withFile returns a message from bob with a file.
func withFile(seq uint64, name, content string) *event.Event {
	e := bob(room.ID, seq, "")
	e.Key, e.Files = content, []event.File{{ID: content, Name: name, Size: int64(len(content))}}
	return e
}

func TestUploadSendsFilesWithTheirText(t *testing.T) {
	home := homeWith(t, "a.txt", "b.txt", "my docs/it's.md", ".key.txt", ".old/c.md")
	perform(t, Config{}, func(t *testing.T, p *play) {
		p.joinWithFiles()
		for args, want := range map[string]wire.Send{
			"a.txt b.txt is  next":     {Files: []string{"a.txt"}, Text: "b.txt is  next"},
			"a.txt " + home + "/b.txt": {Files: []string{"a.txt"}, Text: home + "/b.txt"},
			"*.txt":                    {Files: []string{"a.txt", "b.txt"}},
			".*.txt":                   {Files: []string{".key.txt"}},
			"./*/*.md":                 {Files: []string{"my docs/it's.md"}},
			"~/my docs/it's.md":        {Files: []string{"my docs/it's.md"}},
			`"my docs/it's.md" @bob`:   {Files: []string{"my docs/it's.md"}, Text: "@bob"},
			"'" + home + "/b.txt' " + home + "/a.txt": {Files: []string{"b.txt", "a.txt"}},
		} {
			p.do(tea.PasteMsg{Content: "/upload " + args})
			p.keys("enter")
			sent := p.takePosts()
			require.Len(t, sent, 1, args)
			require.Equal(t, want, wire.Send{Files: sent[0].Files, Text: sent[0].Text}, args)
		}

		question := bob(room.ID, 1, "the notes?")
		p.deliver(question)
		synctest.Wait()
		p.keys("tab", "r")
		p.write("/upload ~/m")
		p.keys("tab", "tab")
		require.Equal(t, `/upload ~/my\ docs/it\'s.md `, p.input())
		p.keys("enter")
		require.Equal(t, question.ID(), p.takePosts()[0].Ref)
		require.NotContains(t, p.screen(), "Replying")
	})
}

func TestUploadSaysWhyAFileCannotBeSent(t *testing.T) {
	homeWith(t, "docs/a", "more-than-twenty-bytes")
	require.NoError(t, os.WriteFile("empty", nil, 0o600))
	perform(t, Config{}, func(t *testing.T, p *play) {
		p.joinWithFiles()
		for path, want := range map[string]string{
			"gone": "Can't access gone", "docs": "docs isn't a file.", "empty": "empty is empty.",
			"more*": "is too large.",
		} {
			p.enter("/upload " + path)
			require.Contains(t, p.screen(), want)
			p.keys("ctrl+u")
		}
		p.join(room)
		p.enter("/upload docs/a")
		require.Contains(t, p.screen(), "File sharing is turned off")
		require.Zero(t, p.files.uploads)
	})
}

func TestRetryUploadsOnlyTheMissingFiles(t *testing.T) {
	homeWith(t, "a.txt", "b.txt")
	perform(t, Config{}, func(t *testing.T, p *play) {
		p.files.rejected = "b.txt"
		p.joinWithFiles()
		p.enter("/upload *")
		require.Regexp(t, `\(file: b.txt, 5 bytes\) +not sent\n.*You're out of storage\.`, p.screen())
		p.enter("/retry")
		require.Equal(t, []string{"a.txt", "b.txt"}, p.takePosts()[0].Files)
		require.Equal(t, 3, p.files.uploads)
	})
}

func TestTransfersShowProgressAndCanBeCanceled(t *testing.T) {
	homeWith(t, "ab.txt")
	perform(t, Config{}, func(t *testing.T, p *play) {
		p.files.stalls = true
		p.joinWithFiles()
		p.deliver(withFile(1, "plan.pdf", "1234"))
		p.enter("/upload ab.txt")
		p.enter("/save")
		require.Contains(t, p.screen(), "Saving plan.pdf 50% (+1) · /cancel")
		p.enter("/cancel")
		require.Empty(t, contentsOf(t, "Downloads"))
		require.Regexp(t, `(?s)6 bytes\) +uploading.*Canceled plan.pdf.*Uploading ab.txt 50% · /cancel`, p.screen())
		p.look(func(m *model) { require.ErrorIs(t, m.result(), ErrNotSent) })
		require.Contains(t, p.told.String(), "#plans: \"(file: ab.txt, 6 bytes)\"\n  The upload didn't finish.\n")
		p.enter("/cancel")
		require.NotContains(t, p.screen(), "ploading")

		p.enter("/upload ab.txt")
		p.deliver(by(bob(room.ID, 2, event.SettingDeleted), "bob", event.KindSetting, event.ID{}))
		p.in.put(&wire.Error{Code: wire.CodeNotFound, Conv: room.ID})
		require.NotContains(t, p.screen(), "ploading")
		require.Empty(t, p.takePosts())
	})
}

func TestSavingReplacesNothingAndStaysInItsFolder(t *testing.T) {
	homeWith(t, "Downloads/logs.tar.gz", "target")
	require.NoError(t, os.Symlink("../target", "Downloads/link"))
	require.NoError(t, os.Mkdir("my docs", 0o700))
	perform(t, Config{}, func(t *testing.T, p *play) {
		p.joinWithFiles()
		short := withFile(4, "short", "4")
		short.Files[0].Size++
		p.deliver(withFile(1, "logs.tar.gz", "1"), withFile(2, "link", "2"), withFile(3, "../.profile", "3"))
		p.enter("/save my docs")
		require.Contains(t, p.screen(), "Saved my docs/_.profile")
		p.deliver(short)
		synctest.Wait()
		p.keys("tab", "s")
		require.Contains(t, p.screen(), "Couldn't save short. The download was incomplete.")
		p.keys("up", "up", "s", "up")
		require.Contains(t, p.screen(), "s save · r reply")
		p.keys("s")
		require.Equal(t, map[string]string{
			"logs.tar.gz": "Downloads/logs.tar.gz", "logs (1).tar.gz": "1", "link": "target", "link (1)": "2",
		}, contentsOf(t, "Downloads"))
	})
	for name, want := range map[string]string{
		"..": "file", ".bashrc": "bashrc", "-rf": "rf", `C:\a/b`: "C__a_b", "a\u202egpj.exe .": "a_gpj.exe",
		strings.Repeat("é", 125) + ".jpeg": strings.Repeat("é", 117) + ".jpeg",
	} {
		require.Equal(t, want, safeName(name))
	}
}
