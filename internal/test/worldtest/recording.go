package worldtest

import (
	"archive/zip"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"
)

// Recorded returns the path of an unchanged file or folder of Config.Recording. A region's folder suits RollBack.
func (w *World) Recorded(name string) string { return filepath.Join(w.dir, "recording", name) }

// loadRecording fills the regions' directories and the database from Config.Recording, and advances the clock to the
// time at which the recording ended.
func (w *World) loadRecording() {
	w.t.Helper()
	recording, err := zip.OpenReader(w.cfg.Recording)
	require.NoError(w.t, err)
	defer func() { require.NoError(w.t, recording.Close()) }()

	end, err := time.Parse(time.RFC3339Nano, recording.Comment)
	require.NoError(w.t, err)
	require.WithinDuration(w.t, end, time.Now(), time.Hour, "a recording needs virtual time")
	time.Sleep(time.Until(end)) // virtual time

	require.NoError(w.t, os.CopyFS(w.Recorded(""), recording))
	for _, r := range w.Regions {
		require.NoError(w.t, os.CopyFS(r.Dir(), os.DirFS(w.Recorded(r.Name))))
	}

	dump, err := fs.ReadFile(recording, "parley.sql")
	if errors.Is(err, fs.ErrNotExist) {
		return
	}
	require.NoError(w.t, err)
	w.loadDump(string(dump))
}

// loadDump runs the statements of an SQL dump in the World's database.
func (w *World) loadDump(dump string) {
	t := w.t
	t.Helper()
	require.NotEmpty(t, w.cfg.Database, "the recording needs a database")
	conn, err := pgx.Connect(t.Context(), w.cfg.Database)
	require.NoError(t, err)
	defer func() { require.NoError(t, conn.Close(t.Context())) }()

	_, err = conn.PgConn().Exec(t.Context(), dump).ReadAll()
	require.NoError(t, err)
}
