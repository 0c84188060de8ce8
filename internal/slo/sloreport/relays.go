package sloreport

import (
	"cmp"
	"slices"

	"github.com/parley-chat/parley/internal/slo"
)

// highRelayShare is the share of relayed messages from which a report suggests moving users.
const highRelayShare = .1

// Relays contains the acknowledged messages of the clients that were connected to a region, and the subset that it
// has relayed to their senders' home regions. Edits, deletions, reactions and requests to the HTTP API count too. The
// added delay is the link's recent round trip, including any detour. A region has no data if its clients sent nothing,
// if it did not respond, or if all its nodes run an earlier release, which doesn't count messages.
type Relays struct {
	Relayed
	Messages uint64    `json:"messages"`        // relayed or not; 0 if the region has recorded none
	Share    *float64  `json:"share,omitempty"` // that was relayed; missing without messages
	Homes    []Relayed `json:"homes"`           // the one with the most messages is first
}

// Relayed contains the messages that were relayed by a region or, in Relays.Homes, to a region.
type Relayed struct {
	Region  string   `json:"region"`
	Count   uint64   `json:"relayed"`
	AddedMS *float64 `json:"added_ms,omitempty"` // their mean round trip between the regions; missing if unknown
}

func relayedOf(region string, t *total) Relayed {
	r := Relayed{Region: region, Count: t.events()}
	if !t.times.IsEmpty() {
		r.AddedMS = new(t.mean())
	}
	return r
}

// relays returns the relay statistics for each region. A single region has none.
func (b *Builder) relays(regions []string) []Relays {
	all := []Relays{}
	if len(regions) < 2 {
		return all
	}

	for _, region := range regions {
		sum, homes := newTotal(), []Relayed{}
		for _, home := range regions {
			if t := b.totals[key{slo.RelayedSend, Pair{home, region}}]; t != nil {
				sum.merge(t, 1)
				homes = append(homes, relayedOf(home, t))
			}
		}
		slices.SortStableFunc(homes, func(x, y Relayed) int { return cmp.Compare(y.Count, x.Count) })

		r := Relays{Relayed: relayedOf(region, sum), Messages: sum.events(), Homes: homes}
		if local := b.totals[key{slo.LocalSend, Pair{region, region}}]; local != nil {
			r.Messages += local.events()
		}
		if r.Messages > 0 {
			r.Share = new(float64(r.Count) / float64(r.Messages))
		}
		all = append(all, r)
	}

	return all
}

// IsHigh reports whether the region has relayed enough messages to point it out.
func (r Relays) IsHigh() bool { return r.Share != nil && *r.Share >= highRelayShare }

// WorstRelays returns the relays of each region. Among many, the highest shares come first, and missing ones last.
func (p page) WorstRelays() excerpt[Relays] {
	return worstRegions(p, p.Relays, func(r Relays) float64 { return *cmp.Or(r.Share, new(-1.0)) })
}

// HighRelays names the regions with a high share of relayed messages in a sentence, or returns "" if there are none.
func (p page) HighRelays() string {
	var regions []Pair
	for _, r := range p.Relays {
		if r.IsHigh() {
			regions = append(regions, Pair{r.Region, r.Region})
		}
	}
	if len(regions) == 0 {
		return ""
	}
	return "At least " + formatPercent(highRelayShare) + " of messages were relayed " + listPairs(regions) + "."
}
