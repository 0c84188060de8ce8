// Command parley is Parley's binary: the server, its administration, and a chat client.
//
// This package only parses flags and prints results. The work is done under internal: server has the node and the admin
// API, terminal the chat client, slo the reports, and tools what runs several nodes on one machine.
//
// The exit code is 0 on success, 1 on failure, and 2 for an invalid command line. Results go to standard output, and
// progress, warnings and errors to standard error. The first interrupt stops a command gracefully, and a second one
// immediately.
//
// Each command is a function, listed in newRoot or in the function of its parent command.
package main
