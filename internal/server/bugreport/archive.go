package bugreport

import (
	"archive/tar"
	"bytes"
	"cmp"
	"compress/gzip"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/server/status"
)

// statusTimeout is how long the node may take for the status before the capture begins without it.
const statusTimeout = 5 * time.Second

// Gap is something that an archive lacks.
type Gap struct{ What, Why string }

// Write captures a region through one of its nodes, and writes a tar.gz archive. If ctx ends, it finishes the archive
// with what it has. It fails if it gets nothing at all, or if the credential is read-only.
func Write(ctx context.Context, w io.Writer, api *admin.Client, req admin.DebugRequest) ([]Gap, error) {
	compressed := gzip.NewWriter(w)
	a := &archive{out: tar.NewWriter(compressed), began: time.Now().UTC().Truncate(time.Second)}
	statusCtx, cancel := context.WithTimeout(ctx, statusTimeout)
	defer cancel()

	pending := map[string]string{} // by node, what has not arrived
	s, statusErr := api.Status(statusCtx)
	if statusErr != nil {
		a.gaps = append(a.gaps, Gap{"status", statusErr.Error()})
	} else {
		nodes, err := s.SelectNodes(req.Nodes)
		if err != nil {
			return nil, err
		}
		for _, node := range nodes {
			pending[node] = node
		}
		a.addStatus("", &s)
	}

	err := api.Debug(ctx, req, func(c admin.Capture) {
		if c.Why != "" {
			a.gaps = append(a.gaps, Gap{cmp.Or(pending[c.Node], c.Node), c.Why})
		}
		a.addCapture(c)
		delete(pending, c.Node)
		if c.HasMore {
			pending[c.Node] = "cpu.pprof of " + c.Node
		}
	})
	if err != nil {
		if a.files == 0 || errors.Is(err, admin.ErrReadOnly) {
			return nil, err
		}
		what := strings.Join(slices.Sorted(maps.Values(pending)), ", ")
		a.gaps = append(a.gaps, Gap{cmp.Or(what, "other nodes"), err.Error()})
	}

	a.addReadme(req.Duration)
	return a.gaps, errors.Join(a.err, a.out.Close(), compressed.Close())
}

// archive writes files to one directory of a tar archive.
type archive struct {
	out   *tar.Writer
	began time.Time
	files int
	gaps  []Gap
	err   error // the first one
}

func (a *archive) add(name string, content []byte) {
	if !filepath.IsLocal(name) {
		a.err = cmp.Or(a.err, fmt.Errorf("a node sent the file name %q: want a relative path", name))
		return
	}
	name = path.Join("parley-debug", name)
	err := a.out.WriteHeader(&tar.Header{Name: name, Mode: 0o600, Size: int64(len(content)), ModTime: a.began})
	if err == nil {
		_, err = a.out.Write(content)
	}
	a.files, a.err = a.files+1, cmp.Or(a.err, err)
}

func (a *archive) addStatus(dir string, s *admin.Status) {
	s, err := redactStatus(s)
	if err != nil {
		a.err = cmp.Or(a.err, err)
		return
	}
	var table bytes.Buffer
	encoded, err := json.MarshalIndent(s, "", "  ")
	a.err = cmp.Or(a.err, err, status.PrintAll(&table, s))
	a.add(path.Join(dir, "status.json"), encoded)
	a.add(path.Join(dir, "status.txt"), table.Bytes())
}

func (a *archive) addCapture(c admin.Capture) {
	dir := path.Join("nodes", c.Node)
	if c.Status != nil {
		a.addStatus(dir, c.Status)
	}
	for _, name := range slices.Sorted(maps.Keys(c.Files)) {
		a.add(path.Join(dir, name), c.Files[name])
	}
	for _, name := range slices.Sorted(maps.Keys(c.Missing)) {
		a.gaps = append(a.gaps, Gap{name + " of " + c.Node, c.Missing[name]})
	}
}

const readme = `Captured by parley debug at %s, with --duration %v.

status.txt and status.json show the region. Each directory in nodes has one node's own view of it, and its
version, running configuration, metrics, goroutines, and profiles for go tool pprof. metrics-after.txt is
from the end of the CPU profile.

Secrets, paths and anything that may name a user are replaced with [redacted]. Error messages are reduced
to known phrases.
`

func (a *archive) addReadme(duration time.Duration) {
	text := fmt.Appendf(nil, readme, a.began.Format(time.RFC3339), duration)
	for _, gap := range a.gaps {
		text = fmt.Appendf(text, "\nmissing: %s: %s\n", gap.What, keepPhrases(gap.Why))
	}
	a.add("README.txt", text)
}
