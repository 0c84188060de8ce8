package engine

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestCleanerRunsOneCompactionUntilItIsClosed(t *testing.T) {
	compactions := 0
	c := &Cleaner{compact: func(ctx context.Context, _, _ []byte) {
		compactions++
		<-ctx.Done()
	}}
	for range 2 {
		c.addWaste(1, nil, nil)
		c.addWaste(1, nil, nil)
		c.close()
	}
	require.Equal(t, 1, compactions)
}
