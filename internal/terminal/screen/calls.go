package screen

import "github.com/parley-chat/parley/region/event"

// callText describes the start or the end of a call.
func (m *model) callText(e *event.Event) string {
	call, _ := e.Call() // rowsOf has checked it
	if call.Kind == event.KindCallMissed && e.From != m.user {
		return call.Summary() + " from " + m.name(e.From)
	}
	return m.name(e.From) + " " + call.Action()
}
