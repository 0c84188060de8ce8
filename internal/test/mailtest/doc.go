// Package mailtest is a mail server for tests, which keeps what it receives.
package mailtest
