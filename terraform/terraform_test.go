// Package terraform has the tests of the Terraform modules. They plan regions as Terraform would, without AWS: what the modules
// say has to fit the provider's schema, and what they refer to has to be there.
package terraform

import (
	"maps"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/zclconf/go-cty/cty"

	"github.com/parley-chat/parley/config"
)

var (
	archive  = object("url", cty.StringVal("https://example.net/archive"), "sha256", cty.StringVal(strings.Repeat("0", 64)))
	database = object("archive", archive, "instance_type", cty.StringVal("m7i.xlarge"), "disk_gib", cty.NumberIntVal(100))
	// rootInputs are the variables that the root module of each region requires.
	rootInputs = map[string]cty.Value{"package": archive, "ami": cty.StringVal("ami-1"), "key_name": cty.StringVal("operators")}
)

// open loads a root module, and the modules that it calls on first use.
func open(t *testing.T, dir string, inputs map[string]cty.Value) *instance {
	t.Helper()
	s, err := readSchema()
	require.NoError(t, err)
	w := &world{schema: s, root: dir, planned: make(map[string]int)}
	root, err := w.open(dir, func(name string) (cty.Value, error) { return inputs[name], nil })
	require.NoError(t, err)
	return root
}

// region returns the inputs of the module region. All regions of world.yaml are there.
func region(t *testing.T, name string, more ...any) map[string]cty.Value {
	t.Helper()
	text, err := os.ReadFile("regions/world.yaml")
	require.NoError(t, err)
	there := "    cidr: 10.$1.0.0/16\n    vpc: vpc-$1\n    addresses: [192.0.2.$1]\n    authority: -----BEGIN CERTIFICATE-----$1\n"
	for _, n := range []string{"1", "2", "3"} {
		text = []byte(strings.Replace(string(text), "    cidr: 10."+n+".0.0/16\n", strings.ReplaceAll(there, "$1", n), 1))
	}
	world, err := functions["yamldecode"].Call([]cty.Value{cty.StringVal(string(text))})
	require.NoError(t, err)
	inputs := map[string]cty.Value{
		"name": cty.StringVal(name), "world": world, "zones": cty.TupleVal([]cty.Value{cty.StringVal("a"), cty.StringVal("b"), cty.StringVal("c")}),
		"zone_id": cty.StringVal("zone"), "certificate_arn": cty.StringVal("arn"), "package": archive, "ami": cty.StringVal("ami-1"),
	}
	for i := 0; i < len(more); i += 2 {
		inputs[more[i].(string)] = more[i+1].(cty.Value)
	}
	return inputs
}

// with returns an object with one attribute changed.
func with(v cty.Value, name string, to cty.Value) cty.Value {
	all := v.AsValueMap()
	all[name] = to
	return cty.ObjectVal(all)
}

func TestExampleRootsArePlanned(t *testing.T) {
	require.NoError(t, open(t, "state", map[string]cty.Value{"prefix": cty.StringVal("example")}).all())
	roots, err := filepath.Glob("regions/*/main.tf")
	require.NoError(t, err)
	require.NotEmpty(t, roots)
	for _, root := range roots {
		t.Run(filepath.Base(filepath.Dir(root)), func(t *testing.T) {
			require.NoError(t, open(t, filepath.Dir(root), rootInputs).all())
		})
	}
}

// Whatever a region may be made of is planned at least once.
func TestEveryResourceIsPlanned(t *testing.T) {
	planned := make(map[string]int)
	more := []any{
		"vpc", object("id", cty.StringVal("vpc-9"), "internet_gateway_id", cty.StringVal("igw-9")),
		"metrics_from", cty.TupleVal([]cty.Value{cty.StringVal("10.9.0.0/16")}), "alarm_emails", cty.TupleVal([]cty.Value{cty.StringVal("ops@example.net")}),
		"turn", object("nodes", cty.NumberIntVal(2)),
		"buckets", cty.ListVal([]cty.Value{cty.StringVal("example-files")}),
	}
	large, _ := largeWorld(t)
	require.NoError(t, called(t, large, "nodes").all())
	maps.Copy(planned, large.world.planned)
	rds := withRDS(t, "backup_region: eu-west-1")
	require.NoError(t, rds.all())
	for at, n := range rds.world.planned {
		planned[at] += n
	}
	first, last := region(t, "us-east"), region(t, "ap-south")
	for name, inputs := range map[string]map[string]cty.Value{
		"the first region": first,
		"the last region":  last,
		"with Prometheus":  region(t, "eu-west", "metrics_from", cty.ListVal([]cty.Value{cty.StringVal("10.9.0.0/16")})),
		"by the internet":  region(t, "eu-west", "world", with(first["world"], "link", cty.StringVal("internet"))),
		"in a VPC that is there, with all that may be asked for": region(t, "us-east", more...),
		"with a database": region(t, "eu-west", "cockroach", database),
		"with buckets":    withDefaults(t, "cockroach", database, "metrics_from", fromYAML(t, "[10.9.0.0/16]")),
	} {
		root := open(t, "modules/region", inputs)
		require.NoError(t, root.all(), name)
		for at, n := range root.world.planned {
			planned[at] += n
		}
	}
	for at, n := range planned {
		assert.NotZero(t, n, "%s: never planned", at)
	}
}

// The configuration of each node is one that Parley accepts, and regions find each other by it.
func TestConfigurationIsAcceptedByParley(t *testing.T) {
	voters, links := make(map[string][]string), make(map[string]map[string][]string)
	for _, name := range []string{"us-east", "eu-west", "ap-south"} {
		root := open(t, "modules/region", region(t, name))
		text, err := root.refer("module", []string{"config", "yaml"})
		require.NoError(t, err)
		file := filepath.Join(t.TempDir(), "parley.yaml")
		require.NoError(t, os.WriteFile(file, []byte(text.AsString()), 0o600))
		all, err := root.value("local.voters")
		require.NoError(t, err)
		nodes := map[string]string{"i-0123": "10.9.9.9"} // one that is no voter
		for node, voter := range all.GetAttr(name).AsValueMap() {
			nodes[node] = voter.GetAttr("address").AsString()
		}
		for node, address := range nodes {
			c, err := config.Load(file, []string{"PARLEY_NODE=" + node, "PARLEY_PEER_ADVERTISE=" + address + ":7946", "PARLEY_GOSSIP_ADVERTISE=" + address + ":7947"})
			require.NoError(t, err)
			require.Equal(t, name, c.Region)
			require.Equal(t, "https://"+name+".chat.example.net", c.Edge.Advertise)
			require.Equal(t, []string{"https://chat.example.net"}, c.Edge.Origins)
			require.Equal(t, []string{name + "-1", name + "-2", name + "-3"}, c.Log.Voters)
			if strings.HasPrefix(node, name) {
				voters[name] = append(voters[name], c.Peer.Advertise)
			}
			links[name] = c.Links
		}
	}
	for name, others := range links {
		require.Len(t, others, 2)
		for other, addresses := range others {
			require.ElementsMatch(t, voters[other], addresses, "%s links %s", name, other)
		}
	}
}

// Nodes open the port for metrics only if metrics_from is set.
func TestMetricsAreForTheNetworksOfPrometheus(t *testing.T) {
	for listen, inputs := range map[string]map[string]cty.Value{
		"":      region(t, "us-east"),
		":9081": region(t, "us-east", "metrics_from", cty.ListVal([]cty.Value{cty.StringVal("10.9.0.0/16")})),
	} {
		text, err := open(t, "modules/region", inputs).refer("module", []string{"config", "yaml"})
		require.NoError(t, err)
		require.Equal(t, listen != "", strings.Contains(text.AsString(), "metrics"))
		file := filepath.Join(t.TempDir(), "parley.yaml")
		require.NoError(t, os.WriteFile(file, []byte(text.AsString()), 0o600))
		c, err := config.Load(file, []string{"PARLEY_NODE=us-east-1", "PARLEY_PEER_ADVERTISE=10.1.0.1:7946", "PARLEY_GOSSIP_ADVERTISE=10.1.0.1:7947"})
		require.NoError(t, err)
		require.Equal(t, listen, c.Metrics.Listen)
	}
}

// What is wrong in a module is found, and named by its place.
func TestMistakesAreFoundAndNamed(t *testing.T) {
	for _, c := range []struct{ file, right, wrong, want string }{
		{"edge/balancer.tf", "deregistration_delay ", "deregistration_dely ", "edge/balancer.tf:LINE,3-31: aws_lb_target_group.clients has no deregistration_dely that can be set"},
		{"edge/main.tf", "min_healthy_percentage = 100", `min_healthy_percentage = "most"`, "a number is required"},
		{"edge/main.tf", "instance_refresh {", "instance_refreshs {", "aws_autoscaling_group.edge has no such block"},
		{"edge/main.tf", "  min_size                = var.nodes.min\n", "", "aws_autoscaling_group.edge has no min_size"},
		{"edge/main.tf", "aws_lb_target_group.clients.arn", "aws_lb_target_group.client.arn", "no aws_lb_target_group.client"},
		{"edge/main.tf", "aws_lb_target_group.clients.arn", "aws_lb_target_group.clients.an", "Unsupported attribute"},
		{"edge/main.tf", "var.nodes.min", "var.nodes.least", "Unsupported attribute"},
		{"edge/main.tf", `resource "aws_autoscaling_policy"`, `resource "aws_autoscaling_polcy"`, "schema/aws.json has no aws_autoscaling_polcy"},
		{"network/outputs.tf", `output "vpc_id"`, `output "vpc"`, "no output.vpc_id"},
		{"region/main.tf", "  zones = local.zones\n", "", "zones is missing"},
		{"region/main.tf", "  zones = local.zones\n", "  zones = local.zones\n  zone = 1\n", "network has no variable zone"},
		{"region/main.tf", "  zones = local.zones\n", "  zones = [1, 1, 1]\n", "There must be three different availability zones."},
		{"region/world.tf", "self = var.world.regions[local.at]", "self = local.self", "local.self depends on itself"},
		{"region/main.tf", "module.cockroach[0].url", "one(module.cockroach[*].url)", "depends on itself"},
		{"voters/main.tf", "root_block_device, user_data]", "root_block_device, userdata]", "no attribute userdata"},
	} {
		t.Run(c.wrong, func(t *testing.T) {
			dir := t.TempDir()
			require.NoError(t, os.CopyFS(dir, os.DirFS("modules")))
			file := filepath.Join(dir, c.file)
			text, err := os.ReadFile(file)
			require.NoError(t, err)
			require.Contains(t, string(text), c.right)
			require.NoError(t, os.WriteFile(file, []byte(strings.Replace(string(text), c.right, c.wrong, 1)), 0o600))

			before, _, _ := strings.Cut(string(text), c.right)
			want := strings.Replace(c.want, "LINE", strconv.Itoa(1+strings.Count(before, "\n")), 1)
			require.ErrorContains(t, open(t, filepath.Join(dir, "region"), region(t, "us-east", "cockroach", database)).all(), want)
		})
	}
}
