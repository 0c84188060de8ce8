package store

import (
	"context"
	"errors"
	"strconv"
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

var (
	backfillsPending = prometheus.NewDesc("parley_store_pending_backfills",
		"Approximate number of conversations whose older history is still to be copied from other regions.",
		[]string{"shard"}, nil)
	lagRows = prometheus.NewDesc("parley_store_lag_rows",
		"Commit log rows not yet written to the database, per shard. The shard's leader writes them.",
		[]string{"shard"}, nil)
	lagBytes = prometheus.NewDesc("parley_store_lag_bytes", "Approximate size of the rows not yet written to the "+
		"database. New messages are rejected at store.unflushed_bytes.", []string{"shard"}, nil)
	limitBytes = prometheus.NewDesc("parley_store_limit_bytes",
		"Limit for parley_store_lag_bytes (store.unflushed_bytes).", []string{"shard"}, nil)
	lagSeconds = prometheus.NewDesc("parley_store_lag_seconds", "Age of the oldest row not yet in the database.",
		[]string{"shard"}, nil)
	missingEvents = prometheus.NewDesc("parley_store_missing_events",
		"Events whose content neither the database nor another region has.", []string{"shard"}, nil)
	mismatched = prometheus.NewDesc("parley_store_mismatch",
		"1 if this node's database doesn't belong to the commit log, else 0.", []string{"found", "wanted"}, nil)
)

// Describe implements prometheus.Collector.
func (s *Store) Describe(to chan<- *prometheus.Desc) {
	to <- backfillsPending
	to <- lagRows
	to <- lagBytes
	to <- limitBytes
	to <- lagSeconds
	to <- missingEvents
	to <- mismatched
}

// collectTimeout bounds the time for the backlog of all shards.
const collectTimeout = time.Second

// Collect implements prometheus.Collector. It reports the partition, and the shards that this node writes.
func (s *Store) Collect(to chan<- prometheus.Metric) {
	ctx, cancel := context.WithTimeout(context.Background(), collectTimeout)
	defer cancel()

	writers := s.writers.Load()
	if writers == nil {
		return
	}

	if m, isMismatch := errors.AsType[*mismatchError](s.Mismatch()); isMismatch {
		to <- prometheus.MustNewConstMetric(mismatched, prometheus.GaugeValue, 1, m.found.String(), m.log.String())
	} else {
		to <- prometheus.MustNewConstMetric(mismatched, prometheus.GaugeValue, 0, "", "")
	}

	for i, w := range *writers {
		b, known := s.Backlog(ctx, i)
		if !known {
			continue
		}

		shard := strconv.Itoa(i)
		to <- prometheus.MustNewConstMetric(lagRows, prometheus.GaugeValue, float64(b.Rows), shard)
		to <- prometheus.MustNewConstMetric(lagBytes, prometheus.GaugeValue, float64(b.Bytes), shard)
		if s.cfg.MaxBacklogBytes > 0 {
			to <- prometheus.MustNewConstMetric(limitBytes, prometheus.GaugeValue, float64(s.cfg.MaxBacklogBytes),
				shard)
		}
		to <- prometheus.MustNewConstMetric(lagSeconds, prometheus.GaugeValue, b.Age.Seconds(), shard)
		to <- prometheus.MustNewConstMetric(missingEvents, prometheus.GaugeValue, float64(b.Missing), shard)
		if x := w.region.History.Backfills(ctx, i); x.IsKnown {
			to <- prometheus.MustNewConstMetric(backfillsPending, prometheus.GaugeValue, float64(x.Pending()), shard)
		}
	}
}
