package shard

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/encoding/protowire"

	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/querypb"
)

func TestEachFieldOfAskRequestHasAQuery(t *testing.T) {
	fields := (&request{}).ProtoReflect().Descriptor().Oneofs().ByName("of").Fields()
	for i := range fields.Len() {
		r, field := &request{}, fields.Get(i)
		r.ProtoReflect().Set(field, r.ProtoReflect().NewField(field))
		if r.GetNamed() == nil {
			require.Contains(t, answerers, keyOf(r), "register a query for %s", field.Name())
		}
	}
	for key := range answerers {
		require.NotNil(t, key.field, "the encodeRequest of a query sets no field")
	}
}

func TestASecondQueryForAFieldIsRejected(t *testing.T) {
	require.Panics(t, func() { register(*homeQuery) })
	require.Panics(t, func() { declare("gone", goneQuery.read) })
}

// A node of a later version relies on this code to fall back to older queries.
func TestUnknownQueryIsUnimplemented(t *testing.T) {
	const unknownField = 100_000
	r := &request{}
	require.NoError(t, r.UnmarshalVT(protowire.AppendVarint(protowire.AppendTag(nil, unknownField, 0), 1)))
	_, err := Shard{}.Answer(t.Context(), r)
	require.Equal(t, codes.Unimplemented, status.Code(ToStatus(err)))

	_, err = Shard{}.Answer(t.Context(), &request{Of: &querypb.AskRequest_Named{Named: &querypb.NamedQuery{Name: "new"}}})
	require.Equal(t, codes.Unimplemented, status.Code(ToStatus(err)))
}

// emptyLeader runs queries on this node, without a state.
type emptyLeader struct{ Client }

func (emptyLeader) Query(ctx context.Context, q Query) error {
	return q.Run(ctx, commitlog.LeaderView{})
}

func TestLocalQueryIsNotEncoded(t *testing.T) {
	withoutEncoding := query[int, int]{read: func(_ leader, n int) (int, error) { return 2 * n, nil }}
	result, err := withoutEncoding.ask(t.Context(), Shard{emptyLeader{}}, 21)
	require.NoError(t, err)
	require.Equal(t, 42, result)
}
