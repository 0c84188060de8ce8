package sloreport

import (
	"fmt"

	"github.com/parley-chat/parley/internal/slo"
)

// CatchUps contains the messages that reached a region's clients a second or more late, because the clients had lost
// their connection. A message counts once for each client.
type CatchUps struct {
	Region    string  `json:"region"`
	Text      string  `json:"text"`
	Messages  uint64  `json:"messages"`
	P50MS     float64 `json:"p50_ms"`
	LongestMS float64 `json:"longest_ms"`
}

// catchUps returns the catch-up statistics for each region that has any.
func (b *Builder) catchUps(regions []string) []CatchUps {
	all := []CatchUps{}
	for _, name := range regions {
		t := b.totals[key{slo.CatchUp, Pair{name, name}}]
		if t == nil || t.quantile(1) == nil {
			continue
		}
		c := CatchUps{Region: name, Messages: t.events(), P50MS: *t.quantile(.5), LongestMS: *t.quantile(1)}
		c.Text = fmt.Sprintf("In %s, clients that had lost their connection received %s up to %s late.",
			name, countOf(c.Messages, "message"), formatWait(c.LongestMS))
		all = append(all, c)
	}
	return all
}
