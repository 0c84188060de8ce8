package kubernetes

import (
	"bytes"
	"encoding/json"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/cluster/report"
	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/test/slowtest"
)

// render returns one template of the chart, with values in addition to baseValues.
func render(t *testing.T, template, values string) string {
	t.Helper()
	return output(t, nil, "helm", "template", "us-east", "parley", "--set", baseValues+","+values,
		"--show-only", "templates/"+template)
}

// podTemplate returns the part of the StatefulSet whose change replaces the pods.
func podTemplate(t *testing.T, values string) string {
	t.Helper()
	_, template, found := strings.Cut(render(t, "statefulset.yaml", values), "\n  template:\n")
	require.True(t, found)
	return template
}

func TestChartTakesVotersAndShards(t *testing.T) {
	slowtest.Mark(t, "check-kubernetes")
	for values, want := range map[string]struct {
		pods                     string
		voters, replicas, shards int
	}{
		"voters=3":                       {"3", 3, 0, 4},
		"voters=4":                       {"4", 4, 3, 4},
		"voters=5":                       {"5", 5, 0, 4},
		"voters=6,replicas=8":            {"8", 6, 3, 4},
		"voters=36,shards=12":            {"36", 36, 3, 12},
		"voters=5,config.log.replicas=3": {"5", 5, 3, 4},
		"voters=9,config.log.replicas=5": {"9", 9, 5, 4},
		"config.log.shards=8":            {"3", 3, 0, 8},
	} {
		_, text, _ := strings.Cut(render(t, "config.yaml", values), "parley.yaml: |\n")
		file := filepath.Join(t.TempDir(), "parley.yaml")
		require.NoError(t, os.WriteFile(file, []byte(text), 0o600))
		c, err := config.Load(file, []string{
			"PARLEY_NODE=us-east-1", "PARLEY_PEER_ADVERTISE=10.0.0.1:7946", "PARLEY_GOSSIP_ADVERTISE=10.0.0.1:7947",
			"PARLEY_PEER_TLS_CERT_FILE=node.pem", "PARLEY_PEER_TLS_KEY_FILE=node.key",
		})
		require.NoError(t, err, values)
		require.Len(t, c.Log.Voters, want.voters, values)
		require.Equal(t, want.replicas, c.Log.Replicas, values)
		require.Equal(t, want.shards, c.Log.Shards, values)
		set := render(t, "statefulset.yaml", values)
		require.Contains(t, set, "\n  replicas: "+want.pods+"\n", values)
		require.Equal(t, want.replicas > 0, strings.Contains(set, "PARLEY_AVAILABILITY_ZONE"), values)
	}
	out, err := exec.CommandContext(t.Context(), "helm", "template", "parley", "--set", baseValues+",voters=2").CombinedOutput()
	require.Error(t, err)
	require.Contains(t, string(out), "voters: 2: want 1, or 3 to 64")
}

func TestPodsRestartOnlyForSettingsThatNeedIt(t *testing.T) {
	slowtest.Mark(t, "check-kubernetes")
	const released = "3e6d5c69312aaa21f6c34aca575047b8a6e0122460814c98219fd8affefc2b8a" // of the chart before it took shards
	require.Contains(t, podTemplate(t, "voters=3"), "parley/config: "+released)
	require.NotEqual(t, podTemplate(t, "voters=3"), podTemplate(t, "voters=6"))
	require.Equal(t, podTemplate(t, "voters=6"), podTemplate(t, "voters=9"))
}

func TestFewerVotersAreRefusedWithoutPlacementToo(t *testing.T) {
	slowtest.Mark(t, "check-kubernetes")
	k := newKubelet(startCluster(t), "")
	upgrade := func(values string) string {
		out, _ := k.helmWithHooks("upgrade", "-i", "us-east", "parley", "--no-hooks", "--set", baseValues+","+values)
		return out
	}
	require.Contains(t, upgrade("voters=5"), "STATUS: deployed")
	require.Contains(t, upgrade("voters=3"), "voters: 3: the region has 5. Run scale-voters")
	const ownList = "config.log.voters={us-east-1,us-east-2,us-east-3,us-east-4,us-east-5}"
	require.Contains(t, upgrade(ownList), "the region has 5")
	require.Contains(t, upgrade("replicas=5,"+ownList), "STATUS: deployed")
	require.Contains(t, upgrade("voters=3,removedVotersAbove=3"), "STATUS: deployed")
}

// kubectlStandin runs what `kubectl exec us-east-N -- parley` would, and passes other commands on.
const kubectlStandin = `#!/bin/bash
if [ "$1" = exec ]; then exec "$(dirname "$0")/parley" "${@:5}" --admin "http://127.77.0.${2##*-}:9080"; fi
PATH=${PATH#*:} exec kubectl "$@"
`

// scale runs scale-voters, and the pods until it has finished. It calls check after each step.
func (k *kubelet) scale(values string, check func()) {
	k.t.Helper()
	dir := filepath.Dir(k.program)
	require.NoError(k.t, os.WriteFile(dir+"/kubectl", []byte(kubectlStandin), 0o755))
	script := exec.CommandContext(k.t.Context(), "./scale-voters", "us-east", "parley", "--set", baseValues+","+values)
	script.Env = append(os.Environ(), "PATH="+dir+":"+os.Getenv("PATH"), "KUBECONFIG="+k.config, "INTERVAL=0.5")
	var out bytes.Buffer
	script.Stdout, script.Stderr = &out, &out
	done := make(chan error, 1)
	go func() { done <- script.Run() }()
	k.until(func(int) bool {
		check()
		return len(done) > 0
	})
	require.NoError(k.t, <-done, "%s", &out)
}

// status returns the region's status, as its first node sees it.
func (k *kubelet) status() (status report.Region) {
	k.t.Helper()
	text := output(k.t, nil, k.program, "status", "--json", "--admin", "http://127.77.0.1:9080")
	require.NoError(k.t, json.Unmarshal([]byte(text), &status))
	return status
}

// shards returns the voters of each shard.
func (k *kubelet) shards() [][]string {
	status := k.status()
	all := make([][]string, len(status.Shards))
	for i, shard := range status.Shards {
		for _, voter := range shard.Voters {
			all[i] = append(all[i], voter.Name)
		}
	}
	return all
}

func TestRegionGrowsToSixVotersAndShrinks(t *testing.T) {
	slowtest.Mark(t, "check-kubernetes")
	k, _ := installed(t)
	first := []string{"us-east-1", "us-east-2", "us-east-3"}
	keepsMajority := func() {
		down := slices.DeleteFunc(slices.Clone(first), func(name string) bool {
			return k.running[name] != nil && k.running[name].ready
		})
		require.LessOrEqual(t, len(down), 1, "down: %v", down)
	}

	k.scale("voters=6", keepsMajority)
	k.until(func(int) bool { return k.status().Placement.RemainingMoves == 0 })
	zoneOf := make(map[string]string)
	for _, voter := range k.status().Placement.Voters {
		require.Equal(t, 2, voter.Shards, voter.Name)
		zoneOf[voter.Name] = voter.AvailabilityZone
	}
	for shard, voters := range k.shards() {
		var in []string
		for _, name := range voters {
			in = append(in, zoneOf[name])
		}
		require.ElementsMatch(t, []string{"zone-0", "zone-1", "zone-2"}, in, "shard %d is on %v", shard, voters)
	}

	for values, want := range map[string]string{
		"voters=4":                      "voters: 4: the region has 6. Run scale-voters",
		"voters=3,removedVotersAbove=3": "config.log.replicas: missing: want 3",
	} {
		plain := exec.CommandContext(t.Context(), "helm", "upgrade", "us-east", "parley", "--set", baseValues+","+values)
		plain.Env = append(os.Environ(), "KUBECONFIG="+k.config)
		out, err := plain.CombinedOutput()
		require.Error(t, err)
		require.Contains(t, string(out), want)
	}

	before := maps.Clone(k.running)
	k.scale("voters=3,config.log.replicas=3", keepsMajority)
	k.until(func(ready int) bool { return len(k.running) == 3 && ready == 3 })
	for name, p := range k.running {
		require.Same(t, before[name], p, "%s was restarted", name)
	}
	require.Equal(t, [][]string{first, first, first, first}, k.shards())
}
