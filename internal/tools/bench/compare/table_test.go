package main

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/tools/bench/workload"
)

func TestTableComparesMedians(t *testing.T) {
	runsOf := func(values ...float64) (all runs) {
		for _, v := range values {
			all = append(all, []workload.Figure{{Name: "CPU", Value: v}, {Name: "SQL"}})
		}
		return all
	}

	var table strings.Builder
	require.NoError(t, writeTable(&table, runsOf(9, 4, 5), runsOf(4, 2)))
	require.Equal(t, `
      OLD    NEW    RATIO   OLD RANGE      NEW RANGE
CPU   5.00   3.00   0.60    4.00 to 9.00   2.00 to 4.00
SQL   0.00   0.00   -       0.00 to 0.00   0.00 to 0.00
`, "\n"+table.String())
}
