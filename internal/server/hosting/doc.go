// Package hosting has what admin commands, imports and exports share: the parts of a node that they use, and their
// common refusals. A type that embeds a Host can make and serve calls between regions. A Host doesn't change once the
// node serves.
package hosting
