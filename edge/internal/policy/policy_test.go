package policy

import (
	"reflect"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestNoFieldHasADefault(t *testing.T) {
	whole := Policy{Access: Readers, Bucket: Requests, Cost: 1, Priority: Reads, Repeat: Once, Body: 1, Deadline: time.Second}
	require.NoError(t, whole.Check())
	require.NoError(t, Public.Check())
	for _, field := range reflect.VisibleFields(reflect.TypeFor[Policy]()) {
		if field.Name == "AllowsParticipants" {
			continue // its default is the safe choice
		}
		p := whole
		reflect.ValueOf(&p).Elem().FieldByIndex(field.Index).SetZero()
		require.ErrorContains(t, p.Check(), field.Name)
	}
	require.ErrorContains(t, whole.For(Anyone).Check(), "no user to charge")
}

func TestRequestWithoutATokenCannotBeFree(t *testing.T) {
	free := Public.Costing(0)
	require.ErrorContains(t, free.Check(), "want a Cost")
	free.Bucket = Free
	require.ErrorContains(t, free.Check(), "want the Bucket Address")
	require.ErrorContains(t, Public.For(People).Check(), "want the Bucket Address")
	require.NoError(t, HealthCheck.Check())
}
