package workload

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/goccy/go-yaml"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/tools/dev"
	"github.com/parley-chat/parley/internal/tools/localnode"
	"github.com/parley-chat/parley/internal/tools/pgserver"
)

// startTimeout limits each setup command, and the wait for a process to serve clients.
const startTimeout = 3 * time.Minute

// localNodes are nodes that a benchmark has started.
type localNodes struct {
	processes
	binary     string
	timeout    time.Duration // startTimeout, except in tests
	dir        string
	secret     []byte
	secretFile string
	urls       []string
	regions    []string // the regions that the URLs are in, in turn; nil if all are in one region
	running    []*exec.Cmd

	// With Config.Init.
	admins   []string         // the admin URL of each node
	tls      *tls.Config      // for clients
	database *pgserver.Server // nil without Config.Database
}

// startNodes starts the nodes of one region, each as a process. With a delay between regions, it starts all regions
// in one process instead, and with Config.Init a deployment.
func startNodes(ctx context.Context, cfg *Config) (b *localNodes, err error) {
	b = &localNodes{binary: cfg.Server, timeout: startTimeout}
	if b.binary == "" {
		if b.binary, err = os.Executable(); err != nil {
			return nil, err
		}
	}
	if b.dir, err = os.MkdirTemp("", "parley-bench-"); err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, b.stop())
		}
	}()
	if cfg.Init {
		return b, b.startDeployment(ctx, cfg)
	}

	b.secretFile = filepath.Join(b.dir, "secret")
	if b.secret, err = dev.ReadOrCreateSecret(b.secretFile); err != nil {
		return b, err
	}
	if cfg.WAN != "" {
		err := b.startRegions(ctx, cfg)
		return b, err
	}
	names := make([]string, cfg.Nodes)
	for i := range names {
		names[i] = fmt.Sprint("bench-", i+1)
	}
	nodes, err := localnode.New(ctx, names...)
	if err != nil {
		return b, err
	}
	var files []string
	for _, n := range nodes {
		file := filepath.Join(b.dir, n.Name+".yaml")
		if err := os.WriteFile(file, nodeConfig(cfg, n, nodes, b.secretFile), 0o600); err != nil {
			return b, err
		}
		b.names = append(b.names, n.Name)
		b.urls = append(b.urls, "http://"+n.Edge)
		b.dataDirs = append(b.dataDirs, filepath.Join(b.dir, "data-"+n.Name))
		files = append(files, file)
	}
	if err := b.serve(ctx, files); err != nil || len(nodes) == 1 {
		return b, err
	}
	first := &admin.Client{URL: "http://" + nodes[0].Admin}
	if cfg.Replicas > 0 {
		return b, waitForPlacement(ctx, first, names, cfg)
	}
	return b, waitForBalance(ctx, first)
}

// serve starts a node for each configuration file, and waits until all serve clients.
func (b *localNodes) serve(ctx context.Context, files []string) error {
	var starting sync.WaitGroup
	b.running = make([]*exec.Cmd, len(files))
	errs := make([]error, len(files))
	for i, file := range files {
		starting.Go(func() { b.running[i], errs[i] = b.startProcess(ctx, "serve", "--config", file) })
	}
	starting.Wait()

	for _, p := range b.running {
		if p != nil {
			b.pids = append(b.pids, p.Process.Pid)
		}
	}
	return errors.Join(errs...)
}

// startRegions starts regions with a delay between them.
func (b *localNodes) startRegions(ctx context.Context, cfg *Config) error {
	file := filepath.Join(b.dir, "ready")
	p, err := b.startProcess(ctx, "dev", "--nodes", "1", "--port", "0", "--wan", cfg.WAN,
		"--regions", strconv.Itoa(cfg.Regions), "--shards", strconv.Itoa(cfg.Shards),
		"--homes-period", cmp.Or(cfg.Period, config.Defaults().Homes.Period).String(),
		"--data", filepath.Join(b.dir, "data"), "--ready-file", file)
	if err != nil {
		return err
	}
	b.running, b.pids = []*exec.Cmd{p}, []int{p.Process.Pid}

	data, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	var started dev.Info
	if err := json.Unmarshal(data, &started); err != nil {
		return err
	}

	for _, r := range started.Regions {
		b.urls, b.regions = append(b.urls, r.Nodes[0].URL), append(b.regions, r.Name)
	}
	b.secretFile = started.SecretFile
	b.secret, err = auth.ReadSecret(b.secretFile)
	return err
}

// nodeConfig returns the configuration of a node without a limit on the rate of messages.
func nodeConfig(cfg *Config, n localnode.Node, nodes []localnode.Node, secretFile string) []byte {
	const unlimited = 1_000_000
	settings := n.Settings("bench", "data-"+n.Name, secretFile, nodes)
	settings["search"] = cfg.Search
	log := localnode.LogSettings(settings)
	log["shards"], log["replicas"] = cfg.Shards, cfg.Replicas

	settings["limits"] = map[string]any{
		"sends_per_second": unlimited, "send_burst": unlimited,
		"changes_per_second": unlimited, "change_burst": unlimited,
		"requests_per_second": unlimited, "request_burst": unlimited,
		"reconnects_per_second": cmp.Or(cfg.Reconnects, unlimited), "queue_delay": cfg.QueueDelay.String(),
	}

	text, err := yaml.Marshal(settings)
	if err != nil {
		panic(err) // the configuration is valid
	}
	return text
}

// startProcess runs the binary under test, and waits until it serves clients.
func (b *localNodes) startProcess(ctx context.Context, args ...string) (*exec.Cmd, error) {
	p := localnode.Command(ctx, b.binary, args...)
	var output bytes.Buffer
	p.Stderr = &output
	out, err := p.StdoutPipe()
	if err != nil {
		return nil, err
	}
	if err := p.Start(); err != nil {
		return nil, err
	}

	deadline := time.AfterFunc(b.timeout, func() {
		_ = p.Process.Kill()
		_ = out.Close() // a child of the process may hold the pipe open
	})
	defer deadline.Stop()

	lines := bufio.NewReader(out)
	for line := ""; line == "" || (args[0] == "dev" && !strings.HasPrefix(line, "Ctrl-C")); {
		if line, err = lines.ReadString('\n'); err != nil {
			_ = p.Wait()
			if !deadline.Stop() {
				return nil, fmt.Errorf("parley %s: not ready after %s: %s", strings.Join(args, " "), b.timeout, &output)
			}
			return nil, fmt.Errorf("parley %s exited: %s", strings.Join(args, " "), output.String())
		}
	}
	go func() { _, _ = io.Copy(io.Discard, lines) }()
	return p, nil
}

// stop ends the nodes and removes their data.
func (b *localNodes) stop() error {
	for _, p := range b.running {
		if p != nil {
			_ = p.Process.Kill() // its data is not needed any more
		}
	}
	for _, p := range b.running {
		if p != nil {
			_ = p.Wait()
		}
	}

	err := os.RemoveAll(b.dir)
	if b.database != nil {
		err = errors.Join(err, b.database.Remove())
	}
	return err
}
