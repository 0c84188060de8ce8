package sloreport

import (
	"fmt"
	"time"
)

// shownStandbyWindows bounds the standby windows on a page.
const shownStandbyWindows = 3

// StandbyWindow is a period in which a standby served a region's users. The region's outages in it are not downtime,
// except while the standby was down too.
type StandbyWindow struct {
	Region  string     `json:"region"`
	Standby string     `json:"standby"`
	Start   time.Time  `json:"start"`
	End     *time.Time `json:"end,omitempty"` // missing while it lasts
	Text    string     `json:"text"`
}

// addStandbyWindows adds the windows that incidents of slo.KindStandby describe. It needs the report's other incidents.
func (r *Report) addStandbyWindows(takeovers []Incident) {
	r.StandbyWindows = []StandbyWindow{}
	r.servedByStandby = make(map[string]spans)
	for _, i := range takeovers {
		w := StandbyWindow{Region: i.Peer, Standby: i.Region, Start: i.Start, End: i.End}
		w.Text = r.describeWindow(w)
		r.StandbyWindows = append(r.StandbyWindows, w)

		served := spansOf([]Incident{i}).subtract(spansOf(r.outagesOf(w.Standby)))
		r.servedByStandby[w.Region] = union(append(served, r.servedByStandby[w.Region]...)...)
	}
}

// describeWindow returns the sentence for a window. It names the day if the window began before the report's period.
func (r *Report) describeWindow(w StandbyWindow) string {
	start := r.at(w.Start)
	if w.Start.Before(r.From) {
		start = w.Start.UTC().Format(dayAndTime)
	}

	if w.End == nil {
		return fmt.Sprintf("Standby %s has served the users of %s since %s.", w.Standby, w.Region, start)
	}
	lasted := formatSeconds(w.End.Sub(w.Start).Round(time.Second).Seconds())
	return fmt.Sprintf("Standby %s served the users of %s for %s, starting at %s.", w.Standby, w.Region, lasted, start)
}

// LatestStandbyWindows returns the windows that a page shows.
func (p page) LatestStandbyWindows() excerpt[StandbyWindow] {
	return excerptOf(p.StandbyWindows, shownStandbyWindows)
}
