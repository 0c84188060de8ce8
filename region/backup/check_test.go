package backup

import (
	"bytes"
	"context"
	"encoding/binary"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/keyringtest"
	"github.com/parley-chat/parley/internal/test/regiontest"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/keyring"
)

// newChecked returns the schedule of a log with two shards, a room and a message.
func newChecked(t *testing.T, target Target, keys ...byte) (*encrypted, Source) {
	log, conv := regiontest.OpenLog(t, commitlog.Config{Region: "us-east", Shards: 2}), event.NewRoom()
	l, err := log.Shards()[conv.Shard(2)].Leader()
	require.NoError(t, err)
	members := logpb.FromMembers([]event.Member{{User: "ann", Home: "us-east", Role: event.RoleOwner}})
	file := []*logpb.File{{Id: "us-east.1", Name: "a", Type: "text/plain", Size: 5}}
	for _, c := range []*logpb.Command{
		{CreateConversation: &logpb.ConversationChange{
			Conv: conv[:], By: "ann", Kind: event.ConvRoom, Name: "a room", Members: members,
		}},
		{PostEvent: &logpb.Event{Conv: conv[:], From: "ann", Key: "1", Kind: event.KindMessage, Files: file}},
	} {
		_, err := l.AppendSync(t.Context(), c)
		require.NoError(t, err)
	}
	e, temp := newEncrypted(t, target, keys...), t.TempDir()
	e.cfg.Log, e.cfg.Copy = logNamed(log.ID().FirstOrigin), copiesOf(t, log.Log)
	t.Cleanup(func() {
		left, err := os.ReadDir(temp)
		require.NoError(t, err)
		require.Empty(t, left, "temporary files")
	})
	return e, Source{Target: target, Region: "us-east", Keys: e.cfg.Keys, TempDir: temp}
}

func TestCheckReportsWhatABackupHolds(t *testing.T) {
	targets(t, func(t *testing.T, target Target) {
		e, source := newChecked(t, target, 1)
		name := e.backUp()
		_, err := e.rotate(1) // encrypts the file
		require.NoError(t, err)
		r, err := source.Check(t.Context(), true)
		require.NoError(t, err)
		log, _ := e.cfg.Log(t.Context())
		require.WithinDuration(t, r.Taken, r.NewestEvent, time.Hour)
		require.Equal(t, &Report{
			Backup:        addressOf(target, name),
			Region:        "us-east",
			Taken:         r.Taken,
			Log:           log.FirstOrigin,
			EntryVersion:  state.Version,
			Shards:        2,
			Bytes:         e.last.Bytes,
			Conversations: 1,
			Messages:      1,
			NewestEvent:   r.NewestEvent,
			Files:         FilesReport{Intact: 1, Bytes: 5},
			Keys:          []string{keyringtest.ID(1).String()},
		}, r)

		source.Keys = keyringtest.New(t, 2)
		_, err = source.Check(t.Context(), true)
		require.ErrorIs(t, err, keyring.ErrMissingKey)
	})
}

func TestCheckNamesTheDamage(t *testing.T) {
	whole := t.TempDir()
	e, source := newChecked(t, Folder(whole))
	name := e.backUp()
	read := func(file string) []byte {
		data, err := os.ReadFile(filepath.Join(whole, name, file))
		require.NoError(t, err)
		return data
	}
	flipLast := func(file string) []byte { // changes the last byte of a file in the archive
		data := read("shard-1")
		at := regexp.MustCompile(file + `\x00{4}`).FindIndex(data)[1] // the upper half of its size
		size := int(binary.BigEndian.Uint32(data[at:]))
		data[at+4+size-1] ^= 1
		return data
	}
	table := read("shard-1")
	table[bytes.Index(table, []byte(".sst"))+20] ^= 1
	for _, damage := range []struct {
		file    string
		content []byte // nil removes the file
		want    string
	}{
		{name + "/shard-1", nil, "shard-1: no such file"},
		{name + "/shard-1", read("shard-1")[:100], "shard-1 has 100 bytes"},
		{name + "/shard-1", table, "checksum mismatch"},
		{name + "/shard-1", flipLast(`[^.]MANIFEST-\d+`), "is damaged"},
		{name + "/backup.json", []byte(`{"region": "us-east"}`), "lists no shards"},
		{name + "/backup.json", []byte(`{"region": "eu-west"}`), "backup of region eu-west"},
		{"us-east.files/files/us-east.1", nil, `1 of 1 files can't be restored: file "us-east.1": it is missing`},
		{"us-east.files/files/us-east.1.json", nil, `file "us-east.1": it is missing`},
		{"us-east.files/files/us-east.1", []byte("he"), "2 bytes, want 5"},
		{"us-east.files/files/us-east.1.json", []byte(`{"ID":"us-east.1","Size":5,"Checksums":"AAAAAA=="}`), "checksum mismatch in bytes 0 to 4"},
		{"us-east.files", nil, `lacks 1 of the files that messages use, such as "us-east.1"`},
	} {
		dir := t.TempDir()
		require.NoError(t, os.CopyFS(dir, os.DirFS(whole)))
		require.NoError(t, os.RemoveAll(filepath.Join(dir, damage.file)))
		if damage.content != nil {
			require.NoError(t, os.WriteFile(filepath.Join(dir, damage.file), damage.content, 0o600))
		}
		source.Target = Folder(dir)
		_, err := source.Check(t.Context(), true)
		require.ErrorContains(t, err, damage.want, damage.file)
	}
	r, err := source.Check(t.Context(), false)
	require.NoError(t, err, "the files may be in S3")
	require.Equal(t, FilesReport{NotIncluded: 1}, r.Files)
}

// interruptedTarget ends a context as soon as a temporary directory has content.
type interruptedTarget struct {
	Target

	temp   string
	cancel context.CancelFunc
}

type openFunc func(string) (fs.File, error)

func (f openFunc) Open(name string) (fs.File, error) { return f(name) }

func (x interruptedTarget) Open(ctx context.Context, backup string) fs.FS {
	return openFunc(func(name string) (fs.File, error) {
		file, err := x.Target.Open(ctx, backup).Open(name)
		if err != nil {
			return nil, err
		}
		info, err := file.Stat()
		read := readerFunc(func(p []byte) (int, error) {
			if unpacked, _ := filepath.Glob(filepath.Join(x.temp, "*", "*")); len(unpacked) > 0 {
				x.cancel()
			}
			return file.Read(p)
		})
		return openFile{&shardCopy{Reader: read, Closer: file}, fileInfo{name: name, size: info.Size()}}, err
	})
}

func TestAnInterruptedCheckLeavesNothing(t *testing.T) {
	e, source := newChecked(t, Folder(t.TempDir()))
	e.backUp()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	source.Target = interruptedTarget{source.Target, source.TempDir, cancel}
	_, err := source.Check(ctx, true)
	require.ErrorIs(t, err, context.Canceled)
}
