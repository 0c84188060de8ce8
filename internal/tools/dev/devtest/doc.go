// Package devtest starts regions within the process of a test.
package devtest
