package sloreport

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/parley-chat/parley/internal/slo"
)

// After a removal, the other regions may still link to a region and probe it. Nothing depends on the region by then, so
// its silence is neither downtime nor an incident. That absence lasts until a new region takes the name, or the region
// turns out to have been kept.

// Removal says what a report can't know, because a region's own measurements were removed with it.
type Removal struct {
	Region  string     `json:"region"`
	At      time.Time  `json:"at"`
	Rebuilt *time.Time `json:"rebuilt,omitempty"` // when a region with that name was running again
	Text    string     `json:"text"`
}

// absences returns the times in which a region was removed.
func (b *Builder) absences(region string) spans {
	if len(b.removals[region]) == 0 {
		return nil
	}

	since, hasRecord := b.ownRecordSince(region)
	answered := b.answeredProbes(region)
	var all []span
	for _, removal := range b.removals[region] {
		if hasRecord && !since.After(removal.Start) {
			continue // it was kept
		}

		absence := span{removal.Start, forever}
		for n, count := range answered { // a removed region answers no probes
			if count > 0 && b.startOf(n).After(removal.Start) {
				absence.end = b.startOf(n)
				break
			}
		}
		if hasRecord && since.Sub(absence.end) < time.Minute { // its first heartbeat is more precise
			absence.end = since
		}
		if absence.end.Equal(forever) && b.relisted[region] {
			absence.end = b.silentSince(region)
		}
		all = append(all, absence)
	}
	return union(all...)
}

// silentSince returns since when the links from a region that doesn't respond have been down, or else the present time.
func (b *Builder) silentSince(region string) time.Time {
	since := b.cfg.Now
	for _, i := range b.incidents {
		if i.Kind == slo.KindLinkDown && i.Peer == region && b.isOngoing(i) {
			since = earlier(since, i.Start)
		}
	}
	return since
}

// isRemoved reports whether a region was removed, and has not been running since.
func (b *Builder) isRemoved(region string) bool {
	return slices.ContainsFunc(b.absences(region), func(s span) bool { return s.end.Equal(forever) })
}

// addRemovedRegions adds the regions that existed in the report's period, even if nothing links to them anymore.
func (b *Builder) addRemovedRegions() {
	for region := range b.removals {
		if len(b.formerLife(region).within(span{b.cfg.From, b.cfg.To})) > 0 {
			b.regions[region] = true
		}
	}
}

// cutAbsences removes the time in which a region was removed from the records about it and its links.
func (b *Builder) cutAbsences(records []slo.Incident) []slo.Incident {
	for _, region := range slices.Sorted(maps.Keys(b.removals)) {
		for _, absence := range b.absences(region) {
			var kept []slo.Incident
			for _, i := range records {
				if i.Region == region || i.Peer == region {
					kept = append(kept, partsOutside(i, absence)...)
				} else {
					kept = append(kept, i)
				}
			}
			records = kept
		}
	}
	return records
}

// partsOutside returns the parts of a record before and after an absence, unless they only show how long the other
// regions took to notice its start or end.
func partsOutside(i slo.Incident, absence span) (parts []slo.Incident) {
	if i.End.Before(absence.start) || i.Start.After(absence.end) {
		return []slo.Incident{i}
	}

	before, after := i, i
	before.End, after.Start = absence.start, absence.end
	if before.End.Sub(before.Start) > noticeSlack { // a link's silence is dated from its last message
		parts = append(parts, before)
	}
	if after.End.Sub(after.Start) > recoverySlack {
		parts = append(parts, after)
	}
	return parts
}

// reportMissing returns the regions that didn't respond. A removed region is among them until it is unlinked, so a
// report that mistakes an outage for a removal still doesn't pass.
func (b *Builder) reportMissing() []Missing {
	all := []Missing{}
	for _, m := range b.missing {
		if b.isRemoved(m.Region) {
			m.Why = "it was removed, but is still listed in links"
		}
		all = append(all, m)
	}
	return all
}

// reportRemovals returns the latest removal of each of the report's regions that lacks measurements because of one.
func (b *Builder) reportRemovals() []Removal {
	all := []Removal{}
	for _, region := range slices.Sorted(maps.Keys(b.removals)) {
		absences := b.absences(region)
		if len(absences) == 0 || !b.regions[region] {
			continue
		}
		latest := absences[len(absences)-1]
		if !latest.end.After(b.cfg.From) {
			continue
		}

		r := Removal{Region: region, At: latest.start}
		r.Text = fmt.Sprintf("Region %s was removed on %s UTC", region, r.At.UTC().Format(dayAndTime))
		if !latest.end.Equal(forever) {
			r.Rebuilt = new(latest.end.UTC())
			r.Text += fmt.Sprintf(" and was running again on %s UTC", r.Rebuilt.Format(dayAndTime))
		}
		r.Text += ". Its deliveries, requests and node incidents before the removal are unknown, " +
			"and its availability until then is based on the other regions' links and probes."
		all = append(all, r)
	}
	return all
}

func (r *Report) hasRemoval(region string) bool {
	return slices.ContainsFunc(r.Removed, func(x Removal) bool { return x.Region == region })
}

// excuseRemoved marks the results that have no events because of a removal: the region that counted them is gone, or
// the region that would have sent them.
func (r *Report) excuseRemoved(results []Result) {
	for n, o := range results {
		isSenderGone := slices.ContainsFunc(r.Removed, func(x Removal) bool {
			return x.Region == o.From && (x.Rebuilt == nil || x.Rebuilt.After(r.To))
		})
		results[n].Removed = o.Events == 0 && (r.hasRemoval(o.To) || isSenderGone)
	}
}
