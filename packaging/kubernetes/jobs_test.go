package kubernetes

import (
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/stretchr/testify/require"
)

// accountDir is where a pod finds the files of its service account.
const accountDir = "/var/run/secrets/kubernetes.io/serviceaccount"

// runJobs runs the new pods of Jobs to their end.
func (k *kubelet) runJobs() {
	for _, p := range k.pods("job-name") {
		if p.Status.Phase != "Pending" {
			continue
		}
		dir := filepath.Join(k.dir, p.Metadata.UID)
		k.files(p, dir)
		if account := p.Spec.ServiceAccountName; account != "" {
			token := strings.TrimSpace(k.kubectl("create", "token", account))
			for name, text := range map[string]string{"token": token, "namespace": namespace, "ca.crt": string(k.ca)} {
				require.NoError(k.t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600))
			}
		}
		args, environ := p.command(dir, "127.77.0.99")
		port := strings.TrimPrefix(k.url, "https://127.0.0.1:")
		job := exec.CommandContext(k.t.Context(), k.program, args...)
		job.Env = append([]string{"KUBERNETES_SERVICE_HOST=127.0.0.1", "KUBERNETES_SERVICE_PORT=" + port}, environ...)
		out, err := job.CombinedOutput()
		k.jobLog = string(out)
		phase := "Succeeded"
		if err != nil {
			phase = "Failed"
		}
		k.request(p, http.MethodPatch, "/status", map[string]any{"status": map[string]string{"phase": phase}})
	}
}

// helmWithHooks runs helm and the Jobs that it waits for. It returns what helm and the last Job have printed.
func (k *kubelet) helmWithHooks(args ...string) (string, error) {
	var out strings.Builder
	helm := exec.CommandContext(k.t.Context(), "helm", append(args, "--kubeconfig", k.config, "--timeout", "2m")...)
	helm.Stdout, helm.Stderr = &out, &out
	done := make(chan error, 1)
	go func() { done <- helm.Run() }()
	k.jobLog = ""
	for next := time.Tick(100 * time.Millisecond); ; {
		select {
		case err := <-done:
			return out.String() + k.jobLog, err
		case <-next:
			k.runJobs()
		}
	}
}
