package wan

import (
	"fmt"
	"os"
	"slices"
	"time"

	"github.com/parley-chat/parley/config"
)

// maxOneWay leaves enough time to connect within transport.DialTimeout. A longer delay is probably a wrong unit.
const maxOneWay = 4 * time.Second

// routeKey is a pair of regions, in one direction.
type routeKey struct{ from, to string }

// Table contains the one-way delays and the bandwidths between regions. It is immutable.
type Table struct {
	regions   []string
	oneWay    map[routeKey]time.Duration
	bandwidth map[routeKey]Bandwidth
}

// Bandwidth returns the bandwidth from one region to another.
func (t *Table) Bandwidth(from, to string) Bandwidth { return t.bandwidth[routeKey{from, to}] }

// OneWay returns the delay from one region to another, which is half of a round trip.
func (t *Table) OneWay(from, to string) time.Duration { return t.oneWay[routeKey{from, to}] }

// Load returns the delays between regions that the flag --wan selects with its value spec:
//
//	true      the times of config/rtt.yaml
//	false     no delay; delays and cuts can still be set
//	40ms      that delay, one way, between every two regions
//	FILE      the times and bandwidths of a file of the form of config/rtt.yaml
func Load(spec string, regions []string) (*Table, error) {
	table, err := load(spec, regions)
	if err != nil {
		return nil, fmt.Errorf("--wan %s: %w", spec, err)
	}
	table.regions = slices.Clone(regions)
	return table, nil
}

func load(spec string, regions []string) (*Table, error) {
	switch spec {
	case "true":
		return parse(config.RTT(), regions)
	case "false":
		return &Table{oneWay: uniform(0, regions)}, nil
	}
	if oneWay, err := time.ParseDuration(spec); err == nil {
		return &Table{oneWay: uniform(oneWay, regions)}, checkDelay(oneWay)
	}
	data, err := os.ReadFile(spec)
	if err != nil {
		return nil, fmt.Errorf("want true, false, a delay such as 40ms, or a file: %w", err)
	}
	return parse(data, regions)
}

func uniform(oneWay time.Duration, regions []string) map[routeKey]time.Duration {
	all := make(map[routeKey]time.Duration)
	for _, from := range regions {
		for _, to := range regions {
			if from != to {
				all[routeKey{from, to}] = oneWay
			}
		}
	}
	return all
}

func checkDelay(oneWay time.Duration) error {
	if oneWay < 0 || oneWay > maxOneWay {
		return fmt.Errorf("one-way delay %s: want 0 to %s", oneWay, maxOneWay)
	}
	return nil
}
