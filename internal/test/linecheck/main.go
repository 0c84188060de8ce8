package main

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"regexp"
	"strings"
	"unicode/utf8"
)

const (
	maxColumns = 120
	tab        = "    "
)

var (
	// resultName matches the variables that say whether a call has succeeded.
	resultName = regexp.MustCompile(`^(err|ok)$|Err$`)
	// unwrappable matches a directive or a struct tag.
	unwrappable = regexp.MustCompile(" *(//(nolint|go):.*|`[a-z]+:\".*\"`)")
)

func main() {
	status := 0
	for _, name := range os.Args[1:] {
		problems, err := checkFile(name)
		if err != nil {
			problems = []string{err.Error()}
		}
		for _, problem := range problems {
			fmt.Fprintln(os.Stderr, problem)
			status = 1
		}
	}
	os.Exit(status)
}

// checker collects the problems of one file.
type checker struct {
	file     *token.File
	problems []string
	// inString has the numbers of the lines that belong to multiline strings.
	inString map[int]bool
}

// checkFile returns a file's problems, each with its position.
func checkFile(name string) ([]string, error) {
	source, err := os.ReadFile(name)
	if err != nil {
		return nil, err
	}

	files := token.NewFileSet()
	tree, err := parser.ParseFile(files, name, source, parser.ParseComments|parser.SkipObjectResolution)
	if err != nil || ast.IsGenerated(tree) {
		return nil, err
	}

	c := checker{file: files.File(tree.Pos()), inString: make(map[int]bool)}
	for node := range ast.Preorder(tree) {
		c.checkNode(node)
	}
	c.checkWidths(string(source))
	return c.problems, nil
}

func (c *checker) report(at token.Pos, problem string) {
	c.problems = append(c.problems, fmt.Sprintf("%s:%d: %s", c.file.Name(), c.file.Line(at), problem))
}

func (c *checker) checkNode(node ast.Node) {
	switch n := node.(type) {
	case *ast.IfStmt:
		c.checkHeader(n.Init, n.Cond)
	case *ast.SwitchStmt:
		c.checkHeader(n.Init, n.Body)
	case *ast.TypeSwitchStmt:
		c.checkHeader(n.Init, n.Assign)
	case *ast.BinaryExpr:
		if n.Op == token.LOR && (isConjunction(n.X) || isConjunction(n.Y)) {
			c.report(n.OpPos, "&& and || are mixed: add parentheses, or name a part of the condition")
		}
	case *ast.BasicLit:
		first, last := c.file.Line(n.Pos()), c.file.Line(n.End())
		for line := first; first != last && line <= last; line++ {
			c.inString[line] = true
		}
	}
}

func isConjunction(e ast.Expr) bool {
	binary, ok := e.(*ast.BinaryExpr)
	return ok && binary.Op == token.LAND
}

// checkHeader checks the statement that precedes a condition.
func (c *checker) checkHeader(header ast.Stmt, condition ast.Node) {
	if header == nil {
		return
	}
	assignment, ok := header.(*ast.AssignStmt)
	if ok && (assignment.Tok == token.DEFINE || testsResult(condition, assignment)) {
		return
	}
	c.report(header.Pos(), "the header has a side effect: move it to its own line")
}

// testsResult reports whether a condition uses the err or ok that an assignment sets.
func testsResult(condition ast.Node, assignment *ast.AssignStmt) bool {
	last := assignment.Lhs[len(assignment.Lhs)-1]
	if field, ok := last.(*ast.SelectorExpr); ok {
		last = field.Sel
	}
	result, ok := last.(*ast.Ident)
	if !ok || !resultName.MatchString(result.Name) {
		return false
	}
	for node := range ast.Preorder(condition) {
		if used, ok := node.(*ast.Ident); ok && used.Name == result.Name {
			return true
		}
	}
	return false
}

func (c *checker) checkWidths(source string) {
	for i, line := range strings.Split(source, "\n") {
		line = strings.ReplaceAll(strings.TrimSuffix(line, "\r"), "\t", tab)
		if len(line) <= maxColumns || c.inString[i+1] {
			continue
		}
		if columns := utf8.RuneCountInString(unwrappable.ReplaceAllString(line, "")); columns > maxColumns {
			c.report(c.file.LineStart(i+1), fmt.Sprintf("the line has %d columns: wrap it at %d", columns, maxColumns))
		}
	}
}
