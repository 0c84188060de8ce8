// Package js embeds modules of the JavaScript client, on which the web client is built. The client is an npm package:
// README.md describes it.
//
// The client gives up on a WebSocket that doesn't open within about 2.5 s only after it has connected once.
package js
