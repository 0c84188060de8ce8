// Package test has no code. Its packages test the whole service, or are fixtures for the tests of other packages. The
// binary contains none of them. docs/internals/testing.md says where a test belongs.
//
// # Packages
//
// These test the whole service:
//
//	simulation    random histories, checked against Parley's promises
//	scenarios     logic across regions, in virtual time
//	processtest   the binary, with nodes as real processes
//	oldentries    old log entries, against the state that each release computed from them
//	shapedtest    real nodes on links that the kernel narrows
//
// These run Parley, or a part of it:
//
//	worldtest     several regions in one test
//	replay        makes a test in virtual time repeat exactly
//	parleytest    builds and starts the binary
//	releasetest   the table of releases
//	regiontest    a commit log for the tests of one component
//	eventtest     a message with every kind of content
//	keyringtest   keyrings with fixed keys
//	purgetest     searches a node's files for text
//	damagetest    damages a node's files as a bad disk would
//
// These provide other services:
//
//	storetest     PostgreSQL databases
//	issuertest    an OpenID provider
//	mailtest      a mail server
//	pushtest      a push service
//	rabbitmqtest  RabbitMQ
//	powerdnstest  PowerDNS
//
// These select tests, install what they need, and check the code:
//
//	slowtest      marks the tests that make test-all leaves out
//	programtest   lists the programs that tests need
//	suite         the command behind the Makefile's targets
//	linecheck     checks that each line does one thing, for make lint
package test
