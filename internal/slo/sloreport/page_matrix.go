package sloreport

import (
	"slices"

	"github.com/parley-chat/parley/config"
)

// matrixCell is a p99 latency or an availability, and the smallest budget of its objectives.
type matrixCell struct {
	Pair
	badge
	Value string
	// WithoutWaits is the p99 that the budget is about, if waits have set Value.
	WithoutWaits string
	// Objective is the result with the smallest budget. It is zero if none can be judged.
	Objective Result

	p99MS float64 // Value as a number; 0 without messages
}

// Matrix returns a row for each region where messages began.
func (p page) Matrix() [][]matrixCell {
	results := make(map[Pair][]Result)
	for _, o := range p.Objectives {
		if o.isDelivery() {
			results[o.Pair] = append(results[o.Pair], o)
		}
	}

	var rows [][]matrixCell
	for deliveries := range slices.Chunk(p.Deliveries, max(1, len(p.Regions))) {
		var row []matrixCell
		for _, d := range deliveries {
			cell := deliveryCell(d, results[d.Pair])
			isUnknown := hasRegion(p.Missing, d.To) || p.hasRemoval(d.To) // the receiving region counts the messages
			if d.Events == 0 && isUnknown {
				cell.Text = "no data"
			}
			row = append(row, cell)
		}
		rows = append(rows, row)
	}

	return rows
}

// deliveryCell returns the cell of a pair. Of its results, the one with the smallest budget is first.
func deliveryCell(d Delivery, results []Result) matrixCell {
	cell := matrixCell{Pair: d.Pair, badge: badge{Tone: "none", Text: "no messages"}, Value: "–"}
	if d.Events == 0 {
		return cell
	}

	cell.Value, cell.Text = formatPercentile(d.P99WithWaitsMS), "no objective"
	cell.p99MS = plotted(d.Span, d.P99WithWaitsMS)
	for _, o := range results {
		if o.State != NoData && !o.TooFew {
			cell.badge, cell.Objective = budgetBadge(o.BudgetLeft), o
			break
		}
		cell.Text = "too few events"
	}

	if isSetByWaits(d.P99MS, d.P99WithWaitsMS) {
		cell.WithoutWaits = formatMS(*d.P99MS) + " without waits"
		if cell.Tone != "bad" {
			cell.Tone, cell.Sign = "warn", "▲"
		}
	}

	return cell
}

// AvailabilityOf returns the availability of a region, with the sign of its budget.
func (p page) AvailabilityOf(region string) matrixCell {
	cell := matrixCell{Pair: Pair{region, region}, badge: badge{Tone: "none", Text: "no data"}, Value: "–"}
	for _, o := range slices.Backward(p.Objectives) { // the smallest budget is last
		if o.Measure == config.Availability && o.From == region && o.State != NoData {
			cell.badge, cell.Value = budgetBadge(o.BudgetLeft), formatAvailability(1-float64(o.Bad)/float64(o.Events))
			cell.Objective = o
		}
	}
	return cell
}
