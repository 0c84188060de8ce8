package sloreport

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/parley-chat/parley/internal/slo"
)

// Waits contains the messages of a region's users that waited a second or more for their acknowledgment, retries and
// reconnects included, as the clients have reported them.
type Waits struct {
	Region   string `json:"region"`
	Text     string `json:"text,omitempty"` // a summary; missing without reports
	Reported uint64 `json:"reported"`
	// Counted is how many of them another user's reports have confirmed. Only those are attributed to causes.
	Counted   uint64      `json:"counted"`
	P50MS     *float64    `json:"p50_ms,omitempty"` // of the reported waits
	LongestMS *float64    `json:"longest_ms,omitempty"`
	Nodes     []NodeWaits `json:"nodes"` // the one with the most waits is first
}

// NodeWaits contains the waits that began while a node was the latest one that the client had connected to.
type NodeWaits struct {
	Node      string    `json:"node"`
	Reported  uint64    `json:"reported"`
	LongestMS float64   `json:"longest_ms"`
	Start     time.Time `json:"start"` // the minute in which the longest wait began
}

// waitCounts sums the waits by region and by node. The zero value is ready.
type waitCounts struct{ regions map[string]*regionWaits }

type regionWaits struct {
	reported *total
	counted  uint64
	nodes    map[string]NodeWaits
	spans    map[waitSpan]*total
}

// waitSpan identifies the reported or the confirmed waits that began in one interval of the report.
type waitSpan struct {
	interval   int
	isReported bool
}

// in returns a region's waits in an interval: all that were reported, or only the confirmed ones.
func (w *waitCounts) in(region string, interval int, isReported bool) *total {
	if r := w.regions[region]; r != nil && r.spans[waitSpan{interval, isReported}] != nil {
		return r.spans[waitSpan{interval, isReported}]
	}
	return newTotal()
}

// add adds an aggregate of an interval. It ignores aggregates that don't measure waits.
func (w *waitCounts) add(c slo.Aggregate, interval int) error {
	node, isReported := slo.ParseReportedWait(c.What)
	if (!isReported && c.What != slo.Wait) || c.Times.IsEmpty() {
		return nil
	}

	r := w.regions[c.To]
	if r == nil {
		if w.regions == nil {
			w.regions = make(map[string]*regionWaits)
		}
		r = &regionWaits{reported: newTotal(), nodes: make(map[string]NodeWaits), spans: make(map[waitSpan]*total)}
		w.regions[c.To] = r
	}

	span := w.in(c.To, interval, isReported)
	r.spans[waitSpan{interval, isReported}] = span
	if err := span.add(c); err != nil {
		return err
	}

	if !isReported {
		r.counted += events(c)
		return nil
	}

	if node != "" {
		longest, err := c.Times.GetMaxValue()
		if err != nil {
			return err
		}
		n := r.nodes[node]
		n.Node, n.Reported = node, n.Reported+events(c)
		if milli(longest) > n.LongestMS {
			n.LongestMS, n.Start = milli(longest), c.Minute
		}
		r.nodes[node] = n
	}

	return r.reported.add(c)
}

// report returns the waits of each region.
func (w *waitCounts) report(regions []string) []Waits {
	all := make([]Waits, len(regions))
	for i, name := range regions {
		all[i] = Waits{Region: name, Nodes: []NodeWaits{}}
		if r := w.regions[name]; r != nil && r.reported.events() > 0 {
			all[i].fill(r)
		}
	}
	return all
}

func (w *Waits) fill(r *regionWaits) {
	w.Reported, w.Counted = r.reported.events(), r.counted
	w.P50MS, w.LongestMS = r.reported.quantile(.5), r.reported.quantile(1)
	for _, n := range r.nodes {
		w.Nodes = append(w.Nodes, n)
	}
	slices.SortFunc(w.Nodes, func(a, b NodeWaits) int {
		return cmp.Or(cmp.Compare(b.Reported, a.Reported), strings.Compare(a.Node, b.Node))
	})
	w.Text = w.describe()
}

// describe returns the summary. It names a node that has over half of the waits.
func (w *Waits) describe() string {
	messages := formatNumber(w.Reported) + " messages waited up to"
	if w.Reported == 1 {
		messages = "1 message waited"
	}
	text := fmt.Sprintf("In %s, %s %s to be acknowledged", w.Region, messages, formatWait(*w.LongestMS))

	if len(w.Nodes) > 0 && w.Nodes[0].Reported > w.Reported/2 {
		text += ","
		if w.Nodes[0].Reported < w.Reported {
			text += " mostly"
		}
		text += " from clients of node " + w.Nodes[0].Node
	}

	if w.Counted == 0 {
		return text + ". No other user confirmed this."
	}
	return text + "."
}
