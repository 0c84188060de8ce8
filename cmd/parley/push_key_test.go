package main

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestPushKeyIsNotReplaced(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "push.key")
	made := parley(t, "push-key", "--out", file)
	require.Zero(t, made.Code, made.Errors)
	key, err := os.ReadFile(file)
	require.NoError(t, err)
	require.NotZero(t, parley(t, "push-key", "--out", file).Code)
	again, err := os.ReadFile(file)
	require.NoError(t, err)
	require.Equal(t, key, again)
}
