package feature

import (
	"errors"
	"fmt"
)

// Scope says which regions must have finalized a feature's entry version.
type Scope int

const (
	// ThisRegion means that each region can use the feature as soon as it has the version.
	ThisRegion Scope = iota
	// AllRegions also needs the version in the other regions, as far as this node knows. A region that has never
	// reported its version counts as upgraded, because the others must work without it.
	AllRegions
)

// Feature is something that needs an entry version. All features are declared in table.go.
type Feature struct {
	name  string
	since uint32
	scope Scope
}

// New returns a feature that needs an entry version. Its name completes "You can't use".
func New(name string, since uint32, scope Scope) Feature {
	return Feature{name: name, since: since, scope: scope}
}

// String returns the feature's name for people.
func (f Feature) String() string { return f.name }

// Scope returns which regions need the feature's version.
func (f Feature) Scope() Scope { return f.scope }

// IsIn reports whether an entry version has the feature. It says nothing about other shards or regions.
func (f Feature) IsIn(version uint32) bool { return version >= f.since }

// MissingIn returns the *Error for a region that lacks the feature.
func (f Feature) MissingIn(region string) error { return &Error{Feature: f, Region: region} }

// ErrNotFinalized matches every *Error.
var ErrNotFinalized = errors.New("an upgrade is not finalized")

// Error means that a feature is unavailable until a region has finalized an upgrade.
type Error struct {
	Feature Feature
	Region  string
}

// Error tells an operator what to do.
func (e *Error) Error() string {
	return fmt.Sprintf("cannot use %s until the upgrade of %s is finalized: "+
		"upgrade that region, and run parley admin finalize-upgrade there", e.Feature, e.Region)
}

// Sentence returns the message for a chat user.
func (e *Error) Sentence() string {
	return fmt.Sprintf("You can't use %s until the server's upgrade is finalized in %s.", e.Feature, e.Region)
}

// Unwrap returns ErrNotFinalized.
func (*Error) Unwrap() error { return ErrNotFinalized }
