package model

import (
	"encoding/json"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// coverage says which parts of the state code a script has executed. It has each file's blocks, once for each time that
// the file was loaded.
type coverage map[string][][]block

// block is a range of a file, in UTF-16 code units. Blocks nest, and the innermost one counts.
type block struct {
	Start int `json:"startOffset"`
	End   int `json:"endOffset"`
	Count int `json:"count"`
}

// readCoverage reads what Node.js has written to the directory in NODE_V8_COVERAGE.
func readCoverage(t *testing.T, dir string) coverage {
	reports, err := filepath.Glob(filepath.Join(dir, "*.json"))
	require.NoError(t, err)
	require.NotEmpty(t, reports)

	c := make(coverage)
	for _, path := range reports {
		data, err := os.ReadFile(path)
		require.NoError(t, err)
		var report struct {
			Result []struct {
				URL       string
				Functions []struct{ Ranges []block }
			}
		}
		require.NoError(t, json.Unmarshal(data, &report))

		for _, script := range report.Result {
			_, file, isState := strings.Cut(script.URL, "/static/js/state/")
			if !isState {
				continue
			}
			var blocks []block
			for _, f := range script.Functions {
				blocks = append(blocks, f.Ranges...)
			}
			c[file] = append(c[file], blocks)
		}
	}
	return c
}

// has reports whether the code at an offset was executed.
func (c coverage) has(file string, offset int) bool {
	return slices.ContainsFunc(c[file], func(blocks []block) bool {
		innermost := block{End: math.MaxInt}
		for _, b := range blocks {
			if b.Start <= offset && offset < b.End && b.End-b.Start <= innermost.End-innermost.Start {
				innermost = b
			}
		}
		return innermost.Count > 0
	})
}
