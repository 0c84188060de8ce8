// Package regions tests the web client with three users in three regions.
package regions

import (
	"flag"
	"net"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/web/browser"
	"github.com/parley-chat/parley/internal/test/parleytest"
	"github.com/parley-chat/parley/internal/test/programtest"
	"github.com/parley-chat/parley/internal/test/slowtest"
)

var pictures = flag.String("pictures", "", "write pictures of the screens to this `folder`")

func TestRegions(t *testing.T) {
	program, people, admin := parleytest.StartDev(t)
	blocked := startNginx(t, people["carol"])
	env := []string{
		browser.LinksOf(t, people), "PARLEY_PROGRAM=" + program, "PARLEY_ADMIN=" + admin, "PARLEY_BLOCKED=" + blocked,
	}
	if slowtest.Enabled("check-web") { // also the cases that other tests cover with a scripted server
		env = append(env, "PARLEY_ALL=true")
	}
	browser.Run(t, "regions.test.mjs", env...)
}

func TestPublicRoomInThreeRegions(t *testing.T) {
	slowtest.Mark(t, "check-web")
	program, people, admin := parleytest.StartDev(t)
	browser.Run(t, "rooms.test.mjs", browser.LinksOf(t, people), "PARLEY_PROGRAM="+program, "PARLEY_ADMIN="+admin)
}

func TestLateMessagesAfterAPartition(t *testing.T) {
	slowtest.Mark(t, "check-web")
	program, people, admin := parleytest.StartDev(t)
	browser.Run(t, "late.test.mjs", browser.LinksOf(t, people), "PARLEY_PROGRAM="+program, "PARLEY_ADMIN="+admin)
}

func TestThreadInThreeRegions(t *testing.T) {
	slowtest.Mark(t, "check-web")
	program, people, admin := parleytest.StartDev(t)
	browser.Run(t, "threads.test.mjs", browser.LinksOf(t, people), "PARLEY_PROGRAM="+program, "PARLEY_ADMIN="+admin)
}

func TestActivityInThreeRegions(t *testing.T) {
	slowtest.Mark(t, "check-web")
	program, people, admin := parleytest.StartDev(t)
	browser.Run(t, "activity.test.mjs", browser.LinksOf(t, people), "PARLEY_PROGRAM="+program, "PARLEY_ADMIN="+admin)
}

func TestProfilesAndForwardingInThreeRegions(t *testing.T) {
	slowtest.Mark(t, "check-web")
	program, people, admin := parleytest.StartDev(t)
	browser.Run(t, "profiles.test.mjs", browser.LinksOf(t, people), "PARLEY_PROGRAM="+program, "PARLEY_ADMIN="+admin)
}

func TestGroupInThreeRegions(t *testing.T) {
	slowtest.Mark(t, "check-web")
	_, people, _ := parleytest.StartDev(t)
	browser.Run(t, "groups.test.mjs", browser.LinksOf(t, people))
}

func TestDetailsInThreeRegions(t *testing.T) {
	slowtest.Mark(t, "check-web")
	_, people, _ := parleytest.StartDev(t)
	browser.Run(t, "details.test.mjs", browser.LinksOf(t, people))
}

// TestPictures writes docs/chat.png and pictures of the other screens, to look at.
func TestPictures(t *testing.T) {
	if *pictures == "" {
		t.Skip("without -pictures")
	}
	program, people, admin := parleytest.StartDev(t)
	env := []string{
		browser.LinksOf(t, people), "PARLEY_PICTURES=" + *pictures, "PARLEY_PROGRAM=" + program, "PARLEY_ADMIN=" + admin,
	}
	browser.Run(t, "pictures.mjs", env...)
	browser.Run(t, "operator_pictures.mjs", env...)
}

// startNginx starts an nginx in front of the node of a link. Its configuration passes no WebSockets. It returns the link through it.
func startNginx(t *testing.T, link string) string {
	t.Helper()
	node, err := url.Parse(link)
	require.NoError(t, err)
	l, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	address := l.Addr().String()
	require.NoError(t, l.Close())
	dir := t.TempDir()
	config := "daemon off; master_process off; pid " + dir + "/pid; error_log stderr crit; events {}\n" +
		"http { access_log off; server { listen " + address + "; location / { proxy_pass http://" + node.Host + "; proxy_set_header Host $http_host; } }\n"
	for _, kind := range []string{"client_body", "proxy", "fastcgi", "uwsgi", "scgi"} {
		config += kind + "_temp_path " + dir + "/" + kind + ";\n"
	}
	file := filepath.Join(dir, "nginx.conf")
	require.NoError(t, os.WriteFile(file, []byte(config+"}\n"), 0o600))
	program := programtest.Path(t, "nginx")
	nginx := exec.CommandContext(t.Context(), program, "-e", "stderr", "-c", file)
	nginx.Stderr = t.Output()
	require.NoError(t, nginx.Start())
	t.Cleanup(func() { _ = nginx.Wait() }) // ends with the test's context
	node.Host = address
	return node.String()
}
