// Command peers puts the same load on Parley and on comparable systems, one after the other on this machine, and prints
// their figures as ratios.
//
// The others are Centrifugo, with its messages in Redis that writes each one to the disk (appendfsync always) or in
// memory, and three servers of NATS JetStream that do so too (sync_interval always). All get the messages, the clients
// and the checks of parley bench. If a run fails, the table says so and the program exits with 1.
package main
