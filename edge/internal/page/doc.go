// Package page renders the few HTML pages that a node serves outside the web client, such as a failed sign-in. They
// have no scripts, and load nothing.
package page
