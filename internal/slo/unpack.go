package slo

import (
	"fmt"
	"time"

	"github.com/parley-chat/parley/region/commitlog/logpb"
)

// Unpack decodes the aggregates of one minute.
func Unpack(m *logpb.Minute) ([]Aggregate, error) {
	aggregates := make([]Aggregate, len(m.GetCells()))
	for i, x := range m.GetCells() {
		aggregates[i] = Aggregate{
			Minute: time.Unix(m.GetMinute()*60, 0).UTC(),
			What:   x.GetWhat(),
			From:   x.GetFrom(),
			To:     x.GetTo(),
			Times:  newSketch(),
			Bad:    x.GetBad(),
			Skew:   time.Duration(x.GetSkew()) * time.Microsecond,
			Bursts: unpackBursts(x.GetBursts()),
		}
		if err := aggregates[i].Times.DecodeAndMergeWith(x.GetTimes()); err != nil {
			return nil, fmt.Errorf("%s from %s to %s: %w", x.GetWhat(), x.GetFrom(), x.GetTo(), err)
		}
	}

	return aggregates, nil
}
