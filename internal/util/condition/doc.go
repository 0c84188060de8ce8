// Package condition describes what needs an operator's attention. parley status lists conditions under ATTENTION and in
// its JSON, parley debug includes them, and the metric parley_conditions counts them by kind.
//
// A condition is a state, not an event: its source reports it for as long as it holds.
package condition
