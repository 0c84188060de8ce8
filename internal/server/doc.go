// Package server has no code. Its packages assemble the edge, the cluster and the region into a running node.
//
// # Packages
//
//	node           builds a node from its configuration
//	admin          the client of the admin API, and its messages
//	adminserver    serves the admin API
//	follow         the job that lets homes follow users
//	hosting        what admin commands, imports and exports share
//	status         parley status: tables, and the problems that need an operator
//	bugreport      parley debug: the archive, and what it leaves out
//	restart        parley admin restart: the order of the nodes, and their next process
//	setup          parley init: writes the directories of nodes
//	systemd        the end of a start, priorities in the journal, and hints about the sandbox
//	logqueue       keeps a blocked standard output or error from blocking the node
//	quickstart     creates the Secrets of a Helm quickstart
//	h2             HTTP/2 for clients: the limits and deadlines of streams
//	acme           certificates from Let's Encrypt
//	acme/acmetest  a certificate authority for tests
//	turn           the TURN relay for calls
//	tuning         settings of the Go runtime
//	version        the release's number, and the commit of this build
package server
