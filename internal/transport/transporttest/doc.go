// Package transporttest has networks for tests.
package transporttest
