package processtest

import (
	"errors"
	"io"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/cmd/internal/admin"
	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// open returns the content of a file, or the status of the refusal.
func (p *testUser) open(conv event.Conv, id string) (content string, status int) {
	p.t.Helper()
	in, err := p.Download(p.t.Context(), conv, id)
	if refusal := (*client.FileError)(nil); errors.As(err, &refusal) {
		return refusal.Detail, refusal.Status
	}
	require.NoError(p.t, err)
	text, err := io.ReadAll(in)
	require.NoError(p.t, errors.Join(err, in.Close()))
	return string(text), http.StatusOK
}

func (p *testUser) upload(name, content string) (id string) {
	p.t.Helper()
	id, err := p.Upload(p.t.Context(), event.File{Name: name, Size: int64(len(content))}, strings.NewReader(content))
	require.NoError(p.t, err)
	return id
}

// A file that is sent while the sender's region is cut off arrives later, and can then be opened in another region while
// the first one is cut off again. All regions remove it with its message, also one that was away.
func TestFileCrossesACut(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	d := startDev(t, "--nodes", "1", "--wan", "2ms", "--shards", "1", "--data", dir)
	cut := func(is bool) {
		for _, other := range []string{d.Regions[1].Name, d.Regions[2].Name} {
			d.admin(admin.WANChange{From: d.Regions[0].Name, To: other, Cut: is, Reset: !is})
		}
	}
	stored := func() []string {
		found, err := filepath.Glob(filepath.Join(dir, "*", "files", "*", d.Regions[0].Name+".*"))
		require.NoError(t, err)
		return slices.DeleteFunc(found, func(name string) bool { return filepath.Base(filepath.Dir(name)) == "unsent" })
	}
	ann, ben, cem := d.connect(0, "ann"), d.connect(1, "ben"), d.connect(2, "cem")
	room, err := ann.Create(t.Context(), wire.Create{Kind: event.ConvRoom, Name: "files", Members: []string{"ben", "cem"}})
	require.NoError(t, err)
	ben.waitFor(room.ID, 1)
	cem.waitFor(room.ID, 1)

	cut(true)
	id := ann.upload("plan.txt", "north by northwest")
	sent, err := ann.Send(t.Context(), wire.Send{Conv: room.ID, Key: "k", Kind: event.KindMessage, Files: []string{id}})
	require.NoError(t, err)
	cut(false)
	require.Equal(t, "plan.txt", ben.waitFor(room.ID, 2)[1].Files[0].Name)
	until(t, func() string { // each copy has a description
		if found := stored(); len(found) != 6 {
			return strings.Join(found, "\n")
		}
		return ""
	})
	cut(true)
	content, status := ben.open(room.ID, id)
	require.Equal(t, http.StatusOK, status)
	require.Equal(t, "north by northwest", content)
	_, err = ann.Send(t.Context(), wire.Send{Conv: room.ID, Key: "d", Kind: event.KindDelete, Ref: sent.ID})
	require.NoError(t, err)
	cut(false)
	until(t, func() string {
		if found := stored(); len(found) != 0 {
			return strings.Join(found, "\n")
		}
		return ""
	})
	_, status = cem.open(room.ID, id)
	require.Equal(t, http.StatusNotFound, status)

	// A region that joins a conversation later finds a forwarded file, which its home does not know there.
	id = ann.upload("plan.txt", "by west")
	sent, err = ann.Send(t.Context(), wire.Send{Conv: room.ID, Key: "again", Kind: event.KindMessage, Files: []string{id}})
	require.NoError(t, err)
	ben.waitFor(room.ID, 4)
	other, err := ben.Create(t.Context(), wire.Create{Kind: event.ConvRoom, Name: "forwarded"})
	require.NoError(t, err)
	_, err = ben.Send(t.Context(), wire.Send{Conv: other.ID, Key: "k", Kind: event.KindMessage, Files: []string{id}, Forward: wire.Original{Conv: room.ID, Ref: sent.ID}})
	require.NoError(t, err)
	require.NoError(t, ben.Add(t.Context(), other.ID, "cem"))
	cem.waitFor(other.ID, 1)
	content, status = cem.open(other.ID, id)
	require.Equal(t, http.StatusOK, status)
	require.Equal(t, "by west", content)

	roaming := d.connect(1, "ann")
	require.Regexp(t, `^`+d.Regions[0].Name+`\.`, roaming.upload("a", "from elsewhere"), "the home region stores it")
	_, err = roaming.Upload(t.Context(), event.File{Name: "empty.txt"}, strings.NewReader(""))
	var refusal *client.FileError
	require.ErrorAs(t, err, &refusal)
	require.Equal(t, http.StatusBadRequest, refusal.Status, "the home region's refusal arrives as one: %v", err)
	require.Equal(t, "This file is empty.", refusal.Detail)
}
