// Package accounts tests built-in accounts in a browser, with Chromium's virtual authenticator.
package accounts

import (
	"encoding/json"
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/web/browser"
	"github.com/parley-chat/parley/internal/test/parleytest"
	"github.com/parley-chat/parley/internal/test/slowtest"
)

var pictures = flag.String("pictures", "", "write screenshots to this `folder`")

func TestScreens(t *testing.T) {
	slowtest.Mark(t, "check-web")
	browser.RunWithPage(t, "screens.test.mjs", "PARLEY_PICTURES="+*pictures)
}

// TestTeam follows a team in three regions. Without slow tests, it ends after the first newcomer's sign-in.
func TestTeam(t *testing.T) {
	program, err := parleytest.Build(t.TempDir())
	require.NoError(t, err)
	ready := filepath.Join(t.TempDir(), "ready.json")
	parleytest.Start(t, "Ctrl-C", program,
		"dev", "--nodes", "1", "--port", "0", "--data", t.TempDir(), "--ready-file", ready)
	env := []string{"PARLEY_PROGRAM=" + program, "PARLEY_READY=" + ready}
	if slowtest.Enabled("check-web") {
		env = append(env, "PARLEY_ALL=true")
	}
	browser.Run(t, "team.test.mjs", env...)
}

func TestStandbySignsInWhileHomeIsDown(t *testing.T) {
	slowtest.Mark(t, "check-web")
	dir := t.TempDir()
	program, err := parleytest.Build(dir)
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(filepath.Join(dir, "secret"), []byte(strings.Repeat("s", 32)), 0o600))
	addrs := parleytest.FreeAddresses(t, 6)
	home := region{name: "us", edge: addrs[0], admin: addrs[1], peer: addrs[2], standby: "eu"}
	standby := region{name: "eu", edge: addrs[3], admin: addrs[4], peer: addrs[5]}

	parleytest.Start(t, "", program, "serve", "--config", standby.writeConfig(t, dir, home))
	doomed := exec.CommandContext(t.Context(), program, "serve", "--config", home.writeConfig(t, dir, standby))
	doomed.Stderr = t.Output()
	require.NoError(t, doomed.Start())
	t.Cleanup(func() { _ = doomed.Wait() }) // the script kills it, or the test's context does

	browser.Run(t, "standby.test.mjs",
		"PARLEY_PROGRAM="+program,
		"PARLEY_HOME="+home.url(),
		"PARLEY_HOME_PID="+strconv.Itoa(doomed.Process.Pid),
		"PARLEY_HOME_ADMIN=http://"+home.admin,
		"PARLEY_STANDBY="+standby.url())
}

// region is a region of one node, with its addresses.
type region struct{ name, edge, admin, peer, standby string }

// url returns the region's public URL. Its host is below the passkey domain, as in production.
func (r region) url() string {
	return "http://" + strings.Replace(r.edge, "127.0.0.1", r.name+".chat.localhost", 1)
}

// writeConfig writes the node's configuration to dir, and returns its path.
func (r region) writeConfig(t *testing.T, dir string, other region) string {
	t.Helper()
	type object = map[string]any
	text, err := json.Marshal(object{ // which is YAML too
		"region":        r.name,
		"node":          r.name + "-1",
		"data_dir":      r.name,
		"standby":       r.standby,
		"standby_after": "3s",
		"edge":          object{"listen": r.edge, "advertise": r.url()},
		"admin":         object{"listen": r.admin},
		"peer":          object{"listen": r.peer},
		"probes":        object{"every": "0s"}, // only browsers resolve the hosts below localhost
		"links":         object{other.name: []string{other.peer}},
		"auth": object{
			"keys":     []object{{"secret_file": "secret"}},
			"accounts": object{"enabled": true, "sign_up": true, "passkey_domain": "chat.localhost"},
		},
	})
	require.NoError(t, err)
	file := filepath.Join(dir, r.name+".yaml")
	require.NoError(t, os.WriteFile(file, text, 0o600))
	return file
}
