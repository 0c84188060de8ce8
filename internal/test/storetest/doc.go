// Package storetest provides databases for tests: on a PostgreSQL server that the tests of a package share, on a server
// of the test's own, or on CockroachDB.
//
// On CockroachDB, a test uses the region of the URL's node and one other, under any names that Parley accepts for a
// region. A statement may take 5 minutes. Later runs drop the databases of an interrupted run after two hours.
package storetest
