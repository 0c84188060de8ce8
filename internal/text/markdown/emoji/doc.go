// Package emoji turns codes such as :+1: into emoji, for webhooks and the terminal client.
//
// The sender converts them, so that every client, search and notifications have the emoji. The web client does the same
// in shared/emoji.mjs. The package keeps no state.
package emoji
