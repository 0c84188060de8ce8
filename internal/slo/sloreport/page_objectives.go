package sloreport

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/slo"
)

// maxSeparateRows is the maximum number of regions or pairs with separate rows for each objective.
const maxSeparateRows = 6

// objectiveGroup contains the results of an objective for all regions.
type objectiveGroup struct {
	Title  string
	Target float64
	Rows   []objectiveRow
}

// objectiveRow is the result of an objective for one region or pair, or for several with a similar result.
type objectiveRow struct {
	Where, Within    string
	Actual, Bad      string
	Budget           badge
	LastHour, Last6h string // burn rates
}

// HasBurnRates reports whether the period is long enough for burn rates.
func (p page) HasBurnRates() bool { return p.To.Sub(p.From) > recent[0] }

// Groups returns all objectives, in the order of their file.
func (p page) Groups() []objectiveGroup {
	var groups []objectiveGroup
	for _, first := range slices.CompactFunc(p.InOrder(), func(a, b Result) bool { return a.Name == b.Name }) {
		results := slices.DeleteFunc(slices.Clone(p.Objectives), func(o Result) bool { return o.Name != first.Name })
		groups = append(groups, objectiveGroup{Title: first.Title, Target: first.Target, Rows: rowsOf(results)})
	}
	return groups
}

// rowsOf arranges the results of one objective, which are ordered by budget. Those with less than half of their budget
// get a row each. The others share a row with those in the same state.
func rowsOf(results []Result) []objectiveRow {
	var rows []objectiveRow
	var missed, met, tooFew, empty []Result
	for _, o := range results {
		switch {
		case o.TooFew:
			tooFew = append(tooFew, o)
		case o.State == NoData:
			empty = append(empty, o)
		case o.BudgetLeft < .5 && len(rows) < maxSeparateRows:
			rows = append(rows, rowOf(o.where(), o))
		case o.State == Spent:
			missed = append(missed, o)
		default:
			met = append(met, o)
		}
	}

	for _, similar := range [][]Result{missed, met, tooFew, empty} {
		switch n := len(similar); {
		case n == 0:
		case n == 1:
			rows = append(rows, rowOf(similar[0].where(), similar...))
		case n == len(results):
			rows = append(rows, rowOf(fmt.Sprintf("all %d %s", n, similar[0].kind()), similar...))
		case len(rows) == 0:
			rows = append(rows, rowOf(fmt.Sprintf("%d %s", n, similar[0].kind()), similar...))
		default:
			rows = append(rows, rowOf(fmt.Sprintf("%d other %s", n, similar[0].kind()), similar...))
		}
	}

	return rows
}

// where names the regions of a result, and the one at fault if that is another.
func (o Result) where() string {
	if o.CausedBy != "" {
		return o.Pair.String() + ", caused by " + o.CausedBy
	}
	return o.Pair.String()
}

// kind describes several pairs of the same kind.
func (p Pair) kind() string {
	if p.From == p.To {
		return "regions"
	}
	return "pairs"
}

func (o Result) isDelivery() bool { return measureNames[o.Measure] == slo.Delivery }

// rowOf returns the row for one or several results. The first one must have the smallest budget.
func rowOf(where string, results ...Result) objectiveRow {
	row := objectiveRow{Where: where, Within: "–", Actual: "–", Bad: "–", LastHour: "–", Last6h: "–"}
	least, most := math.Inf(1), 0.0
	var events, bad uint64
	burn := map[float64]float64{}
	for _, o := range results {
		events, bad = events+o.Events, bad+o.Bad
		least, most = min(least, o.WithinMS), max(most, o.WithinMS)
		for _, b := range o.Burn {
			if b.Events > 0 && !o.TooFew {
				burn[b.Hours] = max(burn[b.Hours], b.Rate)
			}
		}
	}

	if most > 0 {
		row.Within = formatMS(most)
		if least != most {
			row.Within = strings.TrimSuffix(formatMS(least), "\u00a0ms") + "–" + row.Within
		}
	}

	if rate, ok := burn[1]; ok {
		row.LastHour = formatBurnRate(rate)
	}
	if rate, ok := burn[6]; ok {
		row.Last6h = formatBurnRate(rate)
	}

	first := results[0]
	if events > 0 {
		row.Actual = formatAvailability(1 - float64(bad)/float64(events))
		row.Bad = formatNumber(bad) + " of " + formatNumber(events)
		if first.Measure == config.Availability {
			row.Bad = formatSeconds(float64(bad)) + " down"
		}
	}

	switch {
	case first.TooFew:
		row.Budget = badge{Tone: "none", Text: "too few events"}
	case first.State == NoData:
		row.Budget = badge{Tone: "none", Text: "no data"}
	default:
		row.Budget = budgetBadge(first.BudgetLeft)
	}

	return row
}
