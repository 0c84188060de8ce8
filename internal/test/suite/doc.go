// Suite is the part of the Makefile that installs what tests need, and selects and runs the tests. It runs in the root
// of the repository, and imports only the standard library and programtest, so that it builds in seconds.
//
//	suite install TARGET                          install the programs that a make target needs
//	suite test SCOPE [-race] [GO TEST FLAG...]    run the tests that aren't slow: plan.go has the scopes and the order
//	suite spread BINARY [TEST FLAG...]            run a test binary on all cores, for go test -exec
//	suite slow TARGET[/SUBTEST] [GO TEST FLAG...] run the tests that are marked for a make target
//	suite all [-resume] TARGET...                 make each target, and print a table of the results
package main
