package main

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"iter"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"
)

// slowTests has the names of the slow tests by make target, and then by directory.
type slowTests map[string]map[string][]string

// references maps each top-level name in a package's test files to the names and the marks in its declaration. Names
// aren't resolved, so methods of the same name count as one: at worst, a target also runs a test that isn't slow.
type references struct {
	names map[string][]string
	marks map[string][]string // the make targets
	tests []string
	// Benchmarks may have marks, but no target runs them.
	benchmarks []string
}

// findSlowTests finds the tests that call slowtest.Mark or slowtest.Enabled, directly or through helpers.
func findSlowTests(source fs.FS) (slowTests, error) {
	packages := map[string]*references{}
	err := fs.WalkDir(source, ".", func(file string, entry fs.DirEntry, err error) error {
		if err != nil || file == "." {
			return err
		}

		name, dir := entry.Name(), path.Dir(file)
		if entry.IsDir() && (name[0] == '.' || name == "testdata" || name == "node_modules") {
			return fs.SkipDir
		}
		if !strings.HasSuffix(name, ".go") {
			return nil
		}

		if packages[dir] == nil {
			packages[dir] = &references{names: map[string][]string{}, marks: map[string][]string{}}
		}
		return packages[dir].read(source, file)
	})
	if err != nil {
		return nil, err
	}

	found := slowTests{}
	for dir, r := range packages {
		if name := r.findUnreachedMark(); name != "" {
			return nil, fmt.Errorf("%s: %s calls slowtest, but no test or benchmark uses it", dir, name)
		}

		for _, test := range r.tests {
			for _, target := range r.targetsOf(test, map[string]bool{}) {
				if found[target] == nil {
					found[target] = map[string][]string{}
				}
				found[target][dir] = append(found[target][dir], test)
			}
		}
	}

	return found, nil
}

// read adds the declarations of a file. It fails for a mark that no target would find.
func (r *references) read(source fs.FS, file string) error {
	text, err := fs.ReadFile(source, file)
	isTestFile := strings.HasSuffix(file, "_test.go")
	if err != nil || (!isTestFile && !strings.Contains(string(text), "/slowtest\"")) {
		return err
	}
	if !isTestFile {
		return fmt.Errorf("%s: want slowtest only in _test.go files", file)
	}

	syntax, err := parser.ParseFile(token.NewFileSet(), file, text, parser.SkipObjectResolution)
	if err != nil {
		return err
	}
	if slices.ContainsFunc(syntax.Imports, renamesSlowtest) {
		return fmt.Errorf("%s: want slowtest imported without an alias", file)
	}

	for name, declaration := range declarations(syntax) {
		if f, ok := declaration.(*ast.FuncDecl); ok && f.Recv == nil {
			switch {
			case name == "TestMain": // -run can't select it
			case strings.HasPrefix(name, "Test"):
				r.tests = append(r.tests, name)
			case strings.HasPrefix(name, "Benchmark"):
				r.benchmarks = append(r.benchmarks, name)
			}
		}

		for node := range ast.Preorder(declaration) {
			if id, ok := node.(*ast.Ident); ok {
				r.names[name] = append(r.names[name], id.Name)
			}
			if target, isMark := targetOf(node); isMark && target == "" {
				return fmt.Errorf(`%s: %s: want a string literal such as "check-web" as slowtest's target`, file, name)
			} else if isMark {
				r.marks[name] = append(r.marks[name], target)
			}
		}
	}
	return nil
}

// renamesSlowtest reports whether an import gives package slowtest another name, under which targetOf would miss it.
func renamesSlowtest(spec *ast.ImportSpec) bool {
	isSlowtest := path.Base(strings.Trim(spec.Path.Value, `"`)) == "slowtest"
	return isSlowtest && spec.Name != nil && spec.Name.Name != "slowtest"
}

// declarations yields the functions, methods and variables of a file, by name.
func declarations(file *ast.File) iter.Seq2[string, ast.Node] {
	return func(yield func(string, ast.Node) bool) {
		more := true
		ast.Inspect(file, func(node ast.Node) bool {
			switch node := node.(type) {
			case *ast.FuncDecl:
				more = more && yield(node.Name.Name, node)
				return false
			case *ast.ValueSpec:
				for _, name := range node.Names {
					more = more && yield(name.Name, node)
				}
				return false
			}
			return more
		})
	}
}

// targetOf reports whether a node is a call to package slowtest, and returns its last argument if that is a literal.
func targetOf(node ast.Node) (target string, isMark bool) {
	call, ok := node.(*ast.CallExpr)
	if !ok || len(call.Args) == 0 || !strings.HasPrefix(types.ExprString(call.Fun), "slowtest.") {
		return "", false
	}
	target, _ = strconv.Unquote(types.ExprString(call.Args[len(call.Args)-1])) // "" if it isn't a literal
	return target, true
}

// findUnreachedMark returns the name of a declaration with a mark that no test or benchmark leads to, or "".
func (r *references) findUnreachedMark() string {
	reached := map[string]bool{}
	for _, name := range slices.Concat(r.tests, r.benchmarks) {
		r.targetsOf(name, reached)
	}
	for _, name := range slices.Sorted(maps.Keys(r.marks)) {
		if !reached[name] {
			return name
		}
	}
	return ""
}

// targetsOf returns the targets of the marks that a name leads to. It adds the names on the way to seen.
func (r *references) targetsOf(name string, seen map[string]bool) []string {
	if seen[name] {
		return nil
	}
	seen[name] = true
	targets := slices.Clone(r.marks[name])
	for _, used := range r.names[name] {
		targets = append(targets, r.targetsOf(used, seen)...)
	}
	slices.Sort(targets)
	return slices.Compact(targets)
}
