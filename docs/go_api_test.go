package docs

import (
	"flag"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

const (
	module  = "github.com/parley-chat/parley/"
	apiFile = "testdata/go_api.txt"
)

// publicPackages are the packages that other Go modules may import.
var publicPackages = []string{"edge/auth", "edge/client", "edge/client/e2e", "edge/wire", "region/event"}

var update = flag.Bool("update", false, "add new declarations to "+apiFile)

// The public Go API only grows. For that reason -update adds lines to the list, and never removes one.
func TestPublicAPIStaysCompatible(t *testing.T) {
	text, err := os.ReadFile(apiFile)
	if err != nil {
		t.Fatal(err)
	}
	listed := strings.FieldsFunc(string(text), func(c rune) bool { return c == '\n' })
	var current []string
	for _, d := range publicAPI(t) {
		current = append(current, d.text)
	}
	for _, line := range listed {
		if !slices.Contains(current, line) {
			t.Errorf("removed or changed: %s", line)
		}
	}
	if *update {
		all := slices.Compact(slices.Sorted(slices.Values(append(listed, current...))))
		if err := os.WriteFile(apiFile, []byte(strings.Join(all, "\n")+"\n"), 0o600); err != nil {
			t.Fatal(err)
		}
		return
	}
	for _, line := range current {
		if !slices.Contains(listed, line) {
			t.Errorf("not in %s (run go test ./docs -update): %s", apiFile, line)
		}
	}
}

func TestPublicAPIExposesNoPrivatePackage(t *testing.T) {
	for _, d := range publicAPI(t) {
		for _, imported := range d.imports {
			if pkg, isOurs := strings.CutPrefix(imported, module); isOurs && !slices.Contains(publicPackages, pkg) {
				t.Errorf("%s: exposes %s, which is not public", d.text, pkg)
			}
		}
	}
}

// declaration is an exported constant, variable, type, field, function or method.
type declaration struct {
	text    string   // such as "edge/wire: field Send.Text string"
	imports []string // the packages that its type refers to
}

// publicAPI returns the declarations of the public packages. It only parses them, so a constant or variable has a type
// only if the source spells it out.
func publicAPI(t *testing.T) (api []declaration) {
	t.Helper()
	for _, pkg := range publicPackages {
		names, err := filepath.Glob(filepath.Join("..", pkg, "*.go"))
		if err != nil {
			t.Fatal(err)
		}
		for _, name := range names {
			if strings.HasSuffix(name, "_test.go") {
				continue
			}
			file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.SkipObjectResolution)
			if err != nil {
				t.Fatal(err)
			}
			eachExport(file, func(label string, typ ast.Expr) {
				d := declaration{text: pkg + ": " + label}
				if typ != nil {
					d.text += " " + typeString(typ)
					d.imports = importsOf(typ, file)
				}
				api = append(api, d)
			})
		}
	}
	return api
}

// eachExport calls visit with each exported declaration of a file and its type, which may be nil.
func eachExport(file *ast.File, visit func(label string, typ ast.Expr)) {
	for _, decl := range file.Decls {
		switch decl := decl.(type) {
		case *ast.FuncDecl:
			if !decl.Name.IsExported() {
				continue
			}
			if decl.Recv == nil {
				visit("func "+decl.Name.Name, decl.Type)
			} else if recv := types.ExprString(decl.Recv.List[0].Type); ast.IsExported(strings.TrimPrefix(recv, "*")) {
				visit("method ("+recv+")."+decl.Name.Name, decl.Type)
			}
		case *ast.GenDecl:
			for _, spec := range decl.Specs {
				switch spec := spec.(type) {
				case *ast.ValueSpec:
					for _, name := range spec.Names {
						if name.IsExported() {
							visit(decl.Tok.String()+" "+name.Name, spec.Type)
						}
					}
				case *ast.TypeSpec:
					if spec.Name.IsExported() {
						eachMember(spec, visit)
					}
				}
			}
		}
	}
}

// eachMember calls visit with a type, and with its exported fields or interface methods.
func eachMember(spec *ast.TypeSpec, visit func(label string, typ ast.Expr)) {
	name := spec.Name.Name
	var members *ast.FieldList
	switch typ := spec.Type.(type) {
	case *ast.StructType:
		visit("type "+name+" struct", nil)
		members = typ.Fields
	case *ast.InterfaceType:
		visit("type "+name+" interface", nil)
		members = typ.Methods
	default:
		visit("type "+name, typ)
		return
	}
	for _, member := range members.List {
		if local, ok := member.Type.(*ast.Ident); member.Names == nil && (!ok || local.IsExported()) {
			visit("type "+name+" embeds", member.Type)
		}
		for _, field := range member.Names {
			if field.IsExported() {
				visit("field "+name+"."+field.Name, member.Type)
			}
		}
	}
}

// typeString formats a type without the names of parameters and results, which callers do not depend on.
func typeString(typ ast.Expr) string {
	for n := range ast.Preorder(typ) {
		if f, ok := n.(*ast.FuncType); ok {
			f.Params, f.Results = unnamed(f.Params), unnamed(f.Results)
		}
	}
	return types.ExprString(typ)
}

func unnamed(fields *ast.FieldList) *ast.FieldList {
	if fields == nil {
		return nil
	}
	out := &ast.FieldList{}
	for _, f := range fields.List {
		for range max(len(f.Names), 1) {
			out.List = append(out.List, &ast.Field{Type: f.Type})
		}
	}
	return out
}

// importsOf returns the paths of the packages that a type in file refers to.
func importsOf(typ ast.Expr, file *ast.File) (paths []string) {
	for n := range ast.Preorder(typ) {
		selector, ok := n.(*ast.SelectorExpr)
		if !ok {
			continue
		}
		for _, spec := range file.Imports {
			imported := strings.Trim(spec.Path.Value, `"`)
			name := path.Base(imported)
			if spec.Name != nil {
				name = spec.Name.Name
			}
			if name == types.ExprString(selector.X) {
				paths = append(paths, imported)
			}
		}
	}
	return paths
}
