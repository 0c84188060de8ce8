package node

import (
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/parley-chat/parley/cluster/report"
	"github.com/parley-chat/parley/internal/util/atomicfile"
)

const (
	// crashFile is the file in data_dir with the crashRecord.
	crashFile = "crashes.json"
	// maxLatestCrashes bounds crashRecord.Latest.
	maxLatestCrashes = 100
)

// crashRecord counts the runs of a node that ended although nobody had asked it to stop. A process that is killed can
// record nothing, so the next one counts the crash.
type crashRecord struct {
	IsRunning bool        `json:"running"`
	Total     uint        `json:"total"`
	Latest    []time.Time `json:"latest"` // of the starts after a crash
}

// crashesPart keeps the crashRecord of a node that Serve runs. The node also works if it can't.
func crashesPart(n *Node) part {
	file := filepath.Join(n.cfg.DataDir, crashFile)
	total := prometheus.NewCounter(prometheus.CounterOpts{
		Name: "parley_crashes_total",
		Help: "Times that the node has started after it was killed or had failed. Restarts don't reset it.",
	})
	if n.isAskedToStop == nil {
		n.metrics.register(total)
		return part{}
	}

	isSaved := false
	warn := func(err error) {
		if err != nil {
			n.log.Warn("cannot keep count of this node's crashes", "err", err)
		}
	}
	return part{
		open: func(context.Context) error {
			warn(n.crashes.load(file))
			if n.crashes.IsRunning {
				n.crashes.add(n.now())
				n.log.Warn("the node's previous run has crashed or was killed", "recent_crashes", n.recentCrashes())
			}
			total.Add(float64(n.crashes.Total))
			n.metrics.register(total)

			n.crashes.IsRunning = true
			isSaved = n.crashes.save(file) == nil // a new voter has no data_dir before the commit log starts
			return nil
		},
		start: func(context.Context) error {
			if !isSaved {
				warn(errors.Join(os.MkdirAll(n.cfg.DataDir, 0o750), n.crashes.save(file)))
			}
			return nil
		},
		close: func() error {
			if n.isAskedToStop() {
				n.crashes.IsRunning = false
				_ = n.crashes.save(file) // at worst, the next start counts one crash too many
			}
			return nil
		},
	}
}

// recentCrashes returns the number of crashes within report.CrashWindow.
func (n *Node) recentCrashes() (count int) {
	for _, at := range n.crashes.Latest {
		if n.now().Sub(at).Abs() < report.CrashWindow {
			count++
		}
	}
	return count
}

func (r *crashRecord) add(at time.Time) {
	r.Total++
	r.Latest = append(r.Latest, at)
	r.Latest = r.Latest[max(0, len(r.Latest)-maxLatestCrashes):]
}

func (r *crashRecord) load(file string) error {
	data, err := os.ReadFile(file)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	return json.Unmarshal(data, r)
}

func (r *crashRecord) save(file string) error {
	data, err := json.Marshal(r)
	if err != nil {
		return err
	}
	return atomicfile.Write(file, data, 0o600)
}
