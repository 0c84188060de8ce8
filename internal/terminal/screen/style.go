package screen

import (
	"hash/fnv"

	"charm.land/lipgloss/v2"
)

// styles are the colours of the screen. All information is also shown by a sign or a word, so that it is not lost
// without colours.
type styles struct {
	dim, strong, bar, mark, bad, chosen lipgloss.Style
	authors                             []lipgloss.Style
}

func newStyles(dark bool) styles {
	choose := lipgloss.LightDark(dark)
	fg := func(light, dark string) lipgloss.Style {
		return lipgloss.NewStyle().Foreground(choose(lipgloss.Color(light), lipgloss.Color(dark)))
	}

	s := styles{
		dim:    fg("242", "246"),
		strong: lipgloss.NewStyle().Bold(true),
		bar:    fg("255", "255").Background(choose(lipgloss.Color("25"), lipgloss.Color("24"))),
		mark:   fg("25", "117").Bold(true),
		bad:    fg("124", "210"),
		chosen: lipgloss.NewStyle().Reverse(true),
	}

	authorColors := [][2]string{
		{"25", "75"}, {"28", "114"}, {"90", "177"}, {"130", "215"}, {"30", "80"}, {"125", "211"},
	}
	for _, c := range authorColors {
		s.authors = append(s.authors, fg(c[0], c[1]).Bold(true))
	}
	return s
}

// author returns the style of a user's name, which is always the same.
func (s styles) author(name string) lipgloss.Style {
	h := fnv.New32a()
	_, _ = h.Write([]byte(name)) // never fails
	return s.authors[h.Sum32()%uint32(len(s.authors))]
}

// alertBar returns one cell of the bar beside an alert.
func (styles) alertBar(color string) string {
	return lipgloss.NewStyle().Foreground(lipgloss.Color(color)).Render("▌")
}
