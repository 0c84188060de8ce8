package node

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"runtime"
	"runtime/debug"
	"runtime/pprof"
	"time"

	"github.com/prometheus/common/expfmt"

	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/server/bugreport"
	"github.com/parley-chat/parley/internal/server/version"
	"github.com/parley-chat/parley/internal/util/fanout"
	"github.com/parley-chat/parley/internal/util/retry"
)

// maxCapturedBytes limits each file of a bug report, so that all of a node's files fit in one message to another node.
const maxCapturedBytes = 4 << 20

// process implements admin.Process.
type process struct{ *Node }

// Capture implements admin.Process.
func (p process) Capture(ctx context.Context, duration time.Duration) admin.Capture {
	if duration > 0 {
		return captureFiles(ctx, map[string]func(io.Writer) error{
			"cpu.pprof": func(w io.Writer) error { return writeCPUProfile(ctx, w, duration) },
			"metrics-after.txt": func(w io.Writer) error {
				retry.Sleep(ctx, duration)
				return p.metrics.writeText(w)
			},
		})
	}

	return captureFiles(ctx, map[string]func(io.Writer) error{
		"version.txt": writeVersion,
		"config.yaml": func(w io.Writer) error { return bugreport.WriteConfig(w, p.inUse.Load()) },
		"metrics.txt": p.metrics.writeText,
		"heap.pprof":  func(w io.Writer) error { return pprof.Lookup("heap").WriteTo(w, 0) },
		// Not level 2, which stops the world for long, and prints arguments: they may be the bytes of a key.
		"goroutines.txt": func(w io.Writer) error { return pprof.Lookup("goroutine").WriteTo(w, 1) },
	})
}

// captureFiles runs the writers in parallel. It abandons those that are still running when ctx ends, because on a node
// with a bug they may wait for a lock forever.
func captureFiles(ctx context.Context, writers map[string]func(io.Writer) error) admin.Capture {
	c := admin.Capture{Files: map[string][]byte{}, Missing: map[string]string{}}
	results := make(chan fanout.Answer[string, []byte], len(writers))
	for name, write := range writers {
		c.Missing[name] = "timed out"
		go func() {
			var content bytes.Buffer
			err := write(&content)
			if content.Len() > maxCapturedBytes {
				err = fmt.Errorf("too large: a file is limited to %d MiB", maxCapturedBytes>>20)
			}
			results <- fanout.Answer[string, []byte]{From: name, Value: content.Bytes(), Err: err}
		}()
	}

	for range writers {
		select {
		case r := <-results:
			if r.Err != nil {
				c.Missing[r.From] = r.Err.Error()
				continue
			}
			c.Files[r.From] = r.Value
			delete(c.Missing, r.From)
		case <-ctx.Done():
			return c
		}
	}
	return c
}

func writeVersion(w io.Writer) error {
	_, err := fmt.Fprintf(w, "parley %s, %s %s/%s\nCPUs: %d\nGOMAXPROCS: %d\nmemory limit: %d\n",
		version.String(), runtime.Version(), runtime.GOOS, runtime.GOARCH,
		runtime.NumCPU(), runtime.GOMAXPROCS(0), debug.SetMemoryLimit(-1))
	return err
}

// writeCPUProfile fails if the process is already being profiled.
func writeCPUProfile(ctx context.Context, w io.Writer, duration time.Duration) error {
	if err := pprof.StartCPUProfile(w); err != nil {
		return err
	}
	defer pprof.StopCPUProfile()
	retry.Sleep(ctx, duration)
	return nil
}

// writeText writes the metrics in Prometheus's text format. Their labels never have values from clients.
func (m metrics) writeText(w io.Writer) error {
	families, err := m.registry.Gather()
	if len(families) == 0 { // otherwise, a collector that fails leaves out only its own
		return err
	}
	for _, family := range families {
		if _, err := expfmt.MetricFamilyToText(w, family); err != nil {
			return err
		}
	}
	return nil
}
