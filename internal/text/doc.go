// Package text has no code. Its packages read, compare and print text, for both clients and the server.
//
// # Packages
//
//	markdown        message formatting as plain text
//	markdown/emoji  emoji codes
//	markdown/slack  converts Slack's markup
//	fold            normalizes names and words for comparison
//	lookalike       finds invisible and confusable names
//	sentence        what the server says to chat users, with IDs for translation
//	escape          makes text safe to print
//	textfile        reads text files as editors save them
package text
