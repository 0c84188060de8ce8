package sloreport

import (
	"cmp"
	"fmt"
	"hash/crc32"
	"math"
	"strconv"
	"time"

	"github.com/parley-chat/parley/internal/slo"
	"github.com/parley-chat/parley/region/commitlog/logpb"
)

// Trace is the way of one slow message from the region of its sender to the clients of a region.
type Trace struct {
	ID    string    `json:"id"`
	Start time.Time `json:"start"` // when the leader of its shard received it
	Pair
	TotalMS float64 `json:"total_ms"`
	// Delivered is false if the measurement ended after TotalMS, before all nodes had delivered the message.
	Delivered  bool    `json:"delivered"`
	ClocksMS   float64 `json:"clocks_ms"`             // the maximum error that the difference between clocks can cause
	AcceptedBy string  `json:"accepted_by,omitempty"` // the node that received it from the sender
	Stages     []Stage `json:"stages"`                // in order; the last ones, one for each node, overlap
}

// Stage is one step of a Trace. Nodes that are unknown are missing.
type Stage struct {
	// What is a part of a delivery in package slo, or slo.Delivery if a commit and the delivery after it were not timed
	// separately.
	What       string  `json:"what"`
	Node       string  `json:"node,omitempty"`
	Source     string  `json:"source,omitempty"` // of a link: the node from which Node read the message
	Via        string  `json:"via,omitempty"`    // of a link: the region of its detour
	StartMS    float64 `json:"start_ms"`
	DurationMS float64 `json:"duration_ms"`
	Unfinished bool    `json:"unfinished,omitempty"`
}

// Name returns the name of the stage in the report.
func (s Stage) Name() string { return cmp.Or(stepNames[s.What], "commit and delivery") }

// Where describes the nodes of the stage, such as "us-east-1 to eu-west-2 via ap-south". It is "" if none is known.
func (s Stage) Where() string {
	where := s.Node
	switch {
	case s.Source != "" && s.Node != "":
		where = s.Source + " to " + s.Node
	case s.Source != "":
		where = "from " + s.Source
	}
	if s.Via != "" {
		where += " via " + s.Via
	}
	return where
}

// slowestStage returns the longest stage, or a zero one if there is none. A link counts without networkMS.
func (t Trace) slowestStage(networkMS float64) (slowest Stage) {
	longest := math.Inf(-1)
	for _, s := range t.Stages {
		ms := s.DurationMS
		if s.What == slo.Link {
			ms -= networkMS
		}
		if ms > longest {
			slowest, longest = s, ms
		}
	}
	return slowest
}

// overlaps reports whether the message was on its way during an incident, which may be nil.
func (t Trace) overlaps(i *Incident) bool {
	end := t.Start.Add(time.Duration(t.TotalMS * float64(time.Millisecond)))
	return i != nil && !end.Before(i.Start) && (i.End == nil || !t.Start.After(*i.End))
}

// traceID returns the ID of an exemplar: the second of its start, which says where to look for it, and a checksum.
func traceID(x *logpb.Exemplar) string {
	start := x.GetTrace().GetAcceptedAt()
	sum := crc32.ChecksumIEEE(fmt.Appendf(nil, "%s %s %d %d", x.GetFrom(), x.GetTo(), start, x.GetTotal()))
	return fmt.Sprintf("%08x%08x", start/1e6, sum)
}

// TraceStart returns the second in which the trace with an ID began. It returns false if id is not the ID of a trace.
func TraceStart(id string) (time.Time, bool) {
	n, err := strconv.ParseUint(id, 16, 64)
	return time.Unix(int64(n>>32), 0).UTC(), err == nil && id == fmt.Sprintf("%016x", n)
}

// traceOf converts a stored exemplar.
func traceOf(x *logpb.Exemplar) Trace {
	ms := func(micros uint64) float64 { return milli(float64(micros) / 1e6) }
	times := x.GetTrace()
	t := Trace{
		ID:         traceID(x),
		Start:      time.UnixMicro(times.GetAcceptedAt()).UTC(),
		Pair:       Pair{x.GetFrom(), x.GetTo()},
		TotalMS:    ms(x.GetTotal()),
		Delivered:  !x.GetUnfinished(),
		ClocksMS:   ms(times.GetSkew()),
		AcceptedBy: times.GetAcceptedBy(),
		Stages:     []Stage{},
	}

	at := uint64(0) // the end of the stages that follow each other
	add := func(s Stage, end uint64) {
		s.StartMS, s.DurationMS = ms(min(at, end)), ms(end-min(at, end)) // clocks that differ can put end before at
		t.Stages = append(t.Stages, s)
	}
	addNext := func(s Stage, duration uint64) {
		if duration > 0 {
			add(s, at+duration)
			at += duration
		}
	}

	receiver, last := "", slo.Delivery
	if times.GetWrite() > 0 || (t.From == t.To && times.GetCommit() > 0) { // otherwise an earlier leader has written it
		receiver, last = x.GetLeader(), slo.HandOver
	}
	addNext(Stage{What: slo.Commit, Node: times.GetLeader()}, times.GetCommit())
	addNext(Stage{What: slo.Link, Node: receiver, Source: times.GetSource(), Via: times.GetVia()}, times.GetLink())
	addNext(Stage{What: slo.Write, Node: receiver}, times.GetWrite())

	nodes := x.GetNodes()
	for i := range nodes {
		n := nodes[len(nodes)-1-i]
		add(Stage{What: last, Node: n.GetNode()}, n.GetAfter())
	}
	for _, node := range x.GetWaitingNodes() {
		add(Stage{What: last, Node: node, Unfinished: true}, x.GetTotal())
	}

	return t
}
