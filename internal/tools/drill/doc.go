// Package drill tests a whole service under faults. It starts regions of real nodes on this machine, has users talk in
// rooms that span all regions, causes one fault after the other, and checks what the users sent and received.
//
// # Promises that are checked
//
//   - Each acknowledged message arrives at all members, and stays in the history of all regions.
//   - No message arrives twice, and each sender's messages stay in order.
//   - All regions return the same history.
//   - Each acknowledged file opens in all regions. Blocks, invitations and their revocations stay in force.
//   - While the link between two regions is cut, messages arrive through a third, if there is one.
//   - Two minutes after the end of a fault at the latest, everything works again.
//
// # Parts
//
// A world has the processes of the nodes and the network between the regions. A fault changes the world and restores
// it. A conversation has the users, each with a client, and the records that are compared at the end.
//
// Faults that drop packets or cut power use the kernel: nftables, and ext4 on a loop device. For these the drill
// restarts itself in a sandbox, which consists of a network and a mount namespace.
//
// The faults voters and move need placement, so with either of them the first region runs with log.replicas.
//
// # Comparing SLO reports
//
// make check-reports causes each fault once, in new regions with two users on each node. It compares these figures of
// the SLO report with what the clients counted (slo_compare_test.go). Each may differ by 5%, or by the amount in
// parentheses:
//
//   - Deliveries: one for each message and region.
//   - Late deliveries, which took over 500 ms from their acceptance (2).
//   - Catch-ups: messages that a user missed while disconnected, and got 1 s or more late (2).
//   - The p99 of the deliveries (40 ms).
//   - The number of acknowledgments that took 1 s or more, and the longest of those waits.
//   - Downtime: periods of 6 s or more in which a region accepted no message (2 s).
//
// As in the objectives, a delivery ends with the last user who stayed connected. If all of a region's users
// reconnected, it ends with the first. The report's first cause must have the fault's kind, place and time, and a fault
// that delayed nobody must not be among the causes.
//
// Two faults have a blind spot, in which the report's late deliveries and p99 are only lower bounds. With loss, nodes
// don't see retransmissions to clients, and count about half of the late deliveries. With majority, the time that
// clients take to reconnect appears only in the catch-ups. The report's downtime leaves that time out too, and must
// instead cover the fault itself, less 2 s.
//
// The CI gate replays the recordings in testdata/reports with the same comparison. It also checks the p99 at the top of
// each report: that figure must be no better than the clients' figures allow, or must say what it leaves out. After a
// harmless fault, it must have no caveat.
package drill
