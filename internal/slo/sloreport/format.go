package sloreport

import (
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	"github.com/parley-chat/parley/internal/slo"
)

// stepNames are the names of the parts of a delivery in the report.
var stepNames = map[string]string{
	slo.Commit:   "commit",
	slo.Link:     "link",
	slo.Write:    "remote commit",
	slo.HandOver: "delivery",
}

// formatMS formats milliseconds.
func formatMS(v float64) string {
	switch {
	case v >= 10_000:
		return strconv.FormatFloat(math.Round(v/100)/10, 'f', -1, 64) + "\u00a0s"
	case v >= 10:
		return formatNumber(uint64(math.Round(v))) + "\u00a0ms"
	}
	return strconv.FormatFloat(math.Round(v*10)/10, 'f', -1, 64) + "\u00a0ms"
}

// formatPercentile formats a percentile in milliseconds. A missing one falls on messages that a released
// binary has counted without their time.
func formatPercentile(v *float64) string {
	if v == nil {
		return "over " + formatMS(milli(releasedTimeout.Seconds()))
	}
	return formatMS(*v)
}

// formatWait formats milliseconds as whole seconds.
func formatWait(ms float64) string { return fmt.Sprintf("%.0f\u00a0s", math.Round(ms/1000)) }

// countOf formats a number with its noun, such as "1 message" or "1,200 messages".
func countOf(n uint64, noun string) string {
	return formatNumber(n) + " " + plural(int(min(n, 2)), noun, noun+"s")
}

// formatPercent formats a share. It uses up to three decimals if the share is close to 0 % or 100 %.
func formatPercent(share float64) string {
	digits := 0
	for near := min(math.Abs(share), math.Abs(1-share)); near > 0 && near < .0995 && digits < 3; near *= 10 {
		digits++
	}
	text := strconv.FormatFloat(100*share, 'f', digits, 64)
	if strings.Contains(text, ".") {
		text = strings.TrimRight(strings.TrimRight(text, "0"), ".")
	}
	return text + "%"
}

// formatNumber formats a whole number with commas.
func formatNumber(n uint64) string {
	text := strconv.FormatUint(n, 10)
	for i := len(text) - 3; i > 0; i -= 3 {
		text = text[:i] + "," + text[i:]
	}
	return text
}

// formatDuration formats the duration of an incident.
func formatDuration(i Incident) string {
	if i.End == nil {
		return "ongoing"
	}
	switch d := i.End.Sub(i.Start); {
	case d < time.Minute:
		return strconv.FormatFloat(math.Round(d.Seconds()*10)/10, 'f', -1, 64) + "\u00a0s"
	case d < time.Hour:
		return fmt.Sprintf("%.0f\u00a0min", d.Minutes())
	default:
		return fmt.Sprintf("%.0f\u00a0h %02.0f\u00a0min", math.Floor(d.Hours()), math.Floor(math.Mod(d.Minutes(), 60)))
	}
}

// formatHours formats a number of hours.
func formatHours(h float64) string {
	switch {
	case h < 1:
		return fmt.Sprintf("%.0f\u00a0minutes", h*60)
	case h == 1:
		return "1\u00a0hour"
	case h < 48:
		return strconv.FormatFloat(math.Round(h*10)/10, 'f', -1, 64) + "\u00a0hours"
	}
	return strconv.FormatFloat(math.Round(h/24*10)/10, 'f', -1, 64) + "\u00a0days"
}

// listPairs lists regions or pairs. If there are more than six, it returns their number and an example.
func listPairs(pairs []Pair) string {
	if len(pairs) > 6 {
		return fmt.Sprintf("for %d %s, such as %s",
			len(pairs), pairs[0].kind(), strings.TrimPrefix(pairs[0].String(), "in "))
	}
	names := make([]string, len(pairs))
	for i, p := range pairs {
		names[i] = strings.TrimPrefix(p.String(), "in ")
	}
	return map[string]string{"regions": "in ", "pairs": "for "}[pairs[0].kind()] + strings.Join(names, ", ")
}

func plural(n int, one, more string) string {
	if n == 1 {
		return one
	}
	return more
}

// period describes the period of the report.
func (r *Report) period() string {
	const day, clock = "January 2, 2006", "15:04"
	from, to := r.From.UTC(), r.To.UTC()
	span := formatHours(to.Sub(from).Hours())
	if from.Format(day) == to.Format(day) {
		return fmt.Sprintf("%s, %s to %s UTC (%s)", to.Format(day), from.Format(clock), to.Format(clock), span)
	}
	return fmt.Sprintf("%s, %s to %s, %s UTC (%s)",
		from.Format(day), from.Format(clock), to.Format(day), to.Format(clock), span)
}

const dayAndTime = "Jan 2 15:04"

// at formats the time of an event, with the day if the report covers more than one.
func (r *Report) at(t time.Time) string {
	if r.To.Sub(r.From) <= 24*time.Hour {
		return t.UTC().Format("15:04")
	}
	return t.UTC().Format(dayAndTime)
}

// formatBurnRate formats how many times as fast as allowed a budget is used up.
func formatBurnRate(rate float64) string {
	digits := 1
	if rate >= 10 {
		digits = 0
	}
	return strings.TrimSuffix(strconv.FormatFloat(rate, 'f', digits, 64), ".0") + "×"
}
