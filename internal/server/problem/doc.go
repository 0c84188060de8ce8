// Package problem has the errors of admin commands, imports and exports. Each has a code of the client protocol, which
// it keeps on its way from another region to an operator, an administrator or a user.
package problem
