// Command oldentries checks that today's state machine gives the entries of a released version the effect that they
// have in that release. Otherwise, voters would diverge during an upgrade.
//
// testdata/logs.gz has commit logs that tests have written: some from each test of package state, and those from other
// packages that reach more of its code. Each release has applied them with its own entry version in place of any later
// one, and testdata/COMMIT.txt has a hash of each table that resulted. The CI gate does the same with today's code, and
// compares the hashes. The entries keep the commands and fields that the release doesn't know, as if a newer node or
// region had sent them.
//
// The hashes leave out what voters may differ in: the wording of refusals, and the order of a message's fields.
// disputes_test.go lists the few fields about which the releases themselves disagree.
//
// # When the test fails
//
// The test builds the release, and prints the first entry after which the two states differ, with the test that
// wrote it. Put the change of behavior behind a new constant in state's versions.go.
//
// # Recording
//
// `make released-entries` captures the logs again, and has every release apply them. Run it for a release, so that the
// logs cover its features. The hashes never come from today's code, so recording can't make a difference go away.
//
// The program itself applies the logs on its standard input. It is copied into the sources of a release, so its files
// may use only what every release has.
package main
