package config

import (
	"bytes"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestFileWithoutAvailabilityGetsTheDefaultUnderAFreeName(t *testing.T) {
	o, err := LoadObjectives("")
	require.NoError(t, err)
	require.Same(t, o, o.WithAvailability())

	want := o.List[len(o.List)-1]
	o.List = o.List[:1]
	o.List[0].Name, want.Name, want.Labels = "availability", "region-availability", nil
	require.Equal(t, []Objective{o.List[0], want}, o.WithAvailability().List)
	require.Len(t, o.List, 1)
}

func TestAvailabilityHasNoTimeLimit(t *testing.T) {
	file := bytes.Replace(SLO(), []byte("measure: availability"), []byte("measure: availability, within: 1s"), 1)
	_, err := ParseObjectives("slo.yaml", file)
	require.ErrorContains(t, err, `"1s": want none for availability`)
}
