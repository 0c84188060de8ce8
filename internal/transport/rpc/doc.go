// Package rpc configures gRPC for calls between nodes and between regions. Connections use a transport.Network,
// flow-control windows for long links, and a protobuf codec that avoids reflection on hot paths. A string in a message
// may be invalid UTF-8.
//
// If the other side disappears without closing the connection, the client notices within about two seconds, and the
// server within seven. The network encrypts the connections; gRPC does not.
package rpc
