package sloreport

import (
	"time"

	"github.com/parley-chat/parley/cluster/latency/latencypb"
	"github.com/parley-chat/parley/internal/slo"
)

// AddPart adds a part of the measurements that a node's admin API streams.
func (b *Builder) AddPart(p *latencypb.RecordPart) error {
	b.AddRegion(p.GetRegion(), p.GetMissing())
	for _, m := range p.GetMeasured().GetMinutes() {
		aggregates, err := slo.Unpack(m)
		if err != nil {
			return err
		}
		if err := b.Add(aggregates); err != nil {
			return err
		}
		if start := time.Unix(m.GetMinute()*60, 0); b.cfg.From.Sub(start) < time.Minute && start.Before(b.cfg.To) {
			b.addExemplars(start, m.GetExemplars())
			b.traffic.add(p.GetRegion(), m.GetTraffic())
		}
	}

	if h := p.GetMeasured().GetHeartbeat(); h != nil {
		b.AddHeartbeat(p.GetRegion(), time.UnixMilli(h.GetSince()))
	}
	for _, i := range p.GetMeasured().GetIncidents() {
		b.AddIncident(slo.UnpackIncident(i))
	}

	return nil
}
