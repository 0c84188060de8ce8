package main

import (
	"context"
	"fmt"
	"net"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"time"

	"github.com/prometheus/procfs"

	"github.com/parley-chat/parley/internal/tools/localnode"
)

// servers are processes with their data in one folder.
type servers struct {
	dir     string
	running []*exec.Cmd
}

func newServers() (*servers, error) {
	dir, err := os.MkdirTemp("", "parley-peers-")
	return &servers{dir: dir}, err
}

// start runs a program until stop, and waits until it accepts connections at addr.
func (s *servers) start(ctx context.Context, addr, program string, args ...string) error {
	log, err := os.Create(filepath.Join(s.dir, fmt.Sprint("log-", len(s.running))))
	if err != nil {
		return err
	}
	defer func() { _ = log.Close() }() // the process has its own

	cmd := exec.CommandContext(ctx, program, args...) //nolint:gosec // this program chooses it
	cmd.Stdout, cmd.Stderr, cmd.Dir = log, log, s.dir
	if err := cmd.Start(); err != nil {
		return err
	}
	s.running = append(s.running, cmd)

	for range 600 {
		conn, err := (&net.Dialer{}).DialContext(ctx, "tcp", addr)
		if err == nil {
			return conn.Close()
		}

		select {
		case <-time.After(50 * time.Millisecond):
		case <-ctx.Done():
			return ctx.Err()
		}
	}

	said, _ := os.ReadFile(log.Name())
	return fmt.Errorf("%s is not listening on %s: %s", program, addr, said)
}

func (s *servers) stop() error {
	for _, cmd := range s.running {
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
	}
	return os.RemoveAll(s.dir)
}

// usage is what all processes have used together.
type usage struct {
	cpu      time.Duration
	resident int // bytes
	// proportional is resident, except that a page which processes share, such as one of a binary, counts only once.
	proportional int
}

func (s *servers) usage() (all usage, err error) {
	for _, cmd := range s.running {
		p, err := procfs.NewProc(cmd.Process.Pid)
		if err != nil {
			return usage{}, err
		}
		stat, err := p.Stat()
		if err != nil {
			return usage{}, err
		}
		mapped, err := p.ProcSMapsRollup()
		if err != nil {
			return usage{}, err
		}

		all.proportional += int(mapped.Pss)
		all.cpu += time.Duration(stat.CPUTime() * float64(time.Second))
		all.resident += stat.ResidentMemory()
	}
	return all, nil
}

// freePorts returns ports on this machine on which nobody listens.
func freePorts(ctx context.Context, n int) ([]int, error) {
	addrs, err := localnode.FreeAddresses(ctx, n)
	ports := make([]int, len(addrs))
	for i, addr := range addrs {
		ports[i] = int(netip.MustParseAddrPort(addr).Port())
	}
	return ports, err
}

func local(port int) string { return net.JoinHostPort("127.0.0.1", strconv.Itoa(port)) }
