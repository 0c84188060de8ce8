package local

import (
	"encoding/json"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/geodns"
	"github.com/parley-chat/parley/internal/test/slowtest"
)

// inModule begins commands that run in the world's copy of this module.
const inModule = `cd "$0/terraform/local"` + "\n"

// newSmallWorld returns a world with one voter in each region, in which Terraform is initialized.
func newSmallWorld(t *testing.T) *world {
	t.Helper()
	w := newWorld(t)
	t.Setenv("TF_CLI_ARGS_apply", "-no-color")
	t.Setenv("TF_CLI_ARGS_destroy", "-no-color")
	t.Setenv("TF_VAR_program", w.dir+"/parley")
	t.Setenv("TF_VAR_voters", "1")
	t.Cleanup(func() { w.shell(inModule + "if [ -e world ]; then ./nodes end; fi") })
	w.shell(inModule + "terraform init")
	return w
}

// path returns the path of a file that Terraform writes.
func (w *world) path(name string) string { return filepath.Join(w.dir, "terraform/local/world", name) }

// read returns the content of a file that Terraform writes.
func (w *world) read(name string) string {
	w.t.Helper()
	text, err := os.ReadFile(w.path(name))
	require.NoError(w.t, err)
	return string(text)
}

// terraform applies or destroys some regions, in order.
func (w *world) terraform(command string, regions ...string) {
	w.t.Helper()
	for _, region := range regions {
		w.shell(inModule + "terraform workspace select -or-create " + region + "\n" +
			"terraform " + command + " -auto-approve")
	}
}

// regionsInZone returns the names of the regions in the zone's file.
func (w *world) regionsInZone() (names []string) {
	w.t.Helper()
	zone, _, err := geodns.Load(w.path("dns/geodns.yaml"))
	require.NoError(w.t, err)
	for _, r := range zone.Regions {
		names = append(names, r.Name)
	}
	return names
}

// target is a node that Prometheus scrapes.
type target struct{ region, node, address string }

// newTarget returns the target with an address and the labels of service discovery.
func newTarget(address string, labels map[string]string) target {
	return target{labels["__meta_parley_region"], labels["__meta_parley_node"], address}
}

// targets returns the targets in all regions' files.
func (w *world) targets() (all []target) {
	w.t.Helper()
	files, err := filepath.Glob(w.path("targets/*.json"))
	require.NoError(w.t, err)
	for _, file := range files {
		var groups []struct {
			Targets []string
			Labels  map[string]string
		}
		require.NoError(w.t, json.Unmarshal([]byte(w.read("targets/"+filepath.Base(file))), &groups))
		for _, g := range groups {
			for _, address := range g.Targets {
				all = append(all, newTarget(address, g.Labels))
			}
		}
	}
	return all
}

func TestZoneAndTargetsFollowTheRegions(t *testing.T) {
	slowtest.Mark(t, "check-terraform")
	w := newSmallWorld(t)
	t.Setenv("TF_CLI_ARGS_apply", "-no-color -var regions={us-east=101,moon=102}")
	t.Setenv("TF_CLI_ARGS_destroy", os.Getenv("TF_CLI_ARGS_apply"))
	us, moon := target{"us-east", "us-east-1", "127.101.0.1:9080"}, target{"moon", "moon-1", "127.102.0.1:9080"}

	w.terraform("apply", "us-east", "moon")
	require.Equal(t, []string{"moon", "us-east"}, w.regionsInZone())
	require.Contains(t, w.read("dns/pdns.d/chat.parley.test.yaml"), "127.102.0.1")
	require.Equal(t, []target{moon, us}, w.targets())

	w.terraform("destroy", "moon")
	require.Equal(t, []string{"us-east"}, w.regionsInZone())
	require.NotContains(t, w.read("dns/pdns.d/chat.parley.test.yaml"), "127.102.0.1")
	require.Equal(t, []target{us}, w.targets())

	w.terraform("destroy", "us-east")
	require.NoDirExists(t, w.path("dns/pdns.d"))
	require.Empty(t, w.targets())
}

func TestNodesRestartOnlyForSettingsThatNeedIt(t *testing.T) {
	slowtest.Mark(t, "check-terraform")
	w := newSmallWorld(t)
	w.terraform("apply", "us-east", "eu-west", "ap-south")
	restarts := func(change func()) bool {
		before := w.read("ap-south-1/pid")
		change()
		return w.read("ap-south-1/pid") != before
	}

	require.False(t, restarts(func() {
		w.shell(inModule + `echo 'settings = { log = { level = "debug" } }' >settings.auto.tfvars`)
		w.terraform("apply", "ap-south")
	}))
	require.Contains(t, w.read("ap-south.yaml"), `"level": "debug"`)

	require.True(t, restarts(func() { w.follow("**Give the region a standby.**") }))
	require.Contains(t, w.read("ap-south-1/started.yaml"), `"standby": "eu-west"`)
	require.True(t, restarts(func() { w.follow("**Apply the settings to each region:**") }))
	require.False(t, restarts(func() { w.terraform("apply", "ap-south") }))

	w.follow("**Stop its nodes:**")
	require.True(t, restarts(func() { w.follow("**Start them again:**") }))
}
