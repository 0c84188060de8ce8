// Package retry waits between attempts of an operation that must succeed in the end. Delays double up to a limit, and
// differ by up to 30 % at random so that nodes do not retry together. FailureLog warns when the attempts keep failing.
package retry
