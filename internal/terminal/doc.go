// Package terminal has no code. Its packages are parley chat, which uses only the client protocol.
//
// # Packages
//
//	screen     the full-screen client
//	linechat   the mode for pipes and scripts
//	chatlogin  sign-in, through a browser or with a password
//	chate2e    end-to-end encryption for both modes
//	mention    decides whom the names after an @ mean
//	roomname   finds the room for --with #NAME
//	stall      timeouts that start again while requests make progress
package terminal
