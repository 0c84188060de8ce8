package kubernetes

import (
	"encoding/json"
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/slowtest"
)

// secret returns the content of a Secret, in base64.
func (c *cluster) secret(name string) map[string]string {
	var secret struct{ Data map[string]string }
	require.NoError(c.t, json.Unmarshal([]byte(c.kubectl("get", "secret", name, "--output", "json")), &secret))
	return secret.Data
}

func TestQuickstartLeadsToTheFirstAdministratorAndKeepsItsSecrets(t *testing.T) {
	slowtest.Mark(t, "check-kubernetes")
	dir := built(t)
	k := newKubelet(startCluster(t), dir+"/parley")
	createEdgeCertificate(t, dir)
	k.runManual(dir, "create secret tls")
	const values = "quickstart=true,url=https://us-east.example.net,image.repository=parley,image.tag=v1"
	helm := func(args ...string) {
		out, err := k.helmWithHooks(append(args, "parley", "--set", values)...)
		require.NoError(t, err, out)
	}
	helm("install", "us-east")
	k.until(func(ready int) bool { return ready == 3 })
	link := output(t, nil, k.program, "admin", "setup-link", "--admin", "http://127.77.0.1:9080")
	require.Contains(t, link, "https://us-east.example.net/#")
	answer, err := k.running["us-east-1"].client.Get("https://127.77.0.1:8443/")
	require.NoError(t, err)
	require.NoError(t, answer.Body.Close())
	require.Equal(t, http.StatusOK, answer.StatusCode)
	require.NotRegexp(t, "DoNotSchedule|requiredDuring", k.kubectl("get", "pod", "us-east-1", "--output", "yaml"))
	require.Empty(t, strings.TrimSpace(k.kubectl("get", "roles,rolebindings", "--output", "name")))

	own, shared := k.secret("us-east"), k.secret("parley-shared")
	require.NotContains(t, own, "ca.key")
	k.runManual(dir, "base64decode")
	k.runManual(dir, "kubectl patch secret")
	helm("upgrade", "us-east", "--set", "replicas=5")
	k.until(func(ready int) bool { return ready == 5 })

	k.helm("uninstall", "us-east")
	helm("install", "us-east")
	helm("install", "eu-west")
	require.Subset(t, k.secret("us-east"), own)
	require.Equal(t, shared, k.secret("parley-shared"))
	second := k.secret("eu-west")
	require.Equal(t, own["ca.pem"], second["ca.pem"])
	require.Equal(t, own["secret"], second["secret"])
	require.NotEqual(t, own["gossip.key"], second["gossip.key"])
}
