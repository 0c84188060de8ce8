// Package programtest lists the programs that tests need besides Go, and how to install each of them.
//
// A test calls [Need] before it runs a program, and is skipped if the program is missing. Two environment variables
// change that. With REQUIRE_PROGRAMS, which the CI gate and the slow tests set, the test fails instead. With
// QUICK_TESTS, which make test sets, the test is skipped even if the program is installed.
package programtest
