package slo

import (
	"github.com/DataDog/sketches-go/ddsketch"
	"github.com/DataDog/sketches-go/ddsketch/store"

	"github.com/parley-chat/parley/region/commitlog/logpb"
)

// buckets is the index mapping of all sketches. It is not encoded with each sketch.
var buckets = NewTimes().IndexMapping

// Pack encodes aggregates, which must be sorted by time.
func Pack(aggregates []Aggregate) []*logpb.Minute {
	var minutes []*logpb.Minute
	for _, c := range aggregates {
		at := c.Minute.Unix() / 60
		if len(minutes) == 0 || minutes[len(minutes)-1].GetMinute() != at {
			minutes = append(minutes, &logpb.Minute{Minute: at})
		}

		x := &logpb.Aggregate{
			What: c.What,
			From: c.From,
			To:   c.To,
			Bad:  c.Bad,
			Skew: uint64(max(0, c.Skew.Microseconds())),
		}
		x.Bursts = packBursts(c.Bursts)
		c.Times.Encode(&x.Times, true)

		m := minutes[len(minutes)-1]
		m.Cells = append(m.Cells, x)
	}

	return minutes
}

// newSketch returns an empty sketch that needs little memory.
func newSketch() *ddsketch.DDSketch {
	return ddsketch.NewDDSketchFromStoreProvider(buckets, store.BufferedPaginatedStoreConstructor)
}
