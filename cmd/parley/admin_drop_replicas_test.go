package main

import (
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/replicas"
)

func TestDropReplicasFailsIfACopyStays(t *testing.T) {
	var out strings.Builder
	cmd := &cobra.Command{}
	cmd.SetOut(&out)

	require.NoError(t, printDrops(cmd, []replicas.Copy{{Room: "tea"}}, true))
	err := printDrops(cmd, []replicas.Copy{{Room: "cake", Kept: "kept because it is empty"}, {Room: "tea"}}, false)
	require.EqualError(t, err, "some copies have to stay")
	require.Equal(t, "tea: would be dropped\ncake: kept because it is empty\ntea: dropped\n", out.String())
}
