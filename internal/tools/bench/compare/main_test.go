package main

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestSidesTakeTurnsToRunFirst(t *testing.T) {
	for round, want := range [][2]int{{0, 1}, {1, 0}, {0, 1}} {
		require.Equal(t, want, sideOrder(round))
	}
}
