// Package slowtest is the switch for tests that make test-all leaves out, because they take minutes or need a server
// that it doesn't install. They run when the environment variable SLOW_TESTS is set, and are compiled and linted like
// all other tests.
//
// Each call names a make target, such as "check-web". That target and make check-all find their tests by reading the
// source for these calls, so the name must be a string literal, and the call must be in the test or in a helper in the
// test files of its package.
package slowtest
