package terraform

import (
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/programtest"
)

// withDatabases returns a checkout in which some regions have database nodes.
func withDatabases(t *testing.T, world string, regions ...string) checkout {
	t.Helper()
	c := newCheckout(t, "storage: true\n"+world)
	for _, name := range regions {
		c.write("regions/"+name+"/outputs.tf", "/*\n  cockroach = {}\n*/\n")
	}
	c.write("databases", strings.Join(regions, " "))
	return c
}

func TestThirdRegionSpreadsTheSystemRangesAndTwoKeepBackups(t *testing.T) {
	t.Parallel()
	c := withDatabases(t, twoRegions, "us-east", "eu-west", "sa-east")
	out, err := c.run(addThird+" --yes", "WAIT_MINUTES=1")
	require.NoError(t, err, out)
	require.Contains(t, out, "Waiting: system ranges that would stop without us-east: 1")
	require.NotContains(t, out, "Add a third region")
	require.Contains(t, c.events(), "constrain {us-east:2,eu-west:2,sa-east:1}, "+
		"back up to s3://parley-1-us-east-backups/cockroach/daily, "+
		"back up to s3://parley-1-eu-west-backups/cockroach/daily, spread, link us-east")

	out, err = c.run("remove-region sa-east --yes --to us-east --lost")
	require.Error(t, err, out)
	out, err = c.run("remove-region sa-east --yes --to us-east --lost --database-removed")
	require.NoError(t, err, out)
	require.Contains(t, c.events(), "constrain [], unlink us-east")
	require.Contains(t, out, "With two, losing either one can stop CockroachDB")
}

func TestZonesNeedAChosenDestinationWhereBackupsExpire(t *testing.T) {
	t.Parallel()
	const chosen = `[eu-west, "s3://own/expiring/parley"]`
	for destinations, want := range map[string]string{
		"null":                 "eu-west has zones",
		"eu-west":              "want a list",
		"[mars]":               "mars: want s3://bucket/prefix",
		`["s3://own/forever"]`: "want a lifecycle rule",
		chosen:                 "Add a third region",
	} {
		c := withDatabases(t, "database_backups: "+destinations+"\n"+twoRegions, "eu-west", "sa-east")
		c.write("parley.yaml", "\"region\": \"eu-west\"\n\"zones\":\n  \"eu\":\n  - \"eu-west\"\n")
		out, err := c.run(addThird+" --yes", "WAIT_MINUTES=1")
		require.Contains(t, out, want)
		if destinations != chosen {
			require.Error(t, err)
			require.Empty(t, c.events())
			continue
		}
		require.NoError(t, err, out)
		require.Contains(t, c.read("kept-schedules"),
			"('', 'parley to s3://parley-1-eu-west-backups/cockroach/daily', 'parley to s3://own/expiring/parley')")
	}
}

func TestRegionThatWasNeverLinkedIsRemovedWithoutAMove(t *testing.T) {
	t.Parallel()
	c := newCheckout(t, twoRegions+thirdRegion+"    stage: \"peered\"\n")
	out, err := c.run("remove-region sa-east --yes")
	require.NoError(t, err, out)
	require.Regexp(t, "^unlink us-east, .*destroy", c.events())
}

// runOnDatabaseNode runs a script, with shell commands in place of some programs. It returns what the script prints.
func runOnDatabaseNode(t *testing.T, script string, programs map[string]string) (string, error) {
	t.Helper()
	programtest.Need(t, "Linux", "bash")
	dir := t.TempDir()
	for name, command := range programs {
		require.NoError(t, os.WriteFile(dir+"/"+name, []byte("#!/bin/sh\n"+command), 0o755))
	}
	cmd := exec.CommandContext(t.Context(), "bash", "-c", strings.ReplaceAll(script, "/var/lib/cockroach", dir))
	cmd.Env = []string{"PATH=" + dir + ":" + os.Getenv("PATH")}
	out, err := cmd.CombinedOutput()
	return string(out), err
}

func TestDatabaseNodeReportsBackupsThatFail(t *testing.T) {
	const working = `parley to a\tACTIVE\t\n`
	for schedules, want := range map[string]string{
		working:                              "^$",
		working + `own\tPAUSED\tWaiting\n`:   "^$",
		working + `own\tACTIVE\tno access\n`: "^cockroach-check: backup: own.*no access\n$",
		working + `parley to b\tPAUSED\t\n`:  "^cockroach-check: backup: parley to b",
		"":                                   "^cockroach-check: found no active backup schedule",
	} {
		out, err := runOnDatabaseNode(t, readFile(t, "modules/cockroach/programs/cockroach-check"), map[string]string{
			"curl":           "true",
			"df":             "echo 10%",
			"cockroach-root": `printf 'label\tschedule_status\tsubstr\n` + schedules + "'",
		})
		require.NoError(t, err)
		require.Regexp(t, want, out)
	}
}

func TestNewDatabaseNodeRefusesAnEarlierVersion(t *testing.T) {
	script := regexp.MustCompile(`(?s)\nchown .*?\nfi\n`).FindString(readFile(t, "modules/cockroach/setup.sh"))
	for version, isAccepted := range map[string]bool{"v25.4.9": false, "v26.1.11": false, "v26.2.0": true, "v27.1.0": true} {
		programs := map[string]string{"chown": `echo "$1"`, "cockroach": "echo " + version}
		out, err := runOnDatabaseNode(t, script, programs)
		require.Equal(t, isAccepted, err == nil, out)
		programs["MANIFEST-000001"] = "" // the disk has a node's data
		out, err = runOnDatabaseNode(t, script, programs)
		require.NoError(t, err, out)
		require.Equal(t, "-R\n", out)
	}
}
