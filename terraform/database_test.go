package terraform

import (
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/zclconf/go-cty/cty"

	"github.com/parley-chat/parley/internal/test/programtest"
)

func TestPostgreSQLIsOpenToTheNodesOfAllRegions(t *testing.T) {
	network := called(t, open(t, "modules/region", region(t, "us-east")), "network")
	rules := planned(t, network, "aws_vpc_security_group_ingress_rule.postgres")
	for _, name := range []string{"us-east", "eu-west", "ap-south"} {
		require.Equal(t, int64(5432), integer(rules.GetAttr(name).GetAttr("from_port")).Int64())
		allowed := netip.MustParsePrefix(rules.GetAttr(name).GetAttr("cidr_ipv4").AsString())
		other := called(t, open(t, "modules/region", region(t, name)), "network")
		for key, want := range map[string]bool{"aws_subnet.private": true, "aws_subnet.public": false} {
			for _, subnet := range planned(t, other, key).AsValueMap() {
				require.Equal(t, want, allowed.Overlaps(netip.MustParsePrefix(subnet.GetAttr("cidr_block").AsString())))
			}
		}
	}
}

func TestDatabaseNodesJoinOnlyRegionsThatExist(t *testing.T) {
	inputs := region(t, "ap-south", "cockroach", database)
	regions := inputs["world"].GetAttr("regions").AsValueSlice()
	regions[0] = unrecorded(regions[0])
	inputs["world"] = with(inputs["world"], "regions", cty.TupleVal(regions))
	nodes := planned(t, called(t, open(t, "modules/region", inputs), "cockroach"), "aws_instance.node")
	require.Contains(t, nodes.GetAttr("ap-south-db-1").GetAttr("user_data").AsString(),
		"join='10.3.0.100,10.3.16.100,10.3.32.100,10.2.0.100,10.2.16.100,10.2.32.100'")
}

func TestDatabaseNodesBackUpBesideTheVoters(t *testing.T) {
	inputs := withDefaults(t, "cockroach", with(database, "backup_buckets", fromYAML(t, "[example]")))
	policy := planned(t, called(t, open(t, "modules/region", inputs), "cockroach"), "data.aws_iam_policy_document.backups")
	var objects []string
	for _, arn := range policy.AsValueSlice()[0].GetAttr("statement").AsValueSlice()[1].GetAttr("resources").AsValueSlice() {
		objects = append(objects, strings.SplitAfter(arn.AsString(), ":::")[1])
	}
	require.ElementsMatch(t, []string{
		"example/*", "parley-123456789012-us-east-backups/cockroach/*",
		"parley-123456789012-eu-west-backups/cockroach/*", "parley-123456789012-ap-south-backups/cockroach/*",
	}, objects)
}

func TestDatabaseNodeLoadsNewCAsOnce(t *testing.T) {
	programtest.Need(t, "Linux", "bash")
	dir := t.TempDir()
	write := func(name, text string) {
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o755))
	}
	write("node.env", "address=10.1.0.100 host=db parameters=/parley/us-east")
	write("parley-certificate", "#!/bin/sh\ntouch \"$1/node.key\" \"$1/node.pem\"")
	write("aws", "#!/bin/sh\nif [ \"$2\" = get-parameter ]; then echo \"$CA\"; [ \"$CA\" ]; fi")
	write("parley-authorities", "#!/bin/sh\necho more >>\"$1\"")
	write("systemctl", "#!/bin/sh\nif [ \"$1\" = is-active ]; then echo \"$STATE\"; else echo \"$1\"; fi")
	for _, step := range []struct{ ca, state, wantCA, wantCommand string }{
		{"one", "inactive", "one", ""},
		{"two", "activating", "two", "restart"},
		{"two", "active", "two", ""},
		{"", "active", "two", ""}, // Parameter Store is unavailable
		{"three", "active", "three", "reload"},
	} {
		refresh := exec.CommandContext(t.Context(), "modules/cockroach/programs/cockroach-refresh", dir, dir+"/node.env")
		refresh.Env = []string{"PATH=" + dir + ":" + os.Getenv("PATH"), "CA=" + step.ca, "STATE=" + step.state}
		out, err := refresh.CombinedOutput()
		require.Equal(t, step.ca != "", err == nil, "%s", out)
		require.Equal(t, step.wantCommand, strings.TrimSpace(string(out)))
		ca, err := os.ReadFile(filepath.Join(dir, "ca.crt"))
		require.NoError(t, err)
		require.Equal(t, step.wantCA+"\nmore\n", string(ca))
	}
}
