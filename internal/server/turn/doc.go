// Package turn runs a TURN relay for calls, and issues the credentials for it.
//
// The protocol is pion's. This package decides who may allocate, how much, and where packets may go. Credentials follow
// the TURN REST API, so any relay that has the secret accepts them, even without a commit log.
//
// # Guarantees
//
//   - Packets go to and come from public addresses only, and those in turn.allow.
//   - On the node's own addresses, they reach only the relay's port range, whatever turn.allow says. TURN's permissions
//     ignore ports, so each packet is checked.
//   - The relay never opens or accepts a TCP connection for a client. Clients may reach it over TCP or TLS.
//   - A user's allocations and bandwidth are limited, on each relay separately. Packets above the limit are dropped.
//   - TCP connections are limited, and closed unless they have an allocation. Those without one yield to newcomers.
//   - Credentials don't reveal the username without the secret, because TURN sends them unencrypted.
//   - Credentials end when their user is deactivated or all of the user's tokens are revoked, unless the relay can't
//     find that out: see holders.go.
//
// # Locks
//
// relay.mu and connections.mu guard only their maps, and neither is held while the other is taken or during I/O.
// holders.mu is taken before holder.mu, and neither is held during I/O.
package turn
