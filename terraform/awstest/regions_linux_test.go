package awstest

import (
	"bufio"
	"fmt"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/slowtest"
)

// Released commits. The older one has the modules that create the first region. The newer one has the scripts and the
// state root that do so, and the modules that create the second region.
const olderRelease, newerRelease = "9ac2b742", "d6bc2d4f"

// checksum is that of the empty package that the stand-in for curl downloads.
const checksum = "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855"

// Each step starts from the world that the step before has left.
func TestRegionsAreAddedChangedAndRemoved(t *testing.T) {
	slowtest.Mark(t, "check-aws")
	t.Parallel()
	if !enterSandbox(t) {
		return
	}
	c := startCloud(t)
	runSteps(t, []step{
		{"the oldest supported Terraform accepts the modules", c.validate},
		{"the released command creates the first region", c.addFirstRegion},
		{"an upgrade of the released modules destroys nothing", c.upgradeModules},
		{"a plain apply adds a region, which joins GeoDNS when told to", c.addRegionByHand},
		{"one command adds a region, which joins GeoDNS once it is linked", c.addRegion},
		{"a second plan is empty", c.planAgain},
		{"a node accepts its files, and renews its certificate despite invalid ones", c.refreshNode},
		{"a typing error in settings fails the plan", c.planMistake},
		{"an upgrade keeps the voters' disks", c.upgradePackage},
		{"the manual's commands stop all nodes, and upgrade them together", c.upgradeStopped},
		{"a region grows to six voters", c.grow},
		{"a removal destroys nothing until the users have moved", c.failRemoval},
		{"the same command then removes the region", c.removeRegion},
		{"disks that were dropped from the state stay attached, and can be restored", c.forgetDisks},
		{"the manual's commands remove a region by hand", c.removeRegionByHand},
	})
}

func (c *cloud) validate(t *testing.T) {
	c.must(t, `cp -r . ~/validated && for root in state regions/us-east; do
		terraform -chdir="$HOME/validated/$root" init -backend=false && terraform -chdir="$HOME/validated/$root" validate || exit
	done`)
}

// useReleased replaces files of the terraform directory with those of a commit.
func (c *cloud) useReleased(t *testing.T, commit, files string) (restore func()) {
	t.Helper()
	here, err := os.Getwd()
	require.NoError(t, err)
	saved := c.path(commit + ".tar")
	c.must(t, fmt.Sprintf("tar cf %s %s && rm -r %[2]s && git -C '%s/..' archive %s %[2]s | tar x", saved, files, here, commit))
	return func() { c.must(t, "rm -r "+files+" && tar xf "+saved) }
}

func (c *cloud) addFirstRegion(t *testing.T) {
	defer c.useReleased(t, olderRelease, "modules")()
	defer c.useReleased(t, newerRelease, "add-region world.sh voters.sh state/main.tf")()
	c.must(t, addFirst)
	require.Equal(t, "us-east", c.inGeoDNS(t))
}

func (c *cloud) upgradeModules(t *testing.T) {
	c.must(t, "tofu -chdir=regions/us-east init")
	require.Empty(t, c.deletions(t, "us-east"))
}

// This region also has a database and a relay, so that every module is applied.
func (c *cloud) addRegionByHand(t *testing.T) {
	c.must(t, `export AWS_DEFAULT_REGION=eu-west-1
		sed -i s/example-parley/test/ regions/eu-west/main.tf &&
		sed 's/^ami .*/ami = "ami-03cf127a"/' regions/us-east/terraform.tfvars >regions/eu-west/terraform.tfvars &&
		aws ec2 import-key-pair --key-name operators --public-key-material fileb://~/key.pub`)
	c.replace(t, "regions/eu-west/main.tf", "  name            =", `  turn = { nodes = 1 }
		cockroach = { archive = var.package, instance_type = "m7i.xlarge", disk_gib = 100 }
		name =`)
	restore := c.useReleased(t, newerRelease, "modules")
	out := c.must(t, "cd regions/eu-west && tofu init && tofu apply")
	restore()
	require.Contains(t, out, "eu-west stays out of GeoDNS")
	c.must(t, "tofu -chdir=regions/eu-west init")
	require.ElementsMatch(t, []string{
		`module.region.module.turn.aws_eip_association.node["eu-west-turn-1"]`,
		`module.region.module.turn.aws_instance.node["eu-west-turn-1"]`,
	}, c.deletions(t, "eu-west"), "an upgrade of the modules replaces only the relay, which stores nothing")
	require.Equal(t, "us-east", c.inGeoDNS(t))

	entry := c.must(t, "tofu -chdir=regions/eu-west output -raw world")
	c.replace(t, "regions/world.yaml", "- name: eu-west", "- name: eu-west"+strings.ReplaceAll("\n"+entry, "\n", "\n    "))
	c.must(t, "tofu -chdir=regions/us-east apply")
	c.replace(t, "regions/world.yaml", "    \"stage\": \"joining\"\n", "")
	c.must(t, "tofu -chdir=regions/eu-west apply")
	require.Equal(t, "eu-west us-east", c.inGeoDNS(t))
}

// parameter returns one of the files that a region's nodes read.
func (c *cloud) parameter(t *testing.T, region, name string) string {
	t.Helper()
	return c.must(t, "aws ssm get-parameter --with-decryption --query Parameter.Value --output text --region "+
		region+"-1 --name /parley/"+region+"/"+name)
}

func (c *cloud) addRegion(t *testing.T) {
	c.write(t, "unlinked", "connection refused")
	add := c.command(t, "./add-region sa-east --aws sa-east-1 --cidr 10.4.0.0/16 --key ~/key.pub --yes 2>&1")
	pipe, err := add.StdoutPipe()
	require.NoError(t, err)
	require.NoError(t, add.Start())
	var out strings.Builder
	for lines := bufio.NewScanner(pipe); lines.Scan(); {
		out.WriteString(lines.Text() + "\n")
		if lines.Text() == "Waiting: link from sa-east to us-east: connection refused" {
			require.Equal(t, "eu-west us-east", c.inGeoDNS(t))
			require.NoError(t, os.Remove(c.path("unlinked")))
		}
	}
	require.NoError(t, add.Wait(), tail(out.String()))
	require.NoFileExists(t, c.path("unlinked"), "it didn't wait for the links")
	require.Equal(t, "eu-west sa-east us-east", c.inGeoDNS(t))

	for _, region := range []string{"us-east", "eu-west", "sa-east"} {
		require.Equal(t, 3, strings.Count(c.parameter(t, region, "ca.pem"), "BEGIN CERTIFICATE"), region)
	}
	require.NotRegexp(t, "backup|files|accounts", c.parameter(t, "sa-east", "parley.yaml"), "the installation isn't new")
	require.Contains(t, c.must(t, "tofu -chdir=state state list"), "ap-south", "the released command created that")
	require.Equal(t, "6", c.must(t, "tofu -chdir=regions/us-east state list | grep -c link.aws_route"))
	require.Equal(t, c.parameter(t, "us-east", "secret"), c.parameter(t, "sa-east", "secret"))
	require.NotEqual(t, c.parameter(t, "us-east", "gossip.key"), c.parameter(t, "sa-east", "gossip.key"))
}

// misread has the attributes that moto doesn't return as they were set.
var misread = map[string][]string{
	"aws_autoscaling_group":               {"default_instance_warmup"},
	"aws_autoscaling_lifecycle_hook":      {"notification_target_arn", "role_arn"},
	"aws_autoscaling_policy":              {"enabled", "predictive_scaling_configuration"},
	"aws_instance":                        {"vpc_security_group_ids"},
	"aws_vpc_peering_connection_accepter": {"tags", "tags_all"},
	"aws_vpc_security_group_egress_rule":  {"description"},
	"aws_vpc_security_group_ingress_rule": {"description"},
}

func (c *cloud) planAgain(t *testing.T) {
	var drift []string
	for _, r := range c.plan(t, "us-east") {
		if r.Change.Before == nil || slices.Contains(r.Change.Actions, "delete") {
			drift = append(drift, r.Address)
		}
		for name, value := range r.Change.Before {
			if !reflect.DeepEqual(value, r.Change.After[name]) && !slices.Contains(misread[r.Type], name) {
				drift = append(drift, r.Address+"."+name)
			}
		}
	}
	require.Empty(t, drift)
}

// setUpVoter writes the files that its user data would, and returns the command that refreshes the voter.
func (c *cloud) setUpVoter(t *testing.T, region, voter string) (refresh string) {
	t.Helper()
	c.write(t, voter+"/user-data", c.attribute(t, region, `module.voters.aws_instance.voter["`+voter+`"]`, "user_data"))
	c.must(t, "cd ~/"+voter+` && bash -n user-data && [ "$(wc -c <user-data)" -le 16384 ] &&
		grep -E "^(region|authority|template|parameters)='" user-data >region.env &&
		printf '%s\n' role=voter AWS_DEFAULT_REGION=`+region+`-1 >>region.env`)
	c.write(t, voter+"/node.env",
		"PARLEY_NODE="+voter+"\nPARLEY_PEER_ADVERTISE=10.1.0.10:7946\nPARLEY_GOSSIP_ADVERTISE=10.1.0.10:7947\n")
	return "parley-refresh ~/" + voter + " ~/" + voter + "/node.env"
}

func (c *cloud) refreshNode(t *testing.T) {
	refresh := c.setUpVoter(t, "sa-east", "sa-east-1")
	c.must(t, refresh)

	c.must(t, `cd ~/sa-east-1 && openssl req -x509 -key node.key -subj /CN=parley -days 3 -out node.pem && cp node.pem own &&
		aws ssm put-parameter --region sa-east-1 --name /parley/sa-east/gossip.key --overwrite --value short`)
	c.write(t, "calls", "")
	for range 3 {
		c.mustFail(t, refresh, "gossip.key")
	}
	c.must(t, "openssl x509 -checkend $((4 * 86400)) -noout -in ~/sa-east-1/node.pem")
	require.Equal(t, "IssueCertificate\n", c.read(t, "calls"))
}

func (c *cloud) planMistake(t *testing.T) {
	const module, settings = "module \"region\" {\n", "settings = { standbye = \"us-east\", log = { keep = 7 } }\n"
	c.replace(t, "regions/sa-east/main.tf", module, module+settings)
	c.mustFail(t, "tofu -chdir=regions/sa-east plan", "standbye: unknown key")
	c.replace(t, "regions/sa-east/main.tf", settings, "")
}

func (c *cloud) upgradePackage(t *testing.T) {
	const (
		voter      = `module.voters.aws_instance.voter["us-east-2"]`
		attachment = `module.voters.aws_volume_attachment.log["us-east-2"]`
		instances  = "tofu -chdir=regions/us-east output -json voters"
	)
	addressAndDisk := func() string {
		return c.attribute(t, "us-east", voter, "private_ip") + " " + c.attribute(t, "us-east", attachment, "volume_id")
	}
	kept, before := addressAndDisk(), c.must(t, instances)
	c.replace(t, "regions/us-east/terraform.tfvars", "1.0.0", "1.1.0")
	c.write(t, "calls", "")
	c.must(t, "tofu -chdir=regions/us-east apply")
	require.Equal(t, before, c.must(t, instances), "a plain apply replaces no voter")
	require.Contains(t, c.read(t, "calls"), "StartInstanceRefresh parley-us-east-edge")

	c.must(t, "cd regions/us-east && WAIT_MINUTES=1 ../../replace-voters us-east-2")
	require.Equal(t, kept, addressAndDisk())
	require.Contains(t, c.attribute(t, "us-east", voter, "user_data"), "parley_1.1.0")
}

func (c *cloud) upgradeStopped(t *testing.T) {
	const (
		inRegion = "set -e; cd regions/us-east; export AWS_REGION=us-east-1\n"
		edgeSize = `aws autoscaling describe-auto-scaling-groups --auto-scaling-group-names parley-us-east-edge |
			jq -r '.AutoScalingGroups[] | "\(.MinSize) to \(.MaxSize)"'`
		disks = `tofu -chdir=regions/us-east show -json |
			jq -c '[.values | .. | objects | select(.type == "aws_volume_attachment").values.volume_id]'`
	)
	stop, start := twoBlocksOf(t, "../../docs/operate/aws.md", "Upgrade from an older release")
	kept := c.must(t, disks)

	c.write(t, "commands", "")
	c.must(t, inRegion+stop)
	require.Equal(t, "0 to 0", c.must(t, edgeSize))
	require.Equal(t, strings.Repeat("us-east: sudo systemctl disable --now parley\n", 3), c.read(t, "commands"))

	c.replace(t, "regions/us-east/terraform.tfvars", "1.1.0", "1.4.0")
	c.must(t, inRegion+start)
	require.Equal(t, "3 to 12", c.must(t, edgeSize))
	require.Equal(t, kept, c.must(t, disks))
	for _, voter := range []string{"us-east-1", "us-east-2", "us-east-3"} {
		userData := c.attribute(t, "us-east", `module.voters.aws_instance.voter["`+voter+`"]`, "user_data")
		require.Contains(t, userData, "parley_1.4.0", voter)
	}
}

func (c *cloud) grow(t *testing.T) {
	c.replace(t, "regions/world.yaml", "voters: 3 ", "voters: 6 ")
	c.must(t, "cd regions/us-east && WAIT_MINUTES=1 ../../scale-voters")
	c.must(t, c.setUpVoter(t, "us-east", "us-east-6"))
}

func (c *cloud) failRemoval(t *testing.T) {
	const list = "tofu -chdir=regions/eu-west state list"
	before := c.must(t, list)
	c.write(t, "unmovable", "")
	c.mustFail(t, "./remove-region eu-west --to us-east --yes", "Stopped at step 2")
	require.Equal(t, "sa-east us-east", c.inGeoDNS(t))
	require.Equal(t, before, c.must(t, list))
	require.NoError(t, os.Remove(c.path("unmovable")))
}

// running returns the names of a region's running instances, without those of the edge nodes.
func (c *cloud) running(t *testing.T, region string) string {
	t.Helper()
	return c.must(t, "aws ec2 describe-instances --region "+region+`-1 --filters Name=instance-state-name,Values=running |
		jq -r '[.Reservations[].Instances[].Tags[] | select(.Key == "Name").Value | select(endswith("edge") | not)] |
			sort | join(" ")'`)
}

func (c *cloud) removeRegion(t *testing.T) {
	c.mustFail(t, "./remove-region eu-west --to us-east --yes", "run this command again with --database-removed")
	require.Equal(t, "eu-west-db-1 eu-west-db-2 eu-west-db-3", c.running(t, "eu-west"))
	require.Contains(t, c.must(t, "tofu -chdir=regions/eu-west state list"), "link.aws_route", "the database needs them")

	c.must(t, "./remove-region eu-west --database-removed --yes")
	require.Empty(t, c.running(t, "eu-west"))
	require.Equal(t, "6", c.must(t, "aws ec2 describe-volumes --region eu-west-1 --filters Name=tag:parley,Values=eu-west "+
		"Name=size,Values=100 --query 'length(Volumes)'"))
	require.NotContains(t, c.read(t, "terraform/regions/world.yaml"), "eu-west")
	for _, root := range []string{"state", "regions/us-east", "regions/sa-east"} {
		require.NotContains(t, c.must(t, "tofu -chdir="+root+" state list"), "eu-west", root)
	}
}

// commandsOf returns the first shell block in a section of the manual, for OpenTofu and the region sa-east.
func commandsOf(t *testing.T, heading string) string {
	t.Helper()
	manual, err := os.ReadFile("../../docs/operate/aws.md")
	require.NoError(t, err)
	_, section, found := strings.Cut(string(manual), "# "+heading+"\n")
	require.True(t, found, heading)
	_, block, _ := strings.Cut(section, "```sh\n")
	block, _, _ = strings.Cut(block, "```")
	return "cd regions/sa-east && export AWS_REGION=sa-east-1\n" +
		strings.NewReplacer("terraform ", "tofu ", "us-east", "sa-east").Replace(block)
}

// Whoever drops the disks from the state before the users have moved loses neither instances nor data.
func (c *cloud) forgetDisks(t *testing.T) {
	const list = "tofu -chdir=regions/sa-east state list"
	before := c.must(t, list)
	c.write(t, "unmovable", "")
	c.must(t, "tofu -chdir=regions/sa-east state rm module.region.module.voters.aws_ebs_volume.log")
	forgotten := c.must(t, list)
	c.mustFail(t, "tofu -chdir=regions/sa-east destroy", "No voter in sa-east is responding")
	require.Equal(t, forgotten, c.must(t, list))

	c.mustFail(t, "tofu -chdir=regions/sa-east apply", "which is missing from the state")
	require.Equal(t, "sa-east-1 sa-east-2 sa-east-3", c.running(t, "sa-east"))

	c.must(t, commandsOf(t, "Restore disks to the state"))
	require.Empty(t, c.deletions(t, "sa-east"))
	require.Equal(t, before, c.must(t, list))
}

func (c *cloud) removeRegionByHand(t *testing.T) {
	const list = "tofu -chdir=regions/sa-east state list"
	before, remove := c.must(t, list), commandsOf(t, "Remove a region by hand")
	c.mustFail(t, remove, "No voter in sa-east is responding")
	require.Equal(t, before, c.must(t, list))

	require.NoError(t, os.Remove(c.path("unmovable")))
	c.must(t, remove)
	require.Empty(t, c.must(t, list))
}
