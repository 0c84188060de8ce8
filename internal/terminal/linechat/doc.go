// Package linechat is the line-oriented mode of parley chat, for pipes and scripts. It sends lines of input as messages
// or as raw frames, and prints what the server sends. Package screen has the full-screen mode.
//
// Run returns nil only if the server has accepted everything that was sent, or if its context was canceled. Input is
// paced to the server's rate limits, and at most 500 requests are outstanding.
//
// Each event is printed once. While missed events are unavailable, new ones are printed before them.
//
// Lines for an encrypted conversation are encrypted first. One goroutine decrypts and prints the events of such
// conversations, in order.
//
// A Chat owns its client. Its one lock is shared with the client's handlers, and also serializes the output.
package linechat
