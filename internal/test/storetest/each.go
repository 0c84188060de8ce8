package storetest

import (
	"sync"
	"testing"
)

// Each runs a test with a new database on PostgreSQL, or with -cockroach on CockroachDB. The test must take the names
// of its regions from Regions.
func Each(t *testing.T, do func(t *testing.T, url string)) {
	t.Helper()
	if *onCockroach {
		t.Run("CockroachDB", func(t *testing.T) { do(t, Cockroach(t)) })
		return
	}
	t.Run("PostgreSQL", func(t *testing.T) {
		url := Database(t)
		// So that a test can't assume the usual names.
		regionsByURL.Store(url, []string{"gcp-us-east1", "aws-eu-west-1"})
		do(t, url)
	})
}

// regionsByURL has the regions of the databases from Each and Cockroach.
var regionsByURL sync.Map

// Regions returns two regions that a test's database can have. They are us-east and eu-west, unless the database is
// from Each or Cockroach.
func Regions(url string) (near, far string) {
	if regions, ok := regionsByURL.Load(url); ok {
		return regions.([]string)[0], regions.([]string)[1]
	}
	return "us-east", "eu-west"
}
