package main

import (
	"io"
	"testing"

	"github.com/spf13/cobra"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/server/logqueue"
)

func TestAPanickingCommandLeavesABlockedStderrDiverted(t *testing.T) {
	isRestored := false
	root := newRoot()
	root.AddCommand(&cobra.Command{Use: "crash", RunE: func(*cobra.Command, []string) error { panic("planted") }})
	root.SetArgs([]string{"crash"})
	root.SetErr(queuedStream{Queue: logqueue.New(io.Discard), restore: func() { isRestored = true }})

	require.PanicsWithValue(t, "planted", func() { execute(t.Context(), root) })
	require.False(t, isRestored, "the stack trace would block, and the process would never exit")
}
