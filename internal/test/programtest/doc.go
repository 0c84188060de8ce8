// Package programtest lists the programs that tests need besides Go, and how to install each of them.
//
// A test calls [Need] before it runs a program, and is skipped if the program is missing. Two environment variables
// change that: with REQUIRE_PROGRAMS, which the CI gate and the slow tests set, the test fails instead; and
// SKIPPED_TESTS names a file that collects the skips, so that make test can list them.
package programtest
