// Suite is the part of the Makefile that installs what tests need, and selects and runs the slow tests. It runs in the
// root of the repository, and imports only the standard library and programtest, so that it builds in seconds.
//
//	suite install TARGET                          install the programs that a make target needs
//	suite skipped FILE                            list the tests that were skipped for lack of a program
//	suite slow TARGET[/SUBTEST] [GO TEST FLAG...] run the tests that are marked for a make target
//	suite all [-resume] TARGET...                 make each target, and print a table of the results
package main
