// Package clocktest runs tests in virtual time.
package clocktest
