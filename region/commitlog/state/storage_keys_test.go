package state

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"
)

// A table whose prefix is a plain constant would escape the tests of erasure and export.
func TestEveryTableIsDeclared(t *testing.T) {
	files, err := filepath.Glob("*.go")
	require.NoError(t, err)
	isTable := regexp.MustCompile(`^table[A-Z]`).MatchString

	for _, name := range files {
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.SkipObjectResolution)
		require.NoError(t, err)
		for n := range ast.Preorder(file) {
			spec, ok := n.(*ast.ValueSpec)
			if !ok || len(spec.Values) == 0 || !isTable(spec.Names[0].Name) {
				continue
			}
			literal, isLiteral := spec.Values[0].(*ast.BasicLit)
			isPrefix := isLiteral && literal.Kind != token.STRING
			require.False(t, isPrefix, "%s: declare %s with withUserData or withoutUserData", name, spec.Names[0])
		}
	}
}

func TestEveryTableGivesItsReasons(t *testing.T) {
	for _, table := range Tables() {
		if table.HasUserData {
			erasure, export := table.Erasure, table.Export
			require.Equal(t, erasure.Keeps != 0, erasure.Reason != "", "the erasure of table %q", table.Prefix)
			require.Equal(t, len(export.Fields) == 0, export.Reason != "", "the export of table %q", table.Prefix)
		}
	}
}

func TestEveryTableHasItsOwnPrefix(t *testing.T) {
	require.Panics(t, func() { withoutUserData(tableEvent) })
}
