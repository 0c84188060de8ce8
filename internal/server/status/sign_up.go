package status

import (
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/parley-chat/parley/region/signup"
)

// printSignUp prints which regions a registration needs.
func printSignUp(w io.Writer, s *signup.Status) {
	if s == nil {
		return
	}
	needs, state := "every region", "agreed"
	if len(s.Regions) > 0 {
		needs = fmt.Sprintf("%d of %s", s.Needs, strings.Join(s.Regions, ", "))
	}
	if s.Waiting != "" {
		state = "CHANGING"
	}
	fmt.Fprintf(w, "\nSIGN-UP\tNEEDS\n%s\t%s\n", state, needs)
}

func (l *problemList) addSignUp(s *signup.Status) {
	if s != nil && s.Waiting != "" {
		l.add("sign_up", "sign-up", "a change is waiting: %s", s.Waiting)
	}
}

func (l *problemList) addNameMatching(until time.Time) {
	if !until.IsZero() {
		l.add("name_matching", "sign-in",
			"until %s, anyone at the single sign-on provider can claim the unbound account with their "+
				"username: to end that now, run parley admin match-names --days 0",
			until.Format("2006-01-02 15:04 MST"))
	}
}
