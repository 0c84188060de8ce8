// Package regiontest provides a commit log, and stand-ins for other regions, for the tests of a single component. Tests
// of whole nodes use internal/test/worldtest instead.
package regiontest
