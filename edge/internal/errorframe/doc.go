// Package errorframe builds the errors that clients receive, with the text IDs by which they translate them.
package errorframe
