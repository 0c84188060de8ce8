package kubernetes

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/programtest"
)

const (
	token     = "operator"
	namespace = "chat"
	// controller is the name and the token of the controllers' user.
	controller = "system:kube-controller-manager"
)

// cluster is Kubernetes without machines: its API server and controllers, on loopback. Whoever runs its pods has to say so.
type cluster struct {
	t      *testing.T
	url    string
	client *http.Client
	ca     []byte // the API server's certificate authority
	config string // a kubeconfig
}

// startCluster returns a cluster with a namespace whose pods may have no privileges.
func startCluster(t *testing.T) *cluster {
	programtest.Need(t, "Linux")
	dir := t.TempDir()
	ports := freePorts(t, 3)
	etcd, peers := "http://127.0.0.1:"+ports[0], "http://127.0.0.1:"+ports[1]
	run(t, dir, "etcd", "--data-dir", dir+"/etcd", "--listen-client-urls", etcd, "--advertise-client-urls", etcd,
		"--listen-peer-urls", peers, "--initial-advertise-peer-urls", peers, "--initial-cluster", "default="+peers)

	tokens := token + ",operator,1,system:masters\n" + controller + "," + controller + ",2,system:masters\n"
	require.NoError(t, os.WriteFile(dir+"/tokens", []byte(tokens), 0o600))
	output(t, nil, "openssl", "genrsa", "-out", dir+"/key", "2048")
	run(t, dir, "kube-apiserver", "--etcd-servers", etcd, "--cert-dir", dir, "--bind-address", "127.0.0.1", "--secure-port", ports[2],
		"--endpoint-reconciler-type", "none", "--service-cluster-ip-range", "10.96.0.0/16", "--token-auth-file", dir+"/tokens", "--authorization-mode", "RBAC",
		"--service-account-issuer", "https://127.0.0.1", "--service-account-key-file", dir+"/key", "--service-account-signing-key-file", dir+"/key",
		"--disable-admission-plugins", "ServiceAccount",
		"--advertise-address", "127.0.0.1",
		"--feature-gates", "PodTopologyLabelsAdmission=true") // the default from Kubernetes 1.35 on

	c := &cluster{t: t, url: "https://127.0.0.1:" + ports[2], config: dir + "/kubeconfig"}
	roots := x509.NewCertPool()
	require.Eventually(t, func() bool {
		pem, err := os.ReadFile(dir + "/apiserver.crt")
		c.ca = pem
		return err == nil && roots.AppendCertsFromPEM(pem)
	}, time.Minute, 50*time.Millisecond)
	c.client = &http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots, MinVersion: tls.VersionTLS12}}}
	for file, token := range map[string]string{c.config: token, dir + "/controller": controller} {
		require.NoError(t, os.WriteFile(file, fmt.Appendf(nil, `
apiVersion: v1
kind: Config
clusters: [{ name: test, cluster: { server: %q, certificate-authority: %q } }]
users: [{ name: operator, user: { token: %q } }]
contexts: [{ name: test, context: { cluster: test, user: operator, namespace: %s } }]
current-context: test
`, c.url, dir+"/apiserver.crt", token, namespace), 0o600))
	}
	require.EventuallyWithT(t, func(t *assert.CollectT) {
		_, err := c.ask(http.MethodGet, "/readyz", nil, nil)
		require.NoError(t, err)
	}, 2*time.Minute, 100*time.Millisecond)
	run(t, dir, "kube-controller-manager", "--kubeconfig", dir+"/controller", "--leader-elect=false", "--secure-port", "0",
		"--controllers", "statefulset-controller,disruption-controller,job-controller,garbage-collector-controller")

	_, err := c.ask(http.MethodPost, "/api/v1/namespaces", map[string]any{"metadata": map[string]any{
		"name": namespace, "labels": map[string]string{"pod-security.kubernetes.io/enforce": "restricted"},
	}}, nil)
	require.NoError(t, err)
	return c
}

// ask sends a request with a body in JSON, and reads the answer into reply, if that is not nil. The status is 0 where there was no answer.
func (c *cluster) ask(method, path string, body, reply any) (status int, err error) {
	text, err := json.Marshal(body)
	if err != nil {
		return 0, err
	}
	r, err := http.NewRequestWithContext(context.Background(), method, c.url+path, bytes.NewReader(text))
	if err != nil {
		return 0, err
	}
	r.Header.Set("Authorization", "Bearer "+token)
	r.Header.Set("Content-Type", "application/json")
	if method == http.MethodPatch {
		r.Header.Set("Content-Type", "application/merge-patch+json")
	}
	answer, err := c.client.Do(r)
	if err != nil {
		return 0, err
	}
	defer answer.Body.Close()
	got, err := io.ReadAll(answer.Body)
	if err != nil {
		return 0, err
	}
	if answer.StatusCode >= 300 {
		return answer.StatusCode, fmt.Errorf("%s %s: %s: %s", method, path, answer.Status, got)
	}
	if reply != nil {
		err = json.Unmarshal(got, reply)
	}
	return answer.StatusCode, err
}

// helm runs helm for this cluster.
func (c *cluster) helm(args ...string) string {
	c.t.Helper()
	return output(c.t, []string{"KUBECONFIG=" + c.config}, "helm", args...)
}

// kubectl runs kubectl for this cluster.
func (c *cluster) kubectl(args ...string) string {
	c.t.Helper()
	return output(c.t, []string{"KUBECONFIG=" + c.config}, "kubectl", args...)
}

// output runs a program to its end, and returns what it printed.
func output(t *testing.T, environ []string, name string, args ...string) string {
	t.Helper()
	command := exec.CommandContext(t.Context(), name, args...)
	command.Env = append(os.Environ(), environ...)
	out, err := command.CombinedOutput()
	require.NoError(t, err, "%s %s\n%s", name, strings.Join(args, " "), out)
	return string(out)
}

// run starts a program that ends with the test. What it logs is shown if the test fails.
func run(t *testing.T, dir, name string, args ...string) {
	t.Helper()
	log, err := os.Create(filepath.Join(dir, name+".log"))
	require.NoError(t, err)
	command := exec.Command(name, args...)
	command.Stdout, command.Stderr = log, log
	command.SysProcAttr = endWithTheTest()
	require.NoError(t, command.Start())
	t.Cleanup(func() {
		_ = command.Process.Kill()
		_ = command.Wait()
		if text, err := os.ReadFile(log.Name()); err == nil && t.Failed() {
			t.Logf("%s: ...%s", name, text[max(0, len(text)-3000):])
		}
		_ = log.Close()
	})
}

// freePorts returns different ports of loopback that nobody listens at.
func freePorts(t *testing.T, n int) []string {
	ports, open := make([]string, n), make([]net.Listener, n)
	var err error
	for i := range open {
		open[i], err = net.Listen("tcp", "127.0.0.1:0")
		require.NoError(t, err)
		_, ports[i], err = net.SplitHostPort(open[i].Addr().String())
		require.NoError(t, err)
	}
	for _, l := range open {
		require.NoError(t, l.Close())
	}
	return ports
}
