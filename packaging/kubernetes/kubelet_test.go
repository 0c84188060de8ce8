package kubernetes

import (
	"context"
	"crypto/tls"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/stretchr/testify/require"
)

const (
	zones     = 3 // each has one machine
	zoneLabel = "topology.kubernetes.io/zone"
)

// kubelet runs the pods of a cluster as processes on this machine: with the arguments, variables, files and probes that the cluster gives
// them, each at an address of its own on loopback.
type kubelet struct {
	*cluster
	program string
	dir     string
	running map[string]*process // by name of the pod
	jobLog  string              // what the latest Job has printed
}

// process is a pod that runs.
type process struct {
	pod    pod
	ip     string
	dir    string // its files
	run    *exec.Cmd
	log    *os.File
	begun  bool // its startup probe has succeeded
	ready  bool
	failed time.Time // since when its readiness probe has failed; zero while it succeeds
	client *http.Client
}

// pod is what the kubelet reads of one.
type pod struct {
	Metadata struct {
		Name, UID, DeletionTimestamp string
		Labels                       map[string]string
	}
	Status struct{ Phase string }
	Spec   struct {
		ServiceAccountName            string
		NodeName                      string
		TerminationGracePeriodSeconds int
		Containers                    []struct {
			Args []string
			Env  []struct {
				Name, Value string
				ValueFrom   struct{ FieldRef struct{ FieldPath string } }
			}
			Lifecycle struct {
				PreStop struct{ Sleep struct{ Seconds int } }
			}
			StartupProbe   struct{ Exec struct{ Command []string } }
			LivenessProbe  struct{ HTTPGet struct{ Path string } }
			ReadinessProbe struct {
				HTTPGet                         struct{ Path, Port string }
				FailureThreshold, PeriodSeconds int
			}
		}
		Volumes []struct {
			Projected struct {
				Sources []struct{ ConfigMap, Secret *source }
			}
		}
	}
}

// source is a ConfigMap or Secret whose files a pod has.
type source struct {
	Name  string
	Items []struct{ Key, Path string }
}

func newKubelet(c *cluster, program string) *kubelet {
	k := &kubelet{cluster: c, program: program, dir: c.t.TempDir(), running: map[string]*process{}}
	for i := range zones {
		_, err := c.ask(http.MethodPost, "/api/v1/nodes", map[string]any{"metadata": map[string]any{
			"name": fmt.Sprintf("machine-%d", i), "labels": map[string]string{zoneLabel: fmt.Sprintf("zone-%d", i)},
		}}, nil)
		require.NoError(c.t, err)
	}
	c.t.Cleanup(func() {
		for _, p := range k.running {
			_ = p.run.Process.Kill()
			_ = p.run.Wait()
			if text, err := os.ReadFile(p.log.Name()); err == nil && c.t.Failed() {
				c.t.Logf("%s: ...%s", p.pod.Metadata.Name, text[max(0, len(text)-2000):])
			}
		}
	})
	return k
}

// until takes steps until done, which is told after each how many nodes are ready.
func (k *kubelet) until(done func(ready int) bool) {
	k.t.Helper()
	end := time.After(4 * time.Minute)
	for next := time.NewTicker(100 * time.Millisecond); !done(k.step()); {
		select {
		case <-next.C:
		case <-end:
			k.t.Fatal("not within four minutes")
		}
	}
}

// step ends pods that are gone, starts those that are new, probes all, and returns how many are ready.
func (k *kubelet) step() (ready int) {
	k.t.Helper()
	k.runJobs()
	there := map[string]pod{}
	for _, p := range k.pods("app.kubernetes.io/instance=us-east") {
		there[p.Metadata.Name] = p
	}
	for name, p := range k.running {
		if now, ok := there[name]; !ok || now.Metadata.UID != p.pod.Metadata.UID || now.Metadata.DeletionTimestamp != "" {
			k.end(p)
			delete(k.running, name)
		}
	}
	for name, p := range there {
		switch {
		case p.Metadata.DeletionTimestamp != "":
			k.request(p, http.MethodDelete, "", map[string]any{
				"gracePeriodSeconds": 0, "preconditions": map[string]string{"uid": p.Metadata.UID},
			})
		case p.Spec.NodeName == "":
			k.schedule(p)
		case k.running[name] == nil:
			k.running[name] = k.start(p)
		}
		if r := k.running[name]; r != nil {
			if is := k.isReady(r); is != r.ready {
				r.ready = is
				k.tell(r)
			}
			if r.ready {
				ready++
			}
		}
	}
	return ready
}

// pods returns the pods that match a label selector.
func (k *kubelet) pods(selector string) []pod {
	var all struct{ Items []pod }
	_, err := k.ask(http.MethodGet, podsPath+"?labelSelector="+selector, nil, &all)
	require.NoError(k.t, err)
	return all.Items
}

// schedule binds a pod to a machine by its number, as a scheduler that spreads pods over the zones would.
func (k *kubelet) schedule(p pod) {
	number, err := strconv.Atoi(p.Metadata.Labels["apps.kubernetes.io/pod-index"])
	require.NoError(k.t, err)
	k.request(p, http.MethodPost, "/binding", map[string]any{
		"metadata": map[string]string{"name": p.Metadata.Name, "uid": p.Metadata.UID},
		"target":   map[string]string{"kind": "Node", "name": fmt.Sprintf("machine-%d", number%zones)},
	})
}

// request changes a pod, unless it was deleted or has a successor, which the next step sees.
func (k *kubelet) request(p pod, method, subresource string, body any) {
	status, err := k.ask(method, "/api/v1/namespaces/"+namespace+"/pods/"+p.Metadata.Name+subresource, body, nil)
	if status != http.StatusNotFound && status != http.StatusConflict {
		require.NoError(k.t, err)
	}
}

// start runs the first container of a pod. What listens at all addresses does so at the pod's.
func (k *kubelet) start(p pod) *process {
	name := p.Metadata.Name
	r := &process{pod: p, ip: "127.77.0." + name[strings.LastIndex(name, "-")+1:], dir: filepath.Join(k.dir, p.Metadata.UID)}
	r.client = &http.Client{Timeout: 3 * time.Second, Transport: &http.Transport{
		DisableKeepAlives: true, TLSClientConfig: &tls.Config{InsecureSkipVerify: true}, //nolint:gosec // as a kubelet does
	}}
	k.files(p, r.dir)
	environ := []string{
		"PARLEY_DATA_DIR=" + filepath.Join(k.dir, name), // its disk
		"PARLEY_EDGE_LISTEN=" + r.ip + ":8443", "PARLEY_PEER_LISTEN=" + r.ip + ":7946", "PARLEY_GOSSIP_LISTEN=" + r.ip + ":7947",
		"PARLEY_METRICS_LISTEN=" + r.ip + ":9081", "PARLEY_ADMIN_LISTEN=" + r.ip + ":9080",
		"PARLEY_GOSSIP_JOIN=127.77.0.1:7947,127.77.0.2:7947,127.77.0.3:7947", // what DNS says of the headless service
	}
	args, variables := p.command(r.dir, r.ip)
	environ = append(environ, variables...)
	log, err := os.Create(r.dir + ".log")
	require.NoError(k.t, err)
	r.log, r.run = log, exec.Command(k.program, args...)
	r.run.Env, r.run.Stdout, r.run.Stderr = environ, log, log
	r.run.SysProcAttr = endWithTheTest()
	check := exec.Command(k.program, "config", "check", args[len(args)-1])
	check.Env = environ
	out, err := check.CombinedOutput()
	require.NoError(k.t, err, "%s", out)
	require.NoError(k.t, r.run.Start())
	k.tell(r)
	return r
}

// command returns the arguments and variables of a pod whose files are in dir.
func (p pod) command(dir, ip string) (args, environ []string) {
	c := p.Spec.Containers[0]
	values := []string{"/etc/parley", dir, accountDir, dir}
	for _, e := range c.Env {
		switch e.ValueFrom.FieldRef.FieldPath {
		case "metadata.name":
			e.Value = p.Metadata.Name
		case "status.podIP":
			e.Value = ip
		case "metadata.labels['" + zoneLabel + "']":
			e.Value = p.Metadata.Labels[zoneLabel]
		}
		e.Value = strings.NewReplacer(values...).Replace(e.Value)
		values = append(values, "$("+e.Name+")", e.Value)
		environ = append(environ, e.Name+"="+e.Value)
	}
	args = make([]string, len(c.Args))
	for i, arg := range c.Args {
		args[i] = strings.NewReplacer(values...).Replace(arg)
	}
	return args, environ
}

// end stops a pod as a kubelet does, but for the time that it serves on. It must end by itself within its grace period.
func (k *kubelet) end(p *process) {
	wait := p.pod.Spec.TerminationGracePeriodSeconds - p.pod.Spec.Containers[0].Lifecycle.PreStop.Sleep.Seconds
	kill := time.AfterFunc(time.Duration(wait)*time.Second, func() { _ = p.run.Process.Kill() })
	defer kill.Stop()
	require.NoError(k.t, p.run.Process.Signal(syscall.SIGTERM))
	require.NoError(k.t, p.run.Wait(), "%s has not ended by itself", p.pod.Metadata.Name)
	require.NoError(k.t, p.log.Close())
}

// isReady asks a pod's probes.
func (k *kubelet) isReady(p *process) bool {
	c := p.pod.Spec.Containers[0]
	if !p.begun {
		ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
		defer cancel()
		command := slices.Concat(c.StartupProbe.Exec.Command[1:], []string{"--admin", "http://" + p.ip + ":9080"})
		p.begun = exec.CommandContext(ctx, k.program, command...).Run() == nil
		return false
	}
	ok := func(url string) bool {
		answer, err := p.client.Get(url)
		if err != nil {
			return false
		}
		defer answer.Body.Close()
		return answer.StatusCode == http.StatusOK
	}
	require.True(k.t, ok("http://"+p.ip+":9081"+c.LivenessProbe.HTTPGet.Path), "%s is not alive", p.pod.Metadata.Name)
	readiness := c.ReadinessProbe
	listeners := map[string]string{"clients": "https://" + p.ip + ":8443", "metrics": "http://" + p.ip + ":9081"}
	switch {
	case ok(listeners[readiness.HTTPGet.Port] + readiness.HTTPGet.Path):
		p.failed = time.Time{}
		return true
	case p.failed.IsZero():
		p.failed = time.Now()
	}
	return p.ready && time.Since(p.failed) < time.Duration((readiness.FailureThreshold-1)*readiness.PeriodSeconds)*time.Second
}

// tell has the cluster know how a pod is.
func (k *kubelet) tell(p *process) {
	state := "False"
	if p.ready {
		state = "True"
	}
	k.request(p.pod, http.MethodPatch, "/status", map[string]any{
		"metadata": map[string]string{"uid": p.pod.Metadata.UID},
		"status": map[string]any{"phase": "Running", "podIP": p.ip, "podIPs": []any{map[string]string{"ip": p.ip}}, "conditions": []any{
			map[string]any{"type": "Ready", "status": state, "lastTransitionTime": time.Now().UTC().Format(time.RFC3339)},
		}},
	})
}

// files writes what a pod's volumes have to a folder.
func (k *kubelet) files(p pod, dir string) {
	require.NoError(k.t, os.MkdirAll(dir, 0o700))
	for _, v := range p.Spec.Volumes {
		for _, s := range v.Projected.Sources {
			if s.ConfigMap != nil {
				var m struct{ Data map[string]string }
				_, err := k.ask(http.MethodGet, fmt.Sprintf("/api/v1/namespaces/%s/configmaps/%s", namespace, s.ConfigMap.Name), nil, &m)
				require.NoError(k.t, err)
				for name, text := range m.Data {
					require.NoError(k.t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600))
				}
				continue
			}
			var secret struct{ Data map[string][]byte }
			_, err := k.ask(http.MethodGet, fmt.Sprintf("/api/v1/namespaces/%s/secrets/%s", namespace, s.Secret.Name), nil, &secret)
			require.NoError(k.t, err)
			paths := map[string]string{}
			for _, item := range s.Secret.Items {
				paths[item.Key] = item.Path
			}
			for key, content := range secret.Data {
				path := key
				if len(paths) > 0 {
					path = paths[key]
				}
				if path != "" {
					require.NoError(k.t, os.WriteFile(filepath.Join(dir, path), content, 0o600))
				}
			}
		}
	}
}
