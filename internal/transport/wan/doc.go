// Package wan emulates a wide-area network inside one process. Each region has its own Network, which delays
// connections to other regions. Links can be delayed, narrowed and cut at run time.
//
// The side that dials delays both directions. The accepting side has the plain connection of the network below:
//
//	dialler --pipe--> [ direction A->B ] --> base connection --> accepted connection
//	dialler <--pipe-- [ direction B->A ] <-- base connection <-- accepted connection
//
// # Guarantees
//
//   - Data, ends and errors arrive in order after the one-way delay. Connecting takes one round trip.
//   - The delay does not limit the throughput: up to Config.BufferBytes can be in flight.
//   - The connections of a narrow link share its bandwidth, and half a second of queue in each direction.
//   - A cut holds back data and breaks no connection; new connections time out. Reset ends the cut, and what was sent
//     then arrives.
//   - Connections inside a region, and to addresses where no region listens, are not changed.
//
// # Left to others
//
// There is no random loss, and no jitter. Only the accepting side can close its direction alone. TCP keepalive
// does not notice a cut, so the protocols above need their own.
//
// # Ownership
//
// A WAN owns the connections between regions; Close ends them. No mutex of the package is held while another one is
// locked, or while waiting for the network.
package wan
