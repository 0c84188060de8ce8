package sloreport

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/slo"
)

var inEast = Pair{"us-east", "us-east"}

// measure adds n measurements in us-east, of which the first takes the longest time and the last one second.
func (s *scene) measure(what string, n int, longest time.Duration) {
	for i := range n {
		took := longest - (longest-time.Second)*time.Duration(i)/time.Duration(max(1, n-1))
		s.Add(sceneTime(10), "us-east", "us-east", 0, slo.Timing{What: what, Time: took})
	}
}

// hang returns a scene in which 157 of 278 messages waited up to 40 s, and were then delivered in 49 ms.
func hang(kinds ...string) *scene {
	s := newScene()
	s.deliver(eastToWest, 278, 50, 49*time.Millisecond, slo.Link)
	for _, what := range kinds {
		s.measure(what, 157, 40*time.Second)
	}
	return s
}

// formsOf returns the report as HTML, Markdown and JSON, with plain spaces.
func formsOf(t *testing.T, r *Report) (html, markdown, json string) {
	var md, js strings.Builder
	require.NoError(t, r.Markdown(&md))
	require.NoError(t, r.JSON(&js))
	plain := strings.NewReplacer("\u00a0", " ").Replace
	return plain(htmlOf(t, r)), plain(md.String()), plain(js.String())
}

func TestEveryFormLeadsWithTheTimeThatSendersWaited(t *testing.T) {
	r := hang(slo.Wait, slo.ReportedWait("")).report(t)
	require.InEpsilon(t, 49, *r.Summary.P99MS, slo.Accuracy)
	require.InEpsilon(t, 39_300, *r.Summary.P99WithWaitsMS, .03)
	require.Equal(t, hang().report(t).Objectives, r.Objectives, "waits spend no budget")

	p99 := strings.ReplaceAll(formatMS(*r.Summary.P99WithWaitsMS), "\u00a0", " ")
	lead := "; long waits raised p99 latency to " + p99
	caption := "157 messages waited 1 s or more to be acknowledged. Without waits: p99 49 ms, 0 of 278 messages late"
	html, markdown, json := formsOf(t, r)
	requireInOrder(t, html, lead, "▲</span> "+p99, caption, `id="regions"`, "▲ "+p99, "49 ms without waits, 100% left",
		`id="timeline"`, ">60 s</text>", `id="latency"`, "p99 49 ms, "+p99+" with waits")
	requireInOrder(t, markdown, lead, "**▲ "+p99+"**", caption, "▲ "+p99+" (49 ms without waits), 100% left")
	requireInOrder(t, json, `"deliveries"`, `"p99_with_waits_ms": 3`, lead, `"p99_with_waits_ms": 3`, `"waited": 157`)
}

func TestLoneUserMovesTheHeadlineOnlyWhileTheirRegionIsDown(t *testing.T) {
	for name, test := range map[string]struct {
		outage Incident
		p99MS  float64
	}{
		"down":         {incidentIn("us-east", slo.KindOutage, "", 10, 50), 39_300},
		"down earlier": {incidentIn("us-east", slo.KindOutage, "", -100, -60), 49},
		"another down": {incidentIn("eu-west", slo.KindOutage, "", 10, 50), 49},
	} {
		s := hang(slo.ReportedWait("")).report(t, test.outage).Summary
		require.InEpsilon(t, test.p99MS, *s.P99WithWaitsMS, .03, name)
		if test.p99MS == 49 {
			require.Equal(t, []string{"157 unconfirmed waits of up to 40\u00a0s in us-east"}, s.LeavesOut, name)
		} else {
			require.Empty(t, s.LeavesOut, name)
		}
	}
}

func TestPairsShareTheWaitsOfTheirSenders(t *testing.T) {
	westToEast := Pair{"eu-west", "us-east"}
	for waits, want := range map[int][]Pair{20: nil, 400: {eastToWest, inEast}} {
		s := newScene()
		s.deliver(inEast, 10_000, 0, time.Millisecond, "")
		s.deliver(eastToWest, 200, 0, 49*time.Millisecond, slo.Link)
		s.deliver(westToEast, 200, 0, 49*time.Millisecond, slo.Link)
		s.measure(slo.Wait, waits, 40*time.Second)
		var slow []Pair
		for _, d := range s.report(t).Deliveries {
			if isSetByWaits(d.P99MS, d.P99WithWaitsMS) {
				slow = append(slow, d.Pair)
			}
		}
		require.Equal(t, want, slow, "%d waits", waits)
	}
}

func TestShortWaitsDoNotImproveASlowP99(t *testing.T) {
	s := newScene()
	s.deliver(inEast, 197, 0, time.Millisecond, "")
	s.deliver(inEast, 3, 0, 30*time.Second, "")
	s.measure(slo.Wait, 200, time.Second)
	require.InEpsilon(t, 30_000, *s.report(t).Summary.P99WithWaitsMS, slo.Accuracy)
}

func TestHeadlineSaysWhatItLeavesOut(t *testing.T) {
	caughtUp := hang()
	caughtUp.deliver(inEast, 278, 50, time.Millisecond, "")
	caughtUp.measure(slo.CatchUp, 3, 12*time.Second)
	down := simulate(t, threeRegions, time.Hour,
		faultAt(3*time.Minute, 40*time.Second, slo.KindUnreachable, "us-east", "", ""))
	for want, r := range map[string]*Report{
		"3 messages received up to 12 s late after a reconnect in us-east": caughtUp.report(t),
		"messages that couldn’t be sent during downtime in us-east":        down,
		"retransmissions to clients during packet loss in us-east": hang().report(t,
			incidentIn("us-east", slo.KindPacketLoss, "", 10, 50)),
	} {
		html, markdown, json := formsOf(t, r)
		sentence := "Leaves out " + want + "."
		requireInOrder(t, html, "p99 latency", sentence, "Error budget left", `id="regions"`, sentence, `id="timeline"`)
		requireInOrder(t, markdown, "p99 latency", sentence, "### Regions", sentence)
		requireInOrder(t, json, `"leaves_out"`, want)
	}
}

func TestRareDelaysLeaveTheHeadlinePlain(t *testing.T) {
	s := newScene()
	s.deliver(inEast, 1000, 0, time.Millisecond, "")
	s.measure(slo.Wait, 2, 40*time.Second)
	s.measure(slo.ReportedWait(""), 5, 40*time.Second)
	s.measure(slo.CatchUp, 9, 40*time.Second)
	r := s.report(t, incidentIn("us-east", slo.KindPacketLoss, "", 100, 110))
	want := keyNumber{badge: badge{Text: "1\u00a0ms"}, Label: "p99 latency", Caption: "0 of 1,000 messages late"}
	require.Equal(t, want, page{Report: r}.latencyNumber())
}
