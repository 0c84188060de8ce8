package awstest

import (
	"io"
	"os"
	"os/signal"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/slowtest"
)

const addFirst = "./add-region us-east --yes --prefix test --key ~/key.pub " +
	"--package https://example.net/parley_1.0.0_amd64.deb --sha256 " + checksum

// Each step starts from the world that the step before has left.
func TestNewInstallationSurvivesInterruptionsAndALostRegion(t *testing.T) {
	slowtest.Mark(t, "check-aws")
	t.Parallel()
	if !enterSandbox(t) {
		return
	}
	c := startCloud(t)
	runSteps(t, []step{
		{"nothing is created if a quota is too low", c.exceedQuota},
		{"an apply outlives its terminal", c.hangUp},
		{"the example regions get nothing", c.skipExamples},
		{"a killed apply's lock is explained, and its leftovers are listed", c.killApply},
		{"the first region has backups, files and an administrator", c.finishFirstRegion},
		{"each role has only what its instances need", c.checkRoles},
		{"the second region has a standby and a database", c.addSecondRegion},
		{"a lost region is removed and replaced while its AWS region is down", c.replaceLostRegion},
		{"the lost region is destroyed once its AWS region is back", c.destroyLostRegion},
		{"the manual's commands copy a survivor's disk", c.copyDisk},
	})
}

func (c *cloud) exceedQuota(t *testing.T) {
	main := c.read(t, "terraform/regions/us-east/main.tf")
	c.replace(t, "regions/us-east/main.tf", "  name            =", "  turn = { nodes = 3 }\n  name =")
	c.mustFail(t, addFirst, "us-east needs 6 Elastic IPs, but us-east-1 allows 5")
	require.NoFileExists(t, c.path("terraform/state/terraform.tfstate"))
	require.NotContains(t, c.read(t, "terraform/regions/world.yaml"), "joining")
	c.write(t, "terraform/regions/us-east/main.tf", main)
}

// interrupt runs a command until AWS has created a VPC for it. Before AWS responds, it closes the command's output
// and signals all its processes, as a terminal does. It returns the VPC once all of them have ended.
func (c *cloud) interrupt(t *testing.T, script string, sig syscall.Signal) (vpc string) {
	t.Helper()
	// Under nohup, the command would inherit an ignored SIGHUP, and never end. It doesn't inherit a handler.
	hangUps := make(chan os.Signal, 1)
	signal.Notify(hangUps, syscall.SIGHUP)
	defer signal.Stop(hangUps)
	c.write(t, "calls", "")
	c.write(t, "hold", "")
	ended, running, err := os.Pipe()
	require.NoError(t, err)
	cmd := c.command(t, "exec 2>&1; "+script)
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	cmd.ExtraFiles = []*os.File{nil, running} // which each process inherits. The scripts use descriptor 3
	terminal, err := cmd.StdoutPipe()
	require.NoError(t, err)
	require.NoError(t, cmd.Start())
	require.NoError(t, running.Close())
	shown := make(chan []byte, 1)
	go func() {
		out, _ := io.ReadAll(terminal) // fails when the terminal is closed
		shown <- out
	}()

	holding := regexp.MustCompile(`Holding (vpc-\w+)\n`)
	for !holding.MatchString(c.read(t, "calls")) {
		select {
		case out := <-shown:
			require.Fail(t, "it ended without creating a VPC", tail(string(out)))
		case <-time.After(100 * time.Millisecond):
		}
	}
	require.NoError(t, terminal.Close())
	require.NoError(t, syscall.Kill(-cmd.Process.Pid, sig))
	require.Error(t, cmd.Wait())
	require.NoError(t, os.Remove(c.path("hold")))
	_, err = io.ReadAll(ended)
	require.NoError(t, err)
	require.NoError(t, ended.Close())
	return holding.FindStringSubmatch(c.read(t, "calls"))[1]
}

func (c *cloud) hangUp(t *testing.T) {
	vpc := c.interrupt(t, addFirst, syscall.SIGHUP)
	require.Contains(t, c.must(t, "tofu -chdir=regions/us-east output -raw world"), vpc)
}

func (c *cloud) skipExamples(t *testing.T) {
	require.NotRegexp(t, "eu-west|ap-south", c.must(t, "tofu -chdir=state state list"))
}

func (c *cloud) killApply(t *testing.T) {
	const extra = "terraform/regions/us-east/extra.tf"
	c.write(t, extra, `resource "aws_vpc" "extra" { cidr_block = "10.9.0.0/16" }`)
	vpc := c.interrupt(t, "tofu -chdir=regions/us-east apply -target=aws_vpc.extra", syscall.SIGKILL)
	require.NoError(t, os.Remove(c.path(extra)))

	out := c.mustFail(t, addFirst, "If it was killed, the lock is stale")
	c.must(t, "echo yes | "+regexp.MustCompile(`tofu -chdir=\S+ force-unlock \S+`).FindString(out))
	c.mustFail(t, addFirst, "missing from Terraform's state: "+vpc+" An apply would create them again")
	c.must(t, "aws ec2 delete-vpc --vpc-id "+vpc)
}

func (c *cloud) finishFirstRegion(t *testing.T) {
	out := c.must(t, addFirst)
	require.Contains(t, out, "https://us-east.chat.example.net/#setup=secret")
	require.Contains(t, out, "Set alarm_emails")
	require.Equal(t, "us-east", c.inGeoDNS(t))

	configuration := c.parameter(t, "us-east", "parley.yaml")
	require.Contains(t, configuration, `"passkey_domain": "chat.example.net"`)
	for _, purpose := range []string{"files", "backups"} {
		bucket := "parley-123456789012-us-east-" + purpose
		require.Contains(t, configuration, "s3://"+bucket)
		require.Equal(t, "true", c.must(t, "aws s3api get-public-access-block --bucket "+bucket+
			" | jq '.PublicAccessBlockConfiguration | all'"))
		require.Contains(t, c.must(t, "aws s3api get-bucket-encryption --bucket "+bucket), "SSEAlgorithm")
	}
	c.must(t, c.setUpVoter(t, "us-east", "us-east-1"))
}

// allowed returns the statements of a role's policies that allow something, in JSON.
func (c *cloud) allowed(t *testing.T, role string) string {
	t.Helper()
	statements := c.must(t, `for policy in $(aws iam list-role-policies --role-name `+role+` | jq -r '.PolicyNames[]'); do
		aws iam get-role-policy --role-name `+role+` --policy-name "$policy"
	done | jq -c '.PolicyDocument.Statement[] | select(.Effect == "Allow")'`)
	require.NotEmpty(t, statements, role)
	return statements
}

func (c *cloud) checkRoles(t *testing.T) {
	require.Contains(t, c.allowed(t, "parley-us-east"), "us-east-backups")
	edge := c.allowed(t, "parley-us-east-edge")
	require.Contains(t, edge, "us-east-files")
	require.NotContains(t, edge, "us-east-backups")
}

func (c *cloud) addSecondRegion(t *testing.T) {
	c.replace(t, "regions/eu-west/main.tf", "module \"region\" {\n", `module "region" {
		turn = { nodes = 1 }
		cockroach = { archive = var.package, instance_type = "m7i.xlarge", disk_gib = 100 }
`)
	c.write(t, "commands", "")
	out := c.must(t, "./add-region eu-west --yes --key ~/key.pub")
	require.Contains(t, out, `Give us-east a standby: add "standby: eu-west"`)
	require.Contains(t, c.parameter(t, "eu-west", "parley.yaml"), `"standby": "us-east"`)
	require.Regexp(t, `(?s)cockroach-root init.*CREATE DATABASE.*store migrate .* --region eu-west.*admin restart`,
		c.read(t, "commands"))
	require.Regexp(t, `CREATE SCHEDULE .*-eu-west-backups/cockroach/daily\?AUTH=implicit`, c.read(t, "commands"))

	require.NotRegexp(t, `acm-pca|s3:|GetParametersByPath|/secret"`, c.allowed(t, "parley-eu-west-turn"))
	require.NotRegexp(t, `eu-west-files|/secret"`, c.allowed(t, "parley-eu-west-database"))
}

func (c *cloud) replaceLostRegion(t *testing.T) {
	c.write(t, "down", "us-east-1")
	c.write(t, "commands", "")
	require.Contains(t, c.must(t, "./remove-region us-east --to eu-west --lost --yes"), "you can add a replacement now")
	require.Regexp(t, `(?s)eu-west: sudo parley admin restart\n.*remove-region --region us-east --to eu-west --lost\n`,
		c.read(t, "commands"))
	require.NotContains(t, c.parameter(t, "eu-west", "parley.yaml"), "us-east")
	require.Equal(t, "eu-west", c.inGeoDNS(t))
	require.NotContains(t, c.must(t, `aws route53 list-resource-record-sets --query "ResourceRecordSets[?Type=='A'].Name" \
		--hosted-zone-id "$(aws route53 list-hosted-zones | jq -r '.HostedZones[] | select(.Name == "example.net.").Id')"`),
		"us-east")

	c.write(t, "calls", "")
	// With its variables, the command doesn't pause for the settings of eu-west.
	c.must(t, `mkdir regions/sa-east &&
		sed 's/^ami .*/ami = "ami-03cf127a"/' regions/eu-west/terraform.tfvars >regions/sa-east/terraform.tfvars`)
	c.must(t, "./add-region sa-east --aws sa-east-1 --cidr 10.4.0.0/16 --key ~/key.pub --yes")
	require.NotContains(t, c.read(t, "calls"), "Unavailable")
	require.Equal(t, "eu-west sa-east", c.inGeoDNS(t))
}

func (c *cloud) destroyLostRegion(t *testing.T) {
	require.NoError(t, os.Remove(c.path("down")))
	vpc := c.must(t, "aws ec2 create-vpc --cidr-block 10.9.0.0/16 --query Vpc.VpcId --output text "+
		"--tag-specifications 'ResourceType=vpc,Tags=[{Key=parley,Value=us-east}]'")
	_, remaining, _ := strings.Cut(c.must(t, "./remove-region us-east --yes"), "These remain in AWS")
	require.Equal(t, []string{vpc}, regexp.MustCompile(`(vpc|nat|eipalloc)-\w+|certificate-authority`).FindAllString(remaining, -1))
	require.Contains(t, remaining, "vol-")
	require.Contains(t, remaining, "parley-123456789012-us-east-backups")
	require.Empty(t, c.running(t, "us-east"))
	require.NotContains(t, c.must(t, "tofu -chdir=state state list"), "us-east")
}

func (c *cloud) copyDisk(t *testing.T) {
	c.must(t, "set -e\n"+commandsOf(t, "Copy a survivor's disk"))
	copied := c.must(t, `export AWS_REGION=sa-east-1
		aws ec2 describe-snapshots --query 'Snapshots[0].VolumeId' --output text --snapshot-ids "$(aws ec2 describe-volumes \
			--filters Name=attachment.device,Values=/dev/sdg --query 'Volumes[0].SnapshotId' --output text)"`)
	require.Equal(t, c.attribute(t, "sa-east", `module.voters.aws_ebs_volume.log["sa-east-2"]`, "id"), copied)
}
