// Package zones decides which regions and which storage may hold a pinned room. A zone is a named set of regions, and a
// pinned room is a room that only the regions of one zone store. It has nothing to do with pinned messages.
//
// A region stores a pinned room only if the room lists it, and if the region holds the room's zone: its configuration
// puts it and its storage there, and its commit log supports zones. The commit log enforces the first condition. For
// the second, a region names the zones that it holds in its requests, and receives nothing of other pinned rooms.
//
// # Guarantees
//
// A conversation that is not pinned to a zone costs no query.
//
// # Ownership
//
// Zones owns the configured zones and a bounded cache of the rooms' zones. One lock guards both, and is not held during
// a query.
package zones
