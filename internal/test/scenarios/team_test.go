package scenarios

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"image"
	"image/png"
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// waitForTeam waits until a region shows a name to visitors, and returns the path of the logo.
func (s *site) waitForTeam(name string, hasLogo bool) string {
	s.t.Helper()
	var team struct{ Name, Logo string }
	s.w.Eventually(s.Name()+" has the team's name and logo", func() bool {
		team.Name, team.Logo = "", ""
		require.NoError(s.t, json.Unmarshal([]byte(s.w.get(s.nodes.URL()+"/v1/team")), &team))
		return team.Name == name && (team.Logo != "") == hasLogo
	})
	return team.Logo
}

func TestTeamsNameAndLogoReachEveryRegion(t *testing.T) {
	run(t, twoRegions, func(t *testing.T, w *world) {
		var picture bytes.Buffer
		encoder := png.Encoder{CompressionLevel: png.NoCompression} // far more than an entry of the audit log takes
		require.NoError(t, encoder.Encode(&picture, image.NewGray(image.Rect(0, 0, 128, 128))))
		logo := "data:image/png;base64," + base64.StdEncoding.EncodeToString(picture.Bytes())
		w.aa.addAdministrator("a0")
		w.bb.addAdministrator("b0")
		w.aa.user("a1")
		require.Regexp(t, "^403", w.aa.administer("a1", "/team/set", map[string]any{"name": "Mine"}))
		for field, value := range map[string]string{"name": strings.Repeat("x", 129), "logo": "data:image/svg+xml,<svg/>"} {
			require.Regexp(t, "^400 .*"+field+": want", w.aa.administer("a0", "/team/set", map[string]any{field: value}))
		}

		w.whileCutOff(func() {
			require.Regexp(t, "^200", w.aa.administer("a0", "/team/set", map[string]any{"name": " Tea Club "}))
			require.Regexp(t, "^200", w.bb.administer("b0", "/team/set", map[string]any{"logo": logo}))
		})
		for _, s := range []*site{w.aa, w.bb} {
			require.Equal(t, picture.String(), w.get(s.nodes.URL()+s.waitForTeam("Tea Club", true)))
		}
		require.NotContains(t, w.aa.overHTTP("a1", http.MethodGet, "/v1/users/search?text=tea", nil), "Tea Club")

		require.Regexp(t, "^200", w.bb.administer("b0", "/team/set", map[string]any{"name": "", "logo": ""}))
		w.aa.waitForTeam("", false)
	})
}
