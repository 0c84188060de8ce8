package docs

import (
	"bytes"
	"encoding/json"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/text/sentence"
)

const textsFile = "reference/texts.json"

func TestListOfTextsIsCurrent(t *testing.T) {
	var want bytes.Buffer
	encoder := json.NewEncoder(&want)
	encoder.SetEscapeHTML(false)
	encoder.SetIndent("", "  ")
	require.NoError(t, encoder.Encode(sentence.Catalog()))
	if *update {
		require.NoError(t, os.WriteFile(textsFile, want.Bytes(), 0o600))
	}

	got, err := os.ReadFile(textsFile)
	require.NoError(t, err)
	assert.Equal(t, want.String(), string(got), "run go test ./docs -update, and then make catalogs")
}

// serverSources has the code whose errors reach chat users.
var serverSources = []string{"edge", "region", "internal/transfer/exporter/download.go"}

// untranslatedSources are the parts of serverSources whose sentences stay English.
var untranslatedSources = []string{
	"edge/client",        // not the server
	"edge/wire/internal", // a code generator
	"edge/signin",        // pages
	"edge/internal/recipients/unsubscribe.go", // pages
}

// untranslatedSentences are other sentences that the web client doesn't show to members.
var untranslatedSentences = []string{
	"Only administrators can do this.",
	"Only a public room that isn't archived can be a default room.",
	"You can't use %s until the server's upgrade is finalized in %s.", // it has its own for the code unsupported
}

// looksLikeSentence matches what the web client would show as it is: a line with several words that ends with a period,
// and names no field.
var looksLikeSentence = regexp.MustCompile(`^.+ .+\.$`)

var namesField = regexp.MustCompile(`^[\w-]+: `)

func TestSentencesForUsersAreDeclared(t *testing.T) {
	eachServerNode(t, func(at token.Position, node ast.Node) bool {
		if isMetric(at, node) {
			return false
		}
		text, isText := textOf(node)
		isForUsers := isText && looksLikeSentence.MatchString(text) && !namesField.MatchString(text)
		if isForUsers && !slices.Contains(untranslatedSentences, text) {
			t.Errorf("%s: declare %q in internal/text/sentence", at, text)
		}
		return !isForUsers
	})
}

func TestDeclaredSentencesAreUsedWithTheirArguments(t *testing.T) {
	placeholders := make(map[string]int) // by the name of the variable, in lowercase
	for key, english := range sentence.Catalog() {
		id := strings.TrimSuffix(strings.TrimSuffix(key, "_one"), "_other")
		placeholders[strings.ReplaceAll(id, "_", "")] = strings.Count(english, "{")
	}

	used := make(map[string]bool)
	eachServerNode(t, func(at token.Position, node ast.Node) bool {
		used[sentenceName(node)] = true
		if call, ok := node.(*ast.CallExpr); ok {
			if want, isDeclared := placeholders[sentenceName(call.Fun)]; isDeclared {
				assert.Len(t, call.Args, want, "%s: want an argument for each placeholder", at)
			}
		}
		return true
	})
	for name := range placeholders {
		assert.True(t, used[name], "the sentence %s is unused, or its variable isn't named after its ID", name)
	}
}

// sentenceName returns the lowercase name that a node selects from package sentence, or "".
func sentenceName(node ast.Node) string {
	if selector, ok := node.(*ast.SelectorExpr); ok {
		if pkg, ok := selector.X.(*ast.Ident); ok && pkg.Name == "sentence" {
			return strings.ToLower(selector.Sel.Name)
		}
	}
	return ""
}

// textOf returns the value of a string literal or a concatenation, with %s for each part that isn't a literal.
func textOf(node ast.Node) (text string, isText bool) {
	switch node := node.(type) {
	case *ast.BasicLit:
		text, err := strconv.Unquote(node.Value)
		return text, err == nil
	case *ast.BinaryExpr:
		left, isLeftText := textOf(node.X)
		right, isRightText := textOf(node.Y)
		return left + right, node.Op == token.ADD && (isLeftText || isRightText)
	}
	return "%s", false
}

// isMetric reports whether a node describes a metric, whose help text is a sentence for operators.
func isMetric(at token.Position, node ast.Node) bool {
	switch node := node.(type) {
	case *ast.CallExpr:
		return slices.ContainsFunc(node.Args, func(arg ast.Expr) bool {
			text, _ := textOf(arg)
			return strings.HasPrefix(text, "parley_")
		})
	case *ast.KeyValueExpr:
		key, ok := node.Key.(*ast.Ident)
		return ok && key.Name == "Help"
	}
	return filepath.Base(at.Filename) == "metrics.go"
}

// eachServerNode walks the syntax of serverSources. visit returns whether to walk a node's children.
func eachServerNode(t *testing.T, visit func(at token.Position, node ast.Node) bool) {
	t.Helper()
	positions := token.NewFileSet()
	walk := func(name string, _ fs.DirEntry, err error) error {
		isUntranslated := func(dir string) bool { return isWithin(filepath.ToSlash(name), "../"+dir) }
		isSource := strings.HasSuffix(name, ".go") && !strings.HasSuffix(name, "_test.go")
		isProtobuf := strings.HasSuffix(name, ".pb.go") // its descriptor is a concatenation of thousands of lines
		if err != nil || !isSource || isProtobuf || slices.ContainsFunc(untranslatedSources, isUntranslated) {
			return err
		}

		file, err := parser.ParseFile(positions, name, nil, parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		ast.Inspect(file, func(node ast.Node) bool { return node != nil && visit(positions.Position(node.Pos()), node) })
		return nil
	}
	for _, source := range serverSources {
		require.NoError(t, filepath.WalkDir(filepath.Join("..", source), walk))
	}
}
