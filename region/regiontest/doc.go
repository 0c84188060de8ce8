// Package regiontest provides a commit log for the tests of a single component. Tests of whole nodes use
// cmd/internal/worldtest instead.
package regiontest
