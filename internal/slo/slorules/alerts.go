package slorules

import (
	"fmt"
	"strings"
	"time"
)

// manual is the page with the instructions for each alert, in a section with the alert's name.
const manual = "https://github.com/parley-chat/parley/blob/main/docs/alerts.md#"

// minBadEvents is the minimum number of bad events for an alert. With little traffic, one slow message is a large
// share.
const minBadEvents = 5

// burnCondition is the condition for an alert: in the latest longPeriod, at least budgetShare of the error budget was
// used, and in the latest shortPeriod it was used at the same rate or faster. The short period ends the alert soon
// after its cause.
type burnCondition struct {
	budgetShare             float64
	longPeriod, shortPeriod time.Duration
}

// The values come from Google's SRE workbook for a budget of 30 days.
var (
	fast = []burnCondition{{.02, time.Hour, baseWindow}, {.05, 6 * time.Hour, 30 * time.Minute}}
	slow = []burnCondition{{.10, 24 * time.Hour, 2 * time.Hour}, {.10, 72 * time.Hour, 6 * time.Hour}}
)

// alerts returns the alerts for the budgets.
func (w *writer) alerts() []rule {
	var all []rule
	for _, window := range w.windows() {
		for _, a := range []struct {
			name, severity, spentWithin string
			conditions                  []burnCondition
		}{
			{"ParleyBudgetBurnsFast", "page", "hours or a few days", fast},
			{"ParleyBudgetBurnsSlowly", "ticket", "the SLO window", slow},
		} {
			var queries []string
			for _, c := range a.conditions {
				if c.longPeriod < window {
					queries = append(queries, w.burnQuery(c, window))
				}
			}
			if len(queries) == 0 {
				continue
			}

			all = append(all, alert(a.name, a.severity, strings.Join(queries, "\nor\n"), "",
				"{{ $labels.slo }}{{ with $labels.from }} from {{ . }}{{ end }} in {{ $labels.region }}: "+
					`the error budget is burning at {{ $value | printf "%.1f" }}× the sustainable rate`,
				"At this rate, it will be exhausted within "+a.spentWithin+
					". Run parley slo report to see the slowest step and the worst minutes."))
		}
	}

	return all
}

// burnQuery returns the query for the objectives with a given window that meet a condition.
func (w *writer) burnQuery(c burnCondition, window time.Duration) string {
	rate, which := decimal(c.budgetShare*window.Hours()/c.longPeriod.Hours()), w.selectWindow(window)
	return fmt.Sprintf("(%s{%s} > %s\n  and %s > %s\n  and sum_over_time(parley:slo_bad:rate5m[%s]) * %s >= %d)",
		burnSeries(c.longPeriod), which, rate, burnSeries(c.shortPeriod), rate, w.time(c.longPeriod),
		decimal(step.Seconds()/float64(max(1, w.Shorten))), minBadEvents)
}

func alert(name, severity, expr, after, summary, description string) rule {
	return rule{
		Alert:  name,
		Expr:   expr,
		For:    after,
		Labels: map[string]string{"severity": severity},
		Annotations: map[string]string{
			"summary": summary, "description": description, "runbook_url": manual + strings.ToLower(name),
		},
	}
}
