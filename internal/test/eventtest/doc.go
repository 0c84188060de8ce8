// Package eventtest has events for tests.
package eventtest
