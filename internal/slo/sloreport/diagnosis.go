package sloreport

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/parley-chat/parley/internal/slo"
)

// Each node records what it sees, and one fault looks different from each side: a node that is cut off sees all
// others fail. This file reduces the records to one incident for each fault.

const (
	// noticeSlack is how far apart nodes can notice the start of a fault, and recoverySlack its end.
	noticeSlack, recoverySlack = 5 * time.Second, 10 * time.Second
	// staleAfter is when an incident that is no longer written has ended, because its observer has crashed.
	staleAfter = 15 * time.Second
)

// forever is the end of an incident that still lasts.
var forever = time.Date(9999, 1, 1, 0, 0, 0, 0, time.UTC)

// diagnose returns one record for each fault, and one for each period in which a standby served a region's users.
func (b *Builder) diagnose() (faults, takeovers []slo.Incident) {
	records := make([]slo.Incident, len(b.incidents))
	for n, i := range b.incidents {
		if b.isOngoing(i) {
			i.End = forever
		}
		records[n] = upgradeReleased(i)
	}
	records = join(locatePacketLoss(records, later(b.cfg.Now, b.cfg.To)), true)
	records = b.addUnreachable(b.addFormerOutages(b.confirmOutages(records)))
	for _, i := range b.cutAbsences(records) {
		if i.Kind == slo.KindStandby {
			takeovers = append(takeovers, i)
		} else {
			faults = append(faults, i)
		}
	}

	nameLostMajorities(faults)
	return join(pairCutOffNodes(removeSymptoms(faults)), false), takeovers
}

// isOngoing reports whether a stored incident still lasts.
func (b *Builder) isOngoing(i slo.Incident) bool {
	return i.End.IsZero() || (i.IsOngoing && b.cfg.Now.Sub(i.End) < staleAfter)
}

// toIncidents converts the records that reach into the report's period, and puts the latest first.
func (b *Builder) toIncidents(records []slo.Incident) []Incident {
	incidents := []Incident{}
	for _, i := range records {
		// In a report that ends now, a later start only means that a clock is ahead.
		isLater := b.cfg.Now.After(b.cfg.To) && !i.Start.Before(b.cfg.To)
		if isLater || i.End.Before(b.cfg.From.Truncate(time.Minute)) {
			continue
		}

		x := Incident{Start: i.Start, Region: i.Region, Kind: i.Kind, Text: i.Text, Node: i.Node, Peer: i.Peer}
		if i.Kind == slo.KindNodeCutOff && i.Observer != i.Node {
			x.OtherNode = i.Observer
		}
		if !i.End.Equal(forever) {
			x.End = &i.End
		}
		incidents = append(incidents, x)
	}

	slices.SortStableFunc(incidents, func(a, b Incident) int { return b.Start.Compare(a.Start) })
	return incidents
}

// upgradeReleased gives the record of a released binary the fields and the text that this one would write.
func upgradeReleased(i slo.Incident) slo.Incident {
	if i.Observer != "" {
		return i
	}
	switch i.Kind {
	case slo.KindLinkDown:
		if peer, ok := strings.CutSuffix(i.Text, " is unreachable"); ok {
			i.Peer = peer
			i.Text = i.Describe()
		}
	case slo.KindDrain:
		if node, ok := strings.CutSuffix(i.Text, " is shutting down"); ok {
			i.Node = node
			i.Text = i.Describe()
		}
	case slo.KindDatabase:
		i.Text = i.Describe()
	case slo.KindDetour:
		if words := strings.Fields(i.Text); len(words) == 4 { // to PEER via REGION
			i.Peer, i.Text = words[1], slo.Detour(i.Region, words[1], words[3]).Text
		}
	case slo.KindNoLeader:
		if shard, err := strconv.Atoi(strings.TrimPrefix(i.Text, "shard ")); err == nil {
			i.Text = slo.NoLeader(i.Region, shard).Text
		}
	}
	return i
}

// join merges the records of the same condition that overlap or nearly do. If byObserver is set, it keeps apart the
// records that may only be one node's view, because each may have a different explanation.
func join(records []slo.Incident, byObserver bool) (joined []slo.Incident) {
	isView := func(i slo.Incident) bool {
		return byObserver && (i.Kind == slo.KindNodeDown || i.Kind == slo.KindNoLeader || i.Kind == slo.KindLinkLossy)
	}

	compare := func(a, b slo.Incident) int {
		order := cmp.Or(strings.Compare(a.Region, b.Region), strings.Compare(a.Kind, b.Kind),
			strings.Compare(a.Text, b.Text))
		if order == 0 && isView(a) {
			return strings.Compare(a.Observer, b.Observer)
		}
		return order
	}

	slices.SortFunc(records, func(a, b slo.Incident) int { return cmp.Or(compare(a, b), a.Start.Compare(b.Start)) })
	for _, i := range records {
		slack := noticeSlack
		if isView(i) || i.Kind == slo.KindOutage { // the time between two outages is uptime
			slack = 0
		}
		if n := len(joined) - 1; n >= 0 && compare(joined[n], i) == 0 && i.Start.Sub(joined[n].End) <= slack {
			joined[n].End = later(joined[n].End, i.End)
		} else {
			joined = append(joined, i)
		}
	}

	return joined
}

// nameLostMajorities rewords the outages during which a node was running and missed others.
func nameLostMajorities(records []slo.Incident) {
	for n, outage := range records {
		if outage.Kind != slo.KindOutage || outage.End.Equal(forever) {
			continue
		}
		middle := outage.Start.Add(outage.End.Sub(outage.Start) / 2)
		if slices.ContainsFunc(records, func(i slo.Incident) bool {
			return i.Kind == slo.KindNodeDown && i.Region == outage.Region &&
				i.Start.Before(middle) && i.End.After(middle)
		}) {
			records[n].Text = "region " + outage.Region + " without a majority"
		}
	}
}

// removeSymptoms returns the records that no other one explains.
func removeSymptoms(records []slo.Incident) []slo.Incident {
	records = slices.SortedStableFunc(slices.Values(records), compareStarts)

	var faults []slo.Incident
	for _, i := range records {
		switch i.Kind {
		case slo.KindOutage, slo.KindNodeDown, slo.KindNodeHung, slo.KindNodeCutOff, slo.KindDisk, slo.KindPacketLoss,
			slo.KindLinkLossy:
			faults = append(faults, i)
		}
	}

	// A node that missed all others during an outage was not cut off: they were down.
	all := newSweep(faults, spanOf)
	faults = slices.DeleteFunc(faults, func(i slo.Incident) bool {
		return i.Kind == slo.KindNodeCutOff && isExplained(i, all)
	})

	confirmed := newSweep(faults, spanOf)
	return slices.DeleteFunc(records, func(i slo.Incident) bool { return isExplained(i, confirmed) })
}

func compareStarts(a, b slo.Incident) int { return a.Start.Compare(b.Start) }

func spanOf(i slo.Incident) (start, end time.Time) { return i.Start, i.End }

// isExplained reports whether a record only shows one of the faults from another side.
func isExplained(i slo.Incident, faults *sweep[slo.Incident]) bool {
	if i.Kind == slo.KindElection || i.Kind == slo.KindOutage {
		return false
	}
	return slices.ContainsFunc(faults.during(i.Start, i.Start.Add(noticeSlack)), func(fault slo.Incident) bool {
		isDuring := i.Start.Before(fault.End) && i.End.Sub(fault.End) <= recoverySlack
		return isDuring && explains(fault, i)
	})
}

// explains reports whether a fault accounts for a record that lies within its time.
func explains(fault, i slo.Incident) bool {
	isHere := fault.Region == i.Region
	switch i.Kind {
	case slo.KindNodeCutOff:
		return isHere && fault.Kind == slo.KindOutage
	case slo.KindNodeDown:
		isAlive := fault.Kind == slo.KindNodeHung || fault.Kind == slo.KindNodeCutOff
		return isHere && isAlive && (fault.Node == i.Node || fault.Node == i.Observer)
	case slo.KindNoLeader: // a node that fails loses sight of a leader that the others have
		return isHere && fault.Kind != slo.KindNodeDown && fault.Node != "" && fault.Node == i.Observer
	case slo.KindPacketLoss:
		return isHere && (fault.Kind == slo.KindOutage || fault.Kind == slo.KindNodeCutOff)
	case slo.KindLinkDown, slo.KindLinkSlow, slo.KindLinkFlapping:
		if fault.Kind == slo.KindLinkLossy { // a round trip includes both directions
			isSameLink := (isHere && fault.Peer == i.Peer) || (fault.Region == i.Peer && fault.Peer == i.Region)
			return isSameLink && i.Kind != slo.KindLinkDown
		}
		if !isHere && fault.Region != i.Peer {
			return false
		}
		keepsLink := fault.Kind == slo.KindPacketLoss && i.Kind != slo.KindLinkDown
		if fault.Node != "" && !keepsLink { // the link only had to move to another node
			return i.End.Sub(fault.Start) <= recoverySlack+noticeSlack && i.Start.Sub(fault.Start) <= noticeSlack
		}
		return true
	}
	return false
}

// pairCutOffNodes replaces the records of two nodes that missed each other at the same time: neither was down.
func pairCutOffNodes(records []slo.Incident) []slo.Incident {
	down := slices.DeleteFunc(slices.Clone(records), func(i slo.Incident) bool { return i.Kind != slo.KindNodeDown })
	for n, i := range records {
		if i.Kind == slo.KindNodeDown && slices.ContainsFunc(down, func(back slo.Incident) bool {
			return back.Region == i.Region && back.Node == i.Observer && back.Observer == i.Node &&
				back.Start.Sub(i.Start).Abs() <= noticeSlack && back.Start.Before(i.End) && i.Start.Before(back.End)
		}) {
			i.Kind, i.Node, i.Observer = slo.KindNodeCutOff, min(i.Node, i.Observer), max(i.Node, i.Observer)
			i.Text = fmt.Sprintf("node %s cut off from node %s", i.Node, i.Observer)
			records[n] = i
		}
	}
	return records
}

func earlier(a, b time.Time) time.Time {
	if a.Before(b) {
		return a
	}
	return b
}

func later(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}
