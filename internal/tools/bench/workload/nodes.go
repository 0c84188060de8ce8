package workload

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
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

	"github.com/goccy/go-yaml"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/tools/dev"
	"github.com/parley-chat/parley/internal/tools/localnode"
)

// localNodes are nodes that a benchmark has started.
type localNodes struct {
	processes
	dir        string
	secret     []byte
	secretFile string
	urls       []string
	regions    []string // the region of each URL; nil if all are in one region
	running    []*exec.Cmd
}

// startNodes starts the nodes of one region, each as a process. With a delay between regions, it starts all regions
// in one process instead.
func startNodes(ctx context.Context, cfg *Config) (b *localNodes, err error) {
	b = &localNodes{}
	if b.dir, err = os.MkdirTemp("", "parley-bench-"); err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, b.stop())
		}
	}()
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
	var starting sync.WaitGroup
	errs := make([]error, cfg.Nodes)
	for i, n := range nodes {
		file := filepath.Join(b.dir, n.Name+".yaml")
		if err := os.WriteFile(file, nodeConfig(cfg, n, nodes, b.secretFile), 0o600); err != nil {
			return b, err
		}
		b.urls = append(b.urls, "http://"+n.Edge)
		b.running, b.dataDirs = append(b.running, nil), append(b.dataDirs, filepath.Join(b.dir, "data-"+n.Name))
		starting.Go(func() { b.running[i], errs[i] = startProcess(ctx, "serve", "--config", file) })
	}
	starting.Wait()
	for _, p := range b.running {
		if p != nil {
			b.pids = append(b.pids, p.Process.Pid)
		}
	}
	if err := errors.Join(errs...); err != nil || len(nodes) == 1 {
		return b, err
	}
	first := &admin.Client{URL: "http://" + nodes[0].Admin}
	if cfg.Replicas > 0 {
		return b, waitForPlacement(ctx, first, names, cfg)
	}
	return b, waitForBalance(ctx, first)
}

// startRegions starts regions with a delay between them.
func (b *localNodes) startRegions(ctx context.Context, cfg *Config) error {
	file := filepath.Join(b.dir, "ready")
	p, err := startProcess(ctx, "dev", "--nodes", "1", "--port", "0", "--wan", cfg.WAN,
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

// startProcess runs this binary with other arguments, and waits until it serves clients.
func startProcess(ctx context.Context, args ...string) (*exec.Cmd, error) {
	binary, err := os.Executable()
	if err != nil {
		return nil, err
	}
	p := localnode.Command(ctx, binary, args...)
	var output bytes.Buffer
	p.Stderr = &output
	out, err := p.StdoutPipe()
	if err != nil {
		return nil, err
	}
	if err := p.Start(); err != nil {
		return nil, err
	}
	lines := bufio.NewReader(out)
	for line := ""; line == "" || (args[0] == "dev" && !strings.HasPrefix(line, "Ctrl-C")); {
		if line, err = lines.ReadString('\n'); err != nil {
			_ = p.Wait()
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
	return os.RemoveAll(b.dir)
}
