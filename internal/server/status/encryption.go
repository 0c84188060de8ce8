package status

import (
	"fmt"
	"io"
	"strings"

	"github.com/parley-chat/parley/cluster/report"
)

// printEncryption prints a row for each key, with a column for each store.
func printEncryption(w io.Writer, e *report.Encryption) {
	if e == nil {
		return
	}

	fmt.Fprint(w, "\nENCRYPTION KEY")
	for _, s := range e.Stores {
		fmt.Fprint(w, "\t", strings.ToUpper(s.Name))
	}
	fmt.Fprint(w, "\tSTATE\n")

	for _, key := range e.Keys {
		fmt.Fprint(w, key.ID)
		for _, s := range e.Stores {
			if s.Objects == nil {
				fmt.Fprint(w, "\tcounting")
			} else {
				fmt.Fprint(w, "\t", s.Objects[key.ID])
			}
		}

		fmt.Fprint(w, "\t", key.State)
		if key.State == report.KeyPrimary && !e.Done && len(e.Stores) > 0 {
			fmt.Fprint(w, rotationProgress(e))
		}
		fmt.Fprintln(w)
	}
}

// rotationProgress returns the share of all objects that use the primary key, or "" while it is unknown.
func rotationProgress(e *report.Encryption) string {
	var done, remaining int64
	for _, s := range e.Stores {
		if s.Objects == nil {
			return ""
		}
		done, remaining = done+s.Objects[e.Primary], remaining+s.Objects.Remaining(e.Primary)
	}
	if remaining == 0 {
		return ""
	}
	return fmt.Sprintf(" (%d%% rotated)", 100*done/(done+remaining))
}

func (l *problemList) addEncryption(e *report.Encryption) {
	if e == nil {
		return
	}

	if e.Waiting != "" {
		l.add("encryption", "encryption", "%s", e.Waiting)
	}
	for _, key := range e.Keys {
		for _, node := range key.MissingOn {
			l.add("encryption", node,
				"encryption key %s is missing: add it to encryption.key_file and send SIGHUP to the node",
				key.ID)
		}
	}

	for _, s := range e.Stores {
		if s.Why != "" {
			l.add("encryption", "encryption", "cannot finish rotating the %s, and will retry: %s", s.Name, s.Why)
		}
	}
}
