package search

import (
	"encoding/binary"
	"errors"
	"slices"
	"strings"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/parley-chat/parley/region/commitlog"
)

// Status describes the indexes of a node together.
type Status struct {
	Messages    uint64
	Bytes       uint64  // on disk
	MissingRows uint64  // rows of the log that the indexes lack
	Built       float64 // the part of the earlier messages that the indexes have; 1 for all
	Err         error   // why an index is not kept up to date, or nil
}

// Status returns the status of this node's indexes. It returns false if there are none.
func (x *indexSet) Status() (s Status, ok bool) {
	followers := x.current()
	if copied := slices.DeleteFunc(slices.Clone(followers), (*indexer).isWaitingForCopy); len(copied) > 0 {
		followers = copied // a shard that is moving here doesn't make search fail in the other shards
	}

	for _, ix := range followers {
		ix.addTo(&s)
	}
	s.Built /= max(1, float64(len(followers)))
	return s, len(followers) > 0
}

// isWaitingForCopy reports whether the shard has no data yet.
func (ix *indexer) isWaitingForCopy() bool {
	failure := ix.failure.Load()
	return failure != nil && errors.Is(*failure, errEmptyLog)
}

// Progress returns the part of a shard's index that is built, from 0 to 1. It is 1 only if the index works, and lacks
// no more rows of this node's replica than one write adds. It does not block.
func (x *indexSet) Progress(number int) float64 {
	ix := x.indexerOf(commitlog.Find(x.cfg.Shards(), number))
	if ix == nil {
		select {
		case x.wake <- struct{}{}:
		default:
		}
		return 0
	}

	if !ix.mu.TryRLock() {
		return 0
	}
	defer ix.mu.RUnlock()
	if ix.index == nil {
		return 0
	}

	m := ix.index.meta.Load()
	last := ix.replica.LastRow()
	if ix.failure.Load() != nil || m.Row+maxRows < last {
		return min(m.built(), float64(m.Row)/float64(last+1), almostBuilt)
	}
	return m.built()
}

// almostBuilt is the highest progress of an index that is failing, behind, or has pending messages.
const almostBuilt = 0.99

// built returns the part of the earlier messages that the index has.
func (m *meta) built() float64 {
	if m.pending == 0 {
		return m.scanned()
	}

	indexed := float64(max(0, m.Messages))
	return min(m.scanned()*indexed/(indexed+float64(m.pending)), almostBuilt)
}

// scanned returns the part of the earlier messages that are indexed or pending.
func (m *meta) scanned() float64 {
	switch {
	case m.IsComplete:
		return 1
	case len(m.BuiltUpTo) > 1: // places begin with the ID of a conversation, which is random
		return float64(binary.BigEndian.Uint16(m.BuiltUpTo)) / (1 << 16)
	}
	return 0
}

func (ix *indexer) addTo(s *Status) {
	err := ix.checkDisk()
	if failure := ix.failure.Load(); failure != nil {
		err = *failure
	}
	if failure := ix.fetcher.failure.Load(); failure != nil && err == nil {
		err = *failure
	}
	if err != nil && (s.Err == nil || !strings.Contains(s.Err.Error(), err.Error())) { // the shards share a disk
		s.Err = errors.Join(s.Err, err)
	}

	if !ix.mu.TryRLock() {
		return // the index is being opened or closed
	}
	defer ix.mu.RUnlock()
	if ix.index == nil {
		return
	}

	m := ix.index.meta.Load()
	s.Messages += uint64(max(0, m.Messages))
	s.Bytes += ix.index.bytes()
	if last := ix.lastRow.Load(); last > m.Row {
		s.MissingRows += last - m.Row
	}
	s.Built += m.built()
}

var (
	indexMessages = prometheus.NewDesc("parley_search_messages", "Messages in this voter's search index.", nil, nil)
	indexBytes    = prometheus.NewDesc("parley_search_index_bytes", "On-disk size of this voter's search index.",
		nil, nil)
	indexLag = prometheus.NewDesc("parley_search_lag_rows", "Commit log rows that this voter has not indexed yet.",
		nil, nil)
	indexBuilt = prometheus.NewDesc("parley_search_built_ratio",
		"Fraction of existing messages that this voter has indexed. Below 1 during a rebuild.", nil, nil)
	indexUp = prometheus.NewDesc("parley_search_up", "1 if this voter's search index is usable, otherwise 0.",
		nil, nil)
)

// Describe implements prometheus.Collector.
func (*indexSet) Describe(to chan<- *prometheus.Desc) {
	for _, d := range []*prometheus.Desc{indexMessages, indexBytes, indexLag, indexBuilt, indexUp} {
		to <- d
	}
}

// Collect implements prometheus.Collector. A node without indexes reports nothing.
func (x *indexSet) Collect(to chan<- prometheus.Metric) {
	s, ok := x.Status()
	if !ok {
		return
	}

	up := 1.0
	if s.Err != nil {
		up = 0
	}
	for d, value := range map[*prometheus.Desc]float64{
		indexMessages: float64(s.Messages),
		indexBytes:    float64(s.Bytes),
		indexLag:      float64(s.MissingRows),
		indexBuilt:    s.Built,
		indexUp:       up,
	} {
		to <- prometheus.MustNewConstMetric(d, prometheus.GaugeValue, value)
	}
}
