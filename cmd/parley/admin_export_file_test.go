package main

import (
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/transfer/exporter"
)

func TestInterruptedExportLeavesNoFile(t *testing.T) {
	t.Parallel()
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = w.Write(make([]byte, 64<<10))
		panic(http.ErrAbortHandler)
	}))
	defer node.Close()
	dir := t.TempDir()
	api := &admin.Client{URL: node.URL}
	_, err := saveExport(t.Context(), api, exporter.Request{User: "bob"}, filepath.Join(dir, "a.zip"))
	require.ErrorContains(t, err, "nothing was saved")
	left, err := os.ReadDir(dir)
	require.NoError(t, err)
	require.Empty(t, left)
}
