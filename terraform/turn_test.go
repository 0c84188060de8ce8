package terraform

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/zclconf/go-cty/cty"

	"github.com/parley-chat/parley/config"
)

func TestRegionWithoutRelaysHasNoTURNSettings(t *testing.T) {
	text, err := open(t, "modules/region", region(t, "us-east")).refer("module", []string{"config", "yaml"})
	require.NoError(t, err)
	require.NotContains(t, text.AsString(), "turn")
}

func TestRelaysAreReachableOnThePortsThatTheyUse(t *testing.T) {
	root := open(t, "modules/region", region(t, "us-east", "turn", object("nodes", cty.NumberIntVal(2))))
	text, err := root.refer("module", []string{"config", "yaml"})
	require.NoError(t, err)
	relays := called(t, root, "turn")
	userData := planned(t, relays, "aws_instance.node").AsValueMap()["us-east-turn-2"].GetAttr("user_data").AsString()
	require.Less(t, len(userData), 16<<10)

	// Addresses are placeholders until they are applied.
	for _, address := range planned(t, relays, "aws_eip.node").AsValueMap() {
		placeholder := address.GetAttr("public_ip").AsString()
		text = cty.StringVal(strings.ReplaceAll(text.AsString(), placeholder, "203.0.113.7"))
		userData = strings.ReplaceAll(userData, placeholder, "203.0.113.7")
	}
	file := filepath.Join(t.TempDir(), "parley.yaml")
	require.NoError(t, os.WriteFile(file, []byte(text.AsString()), 0o600))
	c, err := config.Load(file, append(regexp.MustCompile(`PARLEY_TURN_(LISTEN|ADDRESS|M.._PORT)=[^\s']+`).FindAllString(userData, -1),
		"PARLEY_NODE=us-east-turn-2", "PARLEY_PEER_ADVERTISE=10.1.240.9:7946", "PARLEY_GOSSIP_ADVERTISE=10.1.240.9:7947"))
	require.NoError(t, err)
	require.Equal(t, ":3478", c.TURN.Listen)
	require.Equal(t, "203.0.113.7", c.TURN.PublicAddress().String())
	require.Len(t, c.TURN.URLs, 4)

	type ports struct {
		protocol string
		from, to int
	}
	var opened []ports
	for _, rule := range planned(t, relays, "aws_vpc_security_group_ingress_rule.this").AsValueMap() {
		opened = append(opened, ports{
			rule.GetAttr("ip_protocol").AsString(),
			int(integer(rule.GetAttr("from_port")).Int64()), int(integer(rule.GetAttr("to_port")).Int64()),
		})
	}
	require.ElementsMatch(t,
		[]ports{{"udp", 3478, 3478}, {"tcp", 3478, 3478}, {"udp", c.TURN.MinPort, c.TURN.MaxPort}}, opened)

	routes := planned(t, called(t, root, "link"), "aws_route.region").AsValueMap()
	require.Contains(t, routes, "eu-west-3", "the public subnets reach other regions")
}
