package processtest

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/internal/server/admin"
)

// api sends a request to the HTTP API of a region, and returns the status and the answer.
func (d *devProcess) api(region int, token, method, path, body string) (status int, answer map[string]any) {
	d.t.Helper()
	r, err := http.NewRequestWithContext(d.t.Context(), method, d.Regions[region].Nodes[0].URL+"/v1/"+path, strings.NewReader(body))
	require.NoError(d.t, err)
	r.Header.Set("Authorization", "Bearer "+token)
	response, err := http.DefaultClient.Do(r)
	require.NoError(d.t, err)
	defer func() { _ = response.Body.Close() }()
	_ = json.NewDecoder(response.Body).Decode(&answer) // some answers have none
	return response.StatusCode, answer
}

// A bot keeps its token when its creator moves to another region, and when a region loses its log. A removed one has no
// access in any region, also after that.
func TestBotKeepsItsTokenAfterAMoveAndALostLog(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	d := startDev(t, "--regions", "us-east,eu-west", "--nodes", "1", "--wan", "2ms", "--shards", "2", "--data", dir)
	ada, err := auth.Issue(auth.Key{Secret: d.secret}, "ada", "", time.Now().Add(time.Hour))
	require.NoError(t, err)
	answers := func(region int, token string, want int) {
		t.Helper()
		until(t, func() string {
			status, answer := d.api(region, token, "GET", "conversations", "")
			if status == want {
				return ""
			}
			require.Contains(t, []int{http.StatusOK, http.StatusServiceUnavailable}, status, "no token is refused before it is removed: %v", answer)
			return fmt.Sprint(status, answer)
		})
	}
	bot := func(region int, name string) string {
		t.Helper()
		status, answer := d.api(region, ada, "POST", "bots", `{"name":"`+name+`"}`)
		require.Equal(t, http.StatusOK, status, answer)
		return answer["token"].(string)
	}
	alerts, former := bot(0, "alerts"), bot(0, "deploys")
	status, _ := d.api(0, ada, "DELETE", "bots/deploys", "")
	require.Equal(t, http.StatusNoContent, status)

	moved := parley(t, "admin", "rehome", "--admin", d.Regions[0].Nodes[0].Admin, "--user", "ada", "--to", "eu-west")
	require.Equal(t, "moved to eu-west: 3 of 3\n", moved.Out, "with both bots: %s", moved.Errors)
	check := func() {
		t.Helper()
		for region := range d.Regions {
			answers(region, alerts, http.StatusOK)
			answers(region, former, http.StatusUnauthorized)
			_, listed := d.api(region, ada, "GET", "bots", "")
			require.Len(t, listed["bots"], 1)
		}
	}
	check()
	for _, lost := range []string{"us-east", "eu-west"} {
		d.end(os.Interrupt)
		require.NoError(t, os.RemoveAll(filepath.Join(dir, lost)))
		d.start()
		check()
	}
	deploys := bot(1, "deploys") // the name is free, also in the other region

	d.admin(admin.WANChange{Isolate: "eu-west"})
	status, _ = d.api(1, ada, "DELETE", "bots/alerts", "")
	require.Equal(t, http.StatusNoContent, status)
	d.admin(admin.WANChange{Reset: true})
	for region := range d.Regions {
		answers(region, alerts, http.StatusUnauthorized)
		answers(region, deploys, http.StatusOK)
	}
}
