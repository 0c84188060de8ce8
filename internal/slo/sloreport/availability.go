package sloreport

import (
	"maps"
	"math/bits"
	"slices"
	"time"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/slo"
)

// A region is available while it can commit and clients can reach it. Its own record decides the first: a gap between
// its heartbeats is an outage. Where that record is absent, the other regions' links stand in for it. Their probes
// decide the second. Neither matters while its standby serves its users.

// AddHeartbeat states that a region has written heartbeats since a time. Earlier time is neither uptime nor an outage.
func (b *Builder) AddHeartbeat(region string, since time.Time) {
	if b.recordedSince == nil {
		b.recordedSince = make(map[string]time.Time)
	}
	b.recordedSince[region] = since
}

// ownRecordSince returns when a region's own record begins. ok is false if the report doesn't have that record.
func (b *Builder) ownRecordSince(region string) (since time.Time, ok bool) {
	since, ok = b.recordedSince[region]
	return since, ok && !b.isMissing(region)
}

func (b *Builder) isMissing(region string) bool { return hasRegion(b.missing, region) }

func hasRegion(missing []Missing, region string) bool {
	return slices.ContainsFunc(missing, func(m Missing) bool { return m.Region == region })
}

// witnesses returns the regions that can tell whether another one was reachable. If most regions do not respond, the
// fault is more likely here, and there are none.
func (b *Builder) witnesses(of string) []string {
	all := slices.DeleteFunc(slices.Sorted(maps.Keys(b.recordedSince)), func(region string) bool {
		return region == of || b.isMissing(region)
	})
	if len(all) < len(b.missing) {
		return nil
	}
	return all
}

// confirmOutages adds the outages that a region's own record cannot show: one that lasts while the region does not
// respond, and one before a recovery. It replaces what a node without a majority assumes with what others have seen.
func (b *Builder) confirmOutages(records []slo.Incident) []slo.Incident {
	var outages []slo.Incident
	for _, m := range b.missing {
		witnesses := b.witnesses(m.Region)
		if len(witnesses) == 0 {
			continue
		}

		records = slices.DeleteFunc(records, func(i slo.Incident) bool {
			return i.Kind == slo.KindOutage && i.Region == m.Region && i.End.Equal(forever)
		})
		for _, i := range unreachable(slo.Incident{Region: m.Region, End: forever}, witnesses, records) {
			if i.End.Equal(forever) { // only the region's own record can tell an earlier outage from a partition
				outages = append(outages, witnessedOutage(i.Region, span{i.Start, i.End}))
			}
		}
	}

	for _, i := range records {
		if i.Kind == slo.KindRecovery {
			outages = append(outages, unreachable(i, b.witnesses(i.Region), records)...)
		}
	}

	return append(records, outages...)
}

// witnessedOutage returns an outage that only the other regions have recorded.
func witnessedOutage(region string, s span) slo.Incident {
	return slo.Incident{
		Start: s.start, End: s.end, Region: region, Kind: slo.KindOutage,
		Text: "region " + region + " unreachable from all other regions",
	}
}

// unreachable returns the parts of a period in which all witnesses had lost their link from its region, as outages.
// Without witnesses, that is the whole period.
func unreachable(period slo.Incident, witnesses []string, records []slo.Incident) []slo.Incident {
	period.Kind = slo.KindOutage
	period.Text = period.Describe()
	parts := []slo.Incident{period}

	for _, witness := range witnesses {
		var seen []slo.Incident
		for _, i := range records {
			if i.Kind != slo.KindLinkDown || i.Region != witness || i.Peer != period.Region {
				continue
			}
			for _, part := range parts {
				part.Start, part.End = later(part.Start, i.Start), earlier(part.End, i.End)
				if part.Start.Before(part.End) {
					seen = append(seen, part)
				}
			}
		}
		parts = seen
	}

	return parts
}

// countAvailability returns the availability of a report's regions, and counts their seconds for the objectives. It
// needs the report's incidents and standby windows.
func (b *Builder) countAvailability(r *Report) []RegionAvailability {
	maps.DeleteFunc(b.counts, func(at objectiveKey, _ *objectiveCount) bool { // counts from an earlier report
		return slices.ContainsFunc(b.cfg.Objectives.List, func(o config.Objective) bool {
			return o.Name == at.objective && o.Measure == config.Availability
		})
	})

	all := []RegionAvailability{}
	for _, region := range r.Regions {
		a := RegionAvailability{Region: region}
		outages := r.outagesOf(region)
		down := spansOf(outages).subtract(r.servedByStandby[region])
		for _, s := range b.knownTime(region, outages) {
			seconds, downSeconds := b.countSeconds(region, s, down)
			a.Seconds += seconds
			a.DownSeconds += downSeconds
		}

		if a.Seconds > 0 {
			share := 1 - float64(a.DownSeconds)/float64(a.Seconds)
			a.Share = &share
		}
		all = append(all, a)
	}

	return all
}

// outagesOf returns the incidents in which a region itself could not serve clients, the latest first.
func (r *Report) outagesOf(region string) []Incident {
	return slices.DeleteFunc(slices.Clone(r.Incidents), func(i Incident) bool {
		return !i.isDowntime() || i.Region != region
	})
}

// knownTime returns the parts of the report's period in which a region existed, and its availability is known.
func (b *Builder) knownTime(region string, outages []Incident) spans {
	known := b.formerLife(region)
	if since, ok := b.coveredSince(region, outages); ok && !b.isRemoved(region) {
		known = union(append(known, span{since, forever})...)
	}

	from := later(b.cfg.From, b.cfg.Now.Add(-slo.Retention)) // older outages have expired
	return known.subtract(b.absences(region)).within(span{from, b.cfg.To})
}

// coveredSince returns the time from which the availability of a region that exists is known.
func (b *Builder) coveredSince(region string, outages []Incident) (since time.Time, ok bool) {
	since, ok = b.recordedSince[region]
	if b.isMissing(region) && len(outages) == 0 {
		return since, false
	}
	if !ok && len(outages) > 0 { // it is assumed to be as old as the regions that miss it, or as its probes
		since, ok = outages[len(outages)-1].Start, true
		for _, witness := range b.witnesses(region) {
			since = earlier(since, b.recordedSince[witness])
		}
		if n := slices.IndexFunc(b.probeMinutes(region), func(m probeMinute) bool { return m.probes > 0 }); n >= 0 {
			since = earlier(since, b.startOf(n))
		}
	}
	return since, ok
}

// countSeconds counts a region's seconds in a period, minute by minute.
func (b *Builder) countSeconds(region string, period span, downtime spans) (seconds, downSeconds uint64) {
	first, last := period.start.Round(time.Second).Unix(), period.end.Round(time.Second).Unix()
	down := make(map[int64]uint64) // a bit for each second of a minute
	for _, d := range downtime.within(period) {
		for s, end := d.start.Round(time.Second).Unix(), d.end.Round(time.Second).Unix(); s < end; s++ {
			down[s/60] |= 1 << (s % 60)
		}
	}

	c := slo.Aggregate{What: slo.Uptime, From: region, To: region, Times: slo.NewTimes()}
	for minute := first / 60; first < last && minute*60 < last; minute++ {
		all := count(float64(min(last, minute*60+60) - max(first, minute*60)))
		c.Minute, c.Bad = time.Unix(minute*60, 0).UTC(), count(float64(bits.OnesCount64(down[minute])))
		c.Times.Clear()
		_ = c.Times.AddWithCount(0, float64(all-c.Bad)) // fails only for a negative count
		b.countObjectives(c)
		seconds, downSeconds = seconds+all, downSeconds+c.Bad
	}

	return seconds, downSeconds
}
