package postgres_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

var (
	// exemptFiles have migrations and probes. isMigration matches those in other files.
	exemptFiles = regexp.MustCompile(`_test\.go$|^(admit|functions|prepare|probe|routines|schema|script)\.go$`)
	isMigration = regexp.MustCompile(`^\s*(CREATE|ALTER) |\$function\$|; *\n|;$`)
	isStatement = regexp.MustCompile(`^\s*(WITH|SELECT|INSERT|UPDATE|DELETE)\b`)
	declare     = regexp.MustCompile(`^DECLARE .*? FOR `)
	// values matches what differs between the source and pg_stat_statements.
	values = regexp.MustCompile(`(?i)'[^']*'|[$@]\w+|\b(\d+|true|false|null)\b`)
	verb   = regexp.MustCompile(`%(\[\d+\])?[sd]`)
	word   = regexp.MustCompile(`\w+`)
)

// wordsOf returns the keywords and names in SQL.
func wordsOf(sql string) string {
	return strings.Join(word.FindAllString(values.ReplaceAllString(sql, " "), -1), " ")
}

// A source is a string in the package's code that names a table.
type source struct {
	sql, place string
	// name is that of its constant, variable, field or function.
	name string
}

// statementsOutside returns the places of the package's SQL that is in none of the statements.
func statementsOutside(t *testing.T, statements []string) (places []string) {
	t.Helper()
	for i, sql := range statements {
		statements[i] = wordsOf(declare.ReplaceAllString(sql, ""))
	}
	sources, isFragment := readSources(t)
	require.NotEmpty(t, sources)
	for _, s := range sources {
		parts := verb.Split(s.sql, -1)
		for i, part := range parts {
			parts[i] = wordsOf(part)
		}
		pattern := `\b` + strings.Join(parts, `\b.*\b`) + `\b`
		if isStatement.MatchString(s.sql) && !isFragment[s.name] {
			pattern = "^" + pattern + "$"
		}
		if !slices.ContainsFunc(statements, regexp.MustCompile(pattern).MatchString) {
			places = append(places, s.place)
		}
	}
	return places
}

// readSources also returns the names whose values become parts of other strings.
func readSources(t *testing.T) (sources []source, isFragment map[string]bool) {
	t.Helper()
	names, err := filepath.Glob("*.go")
	require.NoError(t, err)
	files, isFragment := token.NewFileSet(), make(map[string]bool)
	for _, name := range slices.DeleteFunc(names, exemptFiles.MatchString) {
		file, err := parser.ParseFile(files, name, nil, 0)
		require.NoError(t, err)
		ast.PreorderStack(file, nil, func(node ast.Node, parents []ast.Node) bool {
			if name, ok := node.(*ast.Ident); ok && slices.ContainsFunc(parents, joinsStrings) {
				isFragment[name.Name] = true
			}
			sql, isText := textOf(node)
			if isText && strings.Contains(sql, "starling.") && !isMigration.MatchString(sql) {
				if _, isPart := parents[len(parents)-1].(*ast.BinaryExpr); !isPart {
					sources = append(sources, source{sql, files.Position(node.Pos()).String(), nameOf(parents)})
				}
			}
			return true
		})
	}
	return sources, isFragment
}

func joinsStrings(node ast.Node) bool {
	if call, ok := node.(*ast.CallExpr); ok {
		return types.ExprString(call.Fun) == "fmt.Sprintf"
	}
	_, isSum := node.(*ast.BinaryExpr)
	return isSum
}

func nameOf(parents []ast.Node) (name string) {
	for _, parent := range parents {
		switch parent := parent.(type) {
		case *ast.FuncDecl:
			name = parent.Name.Name
		case *ast.ValueSpec:
			name = parent.Names[0].Name
		case *ast.AssignStmt:
			name = types.ExprString(parent.Lhs[0])
		case *ast.KeyValueExpr:
			name = types.ExprString(parent.Key)
		}
	}
	return name
}

// textOf returns the text of a string, or of several that + joins. Other operands become %s.
func textOf(node ast.Node) (text string, isText bool) {
	switch node := node.(type) {
	case *ast.BasicLit:
		text, err := strconv.Unquote(node.Value)
		return text, err == nil
	case *ast.BinaryExpr:
		left, isLeft := textOf(node.X)
		right, isRight := textOf(node.Y)
		return left + right, isLeft || isRight
	default:
		return "%s", false
	}
}
