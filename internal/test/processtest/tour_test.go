package processtest

import (
	"fmt"
	"io"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/slowtest"
	"github.com/parley-chat/parley/internal/test/storetest"
	"github.com/parley-chat/parley/region/event"
)

// tour runs the steps of "Try Parley" against a parley dev on free ports.
type tour struct {
	*runbook

	dev *devProcess
}

// step returns the commands that have a marker.
func (r tour) step(marker string) string {
	us, eu := r.dev.Regions[0].Nodes[0], r.dev.Regions[1].Nodes[0]
	return strings.NewReplacer(
		"parley admin", "parley admin --admin "+us.Admin,
		"http://127.0.0.1:9081", eu.Admin,
		"http://127.0.0.1:8081", eu.URL,
	).Replace(r.commands(marker))
}

// placeOfEvents matches a row of parley admin where that counts at least one event.
var placeOfEvents = regexp.MustCompile(`(?m)^(\S+) +(log|database) .*: [1-9]\d* events?\b`)

// awaitPlaces waits until ada's events are in exactly these places, such as "eu-west log".
func (r tour) awaitPlaces(want ...string) {
	r.t.Helper()
	until(r.t, func() string {
		out, err := r.shell(r.step("tour-where")).CombinedOutput() // it fails until the links are back
		var places []string
		for _, row := range placeOfEvents.FindAllStringSubmatch(string(out), -1) {
			places = append(places, row[1]+" "+row[2])
		}

		slices.Sort(places)
		if err != nil || !slices.Equal(places, want) {
			return fmt.Sprintf("want ada's events in %q:\n%s", want, out)
		}
		return ""
	})
}

func TestTourFindsAndMovesAUser(t *testing.T) {
	t.Parallel()
	b := openRunbook(t)
	dev := startDev(t, "--nodes", "1", "--data", filepath.Join(b.dir, "data"), "--store", storetest.Database(t))
	r := tour{b, dev}
	bob, direct := dev.connect(1, "bob"), event.Direct("ada", "bob")
	for _, marker := range []string{"tour-cut", "tour-isolate", "tour-reset"} {
		r.output(r.step(marker))
	}

	chat := r.shell(strings.Replace(r.step("tour-chat"), "\n./parley chat", "\nexec ./parley chat", 1))
	keyboard, err := chat.StdinPipe()
	require.NoError(t, err)
	ada := launch(t, chat)
	_, err = io.WriteString(keyboard, "hello\n")
	require.NoError(t, err)
	require.Equal(t, "hello", bob.waitFor(direct, 2)[1].Text)

	until(t, func() string {
		out, _ := r.shell(r.step("tour-locate")).CombinedOutput()
		if !strings.HasSuffix(string(out), "with sessions on eu-west-1\n") {
			return "ada is not found: " + string(out)
		}
		return ""
	})
	r.awaitPlaces("eu-west database", "eu-west log")

	r.output(r.step("tour-rehome"))
	_, err = ada.readLine("-- ada in eu-west, home region ap-south")
	require.NoError(t, err)
	r.awaitPlaces("ap-south database", "ap-south log", "eu-west database", "eu-west log")
}

func TestTourRunsADrill(t *testing.T) {
	slowtest.Mark(t, "check-tour")
	b := openRunbook(t)
	t.Log(b.output(b.commands("tour-drill")))
	require.FileExists(t, filepath.Join(b.dir, "drill.html"))
}
