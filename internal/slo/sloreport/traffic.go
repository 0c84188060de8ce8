package sloreport

import (
	"maps"
	"math"
	"slices"
	"strconv"
	"time"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/region/commitlog/logpb"
)

const (
	// month is the period of the monthly estimates.
	month      = 30 * 24 * time.Hour
	bytesPerGB = 1e9
)

// Traffic contains the bytes that one region has sent to another.
type Traffic struct {
	Pair
	Bytes        uint64  `json:"bytes"`
	Hours        float64 `json:"hours"`         // from the first count in the period to the last
	MonthlyBytes uint64  `json:"monthly_bytes"` // in 30 days at that rate
	// Partial is true if the counts of one of the two regions are missing, so that Bytes is too low.
	Partial     bool     `json:"partial"`
	PricePerGB  *float64 `json:"price_per_gb,omitempty"` // missing without a price, as is MonthlyCost
	MonthlyCost *float64 `json:"monthly_cost,omitempty"`
}

// Cost is the estimated cost of all traffic between regions.
type Cost struct {
	Monthly  float64 `json:"monthly"`
	Currency string  `json:"currency"`
	Partial  bool    `json:"partial"` // some traffic is partial or has no price
}

// trafficSums adds up the counts of all nodes. The zero value is empty.
type trafficSums map[Pair]*trafficSum

// trafficSum is the traffic in one direction. Each of the two regions counts the connections that it has dialed.
type trafficSum struct {
	bytes                uint64
	start, end           int64 // Unix seconds
	bySender, byReceiver bool  // which of them have counted
}

// add adds counts from the record of a region.
func (t *trafficSums) add(region string, counts []*logpb.Traffic) {
	if *t == nil {
		*t = make(trafficSums)
	}
	for _, c := range counts {
		pair := Pair{c.GetFrom(), c.GetTo()}
		sum := (*t)[pair]
		if sum == nil {
			sum = &trafficSum{start: c.GetStart()}
			(*t)[pair] = sum
		}
		sum.bytes += c.GetBytes()
		sum.start, sum.end = min(sum.start, c.GetStart()), max(sum.end, c.GetEnd())
		sum.bySender, sum.byReceiver = sum.bySender || region == pair.From, sum.byReceiver || region == pair.To
	}
}

// report returns the traffic in each direction, ordered by name, and its cost. The cost is nil if no traffic has a
// price.
func (t trafficSums) report(prices config.Prices) ([]Traffic, *Cost) {
	all, cost, hasPrice := []Traffic{}, &Cost{Currency: prices.Currency}, false
	for _, pair := range slices.SortedFunc(maps.Keys(t), Pair.compare) {
		sum := t[pair]
		seconds := float64(max(1, sum.end-sum.start))
		traffic := Traffic{
			Pair:         pair,
			Bytes:        sum.bytes,
			Hours:        math.Round(seconds/3600*1000) / 1000,
			MonthlyBytes: count(float64(sum.bytes) * month.Seconds() / seconds),
			Partial:      !sum.bySender || !sum.byReceiver,
		}

		if perGB, ok := prices.PerGB(pair.From, pair.To); ok {
			monthly := roundCents(float64(traffic.MonthlyBytes) / bytesPerGB * perGB)
			traffic.PricePerGB, traffic.MonthlyCost = &perGB, &monthly
			cost.Monthly, hasPrice = roundCents(cost.Monthly+monthly), true
		}

		cost.Partial = cost.Partial || traffic.Partial || traffic.PricePerGB == nil
		all = append(all, traffic)
	}

	if !hasPrice {
		return all, nil
	}
	return all, cost
}

func roundCents(amount float64) float64 { return math.Round(amount*100) / 100 }

// formatBytes formats a number of bytes with three digits, in the decimal units of prices.
func formatBytes(n uint64) string {
	value, units := float64(n), []string{"B", "kB", "MB", "GB", "TB", "PB", "EB"}
	for value >= 999.5 {
		value, units = value/1000, units[1:]
	}
	return strconv.FormatFloat(value, 'g', 3, 64) + "\u00a0" + units[0]
}
