package kubernetes

import (
	"encoding/json"
	"net/http"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/slowtest"
)

const (
	podsPath = "/api/v1/namespaces/" + namespace + "/pods/"
	// slowValues make a pod available only if the test says that it has long been ready.
	slowValues = baseValues + ",minReadySeconds=3600"
	long       = 2 * time.Hour
	down       = -1
)

// setReady reports that a pod has been ready for some time, or is down. It waits until the pod exists.
func (c *cluster) setReady(since time.Duration, names ...string) {
	c.t.Helper()
	ready := map[string]any{"type": "Ready", "status": "True", "lastTransitionTime": time.Now().Add(-since).UTC()}
	if since == down {
		ready["status"] = "False"
	}
	status := map[string]any{"status": map[string]any{"phase": "Running", "conditions": []any{ready}}}
	for _, name := range names {
		require.EventuallyWithT(c.t, func(t *assert.CollectT) {
			_, err := c.ask(http.MethodPatch, podsPath+name+"/status", status, nil)
			require.NoError(t, err)
		}, time.Minute, 50*time.Millisecond)
	}
}

// expectVersions waits until the pods, in the order of their names, have these image tags.
func (c *cluster) expectVersions(want ...string) {
	c.t.Helper()
	require.EventuallyWithT(c.t, func(t *assert.CollectT) {
		var pods struct{ Items []pod }
		_, err := c.ask(http.MethodGet, podsPath, nil, &pods)
		require.NoError(t, err)
		var got []string
		for _, p := range pods.Items {
			got = append(got, p.Metadata.Labels["app.kubernetes.io/version"])
		}
		require.Equal(t, want, got)
	}, time.Minute, 50*time.Millisecond)
}

// expectHeld waits until the policy has refused to let the controller delete a pod.
func (c *cluster) expectHeld(name string) {
	c.t.Helper()
	require.EventuallyWithT(c.t, func(t *assert.CollectT) {
		var events json.RawMessage
		_, err := c.ask(http.MethodGet, "/api/v1/namespaces/"+namespace+"/events", nil, &events)
		require.NoError(t, err)
		require.Regexp(t, `(?i)delete Pod `+name+` [^{]*the update is waiting`, string(events))
	}, time.Minute, 50*time.Millisecond)
}

// expectGuarded waits until the policy would refuse to let the controller delete a pod.
func (c *cluster) expectGuarded(name string) {
	c.t.Helper()
	require.Eventually(c.t, func() bool {
		out, _ := exec.CommandContext(c.t.Context(), "kubectl", "--kubeconfig", c.config, "--token", controller,
			"delete", "pod", name, "--dry-run=server").CombinedOutput()
		return strings.Contains(string(out), "the update is waiting")
	}, time.Minute, 100*time.Millisecond)
}

func TestUpdateWaitsUntilEveryPodIsAvailable(t *testing.T) {
	slowtest.Mark(t, "check-kubernetes")
	c := startCluster(t)
	upgrade := func(values string) {
		c.helm("upgrade", "--install", "us-east", "parley", "--no-hooks", "--set", slowValues+",guardUpdates=true,"+values)
	}
	upgrade("image.tag=v1")
	c.setReady(long, "us-east-2", "us-east-3")
	c.expectGuarded("us-east-3")

	upgrade("image.tag=v2")
	c.expectHeld("us-east-3")
	c.expectVersions("v1", "v1", "v1")

	c.kubectl("delete", "pod", "us-east-1") // it needs the update
	c.expectVersions("v2", "v1", "v1")
	c.setReady(long, "us-east-1")
	c.expectVersions("v2", "v1", "v2")

	c.setReady(0, "us-east-3")   // for less than minReadySeconds
	c.expectGuarded("us-east-2") // only older controllers try
	c.expectVersions("v2", "v1", "v2")
	c.setReady(long, "us-east-3")
	c.expectVersions("v2", "v2", "v2")

	c.setReady(down, "us-east-3")
	upgrade("image.tag=v3") // a pod that isn't ready is replaced at once
	c.expectVersions("v2", "v2", "v3")

	c.setReady(long, "us-east-3")
	c.expectVersions("v2", "v3", "v3")
	c.kubectl("scale", "statefulset/us-east", "--replicas=0") // as in a recovery, while us-east-2 is down
	c.expectVersions()
}

// releasedChart returns a directory with the chart of a commit.
func releasedChart(t *testing.T, commit string) string {
	t.Helper()
	dir, archive := t.TempDir(), t.TempDir()+"/chart.tar"
	output(t, nil, "git", "-C", "../..", "archive", "--output", archive, commit+":packaging/kubernetes/parley")
	output(t, nil, "tar", "-xf", archive, "-C", dir)
	return dir
}

func TestReleasedChartUpgradesAndOptsIntoThePolicy(t *testing.T) {
	slowtest.Mark(t, "check-kubernetes")
	c := startCluster(t)
	c.helm("install", "us-east", releasedChart(t, "824251b0"), "--set", slowValues)
	c.setReady(long, "us-east-2", "us-east-3")

	const warning = "WARNING: Updates can stop a pod"
	upgrade := func(args ...string) string {
		return c.helm(append([]string{"upgrade", "us-east", "parley", "--no-hooks", "--set", slowValues}, args...)...)
	}
	c.kubectl("create", "role", "deployer", "--verb=*", "--resource=*.*")
	c.kubectl("create", "rolebinding", "deployer", "--role=deployer", "--user=deployer")
	require.Contains(t, upgrade("--kube-as-user=deployer", "--set", "image.tag=v2"), warning)
	c.expectVersions("v1", "v1", "v2")

	require.NotContains(t, upgrade("--set", "image.tag=v2,guardUpdates=true"), warning)
	c.setReady(down, "us-east-2")
	c.setReady(long, "us-east-3")
	c.expectVersions("v1", "v2", "v2")
	c.expectGuarded("us-east-3")
	require.NotContains(t, upgrade("--set", "image.tag=v3"), warning, "the choice is remembered")
	c.expectHeld("us-east-3")

	require.Contains(t, upgrade("--set", "image.tag=v3,guardUpdates=false"), warning)
	c.expectVersions("v1", "v2", "v3")
	c.helm("rollback", "us-east", "1")
	c.expectVersions("v1", "v2", "v1")
}

// Pods of an older release make a new node exit, so its pod never gets ready until they have all stopped.
func TestUpgradeFromAnOlderReleaseStallsUntilAllPodsAreStopped(t *testing.T) {
	slowtest.Mark(t, "check-kubernetes")
	c := startCluster(t)
	upgrade := func() string {
		return c.helm("upgrade", "us-east", "parley", "--no-hooks", "--set", slowValues+",image.tag=v2")
	}
	c.helm("install", "us-east", releasedChart(t, "8ec08a91"), "--no-hooks", "--set", slowValues)
	c.setReady(long, "us-east-1", "us-east-2", "us-east-3")

	require.Contains(t, upgrade(), "describe pod us-east-3")
	c.expectVersions("v1", "v1", "v2")
	c.setReady(down, "us-east-3")
	c.kubectl("wait", "statefulset/us-east", "--for=jsonpath={.status.updatedReplicas}=1")
	c.expectVersions("v1", "v1", "v2")
	require.Contains(t, c.kubectl("get", "pod", "us-east-3", "--output=yaml"), "FallbackToLogsOnError")

	c.helm("rollback", "us-east", "--no-hooks")
	c.expectVersions("v1", "v1", "v1")

	c.runManual(t.TempDir(), "--for=delete")
	require.Empty(t, c.kubectl("get", "pods", "--output=name"))
	upgrade()
	c.expectVersions("v2", "v2", "v2") // together, because none is ready alone
	require.Len(t, strings.Fields(c.kubectl("get", "pvc", "--output=name")), 3)
}

func TestDefaultValuesNeedNoRightsOutsideTheNamespace(t *testing.T) {
	slowtest.Mark(t, "check-kubernetes")
	rendered := output(t, nil, "helm", "template", "us-east", "parley", "--set", slowValues)
	require.Contains(t, rendered, "StatefulSet")
	require.NotContains(t, rendered, "ValidatingAdmissionPolicy")
}
