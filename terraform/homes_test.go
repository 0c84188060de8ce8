package terraform

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/zclconf/go-cty/cty"
)

func TestHomesFollowUsersOnlyIfTheWorldSaysSo(t *testing.T) {
	for _, isOn := range []bool{false, true} {
		inputs := region(t, "us-east")
		if isOn {
			inputs["world"] = with(inputs["world"], "follow_users", cty.True)
		}
		parameters := planned(t, called(t, open(t, "modules/region", inputs), "nodes"), "aws_ssm_parameter.this")
		text := parameters.AsValueMap()["parley.yaml"].GetAttr("value").AsString()
		require.Equal(t, isOn, strings.Contains(text, "homes"), text)
		require.Equal(t, isOn, strings.Contains(text, `"follow_users": true`), text)
	}
}

// The other tests of add-region show that it doesn't add the lines to an existing installation.
func TestAddRegionTurnsOnTheDefaultsOfANewInstallation(t *testing.T) {
	t.Parallel()
	c := newCheckout(t, "zone: example.net\ndomain: chat.example.net\nregions:\n"+
		"  - name: sa-east\n    aws: sa-east-1\n    cidr: 10.4.0.0/16\n")
	out, err := c.run(addThird + " --yes --package https://example.net/p.deb --sha256 " + emptySum)
	require.NoError(t, err, out)
	for _, key := range []string{"follow_users", "compression", "http2", "accounts", "storage"} {
		require.Equal(t, 1, strings.Count(c.read("regions/world.yaml"), "\n"+key+": true "), key)
	}
	require.Contains(t, out, "https://sa-east.chat.example.net/#setup")
	require.NotContains(t, out, "standby")
}
