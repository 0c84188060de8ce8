package kubernetes

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/test/slowtest"
)

func TestRelayHasHostPortsForItsWholeRange(t *testing.T) {
	slowtest.Mark(t, "check-kubernetes")
	c := startCluster(t)
	c.kubectl("label", "--overwrite", "namespace", namespace,
		"pod-security.kubernetes.io/enforce=privileged", "pod-security.kubernetes.io/warn=privileged")
	said := c.helm("install", "us-east", "parley", "--no-hooks",
		"--set", baseValues+",turn.enabled=true,turn.maxPort=61002,turn.nat[0]=10.0.0.1=203.0.113.7")
	require.NotContains(t, said, "arning")
	get := func(kind, path string) string {
		return c.kubectl("get", kind, "us-east", "--output", "jsonpath={"+path+"}")
	}
	require.Equal(t, []string{"3478", "3478", "61000", "61001", "61002"},
		strings.Fields(get("statefulset", ".spec.template.spec.containers[0].ports[*].hostPort")))

	file := filepath.Join(t.TempDir(), "parley.yaml")
	require.NoError(t, os.WriteFile(file, []byte(get("configmap", `.data.parley\.yaml`)), 0o600))
	node, err := config.Load(file, []string{
		"PARLEY_NODE=us-east-1", "PARLEY_PEER_ADVERTISE=10.0.0.1:7946", "PARLEY_GOSSIP_ADVERTISE=10.0.0.1:7947",
		"PARLEY_PEER_TLS_CERT_FILE=node.pem", "PARLEY_PEER_TLS_KEY_FILE=node.key",
		"PARLEY_TURN_LISTEN=:3478", "PARLEY_TURN_ADDRESS=10.0.0.1",
	})
	require.NoError(t, err)
	require.Equal(t, "203.0.113.7", node.TURN.PublicAddress().String())
	require.Equal(t, [2]int{61000, 61002}, [2]int{node.TURN.MinPort, node.TURN.MaxPort})
}
