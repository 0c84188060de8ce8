package wan

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/goccy/go-yaml"
	"github.com/goccy/go-yaml/ast"

	"github.com/parley-chat/parley/internal/text/textfile"
)

const fileFormat = `want "rtt_ms:" followed by indented lines such as "us-east: { eu-west: 70, ap-south: 186 }"`

// rttFile is the form of config/rtt.yaml. Its numbers stay YAML nodes, because the library reads 064 as octal and an
// empty value as 0.
type rttFile struct {
	RTT       map[string]map[string]ast.Node `yaml:"rtt_ms"`
	Bandwidth map[string]map[string]ast.Node `yaml:"bandwidth_kbit"`
}

// parse reads a file of the form of config/rtt.yaml, and checks that it has the times between all regions.
func parse(data []byte, regions []string) (*Table, error) {
	var file rttFile
	if err := yaml.UnmarshalWithOptions(normalizeSpaces(textfile.Decode(data)), &file, yaml.Strict()); err != nil {
		var at yaml.Error // whose own text draws the place over several lines
		if errors.As(err, &at) && at.GetToken() != nil {
			err = fmt.Errorf("line %d: %s", at.GetToken().Position.Line, at.GetMessage())
		}
		return nil, fmt.Errorf("%w; %s", err, fileFormat)
	}
	if len(file.RTT) == 0 {
		return nil, errors.New("rtt_ms is missing: " + fileFormat)
	}

	listed, err := parsePairs("rtt_ms", file.RTT, oneWayOf)
	if err != nil {
		return nil, err
	}

	known := make(map[string]bool)
	for pair := range listed {
		known[pair.from] = true
	}
	oneWay, err := delaysBetween(regions, listed, known)
	if err != nil {
		return nil, err
	}

	bandwidth, err := parsePairs("bandwidth_kbit", file.Bandwidth, bandwidthOf)
	if err != nil {
		return nil, err
	}
	for pair := range bandwidth {
		if !known[pair.from] && !known[strings.TrimSuffix(pair.from, TwinSuffix)] {
			return nil, fmt.Errorf("bandwidth_kbit: unknown region %q: want one that rtt_ms lists", pair.from)
		}
	}

	return &Table{oneWay: oneWay, bandwidth: bandwidth}, nil
}

// parsePairs returns the values of a section of the file, for both directions of each pair of regions.
func parsePairs[V any](
	section string, pairs map[string]map[string]ast.Node, valueOf func(ast.Node) (V, error),
) (map[routeKey]V, error) {
	values := make(map[routeKey]V)
	for _, a := range slices.Sorted(maps.Keys(pairs)) {
		for _, b := range slices.Sorted(maps.Keys(pairs[a])) {
			forward, backward := routeKey{a, b}, routeKey{b, a}
			if _, twice := values[forward]; twice || a == b {
				return nil, fmt.Errorf("%s.%s.%s: want two different regions, and each pair only once", section, a, b)
			}

			value, err := valueOf(pairs[a][b])
			if err != nil {
				return nil, fmt.Errorf("%s.%s.%s: %w", section, a, b, err)
			}
			values[forward], values[backward] = value, value
		}
	}

	return values, nil
}

// TwinSuffix names a second region in the place of one that a file lists: us-east-b is next to us-east.
const TwinSuffix = "-b"

// twinDelay is the one-way delay between two regions in the same place.
const twinDelay = time.Millisecond

// delaysBetween returns the delays between regions, given those between the known regions of a file.
func delaysBetween(
	regions []string, listed map[routeKey]time.Duration, known map[string]bool,
) (map[routeKey]time.Duration, error) {
	place := make(map[string]string)
	for _, region := range regions {
		place[region] = region
		if !known[region] {
			place[region] = strings.TrimSuffix(region, TwinSuffix)
		}
		if !known[place[region]] {
			names := strings.Join(slices.Sorted(maps.Keys(known)), ", ")
			return nil, fmt.Errorf("unknown region %q: want one of %s", region, names)
		}
	}

	oneWay := uniform(twinDelay, regions)
	for _, from := range regions {
		for _, to := range regions {
			if delay, ok := listed[routeKey{place[from], place[to]}]; ok {
				oneWay[routeKey{from, to}] = delay
			} else if place[from] != place[to] {
				return nil, fmt.Errorf("rtt_ms.%s.%s is missing", place[from], place[to])
			}
		}
	}

	return oneWay, nil
}

// oneWayOf returns half of a round trip, which is in milliseconds.
func oneWayOf(n ast.Node) (time.Duration, error) {
	if n == nil {
		return 0, errors.New("not a number: want milliseconds, such as 70 or 12.5")
	}
	token := n.GetToken()
	milli, err := strconv.ParseFloat(token.Value, 64)
	if limit := 2 * maxOneWay.Seconds() * 1000; err != nil || !(milli >= 0 && milli <= limit) { // NaN is neither
		return 0, fmt.Errorf("line %d: %q: want milliseconds from 0 to %v, such as 70 or 12.5",
			token.Position.Line, token.Value, limit)
	}
	return time.Duration(milli / 2 * float64(time.Millisecond)), nil
}

// bandwidthOf returns a bandwidth, which is in kbit/s.
func bandwidthOf(n ast.Node) (Bandwidth, error) {
	if n == nil {
		return 0, errors.New("not a number: want kbit/s, such as 1000")
	}
	token := n.GetToken()
	kbit, _ := strconv.ParseFloat(token.Value, 64) // after an error, the value is out of range
	limit, err := FromKbit(kbit)
	if err != nil {
		return 0, fmt.Errorf("line %d: %q: %w", token.Position.Line, token.Value, err)
	}
	return limit, nil
}

// normalizeSpaces replaces tabs, except in indentation, and no-break spaces with spaces. YAML allows the tabs and the
// library does not; no-break spaces come with text from web pages.
func normalizeSpaces(text []byte) []byte {
	var b strings.Builder
	spaces := strings.NewReplacer("\t", " ", "\u00a0", " ")
	for line := range strings.Lines(string(text)) {
		rest := strings.TrimLeft(line, " \t")
		if blank := strings.TrimSpace(rest) == "" || rest[0] == '#'; !blank {
			b.WriteString(line[:len(line)-len(rest)])
		}
		b.WriteString(spaces.Replace(rest))
	}
	return []byte(b.String())
}
