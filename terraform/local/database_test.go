package local

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/test/programtest"
	"github.com/parley-chat/parley/internal/test/slowtest"
	"github.com/parley-chat/parley/region/event"
)

// say sends a message to a room.
func (p *talker) say(t *testing.T, room event.Conv, text string) {
	t.Helper()
	_, err := p.Send(t.Context(), wire.Send{Conv: room, Kind: event.KindMessage, Key: text, Text: text})
	require.NoError(t, err)
}

// awaitMessages waits until the manual's query finds exactly some messages in the regions' databases.
func (w *world) awaitMessages(lines ...string) {
	w.t.Helper()
	row := regexp.MustCompile(`(?m)^[a-z-]+\|.*`)
	require.EventuallyWithT(w.t, func(t *assert.CollectT) {
		require.ElementsMatch(t, lines, row.FindAllString(w.follow("**Look into the databases.**"), -1))
	}, time.Minute, 500*time.Millisecond)
}

func TestEachRegionKeepsItsHistoryInItsOwnDatabase(t *testing.T) {
	slowtest.Mark(t, "check-terraform")
	programtest.Need(t, "initdb")
	w := newWorld(t)
	t.Setenv("TF_CLI_ARGS_apply", "-no-color")
	t.Setenv("TF_VAR_program", w.dir+"/parley")
	t.Cleanup(func() { w.shell(inModule + "if [ -e world ]; then ./nodes end; fi") })

	// us-east has history before it gets its database, and the other regions begin with theirs.
	w.shell(inModule + `terraform init; terraform workspace new us-east
terraform apply -auto-approve -var 'regions={us-east=101}'`)
	ann := w.connect("ann", 101)
	private, err := ann.Create(t.Context(), wire.Create{Kind: event.ConvRoom, Name: "private"})
	require.NoError(t, err)
	ann.say(t, private.ID, "mine")
	w.follow("**Turn the databases on.**")
	bob := w.connect("bob", 102)
	shared, err := bob.Create(t.Context(), wire.Create{Kind: event.ConvRoom, Name: "shared", Members: []string{"ann"}})
	require.NoError(t, err)
	bob.say(t, shared.ID, "ours")
	w.awaitMessages("us-east|mine", "us-east|ours", "eu-west|ours")

	// A forgotten variable takes no database away.
	const first = inModule + "terraform workspace select us-east\n"
	require.Contains(t, w.shell(first+"! terraform apply -auto-approve -var databases=false 2>&1"),
		"us-east has a database")

	// The database comes back with its region after a power failure.
	w.shell(inModule + `kill -9 $(cat world/us-east-*/pid)
pid=$(head -n 1 world/databases/us-east/data/postmaster.pid)
kill -QUIT "$pid"; tail --pid "$pid" -f /dev/null`)
	w.follow("**Restart a whole region,**")
	ann.say(t, private.ID, "back")
	w.awaitMessages("us-east|mine", "us-east|ours", "us-east|back", "eu-west|ours")

	// The history moves with the users, and the removed region's database is deleted.
	removed, err := filepath.EvalSymlinks(w.dir + "/terraform/local/world/databases/us-east")
	require.NoError(t, err)
	w.shell(first + "MOVE_USERS_TO=ap-south terraform destroy -auto-approve")
	require.NoDirExists(t, removed)
	w.manual = strings.Replace(w.manual, "for n in 101 102 103", "for n in 102 103", 1)
	w.awaitMessages("ap-south|mine", "ap-south|ours", "ap-south|back", "eu-west|ours")

	// Users who can't move keep their history.
	w.shell(inModule + "terraform workspace select eu-west; terraform destroy -auto-approve")
	kept, err := filepath.EvalSymlinks(w.dir + "/terraform/local/world/databases/eu-west/data")
	require.NoError(t, err)
	require.NoFileExists(t, kept+"/postmaster.pid")

	running, err := os.ReadFile(w.dir + "/terraform/local/world/databases/ap-south/data/postmaster.pid")
	require.NoError(t, err)
	w.follow("**Clean up.**")
	require.NoDirExists(t, kept)
	require.NoFileExists(t, "/proc/"+strings.Fields(string(running))[0]+"/cwd/PG_VERSION")
}
