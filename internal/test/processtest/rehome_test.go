package processtest

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/test/storetest"
	"github.com/parley-chat/parley/region/event"
)

// A user moves to another home region while others write to them. They miss no message, and keep their history.
func TestRehomedUserMissesNothing(t *testing.T) {
	t.Parallel()
	url := storetest.Database(t)
	d := startDev(t, "--regions", "us-east,eu-west", "--nodes", "1", "--wan", "2ms", "--store", url)
	ada, ben := d.connect(0, "ada"), d.connect(1, "ben")
	notes, err := ben.Create(t.Context(), wire.Create{Kind: event.ConvDM, Members: []string{"ben"}})
	require.NoError(t, err)
	ben.say(notes.ID, "a note")
	direct, err := ada.Create(t.Context(), wire.Create{Kind: event.ConvDM, Members: []string{"ben"}})
	require.NoError(t, err)
	ben.waitFor(direct.ID, 1)
	eu := []string{"admin", "rehome", "--admin", d.Regions[1].Nodes[0].Admin, "--to", "us-east"}

	dry := parley(t, append(eu, "--user", "ben", "--dry-run")...)
	require.Equal(t, "ben would move to us-east, with 2 conversations\n", dry.Out, dry.Errors)
	moved := make(chan result, 1)
	//nolint:testifylint // only the first build of the program can end the test, and that has happened
	go func() { moved <- parley(t, append(eu, "--from", "eu-west")...) }()
	said := 0
	for done := false; !done; said++ {
		ada.say(direct.ID, fmt.Sprint("still there? ", said))
		select {
		case r := <-moved:
			require.Equal(t, "moved to us-east: 2 of 2\n", r.Out, "ben, and bob of dev: %s", r.Errors)
			done = true
		default:
		}
	}
	again := parley(t, append(eu, "--from", "eu-west")...)
	require.Equal(t, "moved to us-east: 0 of 0\n", again.Out, again.Errors)
	d.connect(1, "eve")
	found := parley(t, "admin", "locate", "--admin", d.Regions[0].Nodes[0].Admin, "--user", "eve")
	require.Contains(t, found.Out, "eve: home region us-east, online", "a new user of the region that is to be removed: %s", found.Errors)
	heard := ben.waitFor(direct.ID, 1+said)
	require.Len(t, heard, 1+said)
	for i, e := range heard {
		require.Equal(t, uint64(i)+1, e.Seq)
	}
	ben.say(notes.ID, "another note")
	ben.waitFor(notes.ID, 3)

	found = parley(t, "admin", "locate", "--admin", d.Regions[0].Nodes[0].Admin, "--user", "ben")
	require.Contains(t, found.Out, "ben: home region us-east, online", found.Errors)
	want := fmt.Sprintf("REGION    EVENTS   CONVERSATIONS\nus-east   %d        2\n", 3) // the notes, with the join
	until(t, func() string {
		if found := parley(t, "admin", "where", "--admin", d.Regions[0].Nodes[0].Admin, "--user", "ben"); found.Out != want {
			return found.Out + found.Errors
		}
		return ""
	})
	erase := []string{"admin", "erase", "--admin", d.Regions[1].Nodes[0].Admin, "--user", "ben"}
	dry = parley(t, append(erase, "--dry-run")...)
	require.Equal(t, "messages that would be deleted: 2\n", dry.Out, dry.Errors)
	done := parley(t, erase...)
	require.Equal(t, "messages deleted: 2\n", done.Out, done.Errors)
	require.Equal(t, "messages deleted: 0\n", parley(t, erase...).Out)
	awaitClosed(t, ben.Done(), "erasure ends the user's sessions")
	found = parley(t, "admin", "locate", "--admin", d.Regions[1].Nodes[0].Admin, "--user", "ben")
	require.Contains(t, found.Out, ", deactivated", found.Errors)
	until(t, func() string {
		return strings.Join(history(t, url, "SELECT text FROM events WHERE author = 'ben' AND kind = 'message' AND text <> ''"), "\n")
	})
	require.Equal(t, []string{"us-east ada", "us-east alice", "us-east ben", "us-east bob", "us-east eve"}, history(t, url, "SELECT region || ' ' || name FROM users ORDER BY 1"))
}
