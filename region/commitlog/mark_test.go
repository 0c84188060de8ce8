package commitlog

import (
	"os"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/damagetest"
)

// Without the mark, a damaged manifest can pass for an older state, and Pebble then deletes the newer tables.
func TestStateIsNotOpenedWhileItsMarkCannotBeRead(t *testing.T) {
	t.Parallel()
	v := newOnlyVoter(t)
	v.stop("n1")
	require.NoError(t, os.Mkdir(v.path("snapshots/mark"), 0o750))
	before := damagetest.Glob(t, v.path("state/*"))

	_, err := Open(t.Context(), v.config("n1"))
	require.ErrorIs(t, err, syscall.EISDIR)
	require.Equal(t, before, damagetest.Glob(t, v.path("state/*")))
}
