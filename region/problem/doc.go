// Package problem turns the errors of admin commands, imports and exports into refusals for an operator, an
// administrator or a user.
package problem
