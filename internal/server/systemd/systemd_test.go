package systemd

import (
	"io"
	"io/fs"
	"log/slog"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestEachLineHasThePriorityOfItsLevel(t *testing.T) {
	var out strings.Builder
	log := slog.New(NewHandler(&out, func(w io.Writer) slog.Handler {
		return slog.NewJSONHandler(w, &slog.HandlerOptions{Level: slog.LevelDebug})
	})).With("node", "one").WithGroup("group")
	log.Error("a")
	log.Warn("b", "text", "two\nlines")
	log.Info("c")
	log.Debug("d")
	require.Regexp(t, `^<3>\{.*"a".*\n<4>\{.*"b".*\n<6>\{.*"c".*\n<7>\{.*"d","node":"one"\}\n$`, out.String())
	require.False(t, IsJournal(&out))
}

func TestReadOnlyDirectoryIsExplainedOnlyUnderSystemd(t *testing.T) {
	readOnly := &fs.PathError{Op: "mkdir", Path: "/srv/files/uploads", Err: syscall.EROFS}
	t.Setenv("INVOCATION_ID", "")
	require.Same(t, readOnly, ExplainReadOnly(readOnly, "/srv/files"))
	t.Setenv("INVOCATION_ID", "1")
	require.ErrorContains(t, ExplainReadOnly(readOnly, "/srv/files"), "add ReadWritePaths=-/srv/files with")
	require.Same(t, io.EOF, ExplainReadOnly(io.EOF, "/srv/files"))
	require.NoError(t, ExplainReadOnly(nil, "/srv/files"))
}
