// Package stall bounds the terminal's requests by their progress instead of their duration, so that a large answer
// arrives on a slow network too.
package stall
