package state

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
)

func TestPartitionChangesOnlyFromTheOneThatACommandNames(t *testing.T) {
	rs := newTestRegions(t, "aa")
	defer rs.close()
	aa := rs.at("aa")

	for _, step := range []struct {
		id, replaces string
		refusal      coded.Code
		want         string
	}{
		{id: "", refusal: coded.BadRequest},
		{id: "first", want: "first"},
		{id: "first", want: "first"}, // a retry
		{id: "rival", refusal: coded.Conflict, want: "first"},
		{id: "second", replaces: "first", want: "second"},
		{id: "third", replaces: "first", refusal: coded.Conflict, want: "second"},
	} {
		use := &logpb.Command{UsePartition: &logpb.Partition{Id: step.id, Replaces: step.replaces}}
		var refusal coded.Code
		if r := aa.apply(&logpb.Entry{Commands: []*logpb.Command{use}})[0].Refusal; r != nil {
			refusal = r.Code
		}

		require.Equal(t, step.refusal, refusal, "%+v", step)
		require.Equal(t, step.want, aa.meta.GetPartition().GetId(), "%+v", step)
	}
}
