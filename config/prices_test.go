package config

import (
	"bytes"
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"
)

func parsePrices(prices string) (*Objectives, error) {
	return ParseObjectives("slo.yaml",
		bytes.Replace(SLO(), []byte("    one_way:\n"), []byte("    price_per_gb: "+prices+"\n    one_way:\n"), 1))
}

func TestTheMostSpecificPriceApplies(t *testing.T) {
	o, err := parsePrices("{ default: 0.02, from: { ap-south: 0.086 }, pairs: { ap-south: { eu-west: 0 } } }")
	require.NoError(t, err)
	require.Equal(t, "USD", o.Prices.Currency)
	for pair, want := range map[[2]string]float64{
		{"ap-south", "eu-west"}: 0, {"ap-south", "us-east"}: .086, {"eu-west", "ap-south"}: .02,
	} {
		got, ok := o.Prices.PerGB(pair[0], pair[1])
		require.True(t, ok, pair)
		require.Equal(t, want, got, pair)
	}

	o, err = parsePrices("{ currency: EUR, from: { ap-south: 1 } }")
	require.NoError(t, err)
	_, ok := o.Prices.PerGB("eu-west", "ap-south")
	require.False(t, ok)
}

func TestTheExampleOfPricesIsValid(t *testing.T) {
	uncommented := regexp.MustCompile(`(?m)^    # (price_per_gb:|  \w+:)`).ReplaceAll(SLO(), []byte("    $1"))
	o, err := ParseObjectives("slo.yaml", uncommented)
	require.NoError(t, err)
	require.Len(t, o.Prices.List, 3)
}

func TestInvalidPricesNameTheirKey(t *testing.T) {
	for prices, want := range map[string]string{
		"0.02":                                   "price_per_gb: want a map with the keys currency, default",
		"{ currency: EUR }":                      "price_per_gb: no price: want default, from or pairs",
		"{ default: $0.02 }":                     `price_per_gb.default: "$0.02": want a number from 0`,
		"{ default: -1 }":                        `price_per_gb.default: "-1": want`,
		"{ default: NaN }":                       `price_per_gb.default: "NaN": want`,
		"{ default: 1, currency: euro }":         `price_per_gb.currency: "euro": want`,
		"{ from: { US: 1 } }":                    "price_per_gb.from.US: ",
		"{ pairs: { us-east: { us-east: 1 } } }": "price_per_gb.pairs.us-east.us-east: want two different regions",
	} {
		_, err := parsePrices(prices)
		require.ErrorContains(t, err, want, prices)
	}
}
