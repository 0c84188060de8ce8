package terraform

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/programtest"
	"github.com/parley-chat/parley/internal/test/slowtest"
)

const (
	twoRegions = `zone: example.net
domain: chat.example.net
regions:
  - name: us-east   # the first
    aws: us-east-1
    cidr: 10.1.0.0/16
    vpc: vpc-1

  - name: eu-west
    aws: eu-west-1
    cidr: 10.2.0.0/16
    vpc: vpc-2
`
	thirdRegion = `
  - name: "sa-east"
    aws: "sa-east-1"
    cidr: "10.4.0.0/16"
    standby: "us-east"
    vpc: "vpc-4"
    addresses: ["192.0.2.4"]
    authority: "A\nB\n"
`
	// protected makes sa-east the standby of eu-west, and refusal is what Parley says about removing it then.
	protected = "    standby: sa-east\n"
	refusal   = "parley: the region cannot be removed yet:\n  sa-east is the standby of eu-west: change it\n"

	emptySum = "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855"
	addThird = "add-region sa-east --aws sa-east-1 --cidr=10.4.0.0/16 --key key.pub"
)

// checkout is an operator's copy of the scripts, with testdata/standin in place of Terraform, AWS and the nodes.
type checkout struct {
	t   *testing.T
	dir string
}

func newCheckout(t *testing.T, world string) checkout {
	t.Helper()
	slowtest.Mark(t, "check-terraform")
	programtest.Need(t, "jq", "openssl", "terraform")
	c := checkout{t, t.TempDir()}
	for _, name := range []string{
		"add-region", "remove-region", "world.sh", "voters.sh", "edit_entry.awk", "modules/region/remove-region",
		"regions/main.tf.template", "database.sh", "leftovers.sh", "quotas.sh", "standby.sh", "terraform.sh",
		"protection.sh", "rds.sh", "modules/rds/create-database",
	} {
		c.write(name, readFile(t, name))
	}
	for _, program := range []string{"terraform", "aws", "ssh", "curl"} {
		c.write("bin/"+program, readFile(t, "testdata/standin"))
	}
	c.write("regions/world.yaml", world)
	c.write("regions/us-east/main.tf", `variable "package" { default = { url = "https://example.net/p.deb", sha256 = "`+
		emptySum+`" } }`+"\n"+`variable "key_name" { default = "operators" }`)
	for _, name := range []string{"regions/eu-west/main.tf", "regions/sa-east/outputs.tf", "state/main.tf", "events"} {
		c.write(name, "")
	}
	c.write("key.pub", "ssh-ed25519 AAAA")
	return c
}

func readFile(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile(name)
	require.NoError(t, err)
	return string(text)
}

func (c checkout) read(name string) string { return readFile(c.t, filepath.Join(c.dir, name)) }

func (c checkout) write(name, text string) {
	require.NoError(c.t, os.MkdirAll(filepath.Dir(filepath.Join(c.dir, name)), 0o755))
	require.NoError(c.t, os.WriteFile(filepath.Join(c.dir, name), []byte(text), 0o755))
}

func (c checkout) events() string {
	return strings.ReplaceAll(strings.TrimSpace(c.read("events")), "\n", ", ")
}

// run runs a shell command that starts with the name of a script.
func (c checkout) run(command string, env ...string) (string, error) {
	cmd := exec.CommandContext(c.t.Context(), "bash", "-c", command)
	cmd.Dir = c.dir
	cmd.Env = append([]string{
		"HOME=" + c.dir, "PATH=" + c.dir + ":" + c.dir + "/bin:" + os.Getenv("PATH"), "INTERVAL=0", "DNS_SECONDS=0",
		"REFRESH_SECONDS=0", "CHECKPOINT_DISABLE=1", "REAL_TERRAFORM=" + programtest.Path(c.t, "terraform"),
	}, env...)
	out, err := cmd.CombinedOutput()
	return string(out), err
}

// persevere repeats a command until it succeeds, while each of its calls fails once. The last failure may come after
// the last effect, so an error that contains done counts as success.
func (c checkout) persevere(command, done string, env ...string) {
	for {
		failed, _ := os.ReadFile(filepath.Join(c.dir, "failed")) // missing at first
		c.write("run", "")
		out, err := c.run(command, append(env, "FLAKY=1")...)
		if err == nil || done != "" && strings.Contains(out, done) {
			return
		}
		require.NotEqual(c.t, string(failed), c.read("failed"), "it can't resume after:\n%s\n%s", failed, out)
	}
}

func TestAddRegionResumesAfterAnyFailureAndJoinsGeoDNSLast(t *testing.T) {
	t.Parallel()
	c := newCheckout(t, twoRegions)
	c.persevere(addThird+" --yes", "")
	require.Equal(t, "create bucket, import key, put /parley/sa-east/gossip.key, put /parley/sa-east/secret, create, "+
		"link us-east, link eu-west, links of sa-east work, links of us-east work, links of eu-west work, ready, "+
		"join GeoDNS", c.events())
	require.Equal(t, twoRegions+thirdRegion, c.read("regions/world.yaml"))
	require.Contains(t, c.read("regions/sa-east/main.tf"), "{ sa-east-1a = 0, sa-east-1c = 1, sa-east-1d = 2 }")
	require.Contains(t, c.read("regions/sa-east/main.tf"), `bucket  = "test-sa-east"`)
}

func TestRemoveRegionResumesAfterAnyFailureAndDestroysLast(t *testing.T) {
	t.Parallel()
	for flags, move := range map[string]string{
		"--to eu-west":        "move at sa-east: --to eu-west",
		"--to eu-west --lost": "move at eu-west: --to eu-west --lost",
	} {
		c := newCheckout(t, twoRegions+thirdRegion)
		c.persevere("remove-region sa-east --yes "+flags, "want a region in regions/world.yaml")
		require.Equal(t, "leave GeoDNS, "+move+", unlink us-east, unlink eu-west, keep disks, destroy, keep bucket, "+
			"delete lock", c.events())
		require.Equal(t, twoRegions, c.read("regions/world.yaml"))
	}
}

func TestRemoveRegionEndsItsRoleAsAStandbyFirst(t *testing.T) {
	t.Parallel()
	c := newCheckout(t, twoRegions+protected+thirdRegion)
	out, err := c.run("remove-region sa-east --yes --to us-east")
	require.NoError(t, err, out)
	require.Contains(t, c.events(), "leave GeoDNS, release eu-west, restart eu-west, move at sa-east")
	require.Equal(t, twoRegions, c.read("regions/world.yaml"))
	require.Contains(t, out, `Give eu-west a standby: add "standby: us-east"`)
}

func TestLostRegionIsDestroyedOnceItsAWSRegionIsBack(t *testing.T) {
	t.Parallel()
	c := newCheckout(t, twoRegions+thirdRegion)
	c.write("down", "")
	out, err := c.run("remove-region sa-east --yes --to us-east --lost")
	require.NoError(t, err, out)
	require.NotContains(t, c.events(), "destroy")
	require.Equal(t, twoRegions+thirdRegion+"    stage: \"removed\"\n", c.read("regions/world.yaml"))

	require.NoError(t, os.Remove(filepath.Join(c.dir, "down")))
	out, err = c.run("remove-region sa-east --yes")
	require.NoError(t, err, out)
	require.Contains(t, c.events(), "keep disks, destroy, keep bucket")
}

// The second run finds all steps done, as a run after an interruption finds some.
func TestAddRegionSetsUpTheDatabaseBeforeItsLinksAndInitializesItOnlyOnce(t *testing.T) {
	t.Parallel()
	for databases, want := range map[string]string{
		"sa-east":         "initialize, database nodes join, create database, migrate, statistics",
		"sa-east eu-west": "database nodes join, migrate",
	} {
		c := newCheckout(t, twoRegions)
		c.write("regions/sa-east/outputs.tf", "/*\n  cockroach = {}\n*/\n")
		c.write("databases", databases)
		for range 2 {
			out, err := c.run(addThird+" --yes", "WAIT_MINUTES=1")
			require.NoError(t, err, out)
			require.Contains(t, out, "set CockroachDB's license")
		}
		require.Regexp(t, "create, peer us-east, peer eu-west, "+want+", restart sa-east, link us-east, .*, join GeoDNS$",
			c.events())
	}
}

func TestAddRegionLeavesADatabaseInServiceAlone(t *testing.T) {
	t.Parallel()
	c := newCheckout(t, twoRegions+thirdRegion)
	c.write("regions/sa-east/outputs.tf", "/*\n  cockroach = {}\n*/\n")
	c.write("databases", "sa-east")
	c.write("events", "create database\nlink eu-west\n")
	out, err := c.run(addThird+" --yes", "WAIT_MINUTES=1")
	require.NoError(t, err, out)
	require.Contains(t, out, "is in service")
	require.NotContains(t, c.events(), "statistics")
}

func TestAddRegionPausesForTheSettingsOfTheFirstRegion(t *testing.T) {
	t.Parallel()
	c := newCheckout(t, twoRegions)
	// A comment, so that the console needs no module.
	c.write("regions/us-east/main.tf", c.read("regions/us-east/main.tf")+"\n/*\nmodule \"region\" {\n  settings = {}\n}\n*/\n")
	out, err := c.run(addThird + " --yes")
	require.Error(t, err)
	require.Contains(t, out, "regions/us-east/main.tf also sets: settings.")
	require.Empty(t, c.events())
	out, err = c.run(addThird + " --yes")
	require.NoError(t, err, out)
}

func TestNothingChangesUnlessThePreconditionsHoldAndTheOperatorAgrees(t *testing.T) {
	t.Parallel()
	const remove, unrecorded = "remove-region sa-east --yes", "\n  - { name: ap-south, aws: ap-south-1, cidr: 10.3.0.0/16 }\n"
	for _, c := range []struct{ command, more, file, text, want string }{
		{command: addThird + " --dry-run", want: "7. Add it to GeoDNS"},
		{command: addThird + " <<<no", want: "Nothing was changed"},
		{command: addThird, want: "Nothing was changed"},
		{command: "add-region --help", want: "--sha256 SUM"},
		{command: "add-region SA_East", want: `NAME: "SA_East": want a lowercase letter`},
		{command: "add-region sa-east --yes", want: `--aws: "": want an AWS region`},
		{command: addThird + " --yse", want: "--yse: unknown argument"},
		{command: addThird + " --yes --cidr 10.2.0.0/16", want: "gives it to eu-west"},
		{command: addThird + " --yes --cidr 10.4.0.0/24", want: "want a /16 network"},
		{command: addThird + " --yes --aws us-east-1", want: "gives it to us-east"},
		{command: addThird + " --yes --prefix other", want: "want test, which the existing buckets have"},
		{command: addThird + " --yes --key events", want: "want a file with an ED25519 or RSA public key"},
		{command: addThird + " --yes --package https://example.net/q.deb", want: "--sha256"},
		{
			command: addThird + " --yes --package https://example.net/q.deb --sha256 " + strings.Repeat("0", 64),
			want:    "want " + emptySum,
		},
		{command: addThird + " --yes", file: "no-state", want: "state/terraform.tfstate is missing"},
		{command: addThird + " --yes --standby ap-south", want: "want none, or a region in service: us-east eu-west"},
		{command: addThird + " --yes --standby none", more: thirdRegion, want: "sa-east exists: change standby in"},
		{command: addThird + " --standby eu-west --dry-run", want: "Its standby eu-west gets a copy"},
		{command: addThird + " --standby none --dry-run", want: "wait for its voters\n"},
		{command: addThird + " --dry-run", more: "    stage: removed\n", want: "other regions (us-east)"},
		{command: addThird + " --yes", file: "quota", text: "11", want: "needs 12 vCPUs, but sa-east-1 allows 11"},
		{command: addThird + " --yes", file: "quota", text: "4", want: "--quota-code L-0263D0A3 --desired-value 5"},
		{command: addThird + " --yes", file: "lacking", text: "sa-east-1a", want: "want types that three availability zones"},
		{command: addThird + " --yes", file: "regions/sa-east/main.tf", want: "zones: sa-east-1b: want zones that offer"},
		{command: addThird + " --yes", more: "    stage: leaving\n", want: "run remove-region eu-west first"},
		{
			command: addThird + " --yes", more: unrecorded, file: "events", text: "put /parley/ap-south/parley.yaml\n",
			want: "run add-region ap-south first",
		},
		{command: remove + " --to us-east --dry-run", more: thirdRegion, want: "2. Move its users to us-east"},
		{command: remove + " --to us-east", more: "    stage: emptied\n" + thirdRegion, want: "run remove-region eu-west first"},
		{
			command: "remove-region ap-south --yes", more: unrecorded, file: "events", text: "put /parley/ap-south/parley.yaml\n",
			want: "ap-south may have users",
		},
		{command: "remove-region ap-south --dry-run", more: unrecorded, want: "2. Delete its entry"},
		{
			command: remove + " --to us-east --lost --dry-run", more: thirdRegion, file: "regions/sa-east/main.tf",
			text: "  cockroach = {}\n", want: "3. Unlink and stop Parley, and pause",
		},
		{command: remove, more: thirdRegion, want: "want the users' new home, one of: us-east eu-west"},
		{command: remove + " --to sa-east", more: thirdRegion, want: "want the users' new home"},
		{command: remove + " --to us-east", more: thirdRegion, file: "blocked", text: "a standby", want: "a standby"},
		{
			command: remove + " --to us-east --dry-run", more: protected + thirdRegion, file: "blocked", text: refusal,
			want: "2. Stop using it as the standby of eu-west",
		},
		{command: remove + " --to us-east", more: thirdRegion, file: "blocked", text: refusal, want: "standby of eu-west"},
		{
			command: remove + " --to us-east", more: protected + thirdRegion, file: "blocked", text: refusal + "  no link\n",
			want: "no link",
		},
		{command: remove + " --to us-east", want: "want a region in regions/world.yaml: us-east eu-west"},
	} {
		checkout := newCheckout(t, twoRegions+c.more)
		if c.file != "" {
			checkout.write(c.file, c.text)
		}
		before := checkout.events()
		out, err := checkout.run(c.command)
		require.Contains(t, out, c.want, c.command)
		require.Equal(t, strings.HasSuffix(c.command, "--dry-run") || strings.HasSuffix(c.command, "--help"), err == nil, out)
		require.Equal(t, before, checkout.events(), c.command)
		require.Equal(t, twoRegions+c.more, checkout.read("regions/world.yaml"), c.command)
	}
}

func TestEntryIsEditedAsPeopleWriteIt(t *testing.T) {
	t.Parallel()
	const setStage = `set_stage leaving`
	for _, c := range []struct{ edit, before, after string }{
		{
			setStage,
			"regions:\r\n- name: a\r\n  addresses:\r\n  - x\r\n\r\n# b\r\n- name: b\r\n",
			"regions:\r\n- name: a\r\n  addresses:\r\n  - x\r\n  stage: \"leaving\"\r\n\r\n# b\r\n- name: b\r\n",
		},
		{
			setStage,
			"\ufeffregions: # all\n  -   aws: x\n      \"stage\": joining\n      name: a\n      authority: |\n        ---\nzone: z",
			"\ufeffregions: # all\n  -   aws: x\n      name: a\n      authority: |\n        ---\n      stage: \"leaving\"\nzone: z\n",
		},
		{
			"edit_entry null",
			"---\nregions:\n  - name: b\n\n  - name: a\n    # why\n    vpc: v\n\n  - name: c\n",
			"---\nregions:\n  - name: b\n\n  - name: c\n",
		},
		{setStage, "regions:\n  - { name: a }\n", ""},
		{"edit_entry null", "regions: [{ name: a }, { name: b }]\n", ""},
	} {
		checkout := newCheckout(t, c.before)
		out, err := checkout.run(". ./world.sh; name=a; world=$(parse regions/world.yaml); " + c.edit)
		if c.after == "" {
			require.Contains(t, out, "want each key on a line of its own", c.before)
			require.Equal(t, c.before, checkout.read("regions/world.yaml"))
			continue
		}
		require.NoError(t, err, out)
		require.Equal(t, c.after, checkout.read("regions/world.yaml"))
	}
}

func TestExampleRootsAreWhatAddRegionWrites(t *testing.T) {
	for _, name := range []string{"us-east", "eu-west", "ap-south"} {
		zones := strings.ReplaceAll("@-1a = 0, @-1b = 1, @-1c = 2", "@", name)
		fill := strings.NewReplacer("@NAME@", name, "@AWS@", name+"-1", "@ZONES@", zones)
		require.Equal(t, fill.Replace(readFile(t, "regions/main.tf.template")), readFile(t, "regions/"+name+"/main.tf"))
	}
}
