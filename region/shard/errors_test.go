package shard

import (
	"context"
	"errors"
	"fmt"
	"io"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/state"
)

func TestErrorsSurviveACall(t *testing.T) {
	for _, want := range []error{ErrUnavailable, ErrCompacted, ErrUnsupported} {
		got := FromStatus(ToStatus(fmt.Errorf("reading: %w", want)), "region aa")
		require.ErrorIs(t, got, want)
		require.NotContains(t, got.Error(), "rpc error", "the reader is no programmer")
	}
	require.ErrorIs(t, FromStatus(ToStatus(context.DeadlineExceeded), ""), ErrUnavailable)
	for _, want := range []*coded.Error{
		coded.Errorf(coded.NotFound, "no such room"),
		coded.Errorf(coded.BadRequest, "size: want 1 at least"),
		coded.Errorf(coded.BacklogFull, "the disk is full"),
		coded.New(coded.Forbidden, sentence.UserBanned("ann")),
	} {
		var got *coded.Error
		require.ErrorAs(t, FromStatus(ToStatus(fmt.Errorf("reading: %w", want)), "region aa"), &got)
		require.Equal(t, want, got)
	}
	unsupported := state.DecodeRefusal(coded.BadRequest, "empty or unknown command", nil)
	require.Equal(t, coded.Unsupported, unsupported.Code)
	require.Equal(t, unsupported, FromStatus(ToStatus(unsupported), "region aa"))
	require.EqualError(t, FromStatus(ToStatus(errors.New("disk full")), "region aa"), "region aa: disk full")
	require.NoError(t, FromStatus(ToStatus(nil), "region aa"))
	require.Equal(t, io.EOF, FromStatus(io.EOF, "region aa"), "the end of a stream is no error of the region")
}
