package config

import (
	_ "embed"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"
)

//go:embed slo.yaml
var slo string

// SLO returns the content of slo.yaml.
func SLO() []byte { return []byte(slo) }

// Objectives are service-level objectives for latency and success.
type Objectives struct {
	File string // the file with the objectives, or slo.yaml for the built-in ones
	List []Objective
	// OneWay has the one-way delays between regions. A missing delay defaults to the delay in the opposite direction.
	OneWay map[string]map[string]time.Duration
	// DefaultOneWay is the delay of the pairs that OneWay lacks. If it is 0, limits that need one don't apply to them.
	DefaultOneWay time.Duration
	Prices        Prices // of the traffic between regions
}

// The subjects of objectives.
const (
	BetweenRegions = "delivery-between-regions"
	InRegion       = "delivery-in-region"
	Sending        = "send"
	Connecting     = "connect"
	Resuming       = "resume"
	Availability   = "availability"
)

var measures = []string{BetweenRegions, InRegion, Sending, Connecting, Resuming, Availability}

// Objective is one objective. It applies to each region, or to each pair of regions.
type Objective struct {
	Name    string
	Title   string // the name if the file has none
	Measure string
	Within  Limit
	Target  float64           // the required share of successes in time, from 0.5 to less than 1
	Window  time.Duration     // the period for Target, up to now
	Labels  map[string]string // of its alerts
}

// Limit is a maximum duration: Times * (the one-way delay, if OneWay is set, + Plus). Without Plus there is no limit.
type Limit struct {
	Times  float64
	OneWay bool
	Plus   time.Duration
}

// Of returns the limit for a one-way delay, or 0 if there is none.
func (l Limit) Of(way time.Duration) time.Duration {
	return time.Duration(l.Times * float64(way+l.Plus)).Round(time.Microsecond)
}

// Limit returns the maximum duration between two regions, or 0 if only success counts. It returns false if the
// objective does not apply to these regions, or if the file has neither the delay between them nor a default.
func (o *Objectives) Limit(objective Objective, from, to string) (time.Duration, bool) {
	if (objective.Measure == BetweenRegions) != (from != to) {
		return 0, false
	}

	way := time.Duration(0)
	if objective.Within.OneWay {
		known := false
		way, known = o.Distance(from, to)
		if !known {
			way = o.DefaultOneWay
			if way == 0 {
				return 0, false
			}
		}
	}

	return objective.Within.Of(way), true
}

// WithAvailability returns the objectives, with one for availability if they have none. All others count only what
// running nodes measure, so an outage would spend no budget. The added one has the longest window of the others.
func (o *Objectives) WithAvailability() *Objectives {
	added := Objective{
		Name: Availability, Title: "Availability", Measure: Availability, Within: Limit{Times: 1}, Target: .999,
	}
	for _, objective := range o.List {
		if objective.Measure == Availability {
			return o
		}
		added.Window = max(added.Window, objective.Window)
	}

	for slices.ContainsFunc(o.List, func(other Objective) bool { return other.Name == added.Name }) {
		added.Name = "region-" + added.Name
	}

	with := *o
	with.List = append(slices.Clip(o.List), added)
	return &with
}

// Bounds returns all limits between two regions, or within one, in seconds, as bucket bounds of histograms.
func (o *Objectives) Bounds(from, to string) []float64 {
	var all []float64
	for _, objective := range o.List {
		if limit, ok := o.Limit(objective, from, to); ok && limit > 0 {
			all = append(all, limit.Seconds())
		}
	}
	return all
}

// Distance returns the one-way delay between two regions, and whether the file has it.
func (o *Objectives) Distance(from, to string) (time.Duration, bool) {
	if way, ok := o.OneWay[from][to]; ok {
		return way, true
	}
	way, ok := o.OneWay[to][from]
	return way, ok
}

// Regions returns the names of the regions whose delays the file has, sorted.
func (o *Objectives) Regions() []string {
	all := make(map[string]bool)
	for from, others := range o.OneWay {
		all[from] = true
		for to := range others {
			all[to] = true
		}
	}
	return slices.Sorted(maps.Keys(all))
}

// LoadObjectives reads a file in the format of slo.yaml, or slo.yaml itself if the name is empty. The error has a line
// for each invalid value.
func LoadObjectives(file string) (*Objectives, error) {
	if file == "" {
		return ParseObjectives("slo.yaml", SLO())
	}
	data, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	return ParseObjectives(file, data)
}

// ParseObjectives is LoadObjectives for the content of a file.
func ParseObjectives(file string, data []byte) (*Objectives, error) {
	r := &objectivesReader{reader: reader{file: file}, result: &Objectives{File: file}}
	for _, doc := range r.parseDocuments(data) {
		r.readDocument(doc)
	}
	if len(r.errors) == 0 {
		r.checkAll()
	}
	if len(r.errors) > 0 {
		return nil, errors.Join(r.errors...)
	}
	return r.result, nil
}

const (
	limitForm = "want a duration such as 30ms, one_way + 35ms, or 4 * (one_way + 35ms)"
	// maxLimit is the time after which an operation counts as failed.
	maxLimit = 10 * time.Second
)

// parseLimit reads a limit in one of the forms above. Spaces are ignored.
func parseLimit(text string) (l Limit, err error) {
	wrong := fmt.Errorf("%q: %s", text, limitForm)
	rest := strings.Join(strings.Fields(text), "")

	l.Times = 1
	if times, inner, ok := strings.Cut(rest, "*"); ok {
		l.Times, err = strconv.ParseFloat(times, 64)
		if err != nil || !(l.Times >= 1 && l.Times <= 100) || !strings.HasPrefix(inner, "(") ||
			!strings.HasSuffix(inner, ")") {
			return l, wrong
		}
		rest = inner[1 : len(inner)-1]
	}

	rest, l.OneWay = strings.CutPrefix(rest, "one_way+")
	if l.Plus, err = time.ParseDuration(rest); err != nil || l.Plus < time.Millisecond {
		return l, wrong
	}
	if l.Of(0) > maxLimit {
		return l, fmt.Errorf("%q: want at most %v, after which an operation counts as failed", text, maxLimit)
	}

	return l, nil
}

// String returns the limit in the format of the file.
func (l Limit) String() string {
	text := l.Plus.String()
	if l.OneWay {
		text = "one_way + " + text
	}
	if l.Times != 1 {
		text = fmt.Sprintf("%v * (%s)", l.Times, text)
	}
	return text
}
