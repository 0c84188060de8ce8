package processtest

import (
	"fmt"
	"io"
	"net/http"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus/testutil/promlint"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/test/parleytest"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

// A node exports its own state to Prometheus, and that of the others as it sees them.
func TestNodeReportsItselfAndItsPeersToPrometheus(t *testing.T) {
	d := startDev(t, "--regions", "us-east,eu-west", "--nodes", "3", "--wan", "false")
	alice := d.connect(0, "alice")
	var room event.Conv
	for room.IsZero() || room.Shard(4) != 0 {
		made, err := alice.Create(t.Context(), wire.Create{Kind: event.ConvRoom, Name: "events"})
		require.NoError(t, err)
		room = made.ID
	}
	// The node must lead shard 0. It then counts the shard's events after all nodes have reported.
	const leads = `parley_shard_leader{node="us-east-1",region="us-east",shard="0"} 1`
	var text []byte
	until(t, func() string {
		alice.say(room, "one more")
		r, err := http.Get(d.Regions[0].Nodes[0].Admin + "/metrics")
		require.NoError(t, err)
		text, err = io.ReadAll(r.Body)
		require.NoError(t, err)
		require.NoError(t, r.Body.Close())
		if !strings.Contains(string(text), leads) || !strings.Contains(string(text), "parley_event_seconds") {
			return string(text)
		}
		return ""
	})
	for _, want := range []string{
		`parley_shard_votes{node="us-east-1",region="us-east",shard="0"} 1`,
		`parley_shard_applied_index{node="us-east-1",region="us-east",shard="0"} `,
		`parley_shard_entry_version{node="us-east-1",region="us-east",shard="0"} ` + fmt.Sprint(state.Version),
		`parley_disk_free_bytes{node="us-east-1",region="us-east"} `,
		`parley_disk_reserve_bytes{node="us-east-1",region="us-east"} `,
		`parley_disk_write_seconds_bucket{node="us-east-1",region="us-east",le="+Inf"} `,
		`parley_voter_up{node="us-east-1",region="us-east",voter="us-east-2"} 1`,
		`parley_clock_offset_seconds{node="us-east-1",region="us-east"} 0`,
		`parley_ready{node="us-east-1",region="us-east"} 1`,
		`parley_link_up{node="us-east-1",region="us-east",to="eu-west"} 1`,
		`parley_link_lag_rows{node="us-east-1",region="us-east",to="eu-west"} `,
		`parley_link_round_trip_seconds{node="us-east-1",region="us-east",to="eu-west"} `,
		`parley_feed_silent_seconds{node="us-east-1",region="us-east",shard="0"} `,
		`parley_closes_total{code="4002",node="us-east-1",region="us-east"} 0`,
		`parley_commit_ticks_total{node="us-east-1",region="us-east"} `,
		`parley_commit_seconds_bucket{node="us-east-1",region="us-east",le="+Inf"} `,
		`parley_job_interval_seconds{name="compaction",node="us-east-1",region="us-east"} 60`,
		"go_goroutines ", "process_resident_memory_bytes ",
	} {
		require.Contains(t, string(text), "\n"+want)
	}
	manual, err := os.ReadFile("../../../docs/reference/metrics.md")
	require.NoError(t, err)
	for _, name := range regexp.MustCompile(`(?m)^# TYPE (parley_\w+)`).FindAllStringSubmatch(string(text), -1) {
		require.Contains(t, string(manual), "`"+name[1]+"`", "the manual names them all")
	}
	// The rules and the dashboard use existing metrics only.
	rules, dashboard := parley(t, "slo", "rules"), parley(t, "slo", "dashboard")
	// Only standbys, and nodes with a database, backups, TLS, an export, another commit log or a problem, have these.
	optional := regexp.MustCompile("^parley_(store|backup|certificate|export|other|standby)_|^parley_conditions$")
	for _, name := range regexp.MustCompile(`\b(?:parley|process)_[a-z_]+`).FindAllString(rules.Out+dashboard.Out, -1) {
		if !optional.MatchString(name) {
			require.Contains(t, string(text), "\n"+name)
		}
	}
	problems, err := promlint.New(strings.NewReader(string(text))).Lint()
	require.NoError(t, err)
	require.Empty(t, problems)
}

// Prometheus can have a separate listener, which only serves metrics and /livez. The admin listener has the metrics
// too. New credentials are valid after a SIGHUP.
func TestMetricsHaveAListenerOfTheirOwn(t *testing.T) {
	t.Parallel()
	admin, metrics := freePort(t), freePort(t)
	form := fmt.Sprintf(`
region: us-east
node: one
data_dir: data
edge: { listen: "127.0.0.1:0" }
admin: { listen: "127.0.0.1:%s"%%s }
metrics: { listen: "127.0.0.1:%s" }
peer: { listen: "127.0.0.1:0" }
log: { shards: 1 }
auth: { keys: [ { alg: HS256, secret_file: %s } ] }
`, admin, metrics, secretFile(t))
	n := startSoloNode(t, fmt.Sprintf(form, ""))
	ask := func(port, method, path string) int {
		r, err := http.NewRequestWithContext(t.Context(), method, "http://127.0.0.1:"+port+path, strings.NewReader("{}"))
		require.NoError(t, err)
		r.Header.Set("Content-Type", "application/json")
		r.Header.Set("Authorization", "Bearer "+parleytest.ReaderSecret)
		answer, err := http.DefaultClient.Do(r)
		require.NoError(t, err)
		require.NoError(t, answer.Body.Close())
		return answer.StatusCode
	}
	require.Equal(t, 200, ask(metrics, http.MethodGet, "/metrics"))
	require.Equal(t, 200, ask(metrics, http.MethodGet, "/livez"))
	require.Equal(t, 404, ask(metrics, http.MethodPost, "/status"))
	require.Equal(t, 200, ask(admin, http.MethodGet, "/metrics"))
	require.Equal(t, 200, ask(admin, http.MethodPost, "/status"), "on loopback, where the node knows no credentials")
	require.Equal(t, 401, ask(admin, http.MethodPost, "/finalize-upgrade"))

	_, read := parleytest.OperatorFiles(t)
	said := n.change(fmt.Sprintf(form, ", read_credentials_file: "+read), "configuration reloaded")
	require.Contains(t, said, "changed=[admin.read_credentials_file]")
	require.Equal(t, 200, ask(admin, http.MethodPost, "/status"))
	require.Equal(t, 403, ask(admin, http.MethodPost, "/finalize-upgrade"))
}
