// Package markdown reads the formatting of chat messages, for places that can't show it.
//
// The dialect isn't CommonMark: nothing that was typed disappears, except delimiters at word boundaries. A backslash
// is an escape only in a bot's message. docs/reference/formatting.md has the rules.
//
// The web client has the same parser in shared/markdown.mjs, and testdata/dialect.json tests both. The package keeps
// no state.
package markdown
