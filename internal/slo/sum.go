package slo

import (
	"slices"
	"time"

	"github.com/parley-chat/parley/region/commitlog/logpb"
)

// Sum merges the aggregates of several nodes. It is not safe for concurrent use.
type Sum struct{ aggregates map[aggregateKey][]*Aggregate }

// NewSum returns an empty Sum.
func NewSum() *Sum { return &Sum{aggregates: make(map[aggregateKey][]*Aggregate)} }

// Add merges the encoded aggregates of one minute.
func (s *Sum) Add(m *logpb.Minute) error {
	for _, x := range m.GetCells() {
		at := aggregateKey{minute: m.GetMinute(), from: x.GetFrom(), to: x.GetTo()}
		i := slices.IndexFunc(s.aggregates[at], func(c *Aggregate) bool { return c.What == x.GetWhat() })
		if i < 0 {
			i = len(s.aggregates[at])
			s.aggregates[at] = append(s.aggregates[at], at.newAggregate(x.GetWhat(), newSketch()))
		}

		aggregate := s.aggregates[at][i]
		if err := aggregate.Times.DecodeAndMergeWith(x.GetTimes()); err != nil {
			return err
		}
		aggregate.Bad += x.GetBad()
		aggregate.Skew = max(aggregate.Skew, time.Duration(x.GetSkew())*time.Microsecond)
	}
	return nil
}

// Aggregates returns the merged aggregates, sorted by time.
func (s *Sum) Aggregates() []Aggregate { return sorted(s.aggregates) }
