// Package coded has the error with which the server refuses a request. Its code says what the caller can do about it,
// and its text is meant for the caller. Any other error is for the node's log.
//
// An [Error] keeps its structure when it is wrapped, and when it travels to another node. There, its code and its
// English go where 1.3.0 expects them, and a [codedpb.Detail] has the rest.
package coded
