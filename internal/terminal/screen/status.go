package screen

import (
	"fmt"
	"time"
)

// status returns the last line: the connection, or why there is none, and outstanding messages.
func (m *model) status() string {
	right := "? for help "
	if text := m.transferText(); text != "" {
		right = text
	} else if n := m.unanswered(); n > 0 {
		right = fmt.Sprintf("Sending %d… ", n)
	} else if n := m.unread(); n > 0 && m.listWidth() == 0 {
		right = fmt.Sprintf("%d new (Ctrl-K) ", n)
	}
	return m.styles.bar.Render(m.cells.ends(m.cells.clip(m.regionText(), m.width-m.cells.StringWidth(right)-1), right,
		m.width))
}

func (m *model) regionText() string {
	switch {
	case m.online:
		text := " ● " + oneLine(m.region)
		if m.rtt > 0 {
			text += "  " + m.rtt.Round(roundTo(m.rtt)).String()
		}
		text += "  " + oneLine(m.user)
		if m.home != m.region {
			text += " (home: " + oneLine(m.home) + ")"
		}
		if m.listWidth() > 0 {
			text += "  " + oneLine(m.node)
		}
		return text
	case m.awaitsRetry():
		wait := time.Until(m.retryAt).Round(time.Second)
		return fmt.Sprintf(" ○ Offline. Reconnecting in %s (any key to retry)", wait)
	}
	return " ○ Connecting…"
}

// awaitsRetry reports whether the client is disconnected and waits before its next attempt.
func (m *model) awaitsRetry() bool {
	return !m.online && m.connErr != nil && time.Now().Before(m.retryAt)
}

func roundTo(d time.Duration) time.Duration {
	if d < 10*time.Millisecond {
		return 100 * time.Microsecond
	}
	return time.Millisecond
}

// momentText returns a short form of a time: the time for today, and otherwise a date.
func (m *model) momentText(ts int64) string {
	at, now := m.localTime(ts), time.Now().In(m.cfg.Location)
	switch {
	case at.YearDay() == now.YearDay() && at.Year() == now.Year():
		return at.Format("15:04")
	case at.Year() == now.Year():
		return at.Format("January 2")
	}
	return at.Format("January 2, 2006")
}
