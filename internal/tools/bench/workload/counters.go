package workload

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"net/http"
	"os"
	"path/filepath"
	"time"

	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"
	"golang.org/x/sync/errgroup"

	"github.com/parley-chat/parley/internal/server/admin"
)

// readTimeout limits the wait for the nodes' counters, and for a profile that is complete.
const readTimeout = 30 * time.Second

// The metrics that counters come from.
const (
	entriesMetric = "parley_shard_applied_index"
	framesMetric  = "parley_frames_received_total"
	bytesMetric   = "parley_sent_bytes_total"
	indexedMetric = "parley_search_messages"
	liveMetric    = "parley_memory_live_bytes"
)

// counters is the work that a deployment has done since its start.
type counters struct {
	Cost
	indexed float64 // messages in the smallest search index
	at      time.Time
}

// readCounters reads the counters from the operating system, the nodes' metrics and the database.
func (b *localNodes) readCounters(ctx context.Context, hasSearch bool) (counters, error) {
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()

	u, err := b.usage()
	if err != nil {
		return counters{}, err
	}
	c := counters{at: u.at, indexed: math.Inf(1)}
	voters := len(b.admins) - b.edges
	for i, cpu := range u.cpu {
		c.NodeCPUMillis += 1000 * cpu.Seconds()
		if i >= voters {
			c.EdgeCPUMillis += 1000 * cpu.Seconds()
		}
	}

	var reading errgroup.Group
	metrics := make([]map[string]float64, len(b.admins))
	for i, url := range b.admins {
		names := []string{framesMetric, bytesMetric}
		if i < voters {
			names = append(names, entriesMetric)
		}
		if i < voters && hasSearch {
			names = append(names, indexedMetric)
		}
		reading.Go(func() (err error) {
			metrics[i], err = sumMetrics(ctx, url, names)
			return err
		})
	}
	if err := reading.Wait(); err != nil {
		return c, err
	}

	for _, sums := range metrics {
		c.RaftEntries += sums[entriesMetric]
		c.ClientFrames += sums[framesMetric]
		c.ClientBytes += sums[bytesMetric]
	}
	for _, sums := range metrics[:voters] {
		c.indexed = min(c.indexed, sums[indexedMetric])
	}
	votersPerRegion := voters / max(len(b.regions), 1)
	c.RaftEntries /= float64(votersPerRegion)
	if b.database == nil {
		return c, nil
	}

	cpu, err := b.database.CPUTime()
	if err != nil {
		return c, err
	}
	c.DatabaseCPUMillis = 1000 * cpu.Seconds()
	transactions, err := b.database.WriteTransactions(ctx)
	c.SQLTransactions = float64(transactions)
	return c, err
}

// measureLiveMemory records what each node of a deployment needs without its garbage.
func (b *localNodes) measureLiveMemory(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()

	b.live = make([]int, len(b.pids))
	for i, url := range b.admins {
		sums, _ := sumMetrics(ctx, url, []string{liveMetric}) // a killed node has none
		b.live[i] = int(sums[liveMetric])
	}
}

// sumMetrics returns the named counters and gauges of a node, summed over their labels. It fails if one is missing.
func sumMetrics(ctx context.Context, adminURL string, names []string) (map[string]float64, error) {
	text, err := download(ctx, adminURL+"/metrics")
	if err != nil {
		return nil, err
	}
	parser := expfmt.NewTextParser(model.UTF8Validation)
	families, err := parser.TextToMetricFamilies(bytes.NewReader(text))
	if err != nil {
		return nil, err
	}

	sums := make(map[string]float64)
	for _, name := range names {
		family, ok := families[name]
		if !ok {
			return nil, fmt.Errorf("%s/metrics: %s is missing", adminURL, name)
		}
		for _, m := range family.GetMetric() {
			sums[name] += m.GetCounter().GetValue() + m.GetGauge().GetValue()
		}
	}
	return sums, nil
}

// createWritableDir creates a directory unless it exists, and checks that it accepts files.
func createWritableDir(dir string) error {
	if err := os.MkdirAll(dir, 0o750); err != nil {
		return err
	}
	probe, err := os.CreateTemp(dir, "probe-")
	if err != nil {
		return err
	}
	return errors.Join(probe.Close(), os.Remove(probe.Name()))
}

// writeProfiles records a CPU profile of each node, and writes them to a directory.
func (b *localNodes) writeProfiles(ctx context.Context, dir string, d time.Duration) error {
	ctx, cancel := context.WithTimeout(ctx, d+readTimeout)
	defer cancel()

	var recording errgroup.Group
	for i, url := range b.admins {
		recording.Go(func() error {
			profile, err := (&admin.Client{URL: url}).CPUProfile(ctx, d)
			if err != nil {
				return err
			}
			return os.WriteFile(filepath.Join(dir, fmt.Sprintf("node-%d.pprof", i+1)), profile, 0o600)
		})
	}
	return recording.Wait()
}

func download(ctx context.Context, url string) ([]byte, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return nil, err
	}
	request.Header.Set("Accept-Encoding", "identity") // compression would count as the node's work
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()

	if response.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("%s: %s", url, response.Status)
	}
	return io.ReadAll(response.Body)
}
