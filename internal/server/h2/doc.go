// Package h2 serves HTTP/2 to clients with the limits that handlers expect of HTTP/1.1.
//
// Handlers set their deadlines for a connection that carries one request. In net/http, the deadline of a stream
// instead resets it even while nothing waits for the client, and runs while other streams use the link. A page's
// files would all time out together on a slow network. Here, a deadline only ends a read or write that waits, and is
// postponed while the connection's other bytes explain the wait.
//
// A deadline is postponed by up to 5 minutes, while the connection carries at least 8 kbit/s. A connection has up to
// 160 requests at a time, which share a buffer of 4 MiB for unread bodies, whether or not they are authenticated. An
// upload sends up to 3.75 MiB per round trip, which is 13 MB/s at 300 ms. A new connection has 5 s to send a request.
// After that, it is closed once it has been idle, or has read nothing, for a minute.
//
// WebSockets keep their own HTTP/1.1 connections. A client may speak HTTP/1.1 even after it has negotiated HTTP/2.
package h2
