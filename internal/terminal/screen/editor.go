package screen

import (
	"strings"

	"charm.land/bubbles/v2/textarea"
	tea "charm.land/bubbletea/v2"
)

// tabStandIn represents a tab inside the text area, which would replace a real one with spaces. It is an em quad, which
// wraps and shows as a space. A real em quad becomes an em space, its canonical equivalent in Unicode.
const tabStandIn = "\u2001"

var hideTabs = strings.NewReplacer("\t", tabStandIn, tabStandIn, "\u2003")

// editor is a text area that keeps tabs.
type editor struct{ textarea.Model }

// Value returns the text.
func (e *editor) Value() string { return strings.ReplaceAll(e.Model.Value(), tabStandIn, "\t") }

// SetValue replaces the text.
func (e *editor) SetValue(text string) { e.Model.SetValue(hideTabs.Replace(text)) }

// update handles a key or pasted text.
func (e *editor) update(msg tea.Msg) (cmd tea.Cmd) {
	switch m := msg.(type) {
	case tea.PasteMsg:
		msg = tea.PasteMsg{Content: hideTabs.Replace(m.Content)}
	case tea.KeyPressMsg:
		m.Text = hideTabs.Replace(m.Text)
		msg = m
	}
	e.Model, cmd = e.Update(msg)
	return cmd
}
