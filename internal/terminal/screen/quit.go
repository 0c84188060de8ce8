package screen

import (
	"time"

	tea "charm.land/bubbletea/v2"
)

const (
	// secondInterruptWithin is the time within which a second Ctrl-C ends the program.
	secondInterruptWithin = 3 * time.Second
	// quitTimeout is how long to wait at the end for outstanding answers, since the latest one.
	quitTimeout = 10 * time.Second
	// interruptHint is shown after the first Ctrl-C.
	interruptHint = "Press Ctrl-C again to quit."
)

// quitState is the state of ending the program.
type quitState struct {
	isInterrupted bool      // Ctrl-C was pressed once
	isWaiting     bool      // waiting for answers
	lastAnswerAt  time.Time // when the latest answer arrived
}

type (
	interruptExpiredMsg struct{} // no second Ctrl-C has followed
	quitTimeoutMsg      struct{} // check whether quitTimeout has passed
)

func (m *model) interrupt() tea.Cmd {
	switch {
	case m.ending.isWaiting:
		return tea.Quit
	case m.ending.isInterrupted:
		return m.quit()
	}
	m.ending.isInterrupted = true
	m.showNote(interruptHint)
	return tea.Tick(secondInterruptWithin, func(time.Time) tea.Msg { return interruptExpiredMsg{} })
}

// quit ends the program after all sent events are answered.
func (m *model) quit() tea.Cmd {
	if m.unanswered() == 0 {
		return tea.Quit
	}
	m.ending.isWaiting, m.ending.lastAnswerAt = true, time.Now()
	m.panel = nil
	return tea.Batch(m.quitIfAnswered(), m.quitAfterTimeout())
}

// quitIfAnswered ends the program if it only waits for answers and all have arrived.
func (m *model) quitIfAnswered() tea.Cmd {
	if !m.ending.isWaiting {
		return nil
	}
	n := m.unanswered()
	if n == 0 {
		return tea.Quit
	}
	m.showNote("Still sending %s. Press Ctrl-C to quit now.", count(n, "message"))
	return nil
}

// quitAfterTimeout ends the program if nothing has advanced for quitTimeout.
func (m *model) quitAfterTimeout() tea.Cmd {
	left := quitTimeout - min(time.Since(m.ending.lastAnswerAt), time.Since(m.client.LastProgress()))
	if left <= 0 {
		return tea.Quit
	}
	return tea.Tick(left, func(time.Time) tea.Msg { return quitTimeoutMsg{} })
}
