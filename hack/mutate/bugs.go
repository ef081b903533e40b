package main

import (
	"bytes"
	"context"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"path/filepath"
	"regexp"
	"strings"
)

// A bug is a small change to the code, which the variable MUTANT switches on.
type bug struct {
	id int
	// text names the place and the change.
	text string
}

// switches is added to the package. The code calls mutant only where a bug would change something,
// so the file MUTANT_TRACE lists the bugs that a test can notice.
const switches = `package %s

import ("cmp"; "fmt"; "os"; "strconv"; "sync/atomic")

var mutantID, _ = strconv.Atoi(os.Getenv("MUTANT"))
var mutantTrace, _ = os.OpenFile(os.Getenv("MUTANT_TRACE"), os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o600)
var mutantSeen [%d + 1]atomic.Bool

func mutant(id int) bool {
	if mutantTrace != nil && !mutantSeen[id].Load() {
		mutantSeen[id].Store(true)
		fmt.Fprintln(mutantTrace, id)
	}
	return id == mutantID
}

func mutantCompare[T cmp.Ordered](id int, less, equal bool, a, b T) bool {
	if a == b {
		return equal != mutant(id)
	}
	return less && a < b || !less && a > b
}

func mutantOther[T comparable](id int, right, wrong T) T {
	if right != wrong && mutant(id) {
		return wrong
	}
	return right
}

func mutantZero[T comparable](id int, right T) T { return mutantOther(id, right, *new(T)) }
`

// spared matches calls that stay: log lines, and locks, which are a matter for the race detector.
var spared = regexp.MustCompile(`^panic$|\.R?(Lock|Unlock)$|(?i:log|logger)\.(Debug|Info|Warn|Error)$`)

// An inserter puts bugs into one file after the other. All lines keep their numbers.
type inserter struct {
	bugs  []bug
	types *types.Info // only for wrong values

	file   *token.File
	source []byte
	// before and after have the text to insert at an offset where a node starts or ends.
	before, after map[int]string
	// edited is the source with some operators replaced.
	edited []byte
}

// insertBugs returns the files of a package with all possible bugs, by name. With values, the bugs
// are wrong values instead of wrong statements and conditions.
func insertBugs(ctx context.Context, folder string, names []string, values bool) (map[string][]byte, []bug, error) {
	set, files := token.NewFileSet(), map[string][]byte{}
	trees := make([]*ast.File, len(names))
	var err error
	for i, name := range names {
		path := filepath.Join(folder, name)
		if files[name], err = os.ReadFile(path); err != nil {
			return nil, nil, err
		}
		if trees[i], err = parser.ParseFile(set, path, files[name], parser.ParseComments); err != nil {
			return nil, nil, err
		}
	}
	in := &inserter{}
	visit := in.visit
	if values {
		visit = in.visitValues
		if in.types, err = checkTypes(ctx, folder, set, trees); err != nil {
			return nil, nil, err
		}
	}
	for i, name := range names {
		if !ast.IsGenerated(trees[i]) {
			files[name] = in.insert(set.File(trees[i].Pos()), files[name], trees[i], visit)
		}
	}
	return files, in.bugs, nil
}

// insert returns the source of one file with the bugs that visit adds to its functions.
func (in *inserter) insert(file *token.File, source []byte, tree *ast.File, visit func(ast.Node) bool) (out []byte) {
	in.file, in.source, in.edited = file, source, bytes.Clone(source)
	in.before, in.after = map[int]string{}, map[int]string{}
	for _, decl := range tree.Decls {
		if f, ok := decl.(*ast.FuncDecl); ok && f.Body != nil {
			ast.Inspect(f.Body, visit)
		}
	}
	for i, b := range in.edited {
		out = append(append(out, in.after[i]+in.before[i]...), b)
	}
	return out
}

func (in *inserter) visit(node ast.Node) bool {
	switch n := node.(type) {
	case *ast.GenDecl:
		return n.Tok != token.CONST
	case *ast.BlockStmt:
		in.statements(n.List)
	case *ast.CaseClause:
		in.statements(n.Body)
	case *ast.CommClause:
		in.statements(n.Body)
	case *ast.IfStmt:
		in.force(true, n.Cond)
		in.force(false, n.Cond)
	case *ast.SwitchStmt:
		for _, stmt := range n.Body.List {
			if clause, ok := stmt.(*ast.CaseClause); ok && n.Tag == nil {
				in.force(false, clause.List...)
			}
		}
	case *ast.BinaryExpr:
		in.operator(n)
	}
	return true
}

func (in *inserter) statements(list []ast.Stmt) {
	for _, stmt := range list {
		if in.removable(stmt) {
			in.wrap(stmt, fmt.Sprintf("if !mutant(%d) {", in.add(stmt, "left out")), "}")
		}
	}
}

func (in *inserter) removable(stmt ast.Stmt) bool {
	switch s := stmt.(type) {
	case *ast.ExprStmt:
		call, ok := s.X.(*ast.CallExpr)
		return !ok || !spared.MatchString(in.text(call.Fun))
	case *ast.DeferStmt:
		return !spared.MatchString(in.text(s.Call.Fun))
	case *ast.AssignStmt:
		return s.Tok != token.DEFINE
	case *ast.IncDecStmt, *ast.SendStmt, *ast.GoStmt:
		return true
	}
	return false
}

func (in *inserter) operator(e *ast.BinaryExpr) {
	switch op := e.Op.String(); op {
	case "&&", "||":
		for _, operand := range []ast.Expr{e.X, e.Y} {
			if chain, ok := operand.(*ast.BinaryExpr); !ok || chain.Op != e.Op {
				in.force(op == "&&", operand)
			}
		}
	case "<", "<=", ">", ">=":
		in.wrap(e, fmt.Sprintf("mutantCompare(%d, %t, %t, ", in.add(e, "off by one"), op[0] == '<', len(op) == 2), ")")
		copy(in.edited[in.file.Offset(e.OpPos):], ", "[:len(op)])
	}
}

// force adds bugs that give conditions a fixed value.
func (in *inserter) force(value bool, conditions ...ast.Expr) {
	for _, c := range conditions {
		if value {
			in.wrap(c, "((", fmt.Sprintf(") || mutant(%d))", in.add(c, "always true")))
		} else {
			in.wrap(c, "((", fmt.Sprintf(") && !mutant(%d))", in.add(c, "always false")))
		}
	}
}

// add records a bug and returns its ID.
func (in *inserter) add(n ast.Node, change string) int {
	text := fmt.Sprintf("%s: %s: %.100s", in.file.Position(n.Pos()), change, in.text(n))
	in.bugs = append(in.bugs, bug{id: len(in.bugs) + 1, text: text})
	return len(in.bugs)
}

// wrap puts text around a node, inside of what earlier calls put there.
func (in *inserter) wrap(n ast.Node, before, after string) {
	end := in.file.Offset(n.End())
	in.before[in.file.Offset(n.Pos())] += before
	in.after[end] = after + in.after[end]
}

// text returns the source of a node in one line.
func (in *inserter) text(n ast.Node) string {
	return strings.Join(strings.Fields(string(in.source[in.file.Offset(n.Pos()):in.file.Offset(n.End())])), " ")
}
