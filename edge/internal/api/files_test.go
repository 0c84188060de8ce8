package api

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/files"
)

// prefixedError is a files.ErrRefused as package files words it.
type prefixedError struct{}

func (prefixedError) Error() string { return "file refused: size: 0 bytes: want 1 to 100" }
func (prefixedError) Unwrap() error { return files.ErrRefused }

func TestFileRefusalLosesItsPrefix(t *testing.T) {
	t.Parallel()
	require.Equal(t, "size: 0 bytes: want 1 to 100", refusalOf(prefixedError{}).Message)
}
