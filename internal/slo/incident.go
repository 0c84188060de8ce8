package slo

import (
	"fmt"
	"strings"
	"time"

	"github.com/parley-chat/parley/region/commitlog/logpb"
)

// The kinds of incidents. They are stored, and appear in JSON reports, so they cannot be reworded.
//
// A node is down after 3 s without a response, hung if it is paused or CPU-starved for 3 s, and cut off if it runs but
// can't reach the others. A link is cut after 4 s of silence, slow if a round trip exceeds 1.5 times the usual plus
// 50 ms, and flapping after three stalls in quick succession. A shard has no leader once that lasts longer than
// requests wait.
const (
	KindOutage       = "outage"      // the region could not commit
	KindRecovery     = "recovery"    // spans the time that a recovered commit log has no record of
	KindUnreachable  = "unreachable" // probes of the region failed; reports derive it, so it is never stored
	KindRemoval      = "removal"     // a region was removed; the remaining regions record it
	KindRelisted     = "relisted"    // the roster lists a removed region again; it is sent with the removal, not stored
	KindStandby      = "standby"     // Region serves the users of Peer. Reports show it apart from the faults
	KindNodeDown     = "node down"
	KindNodeHung     = "node hung"
	KindNodeCutOff   = "node cut off"
	KindDisk         = "disk failure"
	KindDiskSlow     = "disk slow"
	KindClock        = "wrong clock"
	KindPacketLoss   = "packet loss"
	KindLinkDown     = "link cut"
	KindLinkSlow     = "link slow"
	KindLinkFlapping = "link flapping"
	KindLinkLossy    = "link lossy" // the sender records it, so Region and Peer are stored the other way around
	KindDetour       = "detour"
	KindDatabase     = "database away"
	KindDrain        = "drain"
	KindNoLeader     = "no leader"
	KindElection     = "election"
)

// Uptime is the kind of measurement whose events are the seconds of a region's record. Seconds of downtime are bad.
// Reports derive it from heartbeats and incidents, so it is never stored.
const Uptime = "uptime"

// Incident is a condition that can delay or fail clients.
type Incident struct {
	Start, End time.Time // End advances while the incident lasts; both are equal for a momentary incident
	Region     string
	Kind       string
	Text       string // a description that needs no context, such as "link us-east to eu-west down"
	Node       string // the node at fault, if there is one
	Peer       string // for a link: the region from which it carries messages to Region; also see KindStandby
	Observer   string // the node that recorded the incident; "" in the records of released binaries
	IsOngoing  bool   // it had not ended at End
}

// Describe returns the text for an incident of a kind that its fields describe completely, and otherwise its Text.
func (i Incident) Describe() string {
	link := "link " + i.Peer + " to " + i.Region
	switch i.Kind {
	case KindOutage:
		return "region " + i.Region + " down"
	case KindUnreachable:
		return "client URL of " + i.Region + " unreachable"
	case KindRecovery:
		return "commit log of " + i.Region + " recovered"
	case KindRemoval:
		return "region " + i.Region + " removed"
	case KindStandby:
		return "standby " + i.Region + " serving the users of " + i.Peer
	case KindNodeDown:
		return "node " + i.Node + " down"
	case KindNodeHung:
		return "node " + i.Node + " unresponsive"
	case KindNodeCutOff:
		return "node " + i.Node + " cut off from its region"
	case KindDisk:
		return "disk of node " + i.Node + " failing"
	case KindDiskSlow:
		return "disk of node " + i.Node + " slow"
	case KindClock:
		return "clock of node " + i.Node + " wrong"
	case KindPacketLoss:
		if i.Node != "" {
			return "packet loss from node " + i.Observer + " to node " + i.Node
		}
		return "packet loss in " + i.Region
	case KindLinkLossy:
		return "link " + i.Region + " to " + i.Peer + " losing packets"
	case KindLinkDown:
		return link + " down"
	case KindLinkSlow:
		return link + " slow"
	case KindLinkFlapping:
		return link + " flapping"
	case KindDatabase:
		return "database of " + i.Region + " unavailable"
	case KindDrain:
		return "node " + i.Node + " shutting down"
	}
	return i.Text
}

// Detour returns the incident of a region that reaches its peer through a third region.
func Detour(region, peer, via string) Incident {
	return Incident{Kind: KindDetour, Peer: peer, Text: fmt.Sprintf("link %s to %s rerouted via %s", peer, region, via)}
}

// NoLeader returns the incident of a shard without a leader.
func NoLeader(region string, shard int) Incident {
	return Incident{Kind: KindNoLeader, Text: fmt.Sprintf("shard %d of %s without a leader", shard, region)}
}

// Election returns the incident of a shard's new leader, which is not at fault.
func Election(node string, shard int) Incident {
	return Incident{Kind: KindElection, Text: fmt.Sprintf("node %s elected leader of shard %d", node, shard)}
}

// lostSuffix ends the text of a lost region's removal. It is stored, so it cannot be reworded.
const lostSuffix = " as lost"

// Removal returns the incident of a region's planned removal.
func Removal(region string, at time.Time) Incident {
	i := Incident{Start: at, End: at, Region: region, Kind: KindRemoval}
	i.Text = i.Describe()
	return i
}

// LostRemoval returns the incident of a lost region's removal.
func LostRemoval(region string, at time.Time) Incident {
	i := Removal(region, at)
	i.Text += lostSuffix
	return i
}

// Relisting returns the incident that says that a removal no longer applies. It has the removal's time.
func Relisting(removal Incident) Incident {
	removal.Kind = KindRelisted
	removal.Text = "region " + removal.Region + " listed again"
	return removal
}

// IsLostRemoval reports whether LostRemoval made the incident.
func (i Incident) IsLostRemoval() bool {
	return i.Kind == KindRemoval && strings.HasSuffix(i.Text, lostSuffix)
}

// PackIncident encodes an incident.
func PackIncident(i Incident) *logpb.Incident {
	x := &logpb.Incident{
		Start: i.Start.UnixMilli(), Region: i.Region, Kind: i.Kind, Text: i.Text,
		Node: i.Node, Peer: i.Peer, Observer: i.Observer, Ongoing: i.IsOngoing,
	}
	if !i.End.IsZero() {
		x.End = i.End.UnixMilli()
	}
	return x
}

// UnpackIncident is the inverse of PackIncident.
func UnpackIncident(x *logpb.Incident) Incident {
	i := Incident{
		Start: time.UnixMilli(x.GetStart()).UTC(), Region: x.GetRegion(), Kind: x.GetKind(), Text: x.GetText(),
		Node: x.GetNode(), Peer: x.GetPeer(), Observer: x.GetObserver(), IsOngoing: x.GetOngoing(),
	}
	if x.GetEnd() != 0 {
		i.End = time.UnixMilli(x.GetEnd()).UTC()
	}
	return i
}
