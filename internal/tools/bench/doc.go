// Package bench puts load on a chat service through its public protocol, and measures latencies as its users notice
// them.
//
// The load is open loop: each message is due at a fixed time, even if earlier ones are late, and its latency counts
// from that time. A run in which a message was lost, duplicated, changed, out of order or delivered to another room
// returns an error and no figures.
//
// A Service is the system under load: Parley, or another one for comparison with the same load and checks. Rooms,
// Web, Phases, Connections, Resumes, Storm and Event are the workloads. Each returns a Result. Accounts gives the users
// of Web, Phases and Storm their conversations first.
package bench
