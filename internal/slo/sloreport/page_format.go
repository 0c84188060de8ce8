package sloreport

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"
)

// formatAvailability formats a share of good events. It rounds down, so that only a perfect record reads 100%.
func formatAvailability(share float64) string {
	scale := 100.0
	if share >= .999 {
		scale = 1000
	}
	return strconv.FormatFloat(math.Floor(100*share*scale+1e-7)/scale, 'f', -1, 64) + "%"
}

// formatSeconds formats a duration the same way as an incident's duration.
func formatSeconds(seconds float64) string {
	end := time.Time{}.Add(time.Duration(seconds * float64(time.Second)))
	return strings.TrimSuffix(formatDuration(Incident{End: &end}), " 00\u00a0min")
}

// formatMoney formats an amount with two decimals.
func formatMoney(amount float64) string {
	cents := count(100 * amount)
	if cents == 0 && amount > 0 {
		return "<\u00a00.01"
	}
	return fmt.Sprintf("%s.%02d", formatNumber(cents/100), cents%100)
}

// listIncidents names the most likely causes among some incidents, and counts the rest.
func listIncidents(incidents []Incident) string {
	incidents = slices.Clone(incidents)
	slices.SortStableFunc(incidents, func(a, b Incident) int {
		return cmp.Or(a.Rank()-b.Rank(), cmp.Compare(b.length(), a.length()), strings.Compare(a.Text, b.Text))
	})

	var texts []string
	seen := make(map[string]bool)
	for _, i := range incidents {
		switch {
		case seen[i.Text]:
		case i.length() < time.Second:
			texts = append(texts, i.Text)
		default:
			texts = append(texts, i.Text+" ("+formatDuration(i)+")")
		}
		seen[i.Text] = true
	}

	list := excerptOf(texts, 2)
	if list.Hidden > 0 {
		return fmt.Sprintf("%s and %d more", strings.Join(list.Shown, ", "), list.Hidden)
	}
	return strings.Join(list.Shown, ", ")
}
