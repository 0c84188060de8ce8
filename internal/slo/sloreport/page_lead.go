package sloreport

import (
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// badge is a result in three forms, so that it never depends on color alone.
type badge struct {
	Tone string // a CSS class: good, warn, bad or none
	Sign string
	Text string
}

// String returns the sign and the text.
func (b badge) String() string { return strings.TrimSpace(b.Sign + " " + b.Text) }

// budgetBadge describes the remaining share of an error budget.
func budgetBadge(left float64) badge {
	switch {
	case left < 0:
		return badge{"bad", "✕", budget(left)}
	case left < .25:
		return badge{"warn", "▲", budget(left) + " left"}
	}
	return badge{"good", "", budget(left) + " left"}
}

// budget formats the remaining budget.
func budget(left float64) string {
	if left >= 0 {
		return formatPercent(left)
	}
	return formatBurnRate(1-left) + " over budget"
}

// Status is the result of the whole report.
func (p page) Status() badge {
	switch {
	case p.Met:
		return badge{"good", "✓", "Within SLO"}
	case slices.ContainsFunc(p.Objectives, func(o Result) bool { return o.State == Spent }):
		return badge{"bad", "✕", "SLO missed"}
	case len(p.Missing) > 0:
		return badge{"warn", "▲", "Incomplete data"}
	}
	return badge{"none", "", "Not enough data"}
}

// headlinePart is a piece of the lead sentence.
type headlinePart struct {
	Text   string
	IsName bool // of a region or a node: a line must not end at its hyphen
}

// Headline returns the lead sentence.
func (p page) Headline() []headlinePart {
	var all []headlinePart
	for word := range strings.SplitAfterSeq(p.Summary.Text, " ") {
		if name := strings.TrimSuffix(word, " "); strings.Contains(name, "-") {
			all, word = append(all, headlinePart{name, true}), word[len(name):]
		}
		all = append(all, headlinePart{Text: word})
	}
	return all
}

// keyNumber is one of the three numbers at the top.
type keyNumber struct {
	badge
	Label   string
	Caption string
	Subject string // what the number is about, unless it covers everything
	Caveat  string // what the number leaves out
}

// KeyNumbers returns availability, p99 latency and the remaining budget.
func (p page) KeyNumbers() []keyNumber {
	s, unknown := p.Summary, badge{Tone: "none", Text: "–"}
	availability := keyNumber{badge: unknown, Label: "Availability", Caption: "Not measured"}
	if s.Availability != nil {
		availability.badge, availability.Caption = badge{Text: formatAvailability(*s.Availability)}, p.downtimeText()
	}

	left := keyNumber{badge: unknown, Label: "Error budget left", Caption: "Too few events to judge"}
	if s.BudgetLeft != nil {
		left.badge, left.Caption, left.Subject = budgetBadge(*s.BudgetLeft), "Lowest of all objectives", s.subject
		switch {
		case *s.BudgetLeft < 0:
			left.Caption = left.Text
		case *s.BudgetLeft == 1:
			left.Caption, left.Subject = p.fullBudgetText(), ""
		}
		left.Text = formatPercent(max(0, *s.BudgetLeft))
	}

	return []keyNumber{availability, p.latencyNumber(), left}
}

// fullBudgetText explains a remaining budget of 100%.
func (p page) fullBudgetText() string {
	switch {
	case p.HasSpentBudget():
		return p.qualify("Less than 0.1% spent")
	case slices.ContainsFunc(p.Objectives, func(o Result) bool { return o.Bad > 0 }):
		return "Leaves out objectives with too few events to judge"
	}
	return p.qualify("No budget spent")
}

// HasSpentBudget reports whether an objective that can be judged has bad events. A report can have causes without any,
// such as the causes of long waits.
func (p page) HasSpentBudget() bool {
	return slices.ContainsFunc(p.Objectives, func(o Result) bool { return o.Bad > 0 && !o.TooFew })
}

// qualify limits a claim that nothing happened to the regions that have responded.
func (p page) qualify(claim string) string {
	if len(p.Missing) > 0 {
		return claim + " in the regions that responded"
	}
	return claim
}

// latencyNumber returns the p99 with waits. If they have set it, it also has the p99 that the objectives judge.
func (p page) latencyNumber() keyNumber {
	s := p.Summary
	n := keyNumber{badge: badge{Text: formatPercentile(s.P99WithWaitsMS)}, Label: "p99 latency", Caveat: p.LeavesOut()}
	n.Caption = fmt.Sprintf("%s of %s messages late", formatNumber(s.Late), formatNumber(s.Messages))
	switch {
	case s.Messages == 0:
		n.badge, n.Caption = badge{Tone: "none", Text: "–"}, p.qualify("No messages in this period")
	case isSetByWaits(s.P99MS, s.P99WithWaitsMS):
		n.Tone, n.Sign = "warn", "▲"
		n.Caption = fmt.Sprintf("%s waited 1\u00a0s or more to be acknowledged. Without waits: p99 %s, %s",
			countOf(s.Waited, "message"), formatMS(*s.P99MS), n.Caption)
	}
	return n
}

// LeavesOut returns a sentence on the delays that the p99 latencies don't include, or "".
func (p page) LeavesOut() string {
	if len(p.Summary.LeavesOut) == 0 {
		return ""
	}
	return "Leaves out " + strings.Join(p.Summary.LeavesOut, "; ") + "."
}

// downtimeText names the region that was down for the longest time.
func (p page) downtimeText() string {
	var worst RegionAvailability
	others := -1
	for _, a := range p.Availability {
		if a.DownSeconds > 0 {
			others++
		}
		if a.DownSeconds > worst.DownSeconds {
			worst = a
		}
	}
	if others < 0 {
		return p.qualify("No downtime")
	}

	text := worst.Region + " was down for " + formatSeconds(float64(worst.DownSeconds))
	if others > 0 {
		text += fmt.Sprintf(", and %d more %s", others, plural(others, "region had downtime", "regions had downtime"))
	}
	return text
}

const (
	// listedCauses bounds the causes on the page, and causeTraces the exemplars of each.
	listedCauses = 5
	causeTraces  = 2
)

// causeRow is a cause with its number on the timeline.
type causeRow struct {
	Cause
	Rank     int
	Heading  string
	Impact   string
	Examples []Trace
}

// Width returns the length of the cause's bar.
func (c causeRow) Width() percent { return percent(100 * c.Share) }

// ShareText formats the cause's share.
func (c causeRow) ShareText() string {
	if c.Share < .01 {
		return "<1%"
	}
	return fmt.Sprintf("%.0f%%", 100*c.Share)
}

// TopCauses returns the causes with the largest shares, and always the one that the headline names.
func (p page) TopCauses() excerpt[causeRow] {
	var rows []causeRow
	for i, c := range topCauses(p.Causes, listedCauses) {
		row := causeRow{Cause: c, Rank: i + 1, Heading: p.capitalize(c.Title), Impact: impactOf(c)}
		for _, t := range p.Traces {
			if len(row.Examples) < causeTraces && slices.Contains(c.Traces, t.ID) {
				row.Examples = append(row.Examples, t)
			}
		}
		rows = append(rows, row)
	}
	return excerpt[causeRow]{Shown: rows, Hidden: len(p.Causes) - len(rows)}
}

// impactOf lists what a cause did to users.
func impactOf(c Cause) string {
	var all []string
	for _, e := range c.Effects {
		what := strings.ReplaceAll(e.What, "_", " ")
		amount := formatNumber(e.Bad) + " " + what
		switch {
		case e.What == Downtime:
			amount = formatSeconds(float64(e.Bad)) + " of downtime"
		case e.Bad == 1:
			amount = strings.TrimSuffix(amount, "s")
		}
		all = append(all, fmt.Sprintf("%s (%s of all)", amount, formatPercent(e.Share)))
	}
	return strings.Join(all, ", ")
}

// capitalize turns a phrase into a heading, unless it begins with the name of a region or a node.
func (p page) capitalize(phrase string) string {
	word, _, _ := strings.Cut(phrase, " ")
	if phrase == "" || strings.ContainsAny(word, "-0123456789") || slices.Contains(p.Regions, word) {
		return phrase
	}
	first, size := utf8.DecodeRuneInString(phrase)
	return string(unicode.ToUpper(first)) + phrase[size:]
}
