// Package drill tests a whole service under faults. It starts regions of real nodes on this machine, has users talk in
// rooms that span all regions, causes one fault after the other, and checks what the users sent and received.
//
// # Promises that are checked
//
//   - Each acknowledged message arrives at all members, and stays in the history of all regions.
//   - No message arrives twice, and those of one sender stay in their order.
//   - All regions return the same history.
//   - Each acknowledged file opens in all regions. Blocks, invitations and their revocations stay in force.
//   - While the link between two regions is cut, messages arrive through a third, if there is one.
//   - Two minutes after the end of a fault at the latest, everything works again.
//
// # Parts
//
// A world has the processes of the nodes and the network between the regions. A fault changes the world and restores it. A
// conversation has the users, each with a client, and the records that are compared at the end.
//
// Faults that drop packets or cut power use the kernel: nftables, and ext4 on a loop device. For these the drill restarts
// itself in a sandbox, which consists of a network and a mount namespace.
package drill
