package sloreport

import (
	"maps"
	"slices"
	"time"

	"github.com/parley-chat/parley/internal/slo"
)

// A region's record of its outages is removed with it. For the time before the removal, the other regions are the
// witnesses: the region was down while all of those that were up had lost their link to it, unless it answered probes.

// formerLife returns the time in which a region existed before its latest removal, as far as the report can tell.
func (b *Builder) formerLife(region string) spans {
	absences := b.absences(region)
	if len(absences) == 0 {
		return nil
	}
	return union(span{b.firstSeen(region), absences[len(absences)-1].start}).subtract(absences)
}

// firstSeen returns from when a removed region is assumed to have existed: from its first probe, or else for as long as
// its oldest witness.
func (b *Builder) firstSeen(region string) time.Time {
	oldest := forever
	for _, witness := range b.witnesses(region) {
		oldest = earlier(oldest, b.recordedSince[witness])
	}

	n := slices.IndexFunc(b.probeMinutes(region), func(m probeMinute) bool { return m.probes > 0 })
	if n < 0 || !b.startOf(n).Before(b.removals[region][0].Start) {
		return oldest
	}
	if oldest.Equal(forever) {
		return b.startOf(n)
	}

	seen := b.startOf(n)
	for _, i := range b.incidents { // a link only fails after it has worked
		if i.Kind == slo.KindLinkDown && i.Peer == region {
			seen = earlier(seen, i.Start)
		}
	}
	return later(oldest, seen)
}

// addFormerOutages adds the outages that regions had before their removal.
func (b *Builder) addFormerOutages(records []slo.Incident) []slo.Incident {
	var outages []slo.Incident
	for _, region := range slices.Sorted(maps.Keys(b.removals)) {
		lives := b.formerLife(region)
		if len(lives) == 0 {
			continue
		}

		silences := b.silences(region, records).subtract(b.provenUp(region))
		for _, life := range lives {
			for _, s := range b.extendToLostRemoval(region, silences.within(life), life) {
				if s.end.Sub(s.start) >= minUnreachable {
					outages = append(outages, witnessedOutage(region, s))
				}
			}
		}
	}
	return append(records, outages...)
}

// silences returns the times in which no witness heard from a region. A silence continues through a time without
// witnesses if they find the region silent before and after.
func (b *Builder) silences(region string, records []slo.Incident) (silences spans) {
	lostByAny := spansWhere(records, func(i slo.Incident) bool {
		return i.Kind == slo.KindLinkDown && i.Peer == region
	})

	var heard, missed []span
	for _, witness := range b.witnesses(region) {
		lost := lostBy(witness, region, records)
		down := spansWhere(records, func(i slo.Incident) bool {
			return i.Region == witness && (i.Kind == slo.KindOutage || i.Kind == slo.KindRecovery)
		})

		since := b.recordedSince[witness]
		if n := slices.IndexFunc(lostByAny, func(s span) bool { return s.contains(since) }); n >= 0 {
			since = lostByAny[n].end // a link that has never worked has no incident
		}

		heard = append(heard, union(span{since, forever}).subtract(down.widen(recoverySlack)).subtract(lost)...)
		missed = append(missed, lost.subtract(down)...)
	}

	allMissed := union(missed...)
	for _, unheard := range union(span{end: forever}).subtract(union(heard...)) {
		if parts := allMissed.within(unheard); len(parts) > 0 {
			silences = append(silences, span{parts[0].start, parts[len(parts)-1].end})
		}
	}
	return silences
}

// lostBy returns the times in which a witness had lost its link to a region. They include the gaps that the trouble of
// a witness's node leaves in its records.
func lostBy(witness, region string, records []slo.Incident) spans {
	lost := spansWhere(records, func(i slo.Incident) bool {
		return i.Kind == slo.KindLinkDown && i.Region == witness && i.Peer == region
	})
	troubles := spansWhere(records, func(i slo.Incident) bool { return i.Region == witness && i.Node != "" })

	for _, gap := range lost.closeGaps(staleAfter).subtract(lost) {
		if len(troubles.within(gap)) > 0 {
			lost = union(append(lost, gap)...)
		}
	}
	return lost.closeGaps(noticeSlack)
}

// spansWhere returns the time that the matching records cover.
func spansWhere(records []slo.Incident, matches func(slo.Incident) bool) spans {
	var all []span
	for _, i := range records {
		if matches(i) {
			all = append(all, span{i.Start, i.End})
		}
	}
	return union(all...)
}

// provenUp returns the times in which a region answered all probes of another region. It was then only cut off from the
// other regions' logs, and served its clients.
func (b *Builder) provenUp(region string) spans {
	answered := b.answeredProbes(region)

	var minutes []span
	var every time.Duration // the longest interval of the probes
	for n, m := range b.probeMinutes(region) {
		// A minute has fewer probes if probing began, ended or paused in it.
		usual := max(answered[max(n-1, 0)], answered[min(n+1, len(answered)-1)])
		if m.probes > 1 && m.answered() == m.probes && m.probes+1 >= usual {
			minutes = append(minutes, span{b.startOf(n), b.startOf(n + 1)})
			every = max(every, time.Minute/time.Duration(max(m.probes, usual)))
		}
	}
	return union(minutes...).widen(-every) // an outage may have begun after the last probe, or ended before the first
}

// extendToLostRemoval extends the last outage in a life to its end, if the region was then removed as lost, and stopped
// answering probes with that outage. The witnesses' records end earlier if the region was unlinked first.
func (b *Builder) extendToLostRemoval(region string, outages spans, life span) spans {
	isLost := slices.ContainsFunc(b.removals[region], func(i slo.Incident) bool {
		return i.Start.Equal(life.end) && i.IsLostRemoval()
	})
	if !isLost || len(outages) == 0 {
		return outages
	}

	var lastAnswered time.Time // the start of a minute
	for n, count := range b.answeredProbes(region) {
		if count > 0 && b.startOf(n).Before(life.end) {
			lastAnswered = b.startOf(n)
		}
	}
	last := outages[len(outages)-1]
	if lastAnswered.IsZero() || lastAnswered.After(last.start) {
		return outages
	}
	return union(append(outages, span{last.start, life.end})...)
}
