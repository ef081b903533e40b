package compat

import (
	"io/fs"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

var (
	comments = regexp.MustCompile(`(?s)/\*.*?\*/|(?m)^\s*//.*$`)
	spaces   = regexp.MustCompile(`\s+`)
	withBody = regexp.MustCompile(`^(?:export )?(?:declare )?(?:abstract )?(?:interface|class) (\w+)[^{]*`)
	exports  = regexp.MustCompile(`^export (?:type )?{(.*)}`)
	module   = regexp.MustCompile(`^declare module "[^"]*" { (interface [^}]*}) }`)
	hidden   = regexp.MustCompile(`^(?:(?:static|readonly|get|set) )*(?:#|_|private )`)
)

// declarations returns what a program can use of a TypeScript declaration file: each exported
// declaration, and each member of an exported interface or class.
func declarations(text string) []string {
	text = strings.TrimSpace(spaces.ReplaceAllString(comments.ReplaceAllString(text, ""), " "))
	var found []string
	for text != "" {
		text = module.ReplaceAllString(text, "export $1") // it adds to a declaration of another file
		statement := text[:end(text)]
		if head := withBody.FindStringSubmatch(text); head != nil {
			statement = text[:len(head[0])+end(text[len(head[0]):])]
			if strings.HasPrefix(text, "export ") {
				found = append(found, strings.TrimSpace(head[0]))
				body := strings.TrimSuffix(strings.TrimPrefix(statement[len(head[0]):], "{"), "}")
				for body = strings.TrimSpace(body); body != ""; {
					member := body[:end(body)]
					if !hidden.MatchString(member) {
						found = append(found, head[1]+": "+member)
					}
					body = strings.TrimSpace(body[len(member):])
				}
			}
		} else if list := exports.FindStringSubmatch(statement); list != nil {
			for name := range strings.SplitSeq(list[1], ",") {
				if name = strings.TrimPrefix(strings.TrimSpace(name), "type "); name != "" {
					found = append(found, "export "+name)
				}
			}
		} else if strings.HasPrefix(statement, "export ") {
			found = append(found, statement)
		}
		text = strings.TrimSpace(text[len(statement):])
	}
	return found
}

// end returns the length of the first declaration in a text, or of the block that it begins with.
func end(text string) int {
	depth := 0
	for i, char := range text {
		switch char {
		case '{', '(', '[':
			depth++
		case '}', ')', ']':
			if depth--; depth == 0 && text[0] == '{' {
				return i + 1
			}
		case ';':
			if depth == 0 {
				return i + 1
			}
		}
	}
	return len(text)
}

func TestDeclarations(t *testing.T) {
	const text = `/** A comment; with { */
export interface Options<T> extends Base {
    /** Text. */
    backoff?: { firstMs?: number; };
    on(name: string, listener: (e: T) => void): () => void;
    [key: string]: unknown;
}
export declare class Client {
    #private;
    _hidden(): void;
    static readonly open: "a" | "b";
}
interface Base { }
export type Kind = { a: 1; } | undefined;
export declare function f(x: { y: number; }): void;
export { A, type B, } from "./b.js";
`
	all := declarations(text)
	require.Equal(t, []string{
		"export interface Options<T> extends Base", "Options: backoff?: { firstMs?: number; };",
		"Options: on(name: string, listener: (e: T) => void): () => void;", "Options: [key: string]: unknown;",
		"export declare class Client", `Client: static readonly open: "a" | "b";`,
		"export type Kind = { a: 1; } | undefined;", "export declare function f(x: { y: number; }): void;", "export A", "export B",
	}, all)
	for old, replacement := range map[string]string{
		"firstMs?": "minMs?", "extends Base ": "", ` | "b"`: "", "{ a: 1; }": "{ a: 2; }", "(x:": "(z:", "type B": "C",
	} {
		require.Contains(t, text, old)
		require.NotEmpty(t, missing(set(all), set(declarations(strings.Replace(text, old, replacement, 1)))), old)
	}
}

// alsoWithoutPartial adds each declaration as it was before its result got the optional field
// partial. That breaks no program, and unlike with accepted.yaml, the rest is still compared.
func alsoWithoutPartial(all map[string]string) map[string]string {
	for _, declaration := range slices.Collect(maps.Keys(all)) {
		all[strings.Replace(declaration, " partial?: boolean; }>", " }>", 1)] = ""
	}
	return all
}

func TestAResultMayGainPartialButNotLoseIt(t *testing.T) {
	const plain, partial = "f(): Promise<{ mid: string; }>;", "f(): Promise<{ mid: string; partial?: boolean; }>;"
	today := func(declaration string) map[string]string { return alsoWithoutPartial(set([]string{declaration})) }
	require.Empty(t, missing(set([]string{plain}), today(partial)))
	require.NotEmpty(t, missing(set([]string{partial}), today(plain)))
	require.NotEmpty(t, missing(set([]string{plain}), today(strings.Replace(partial, "mid", "id", 1))))
}

func set(names []string) map[string]string {
	out := map[string]string{}
	for _, name := range names {
		out[name] = ""
	}
	return out
}

// published returns the declarations of a built package that programs can import from some entry
// points, and those of their base types.
func published(t *testing.T, folder string, entries ...string) map[string]string {
	t.Helper()
	inner, found, names := []string{}, []string{}, " "
	files := os.DirFS(folder)
	require.NoError(t, fs.WalkDir(files, ".", func(path string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(path, ".d.ts") {
			return err
		}
		text, err := fs.ReadFile(files, path)
		if slices.Contains(entries, path) {
			found = append(found, declarations(string(text))...)
		} else {
			inner = append(inner, declarations(string(text))...)
		}
		return err
	}))
	for _, declaration := range slices.Concat(found, inner) {
		if name, ok := strings.CutPrefix(declaration, "export "); ok && !strings.Contains(name, " ") {
			names += name + " "
		}
		if _, base, ok := strings.Cut(declaration, " extends "); ok && withBody.MatchString(declaration) {
			names += regexp.MustCompile(`^\w+`).FindString(base) + " "
		}
	}
	for _, declaration := range inner {
		name := regexp.MustCompile(`^(?:export (?:declare )?(?:abstract )?\w+ )?(\w+)`).FindStringSubmatch(declaration)
		if name != nil && strings.Contains(names, " "+name[1]+" ") {
			found = append(found, declaration)
		}
	}
	return set(found)
}
