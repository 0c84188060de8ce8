package drill

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"google.golang.org/protobuf/encoding/protodelim"

	"github.com/parley-chat/parley/cluster/latency/latencypb"
	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/slo/sloreport"
)

const (
	// lateAfter replaces the limits of the default objectives, which nine nodes on one machine can miss without a fault.
	lateAfter = 500 * time.Millisecond
	// longWait is the wait for an acknowledgment from which clients report it.
	longWait = time.Second
	// minOutage is the shortest time without an accepted message that is an outage, rather than a failover.
	minOutage = 6 * time.Second
)

// recording is one fault, what the clients saw of it, and what the regions measured. It is saved as FAULT.json, and the
// measurements as FAULT.binpb.
type recording struct {
	Fault   string    `json:"fault"`
	Regions []string  `json:"regions"` // one, or both ends of a link
	Node    string    `json:"node,omitempty"`
	Spare   string    `json:"spare,omitempty"` // a second node that the fault kills
	Start   time.Time `json:"start"`
	End     time.Time `json:"end"`
	From    time.Time `json:"from"` // the period of the report
	To      time.Time `json:"to"`
	Clients counts    `json:"clients"`

	measurements []byte // as the admin API streams them
}

// counts are the figures that both the clients and a report know.
type counts struct {
	Deliveries    float64 `json:"deliveries"` // one for each message and region
	Late          float64 `json:"late"`       // deliveries that took longer than lateAfter
	P99MS         float64 `json:"p99_ms"`     // of the deliveries
	Waits         float64 `json:"waits"`      // acknowledgments that took longWait or longer
	LongestWaitMS float64 `json:"longest_wait_ms"`
	CatchUps      float64 `json:"catch_ups"`    // messages that a user missed while disconnected, and got after longWait
	DownSeconds   float64 `json:"down_seconds"` // in which a region accepted no message
}

func (rec *recording) save(t *testing.T, dir string) {
	text, err := json.MarshalIndent(rec, "", "  ")
	require.NoError(t, err)
	require.NoError(t, os.MkdirAll(dir, 0o755))
	require.NoError(t, os.WriteFile(filepath.Join(dir, rec.Fault+".json"), append(text, '\n'), 0o644))
	require.NoError(t, os.WriteFile(filepath.Join(dir, rec.Fault+".binpb"), rec.measurements, 0o644))
}

// report builds the report as parley slo report does.
func (rec *recording) report(t *testing.T) *sloreport.Report {
	objectives, err := config.LoadObjectives("")
	require.NoError(t, err)
	for i, o := range objectives.List {
		if o.Measure == config.BetweenRegions || o.Measure == config.InRegion {
			objectives.List[i].Within = config.Limit{Times: 1, Plus: lateAfter}
		}
	}
	builder := sloreport.New(sloreport.Config{Objectives: objectives, From: rec.From, To: rec.To})
	for in := bytes.NewReader(rec.measurements); in.Len() > 0; {
		part := &latencypb.RecordPart{}
		require.NoError(t, protodelim.UnmarshalFrom(in, part))
		require.NoError(t, builder.AddPart(part))
	}
	return builder.Report()
}
