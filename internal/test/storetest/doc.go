// Package storetest provides databases for tests: on a PostgreSQL server that the tests of a package share, on a server of
// the test's own, or on CockroachDB.
package storetest
