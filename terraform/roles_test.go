package terraform

import (
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/zclconf/go-cty/cty"

	"github.com/parley-chat/parley/internal/test/parleytest"
	"github.com/parley-chat/parley/internal/test/slowtest"
)

// allowed returns "ACTION RESOURCE" for all that a policy of the nodes module allows, including its sources.
func allowed(t *testing.T, nodes *instance, json cty.Value) (all []string) {
	t.Helper()
	policy := planned(t, nodes, "data."+strings.TrimSuffix(json.AsString(), ".json"))
	for _, source := range policy.GetAttr("source_policy_documents").AsValueSlice() {
		if strings.HasSuffix(source.AsString(), ".json") { // otherwise it's a placeholder
			all = append(all, allowed(t, nodes, source)...)
		}
	}
	for _, statement := range policy.GetAttr("statement").AsValueSlice() {
		for _, action := range statement.GetAttr("actions").AsValueSlice() {
			for _, resource := range statement.GetAttr("resources").AsValueSlice() {
				all = append(all, action.AsString()+" "+resource.AsString())
			}
		}
	}
	return all
}

func TestRelayReadsOnlyItsOwnParameters(t *testing.T) {
	root := open(t, "modules/region", withDefaults(t, "turn", fromYAML(t, "{nodes: 1}")))
	relay := planned(t, called(t, root, "turn"), "aws_instance.node").GetAttr("us-east-turn-1")
	require.Equal(t, "parley-us-east-turn", relay.GetAttr("iam_instance_profile").AsString())
	nodes := called(t, root, "nodes")
	require.ElementsMatch(t, []string{
		"logs:CreateLogStream aws_cloudwatch_log_group.this.arn:*", "logs:PutLogEvents aws_cloudwatch_log_group.this.arn:*",
		"ssm:GetParameters parameter/parley/us-east/relay/parley.yaml", "ssm:GetParameters parameter/parley/us-east/turn.secret",
	}, allowed(t, nodes, planned(t, nodes, "aws_iam_role_policy.this").GetAttr("relay").GetAttr("policy")))
}

func TestOnlyVotersReachBackups(t *testing.T) {
	for settings, want := range map[string][]string{
		`{}`: {"a", "b", "own_files"},
		`{backup: {to: "s3://a"}, files: {to: "s3://b"}}`:         {"b", "own_files"},
		`{backup: {to: "s3://a/one"}, files: {to: "s3://a/two"}}`: {"a", "b", "own_files"},
	} {
		root := open(t, "modules/region", withDefaults(t, "buckets", fromYAML(t, "[a, b]"), "settings", fromYAML(t, settings)))
		nodes := called(t, root, "nodes")
		require.Equal(t, 4, planned(t, nodes, "aws_iam_role_policy.bucket").LengthInt())
		policies := planned(t, nodes, "data.aws_iam_policy_document.edge_bucket").AsValueMap()
		require.Equal(t, want, slices.Sorted(maps.Keys(policies)), settings)
		denial := policies["b"].GetAttr("statement").AsValueSlice()[0]
		require.Equal(t, "Deny", denial.GetAttr("effect").AsString())
		_, objects, _ := strings.Cut(denial.GetAttr("resources").AsValueSlice()[0].AsString(), ":::")
		pattern := strings.NewReplacer("*", ".*", "?", ".").Replace(objects)
		require.Regexp(t, pattern, "b/one/us-east-20260302T091407Z/backup.json")
		require.NotRegexp(t, pattern, "b/two/parley-files.json")

		profile := planned(t, called(t, root, "edge"), "aws_launch_template.edge").GetAttr("iam_instance_profile")
		require.Equal(t, "parley-us-east-edge", profile.AsValueSlice()[0].GetAttr("name").AsString())
	}
}

func TestRelayNeedsNoSecretButItsOwn(t *testing.T) {
	slowtest.Mark(t, "check-terraform")
	root := open(t, "modules/region", withDefaults(t, "turn", fromYAML(t, "{nodes: 1}"),
		"settings", fromYAML(t, "{turn: {allocations_per_user: 7}, encryption: {key_file: encryption.keys}}")))
	relay := planned(t, called(t, root, "turn"), "aws_instance.node").GetAttr("us-east-turn-1")
	variables := regexp.MustCompile(`(?m)^(relay\+?|relay_files|region|parameters)='.*$`).FindAllString(
		strings.ReplaceAll(relay.GetAttr("user_data").AsString(), "aws_eip.node.public_ip", "203.0.113.7"), -1)

	dir := t.TempDir()
	program, err := parleytest.Build(t.TempDir())
	require.NoError(t, err)
	require.NoError(t, os.Symlink(program, filepath.Join(dir, "parley")))
	require.NoError(t, os.CopyFS(dir, os.DirFS("modules/nodes/programs")))
	for name, text := range map[string]string{
		"systemctl": "#!/bin/sh",
		"relay":     planned(t, called(t, root, "nodes"), "aws_ssm_parameter.relay").AsValueSlice()[0].GetAttr("value").AsString(),
		"aws": `#!/bin/bash
[[ $* == "ssm get-parameters --names /parley/us-east/relay/parley.yaml /parley/us-east/turn.secret "* ]] &&
  jq -n --rawfile yaml relay '{Parameters: [{Name: "relay/parley.yaml", Value: $yaml}, {Name: "turn.secret", Value: ("s" * 32)}]}'`,
	} {
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o755))
	}
	setup, err := filepath.Abs("modules/nodes/setup.sh")
	require.NoError(t, err)
	boot := exec.CommandContext(t.Context(), "bash", "-eac", strings.Join(variables, "\n")+`
		PATH=$PWD:$PATH node=us-east-turn-1 address=10.1.240.9
		mkdir etc
		. <(sed -n "/role=voter/,/^} >/{s|/etc/parley|$PWD/etc|; s|/etc/default/parley|node.env|; p}" "$0")
		parley-refresh "$PWD/etc" "$PWD/node.env"
		. ./node.env
		parley config check etc/parley.yaml`, setup)
	boot.Dir = dir
	out, err := boot.CombinedOutput()
	require.NoError(t, err, "%s", out)
	require.Contains(t, string(out), "allocations_per_user: 7")
	require.Contains(t, string(out), "address: 203.0.113.7")
	require.NoFileExists(t, filepath.Join(dir, "etc/node.pem"))
}

func TestBothCAsOfARotationAreTrustedAndBoundToTheRegion(t *testing.T) {
	nodes := called(t, open(t, "modules/region", region(t, "us-east", "ca", fromYAML(t, "{trusted: [1, 2], signing: 2}"))), "nodes")
	require.Len(t, strings.Fields(planned(t, nodes, "output.authority").AsString()), 2)
	for _, number := range []string{"1", "2"} {
		ca := planned(t, nodes, "aws_acmpca_certificate_authority.this").GetAttr(number)
		subject := ca.GetAttr("certificate_authority_configuration").AsValueSlice()[0].GetAttr("subject").AsValueSlice()[0]
		require.Equal(t, "Parley nodes of us-east", subject.GetAttr("common_name").AsString())
	}
	_, err := open(t, "modules/region", region(t, "us-east", "ca", fromYAML(t, "{trusted: [1], signing: 2}"))).value("var.ca")
	require.ErrorContains(t, err, "including the signing one")
}
