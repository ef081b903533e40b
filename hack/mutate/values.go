package main

import (
	"context"
	"fmt"
	"go/ast"
	"go/constant"
	"go/importer"
	"go/token"
	"go/types"
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"
)

// checkTypes returns the types of everything in the files of the package in folder.
func checkTypes(ctx context.Context, folder string, set *token.FileSet, files []*ast.File) (*types.Info, error) {
	list := exec.CommandContext(ctx, "go", "list", "-deps", "-export", "-f={{.ImportPath}} {{.Export}}", "./"+folder)
	list.Stderr = os.Stderr
	out, err := list.Output()
	if err != nil {
		return nil, fmt.Errorf("compiling: %w", err)
	}
	compiled := map[string]string{}
	for line := range strings.Lines(string(out)) {
		path, file, _ := strings.Cut(strings.TrimSpace(line), " ")
		compiled[path] = file
	}
	open := func(path string) (io.ReadCloser, error) { return os.Open(compiled[path]) }
	info := &types.Info{Types: map[ast.Expr]types.TypeAndValue{}, Uses: map[*ast.Ident]types.Object{}}
	_, err = (&types.Config{Importer: importer.ForCompiler(set, "gc", open)}).Check(folder, set, files, info)
	return info, err
}

// visitValues adds bugs that use a wrong value: zero, or a similar variable or field.
func (in *inserter) visitValues(node ast.Node) bool {
	if e, ok := node.(ast.Expr); ok && (in.types.Types[e].Value != nil || in.types.Types[e].IsType()) {
		return false // constants must stay constant
	}
	switch n := node.(type) {
	case *ast.CallExpr:
		return in.call(n)
	case *ast.KeyValueExpr:
		in.values(n.Value)
	case *ast.AssignStmt:
		in.values(n.Rhs...)
	case *ast.ReturnStmt:
		in.values(n.Results...)
	case *ast.BinaryExpr:
		if n.Op != token.LAND && n.Op != token.LOR {
			in.values(n.X, n.Y)
		}
	}
	return true
}

// call spares capacities, and the details of log lines and errors.
func (in *inserter) call(n *ast.CallExpr) (descend bool) {
	name, args := in.text(n.Fun), n.Args
	if name == "make" || spared.MatchString(name) {
		return false
	}
	if in.types.Types[n.Fun].IsType() {
		return true
	}
	if f, ok := in.types.TypeOf(n.Fun).(*types.Signature); ok && f.Variadic() && strings.HasSuffix(name, "f") {
		args = args[:min(len(args), f.Params().Len()-1)]
	}
	in.values(args...)
	return len(args) == len(n.Args)
}

func (in *inserter) values(list ...ast.Expr) {
	for _, e := range list {
		if !in.isPlain(e) || isZero(in.types.Types[e].Value) {
			continue
		}
		if other := in.similar(e); other != "" {
			in.wrap(e, fmt.Sprintf("mutantOther(%d, ", in.add(e, other+" instead of")), ", "+other+")")
		} else {
			in.wrap(e, fmt.Sprintf("mutantZero(%d, ", in.add(e, "zero instead of")), ")")
		}
	}
}

// isPlain reports whether an expression is a number, text, boolean or time with a type of its own.
// Any test would notice a nil pointer.
func (in *inserter) isPlain(e ast.Expr) bool {
	t := in.types.TypeOf(e)
	switch e := e.(type) {
	case *ast.Ident:
		if o := in.types.Uses[e]; o != nil {
			t = o.Type()
		}
	case *ast.SelectorExpr:
		t = in.types.Uses[e.Sel].Type()
	case *ast.CallExpr, *ast.IndexExpr:
	default:
		return false
	}
	basic, ok := t.Underlying().(*types.Basic)
	return ok && basic.Info()&types.IsUntyped == 0 || t.String() == "time.Time"
}

func isZero(v constant.Value) bool {
	return v != nil && slices.Contains([]string{"0", `""`, "false"}, v.String())
}

// similar returns the variable or field of the same type that is declared closest to e, or "".
func (in *inserter) similar(e ast.Expr) string {
	var self *types.Var
	var others []types.Object
	prefix := ""
	switch e := e.(type) {
	case *ast.Ident:
		if self, _ = in.types.Uses[e].(*types.Var); self != nil {
			others = localsAt(self.Pkg().Scope(), e.Pos())
		}
	case *ast.SelectorExpr:
		prefix = in.text(e.X) + "."
		if self, _ = in.types.Uses[e.Sel].(*types.Var); self != nil && self.IsField() && !strings.Contains(prefix, "(") {
			others = fieldsOf(in.types.TypeOf(e.X))
		}
	}
	others = slices.DeleteFunc(others, func(o types.Object) bool {
		return o == self || o.Name() == "_" || !types.Identical(o.Type(), self.Type()) ||
			o.Exported() != self.Exported()
	})
	if len(others) == 0 {
		return ""
	}
	distance := func(o types.Object) int { return int(max(o.Pos()-self.Pos(), self.Pos()-o.Pos())) }
	return prefix + slices.MinFunc(others, func(a, b types.Object) int { return distance(a) - distance(b) }).Name()
}

// localsAt returns the local variables that are visible at a position in a package.
func localsAt(pkg *types.Scope, at token.Pos) (list []types.Object) {
	innermost := pkg.Innermost(at)
	for scope := innermost; scope != nil && scope != pkg; scope = scope.Parent() {
		for _, name := range scope.Names() {
			_, visible := innermost.LookupParent(name, at)
			if v, ok := scope.Lookup(name).(*types.Var); ok && v == visible {
				list = append(list, v)
			}
		}
	}
	return list
}

func fieldsOf(t types.Type) (list []types.Object) {
	if pointer, ok := t.(*types.Pointer); ok {
		t = pointer.Elem()
	}
	if s, ok := t.Underlying().(*types.Struct); ok {
		for f := range s.Fields() {
			list = append(list, f)
		}
	}
	return list
}
