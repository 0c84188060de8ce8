package config

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strconv"

	"github.com/parley-chat/parley/region/event"
)

// Prices are the prices of the traffic between regions. The zero value has none.
type Prices struct {
	Currency string  // a code such as USD
	List     []Price // the most specific first
}

// Price is the price of a GB (10^9 bytes) that one region sends to another.
type Price struct {
	From, To string // "" for any region
	PerGB    float64
}

// PerGB returns the price of a GB that one region sends to another, and whether there is one.
func (p Prices) PerGB(from, to string) (float64, bool) {
	for _, price := range p.List {
		if cmp.Or(price.From, from) == from && cmp.Or(price.To, to) == to {
			return price.PerGB, true
		}
	}
	return 0, false
}

// sloPrices is part of a DataSource's connectionDetails, whose keys OpenSLO leaves to the data source. The prices are
// text, so that 0 differs from no price.
type sloPrices struct {
	Currency string                       `yaml:"currency"`
	Default  string                       `yaml:"default"`
	From     map[string]string            `yaml:"from"`
	Pairs    map[string]map[string]string `yaml:"pairs"`
}

const pricesKey = "spec.connectionDetails.price_per_gb"

var currencyCode = regexp.MustCompile(`^[A-Z]{3}$`)

// maxPrice is far above any price per GB in any currency.
const maxPrice = 1e6

// readPrices reads the prices of a DataSource.
func (r *objectivesReader) readPrices(d sloPrices) {
	if _, ok := r.keyPositions[pricesKey]; !ok {
		return
	}

	prices := &r.result.Prices
	prices.Currency = cmp.Or(d.Currency, "USD")
	if !currencyCode.MatchString(prices.Currency) {
		r.fail(pricesKey+".currency", "%q: want a code of three capital letters, such as USD", d.Currency)
	}

	add := func(key, from, to, text string) {
		perGB, err := strconv.ParseFloat(text, 64)
		if err != nil || !(perGB >= 0 && perGB <= maxPrice) { // NaN is neither
			r.fail(key, "%q: want a number from 0 to 1000000 without a currency symbol, such as 0.02", text)
		}
		prices.List = append(prices.List, Price{From: from, To: to, PerGB: perGB})
	}

	for _, from := range sortedRegions(r, pricesKey+".pairs", d.Pairs) {
		key := pricesKey + ".pairs." + from
		for _, to := range sortedRegions(r, key, d.Pairs[from]) {
			if from == to {
				r.fail(key+"."+to, "want two different regions")
			}
			add(key+"."+to, from, to, d.Pairs[from][to])
		}
	}

	for _, from := range sortedRegions(r, pricesKey+".from", d.From) {
		add(pricesKey+".from."+from, from, "", d.From[from])
	}
	if d.Default != "" {
		add(pricesKey+".default", "", "", d.Default)
	}

	if len(prices.List) == 0 {
		r.fail(pricesKey, "no price: want default, from or pairs, such as { default: 0.02 }")
	}
}

// sortedRegions returns the keys of a map, and records an error for each that is not the name of a region.
func sortedRegions[V any](r *objectivesReader, key string, byRegion map[string]V) []string {
	names := slices.Sorted(maps.Keys(byRegion))
	for _, name := range names {
		if err := event.CheckRegion(name); err != nil {
			r.fail(key+"."+name, "%v", err)
		}
	}
	return names
}
