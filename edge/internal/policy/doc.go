// Package policy describes the rules of a request from a client: who may send it, what it costs, when an overloaded
// node refuses it, and how large and how long it may be. A Scope is the other side of that: what a bot's token permits.
//
// Every frame (in package request) and every HTTP route (in packages api, signin and edge) is declared once, with its
// Policy. A server with an incomplete policy does not start.
//
// # Priorities
//
// A node is overloaded if it handles at least 200 messages a second, and their median wait for a response or for
// delivery exceeds limits.queue_delay. It refuses Status requests at once, Reads after 0.2 s at the earliest, and up to
// 95% of Events after another 0.2 s if delivery is still late. Clients retry after 1 to 3 s. Whatever ends a flood,
// such as removing a member, has the priority Always.
//
// Two limits on Events apply even without an overload. A node accepts as many pending messages as a shard can
// acknowledge in twice limits.queue_delay. In a room with 256 or more members on the node, it accepts 250,000
// deliveries a second from its own senders, and each 2 KiB of a message counts as another message.
//
// # Requests without a token
//
// An address has a budget of limits.requests_per_address a second on each route, with bursts of a minute's worth. A
// request costs 1, SignInCost or CrossRegionCost. When the address has used its budget, each valid token gets a
// separate one, so that its user can still sign out.
//
// # Left to others
//
// Package request enforces access, rates and priorities, for frames and routes alike. Package api authenticates HTTP
// requests and enforces their body limits and deadlines. Package edge limits the rate of requests without a token.
package policy
