package condition

import (
	"maps"
	"slices"
	"strings"

	"github.com/parley-chat/parley/internal/text/escape"
)

// Condition is something that needs an operator's attention.
type Condition struct {
	// Kind labels the metric, so it is a constant in snake case, and keeps its meaning between releases.
	Kind string `json:"kind"`
	// Subject names a part of the deployment, such as a region or a setting. It may be "". Bug reports show it, so it
	// is never a user or a room.
	Subject string `json:"subject,omitempty"`
	// Text says what is wrong, and what to do about it.
	Text string `json:"text"`
	// Cause is the error within Text. It stays on the node.
	Cause string `json:"-"`
}

// Source returns the conditions that hold now. It is safe for concurrent use, and takes at most a second.
type Source func() []Condition

// Kind declares one kind of a node's conditions.
type Kind struct {
	Name string
	// Text follows the node's name in parley status. It may contain {subject} and {cause}.
	Text string
}

// New returns a condition of this kind.
func (k Kind) New(subject, cause string) Condition {
	cause = escape.Line(strings.ReplaceAll(strings.ToValidUTF8(cause, "?"), "\n", "; "))
	text := strings.NewReplacer("{subject}", subject, "{cause}", cause).Replace(k.Text)
	return Condition{Kind: k.Name, Subject: subject, Text: text, Cause: cause}
}

// While returns a source with a condition for as long as check fails.
func (k Kind) While(check func() error) Source {
	return func() []Condition {
		if err := check(); err != nil {
			return []Condition{k.New("", err.Error())}
		}
		return nil
	}
}

// ForEach returns a source with a condition for each subject that check returns an error for, sorted by subject.
func (k Kind) ForEach(check func() map[string]error) Source {
	return func() (all []Condition) {
		errs := check()
		for _, subject := range slices.Sorted(maps.Keys(errs)) {
			all = append(all, k.New(subject, errs[subject].Error()))
		}
		return all
	}
}

// Listing returns a source with one condition for as long as list returns any names. Its subject has all of them.
func (k Kind) Listing(list func() []string) Source {
	return func() []Condition {
		if names := list(); len(names) > 0 {
			return []Condition{k.New(strings.Join(names, separator), "")}
		}
		return nil
	}
}

const separator = ", "

// Names returns the names in the subject of a condition from Listing.
func (c Condition) Names() []string { return strings.Split(c.Subject, separator) }
