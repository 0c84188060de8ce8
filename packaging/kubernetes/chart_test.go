package kubernetes

import (
	"encoding/base64"
	"maps"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/test/slowtest"
)

// built builds Parley, and returns the folder that has it.
func built(t *testing.T) string {
	dir := t.TempDir()
	output(t, nil, "go", "build", "-o", dir, "../../cmd/parley")
	return dir
}

// TestRegionsAreAccepted has Kubernetes take the objects of the three regions and make their pods, and Parley their configurations.
func TestRegionsAreAccepted(t *testing.T) {
	slowtest.Mark(t, "check-kubernetes")
	c := startCluster(t)
	parley := filepath.Join(built(t), "parley")
	for region, replicas := range map[string]int{"us-east": 3, "eu-west": 5, "ap-south": 3} {
		c.helm("lint", "--strict", "parley", "--values", "regions/"+region+".yaml")
		said := c.helm("install", region, "parley", "--values", "regions/"+region+".yaml", "--no-hooks") // no pod runs here
		require.NotContains(t, said, "arning", "such as of a field that Kubernetes does not know")
		require.EventuallyWithT(t, func(t *assert.CollectT) {
			require.Len(t, strings.Fields(c.kubectl("get", "pods", "--selector", "app.kubernetes.io/instance="+region, "--output", "name")), replicas)
		}, time.Minute, 100*time.Millisecond)

		file := filepath.Join(t.TempDir(), "parley.yaml")
		require.NoError(t, os.WriteFile(file, []byte(c.kubectl("get", "configmap", region, "--output", `jsonpath={.data.parley\.yaml}`)), 0o600))
		output(t, []string{
			"PARLEY_NODE=" + region + "-1", "PARLEY_PEER_ADVERTISE=10.0.0.1:7946", "PARLEY_GOSSIP_ADVERTISE=10.0.0.1:7947",
			"PARLEY_PEER_TLS_CERT_FILE=node.pem", "PARLEY_PEER_TLS_KEY_FILE=node.key",
		}, parley, "config", "check", "--skip-files", file)
	}

	migration := filepath.Join(t.TempDir(), "migration.yaml")
	require.NoError(t, os.WriteFile(migration, []byte(c.helm("template", "us-east", "parley", "--values", "regions/us-east.yaml", "--show-only", "templates/migrate.yaml")), 0o600))
	require.NotContains(t, c.kubectl("create", "--dry-run=server", "--filename", migration), "arning")
}

// baseValues are those of the region that installed runs.
const baseValues = "region=us-east,url=https://us-east.example.net,image.repository=parley,image.tag=v1,minReadySeconds=1"

// createEdgeCertificate writes certs/edge.pem and certs/edge.key in a directory.
func createEdgeCertificate(t *testing.T, dir string) {
	require.NoError(t, os.Mkdir(dir+"/certs", 0o700))
	output(t, nil, "openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-days", "90",
		"-subj", "/CN=us-east.example.net", "-addext", "subjectAltName=DNS:us-east.example.net",
		"-out", dir+"/certs/edge.pem", "-keyout", dir+"/certs/edge.key")
}

// runManual runs the manual's first block of commands that contains a text.
func (c *cluster) runManual(dir, text string) {
	c.t.Helper()
	manual, err := os.ReadFile("../../docs/operate/kubernetes.md")
	require.NoError(c.t, err)
	block := regexp.MustCompile("```sh\n([^`]*" + regexp.QuoteMeta(text) + "[^`]*)```").FindSubmatch(manual)
	require.NotNil(c.t, block, "the manual has no commands with %q", text)
	output(c.t, []string{"KUBECONFIG=" + c.config}, "sh", "-ec", "cd "+dir+"\n"+string(block[1]))
}

// installed installs a region by the commands of the manual, and runs its three nodes. upgrade changes its values.
func installed(t *testing.T) (k *kubelet, upgrade func(values ...string)) {
	c := startCluster(t)
	dir := built(t)
	createEdgeCertificate(t, dir)
	output(t, nil, dir+"/parley", "certs", "--out", dir+"/certs", "--region", "us-east", // for regions that grow
		"--node", "us-east-4", "--node", "us-east-5", "--node", "us-east-6")
	c.runManual(dir, "openssl rand")

	k = newKubelet(c, dir+"/parley")
	upgrade = func(values ...string) {
		all := append([]string{baseValues, "guardUpdates=true"}, values...)
		out, err := k.helmWithHooks("upgrade", "--install", "us-east", "parley", "--set", strings.Join(all, ","))
		require.NoError(t, err, out)
	}
	upgrade()
	k.until(func(ready int) bool { return ready == 3 })
	return k, upgrade
}

// isUpdated reports whether all three nodes run with the latest values.
func (k *kubelet) isUpdated() bool {
	var set struct {
		Metadata struct{ Generation int }
		Status   struct {
			ObservedGeneration, UpdatedReplicas, AvailableReplicas int
			CurrentRevision, UpdateRevision                        string
		}
	}
	_, err := k.ask(http.MethodGet, "/apis/apps/v1/namespaces/"+namespace+"/statefulsets/us-east", nil, &set)
	require.NoError(k.t, err)
	s := set.Status
	return s.ObservedGeneration == set.Metadata.Generation && s.UpdatedReplicas == 3 && s.AvailableReplicas == 3 && s.CurrentRevision == s.UpdateRevision
}

// A change of the configuration replaces one node after the other, each once the last one is ready.
func TestRegionIsUpdatedOneNodeAtATime(t *testing.T) {
	slowtest.Mark(t, "check-kubernetes")
	k, upgrade := installed(t)
	upgrade("config.limits.send_burst=400")
	k.until(func(ready int) bool {
		require.GreaterOrEqual(t, ready, 2, "nodes that are ready")
		return k.isUpdated()
	})
	for _, p := range k.running {
		text, err := os.ReadFile(filepath.Join(p.dir, "parley.yaml"))
		require.NoError(t, err)
		require.Contains(t, string(text), "send_burst: 400")
	}
}

func TestInvalidConfigurationIsNeverApplied(t *testing.T) {
	slowtest.Mark(t, "check-kubernetes")
	k, _ := installed(t)
	applied := func() string { return k.kubectl("get", "configmap", "us-east", "--output", "yaml") }
	before := applied()
	for values, want := range map[string]string{
		"config.limits.send_brust=400":            "limits.send_brust: unknown key",
		"config.encryption.key_file=missing.keys": "encryption.key_file",
		"replicas=7": "us-east-7.pem",
	} {
		out, err := k.helmWithHooks("upgrade", "us-east", "parley", "--set", baseValues+","+values)
		require.Error(t, err, values)
		require.Contains(t, out, want)
	}
	_, err := k.helmWithHooks("rollback", "us-east") // to a revision that was refused
	require.ErrorContains(t, err, "exit status 1")
	require.Equal(t, before, applied())

	k.kubectl("delete", "pod", "us-east-1", "--wait=false")
	k.until(func(ready int) bool { return ready == 3 && k.isUpdated() })
}

// A region that has lost the disks of two nodes continues with the third one, and takes the others back.
func TestRegionIsRecoveredFromOneNode(t *testing.T) {
	slowtest.Mark(t, "check-kubernetes")
	k, upgrade := installed(t)
	k.kubectl("scale", "statefulset/us-east", "--replicas=0")
	k.until(func(int) bool { return len(k.running) == 0 })
	upgrade("config.recover.node=us-east-3")
	k.until(func(ready int) bool { return ready == 1 && len(k.running) == 1 && k.running["us-east-3"] != nil })
	for _, lost := range []string{"us-east-1", "us-east-2"} {
		require.NoError(t, os.RemoveAll(filepath.Join(k.dir, lost)))
	}
	only := k.running["us-east-3"]
	upgrade()
	admin := "http://" + k.running["us-east-3"].ip + ":9080"
	for _, node := range []string{"us-east-1", "us-east-2"} {
		k.until(func(int) bool { // the command fails until the node runs
			return k.running[node] != nil && exec.CommandContext(t.Context(), k.program, "admin", "voters", "--admin", admin, "--add", node).Run() == nil
		})
	}
	k.until(func(int) bool { return k.isUpdated() })
	require.Same(t, only, k.running["us-east-3"], "the only voter was restarted, although Kubernetes replaces the highest number first")
	require.EventuallyWithT(t, func(c *assert.CollectT) { // a voter applies its last entries after its vote
		require.Contains(c, output(t, nil, k.program, "status", "--admin", admin), "us-east-1, us-east-2, us-east-3\n")
	}, time.Minute, 100*time.Millisecond)
}

// All pods stop at once and keep their disks. None is ready alone, so all must start again together.
func TestRegionReturnsAfterAFullOutage(t *testing.T) {
	slowtest.Mark(t, "check-kubernetes")
	k, _ := installed(t)
	before := maps.Clone(k.running)
	k.kubectl("delete", "pods", "--all", "--wait=false")
	k.until(func(ready int) bool { return ready == 3 && k.isUpdated() })
	for name, p := range k.running {
		require.NotSame(t, before[name], p, name)
	}
}

func TestPodsAdvertiseIPv4AndIPv6Addresses(t *testing.T) {
	slowtest.Mark(t, "check-kubernetes")
	_, text, _ := strings.Cut(render(t, "config.yaml", "voters=3"), "parley.yaml: |\n")
	file := filepath.Join(t.TempDir(), "parley.yaml")
	require.NoError(t, os.WriteFile(file, []byte(text), 0o600))
	variables := regexp.MustCompile(`name: (\w+_ADVERTISE), value: "(.*)"`).FindAllStringSubmatch(podTemplate(t, "voters=3"), -1)
	for ip, host := range map[string]string{"10.0.0.1": "10.0.0.1", "fd00::1": "[fd00::1]"} {
		environ := []string{"PARLEY_NODE=us-east-1", "PARLEY_PEER_TLS_CERT_FILE=a.pem", "PARLEY_PEER_TLS_KEY_FILE=a.key"}
		for _, v := range variables {
			environ = append(environ, v[1]+"="+strings.ReplaceAll(v[2], "$(POD_IP)", ip))
		}
		c, err := config.Load(file, environ)
		require.NoError(t, err)
		require.Equal(t, host+":7946", c.Peer.Advertise)
		require.Equal(t, host+":7947", c.Gossip.Advertise)
	}
}

func TestMigrationJobHasNoPassword(t *testing.T) {
	slowtest.Mark(t, "check-kubernetes")
	for _, url := range []string{"postgres://parley:hunter2@db/parley", "postgres://parley@db/parley?password=hunter2"} {
		text := render(t, "migrate.yaml", "config.store.url="+url)
		require.NotContains(t, text, "hunter2")
		require.NotContains(t, text, "--store")
		require.Contains(t, text, "url: "+base64.StdEncoding.EncodeToString([]byte(url)))
		require.Contains(t, text, "name: PARLEY_STORE_URL")
	}
	text := render(t, "migrate.yaml", "env[0].name=PARLEY_STORE_URL,env[0].valueFrom.secretKeyRef.name=database")
	require.Contains(t, text, "kind: Job")
	require.NotContains(t, text, "--store")
	require.Contains(t, render(t, "migrate.yaml", "config.store.url=postgres://parley@db:5432/parley"), "--store")
}
