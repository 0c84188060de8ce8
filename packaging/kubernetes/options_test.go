package kubernetes

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/slowtest"
)

func TestOptionalValuesReachKubernetes(t *testing.T) {
	slowtest.Mark(t, "check-kubernetes")
	c := startCluster(t)
	all := filepath.Join(t.TempDir(), "all.yaml")
	text := c.helm("template", "us-east", "parley", "--is-upgrade", "--values", "testdata/options.yaml")
	require.NoError(t, os.WriteFile(all, []byte(text), 0o600))
	require.NotContains(t, c.kubectl("create", "--filename", all), "arning")
	inEveryPod := []string{"image: parley@sha256:0123", "priorityClassName: important", "mountPath: /files"}
	for object, wants := range map[string][]string{
		"statefulset/us-east":    append(inEveryPod, "serviceAccountName: us-east", "team: chat", "mountPath: /tmp"),
		"job/us-east-check":      inEveryPod,
		"job/us-east-migrate":    inEveryPod,
		"serviceaccount/us-east": {"role: files"},
		"service/us-east":        {"type: ClusterIP"},
		"service/us-east-links":  {"type: NodePort"},
		"ingress/us-east":        {"host: us-east.example.net\n", "ingressClassName: public", "secretName: us-east-tls"},
	} {
		stored := c.kubectl("get", object, "--output", "yaml")
		for _, want := range wants {
			require.Contains(t, stored, want, object)
		}
	}
	monitor := render(t, "pod-monitor.yaml", "podMonitor.enabled=true,podMonitor.labels.release=prometheus")
	require.Regexp(t, `(?s)release: prometheus.*port: metrics`, monitor)
}

func TestPodBecomesReadyIfTheKubeletIsAmongTheProxies(t *testing.T) {
	slowtest.Mark(t, "check-kubernetes")
	k, upgrade := installed(t)
	upgrade("config.edge.proxies={127.0.0.0/8}")
	k.until(func(int) bool { return k.isUpdated() })
}

func TestLargerDiskRestartsNoPod(t *testing.T) {
	slowtest.Mark(t, "check-kubernetes")
	k, upgrade := installed(t)
	ids := func() string {
		return k.kubectl("get", "pods", "--selector", "!job-name", "--output", "jsonpath={.items[*].metadata.uid}")
	}
	before := ids()
	k.runManual(".", "--cascade=orphan")
	upgrade("disk.size=200Gi")
	k.until(func(int) bool { return k.isUpdated() })
	require.Equal(t, before, ids())
}
