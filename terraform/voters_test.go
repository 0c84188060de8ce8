package terraform

import (
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/zclconf/go-cty/cty"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/test/slowtest"
)

// withVoters returns the module of the region us-east, with a number of voters.
func withVoters(t *testing.T, voters float64) *instance {
	t.Helper()
	return withEntries(t, "us-east", func(regions []cty.Value) {
		regions[0] = with(regions[0], "voters", cty.NumberFloatVal(voters))
	})
}

func TestVotersAreSpreadOverZonesAndShareTheShards(t *testing.T) {
	for count, replicas := range map[int]int{3: 0, 4: 3, 5: 0, 6: 3, 64: 3} {
		root := withVoters(t, float64(count))
		text, err := root.refer("module", []string{"config", "yaml"})
		require.NoError(t, err)
		file := filepath.Join(t.TempDir(), "parley.yaml")
		require.NoError(t, os.WriteFile(file, []byte(text.AsString()), 0o600))
		c, err := config.Load(file, []string{
			"PARLEY_NODE=us-east-1", "PARLEY_PEER_ADVERTISE=10.1.0.10:7946", "PARLEY_GOSSIP_ADVERTISE=10.1.0.10:7947",
		})
		require.NoError(t, err)
		require.Len(t, c.Log.Voters, count)
		require.Equal(t, replicas, c.Log.Replicas, "%d voters", count)
		require.Equal(t, replicas > 0, strings.Contains(text.AsString(), "replicas"))
		require.Less(t, len(text.AsString()), 8<<10, "the limit of a parameter")

		voters := called(t, root, "voters")
		disks, machines := planned(t, voters, "aws_ebs_volume.log"), planned(t, voters, "aws_instance.voter")
		for i := range count {
			name, zone := fmt.Sprintf("us-east-%d", i+1), []string{"a", "b", "c"}[i%3]
			require.Equal(t, zone, disks.GetAttr(name).GetAttr("availability_zone").AsString())
			script := machines.GetAttr(name).GetAttr("user_data").AsString()
			require.Contains(t, script, "'Environment=PARLEY_AVAILABILITY_ZONE="+zone+"'")
			require.Less(t, len(script), 15<<10, "the limit of user data")
		}
	}
}

func TestRegionRejectsAnInvalidNumberOfVoters(t *testing.T) {
	for _, count := range []float64{1, 2, 3.5, 65} {
		_, err := withVoters(t, count).value("var.world")
		require.ErrorContains(t, err, "a whole number from 3 to 64", "%v voters", count)
	}
}

// resources returns the planned AWS resources of a module and of those that it calls, by address.
func resources(module *instance) map[string]cty.Value {
	all := make(map[string]cty.Value)
	for key, block := range module.blocks {
		for _, child := range module.calls[key] {
			for address, v := range resources(child) {
				all[key+"."+address] = v
			}
		}
		switch {
		case !strings.HasPrefix(key, "aws_"):
		case block.Body.Attributes["for_each"] == nil:
			all[key] = module.values[key]
		default:
			for name, v := range module.values[key].AsValueMap() {
				all[key+"["+name+"]"] = v
			}
		}
	}
	return all
}

func TestMoreVotersChangeNothingButTheConfiguration(t *testing.T) {
	small, large := withVoters(t, 3), withVoters(t, 12)
	require.NoError(t, small.all())
	require.NoError(t, large.all())
	before, after := resources(small), resources(large)
	maps.DeleteFunc(after, func(address string, v cty.Value) bool {
		old, found := before[address]
		return found && old.RawEquals(v)
	})
	want := []string{"module.nodes.aws_ssm_parameter.this[parley.yaml]"}
	for n := 4; n <= 12; n++ {
		for _, kind := range []string{
			"voters.aws_instance.voter", "voters.aws_ebs_volume.log", "voters.aws_volume_attachment.log",
			"monitoring.aws_cloudwatch_metric_alarm.machine",
		} {
			want = append(want, fmt.Sprintf("module.%s[us-east-%d]", kind, n))
		}
	}
	require.ElementsMatch(t, want, slices.Collect(maps.Keys(after)))
}

// scaleStandins are terraform and ssh for scale-voters. The file machines has the number of instances, placed exists
// once the region has a table, and log has every change in order. A table appears when three voters have restarted.
// A removed voter still has a replica in the next status, and removing $STUCK fails.
var scaleStandins = map[string]string{
	"terraform": `#!/bin/bash
cd "$(dirname "$0")"
case $1 in
output) jq -n "[range($(cat machines)) + 1 | {\"r-\(.)\": \"i-\(.)\"}] | add" ;;
console) printf 'Acquiring state lock...\n"value:%s"\nReleasing state lock...\n' "$(printf %s "$WANT" | base64)" ;;
show) jq -n '{values: {resources: [range(12) | {
  address: "module.region.module.voters.aws_ebs_volume.log[\"r-\(.)\"]", values: {id: "vol-\(.)"}}]}}' ;;
apply) echo "$WANT" >machines && echo apply >>log ;;
state) echo "forget ${3#*\"}" | tr -d '"]' >>log ;;
esac
`,
	"ssh": `#!/bin/bash
cd "$(dirname "$0")"
command=$(grep -o 'admin@.*' <<<"$*")
case $command in
*--no-wait*) echo "mark ${command##* }" >>log ;;
*--remove\ $STUCK) exit 1 ;;
*--remove*) echo "remove ${command##* }" >>log && echo "${command##* }" >draining ;;
*--add*) echo "add ${command##* }" >>log ;;
*restart*) echo "restart ${command%% *}" >>log && if [ "$(grep -c restart log)" = 3 ]; then touch placed; fi ;;
*parley.yaml) if [ "$WANT" != 3 ] && [ "$WANT" != 5 ]; then echo '  "replicas": 3'; fi ;;
*status*)
  jq -n --argjson n "$(cat machines)" --arg extra "$(cat draining 2>/dev/null)" --arg placed "$(ls placed 2>/dev/null)" '{
    nodes: [range($n) + 1 | {node: "r-\(.)", ready: true}],
    shards: [{shard: 0, leader: "r-1", voters: [("r-1", "r-2", "r-3", $extra) | select(. != "") | {node: ., behind: 0}]}],
    placement: (if $placed == "" then null else {} end)}'
  if [ -e draining ]; then echo "drained $(cat draining)" >>log && rm draining; fi ;;
esac
`,
}

func TestScaleVotersMovesShardsBeforeMachinesGo(t *testing.T) {
	slowtest.Mark(t, "check-terraform")
	const addThree = "add r-1, add r-2, add r-3"
	for name, c := range map[string]struct {
		have, want, stuck string
		isPlaced, fails   bool
		log, output       string
	}{
		"three to five": {have: "3", want: "5", log: "apply, " + addThree + ", add r-4, add r-5"},
		"three to four": {
			have: "3", want: "4",
			log: "apply, restart admin@i-1, restart admin@i-2, restart admin@i-3, " + addThree + ", add r-4",
		},
		"four to six": {have: "4", want: "6", isPlaced: true, log: "apply, " + addThree + ", add r-4, add r-5, add r-6"},
		"ten to eight": {
			have: "10", want: "8", isPlaced: true,
			log: "mark r-10, mark r-9, remove r-10, drained r-10, remove r-9, drained r-9, " +
				"forget r-10, forget r-9, apply, " + addThree + ", add r-4, add r-5, add r-6, add r-7, add r-8",
			output: "--volume-id vol-10\n",
		},
		"a removal fails": {
			have: "6", want: "4", isPlaced: true, stuck: "r-5", fails: true,
			log: "mark r-6, mark r-5, remove r-6, drained r-6",
		},
		"too few":        {have: "6", want: "2", fails: true, output: "want a whole number from 3 to 64"},
		"no such region": {have: "6", want: "null", fails: true, output: "want a whole number from 3 to 64"},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			files := map[string]string{"machines": c.have, "log": ""}
			if c.isPlaced {
				files["placed"] = ""
			}
			maps.Copy(files, scaleStandins)
			for file, text := range files {
				require.NoError(t, os.WriteFile(filepath.Join(dir, file), []byte(text), 0o755))
			}
			script := exec.CommandContext(t.Context(), "./scale-voters")
			script.Env = []string{"PATH=" + dir + ":" + os.Getenv("PATH"), "INTERVAL=0", "WANT=" + c.want, "STUCK=" + c.stuck}
			out, err := script.CombinedOutput()
			require.Equal(t, c.fails, err != nil, "%s", out)
			require.Contains(t, string(out), c.output)
			log, err := os.ReadFile(filepath.Join(dir, "log"))
			require.NoError(t, err)
			require.Equal(t, c.log, strings.ReplaceAll(strings.TrimSpace(string(log)), "\n", ", "))
		})
	}
}

// replace-voters and scale-voters stop a voter only while this check finds nothing.
func TestVotersAreCheckedOnlyOnTheirOwnShards(t *testing.T) {
	slowtest.Mark(t, "check-terraform")
	const status = `{
		nodes: [range(6) + 1 | {node: "r-\(.)", ready: true}],
		shards: [range(2) as $s | {shard: $s, leader: "r-\(3 * $s + 1)", voters: [range(3) | {node: "r-\(3 * $s + . + 1)", behind: 0}]}]
	}`
	for change, want := range map[string]string{
		".":                                  "",
		".shards[1].voters[0].behind = 5000": "r-4 is 5000 entries behind on shard 1\n",
		"del(.shards[1].voters[2].behind)":   "", // r-6 is the one to stop
		"del(.shards[1].voters[0])":          "shard 1 has too few voters\n",
		"del(.shards[0].leader)":             "shard 0 has no leader\n",
		"del(.nodes[1])":                     "r-2 is not ready\n",
		".nodes[4].no_vote = true":           "r-5 cannot vote yet\n",
	} {
		out, err := exec.CommandContext(t.Context(), "bash", "-euc", `. ./voters.sh
			machines=$(jq -n '[range(6) + 1 | {"r-\(.)": "i"}] | add')
			on() { jq -n "$0"; }
			caught_up r-1 r-6`, status+" | "+change).CombinedOutput()
		require.NoError(t, err, "%s", out)
		require.Equal(t, want, string(out), change)
	}
}
