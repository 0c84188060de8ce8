// Package status interprets an admin.Status: it prints the tables of parley status, lists the problems that need an
// operator's attention, and decides whether a rolling restart can continue.
//
// It also runs in the command, so it must handle the status of the previous release too. Lines are at most
// 120 columns wide. The package has no state.
package status
