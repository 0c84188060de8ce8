package processtest

import (
	"archive/zip"
	"bytes"
	"cmp"
	"encoding/json"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/test/slowtest"
	"github.com/parley-chat/parley/internal/transfer/slackimport"
	"github.com/parley-chat/parley/region/event"
)

var importedMessages = flag.Int("imported", 20_000, "messages in the export of TestLargeImportLeavesRoomForChat")

// writeLargeExport writes a Slack export of 200 people in 50 channels, with 200 messages on each of a channel's days.
// A fifth of them are replies, and a tenth have two reactions.
func writeLargeExport(t *testing.T, messages int) string {
	t.Helper()
	const people, channels, perDay = 200, 50, 200
	type object = map[string]any
	path := filepath.Join(t.TempDir(), "export.zip")
	file, err := os.Create(path)
	require.NoError(t, err)
	archive, random := zip.NewWriter(file), rand.New(rand.NewPCG(1, 2))
	write := func(name string, content []object) {
		entry, err := archive.Create(name)
		require.NoError(t, err)
		require.NoError(t, json.NewEncoder(entry).Encode(content))
	}
	var ids []string
	var users, rooms []object
	for i := range people {
		ids = append(ids, fmt.Sprintf("U%05d", i))
		users = append(users, object{"id": ids[i], "name": fmt.Sprint("user", i)})
	}
	for i := range channels {
		rooms = append(rooms, object{"id": fmt.Sprintf("C%05d", i), "name": fmt.Sprint("room", i), "members": ids})
	}
	write("users.json", users)
	write("channels.json", rooms)
	words, anybody := rand.NewZipf(random, 1.1, 1, 50_000), func() string { return ids[random.IntN(people)] }
	for n := range messages / perDay {
		day := time.Date(2020, time.January, 1+n/channels, 0, 0, 0, 0, time.UTC)
		content := make([]object, perDay)
		for i := range content {
			text := "*hello* <@" + anybody() + ">"
			for range 4 + random.IntN(16) {
				text += fmt.Sprint(" word", words.Uint64())
			}
			content[i] = object{"user": anybody(), "ts": fmt.Sprintf("%d.000100", day.Unix()+int64(i)), "text": text}
			if i%5 == 4 {
				content[i]["thread_ts"] = content[i-4]["ts"]
			} else if i%10 == 1 {
				content[i]["reactions"] = []object{{"name": "+1", "users": ids[i : i+2]}}
			}
		}
		write(fmt.Sprintf("room%d/%s.json", n%channels, day.Format(time.DateOnly)), content)
	}
	require.NoError(t, archive.Close())
	require.NoError(t, file.Close())
	return path
}

// peakMemory returns the largest resident size of a running process so far, or "" if the system doesn't say.
func peakMemory(p *os.Process) string {
	status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", p.Pid))
	return strings.Join(strings.Fields(string(regexp.MustCompile(`VmHWM:.*`).Find(status))), " ")
}

// It logs the figures in docs/reference/measurements.md.
func TestLargeImportLeavesRoomForChat(t *testing.T) {
	slowtest.Mark(t, "check-archive")
	export := writeLargeExport(t, *importedMessages)
	d := startDev(t, "--regions", "us-east", "--nodes", "1")
	ann := d.connect(0, "ann")
	room, err := ann.Create(t.Context(), wire.Create{Kind: event.ConvRoom, Name: "meanwhile"})
	require.NoError(t, err)

	var out, progress bytes.Buffer
	command := program(t, "admin", "import", "slack", export, "--json", "--admin", d.Regions[0].Nodes[0].Admin,
		"--links", filepath.Join(t.TempDir(), "links.csv"))
	command.Stdout, command.Stderr = &out, &progress
	began, ended := time.Now(), make(chan error, 1)
	require.NoError(t, command.Start())
	go func() { ended <- command.Wait() }()
	var waits []time.Duration
	var importerMemory string
	for pace := time.Tick(50 * time.Millisecond); len(ended) == 0; <-pace {
		sentAt := time.Now()
		ann.say(room.ID, "still here")
		waits, importerMemory = append(waits, time.Since(sentAt)), cmp.Or(peakMemory(command.Process), importerMemory)
	}
	require.NoError(t, <-ended, &progress)
	slices.Sort(waits)
	t.Logf("%d messages in %v; command %s, node %s; acknowledgments meanwhile: p50 %v, p99 %v, longest %v",
		*importedMessages, time.Since(began), importerMemory, peakMemory(d.process.Process),
		waits[len(waits)/2], waits[len(waits)*99/100], waits[len(waits)-1])

	var report slackimport.Report
	require.NoError(t, json.Unmarshal(out.Bytes(), &report))
	require.Equal(t, slackimport.Counts{Messages: *importedMessages, Reactions: *importedMessages / 5}, report.Imported)
	require.Empty(t, report.Skipped)
}
