package sloreport

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// With many regions, the matrix is too large to read. The report lists the worst pairs, and shows all as a heat map.

const (
	// maxFewRegions is the largest number of regions for which a report has a row for each region and pair.
	maxFewRegions = 5
	// shownWorst bounds the worst pairs, and the regions in each section, if there are more regions than that.
	shownWorst = 8
	// maxRoomyRegions is how many regions a heat map can have before its cells need a smaller font.
	maxRoomyRegions = 20
)

// HasManyRegions reports whether the page has a heat map instead of the matrix.
func (p page) HasManyRegions() bool { return len(p.Regions) > maxFewRegions }

// IsDense reports whether the heat map's cells are narrow.
func (p page) IsDense() bool { return len(p.Regions) > maxRoomyRegions }

// Heat returns the CSS class of a cell in the heat map. It is the tone, with one more step for a budget that is in use.
func (c matrixCell) Heat() string {
	if c.Tone == "good" && c.Objective.BudgetLeft < .9 {
		return "used"
	}
	return c.Tone
}

// Short returns the p99 in up to four characters: in milliseconds without a unit, or else in seconds or minutes.
func (c matrixCell) Short() string {
	switch ms := c.p99MS; {
	case ms == 0:
		return "–"
	case ms < 999.5:
		return fmt.Sprintf("%.0f", max(ms, 1))
	case ms < 999_500:
		return fmt.Sprintf("%.0fs", ms/1000)
	default:
		return fmt.Sprintf("%.0fm", ms/60_000)
	}
}

// worstPairs has the pairs that have spent budget or had long waits, and a sentence on all pairs.
type worstPairs struct {
	Shown   []worstPair
	Overall string
}

// worstPair is a row of the worst pairs.
type worstPair struct {
	matrixCell
	Others int // further pairs from the same region, which only stand out because of the same waits
}

// hasOnlyWaits reports whether a pair is marked only because of long waits, which show in all pairs from its region.
func (c matrixCell) hasOnlyWaits() bool { return c.WithoutWaits != "" && c.Objective.Bad == 0 }

// WorstPairs returns the pairs that need attention most: by tone, then by budget, then by latency.
func (p page) WorstPairs() worstPairs {
	tones := []string{"bad", "warn", "good", "none"}
	cells := slices.Concat(p.Matrix()...)
	counts := make(map[string]uint64)
	for _, c := range cells {
		counts[c.Tone]++
	}

	var parts []string
	for i, state := range []string{"over budget", "at risk", "within budget", "not judged"} {
		if n := counts[tones[i]]; n > 0 {
			parts = append(parts, formatNumber(n)+" "+state)
		}
	}
	overall := countOf(uint64(len(cells)), "pair") + ": " + strings.Join(parts, ", ")

	cells = slices.DeleteFunc(cells, func(c matrixCell) bool { return c.Sign == "" && c.Objective.Bad == 0 })
	slices.SortStableFunc(cells, func(a, b matrixCell) int {
		return cmp.Or(slices.Index(tones, a.Tone)-slices.Index(tones, b.Tone),
			cmp.Compare(a.Objective.BudgetLeft, b.Objective.BudgetLeft), cmp.Compare(b.p99MS, a.p99MS))
	})

	var rows []worstPair
	for _, c := range cells {
		i := slices.IndexFunc(rows, func(r worstPair) bool { return r.From == c.From && r.hasOnlyWaits() })
		if i >= 0 && c.hasOnlyWaits() {
			rows[i].Others++
		} else if len(rows) < shownWorst {
			rows = append(rows, worstPair{matrixCell: c})
		}
	}

	return worstPairs{rows, overall}
}

// worstRegions returns all of a few regions' results in their order, and otherwise those with the highest scores.
func worstRegions[T any](p page, all []T, score func(T) float64) excerpt[T] {
	if p.HasManyRegions() {
		all = slices.SortedStableFunc(slices.Values(all), func(a, b T) int { return cmp.Compare(score(b), score(a)) })
	}
	return excerptOf(all, shownWorst)
}
