package terraform

import (
	"encoding/base64"
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/zclconf/go-cty/cty"
)

// largeWorld returns the first of 32 regions with the longest names, 64 voters and every feature, and the others' CAs.
func largeWorld(t *testing.T) (root *instance, authorities []string) {
	t.Helper()
	var regions []cty.Value
	for n := range 32 {
		// That of a region with the longest name has about 650 characters.
		pem := fmt.Sprintf("-----BEGIN CERTIFICATE-----\n%0620d\n-----END CERTIFICATE-----", n)
		authorities = append(authorities, pem)
		regions = append(regions, with(fromYAML(t, fmt.Sprintf(
			"{name: r%018d, aws: ap-southeast-1, cidr: 10.%d.0.0/16, vpc: vpc-%[1]d, voters: 64}", 99-n, 200+n,
		)), "authority", cty.StringVal(pem+"\n")))
	}
	inputs := withDefaults(t, "name", regions[0].GetAttr("name"), "cockroach", database, "turn", fromYAML(t, "{nodes: 3}"))
	inputs["world"] = with(inputs["world"], "regions", cty.TupleVal(regions))
	return open(t, "modules/region", inputs), authorities[1:]
}

func TestLargeWorldFitsInParametersAndUserData(t *testing.T) {
	root, authorities := largeWorld(t)
	nodes := called(t, root, "nodes")
	var all string
	for _, key := range []string{"aws_ssm_parameter.this", "aws_ssm_parameter.authorities"} {
		for name, parameter := range planned(t, nodes, key).AsValueMap() {
			require.LessOrEqual(t, len(parameter.GetAttr("value").AsString()), 8192, name)
			all += parameter.GetAttr("value").AsString()
		}
	}
	for _, pem := range authorities {
		require.Contains(t, all, pem)
	}
	first := planned(t, nodes, "aws_ssm_parameter.this").GetAttr("ca.pem").GetAttr("value").AsString()
	require.Contains(t, first, strings.Join(authorities[:11], "\n"), "earlier user data keeps trusting the oldest regions")

	const limit = 15 << 10 // of 16 KB, because real ARNs and URLs are longer
	for name, key := range map[string]string{"voters": "voter", "cockroach": "node", "turn": "node"} {
		for _, machine := range planned(t, called(t, root, name), "aws_instance."+key).AsValueMap() {
			require.Less(t, len(machine.GetAttr("user_data").AsString()), limit, name)
		}
	}
	edge := planned(t, called(t, root, "edge"), "aws_launch_template.edge").GetAttr("user_data").AsString()
	require.Less(t, base64.StdEncoding.DecodedLen(len(edge)), limit)
}
