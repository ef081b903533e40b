package compat

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// TestTypes lets the compiler compare the npm packages, by the rules in testdata/types.mjs. Earlier
// releases had no such rules: docs/upgrades.md says where their types differ.
func TestTypes(t *testing.T) {
	needsCompat(t)
	t.Parallel()
	for name, built := range map[string]func(release, *testing.T) string{
		"js": release.client, "ui": release.components, "cli": release.cli,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			needsPackage(t, name)
			eachSince(t, firstWithFiles, func(t *testing.T, r release) {
				r.check(t, "types of client/"+name, typeBreaks(t, built(r, t), root+"/client/"+name))
			})
		})
	}
}

// components returns the folder of the release's @starling/ui. Only its declarations are built,
// with today's tools and client.
func (r release) components(t *testing.T) string {
	t.Helper()
	folder := r.source(t) + "/client/ui"
	return once(t, folder, func(string) string {
		link(t, root+"/client/ui/node_modules", folder+"/node_modules")
		run(t, folder, "node_modules/.bin/tsc", "--emitDeclarationOnly", "--noCheck")
		return folder
	})
}

func typeBreaks(t *testing.T, before, now string) (found []string) {
	t.Helper()
	runJSON(t, &found, "", "node", "testdata/types.mjs", before, now, t.TempDir())
	return found
}

// These programs of 95f8e31e did not compile with 86969ebb, so TestTypes does not protect them.
func TestRepairedPrograms(t *testing.T) {
	needsCompat(t)
	t.Parallel()
	needsPackage(t, "ui")
	folder := t.TempDir()
	link(t, root+"/client/ui", folder+"/node_modules/@starling/ui")
	write(t, folder+"/labels.ts", string(firstWithRoles.git(t, "show", string(firstWithRoles)+":client/ui/src/labels.ts")))
	write(t, folder+"/app.ts", `import type { Labels } from "@starling/ui";
		import { checkMessage } from "@starling/ui/check";
		import { english } from "./labels.js";
		export const translation: Labels = english;
		export const valid = [{ type: "message", payload: { text: "Hi" } }].map(checkMessage).every((c) => c.accept);`)
	run(t, folder, "node", absolute(t, root+"/client/ui/node_modules/typescript/bin/tsc"),
		"--noEmit", "--strict", "--skipLibCheck", "--module", "preserve", "app.ts")
}

func TestTypeBreaks(t *testing.T) {
	needsCompat(t)
	t.Parallel()
	needsPackage(t, "js")
	// In a declaration, «a|b» is a in the release, and b today.
	cases := []struct{ declaration, want string }{
		{`interface Grown { a: string; «|b?: string» }`, ""},
		{`class Client<E extends object = {}> { get(key: keyof E«|, more?: 1»): { a: 1«|; b: 2» }; «|more(): void» }`, ""},
		{`interface WithClass<E extends object> { client: Client<E>; use(client: Client<E>): void }`, ""},
		{`type MyErrorCode = "a" | "b"«| | "c"»`, ""},
		{`type MyEvent = { type: "a"; x: 1«|; y: 2» } | { type: "b" }«| | { type: "c" }»`, ""},
		{`type SharedEvent = { type: "a" | "b"«| | "c"»; x: 1 } | { type: "d" }`, ""},
		{`interface MyEvents { a: 1; «|b: 2» }`, ""},
		{`interface WithCode { code: MyErrorCode; handle(event: MyEvent): void }`, ""},
		{`function wider(a: string«| | number», b: 1): { a: 1«|; b: 2» }`, ""},
		{`function Button(props: { a: 1«|; b?: 2» }): string«| | null»`, ""},

		{`function «gone|renamed»(): void`, "gone: removed"},
		{`interface Required { a: 1; «|b: 1» }`, "Required: now required: b"},
		{`interface Optional { a«|?»: 1 }`, "Optional: now optional: a"},
		{`interface Wider { theme?: "light"«| | "page"» }`, `Wider.theme: changed to "light" | "page" | undefined: Type '"page"'`},
		{`type Narrower = "a" | "b"« | "c"|»`, `Narrower: changed to Narrower: Type '"c"'`},
		{`interface Deep { find?: (room: Promise<{ a: 1; «b?: 1|» }[]>) => void }`, "Deep.find(1).b: removed"},
		{`type Variant = { type: "a"; «x?: 1|» } | { type: "b"; x?: 1 }`, "Variant.x: removed"},
		{`interface Loose { data: «any|unknown» }`, "Loose.data: changed from any to unknown"},
		{`interface Frozen { «|readonly» a: 1 }`, "Frozen.a: now readonly"},
		{`class Picked { a: «1 | 2|1» }; export type Mock = Pick<Picked, "a">`, "Mock.a: changed to 1:"},
		{`class Method { send(text: string« | number|»): void }`, "Method.send: changed to (text: string) => void:"},
		{`class Made { constructor(url: string« | URL|») }`, "Made.new: changed to"},
		{`class Static { «static open(): void|» }`, "Static.open: removed"},
		{`function shorter(a: 1«, b?: 2|»): void`, "shorter(2): removed"},
		{`function each(a: 1«|, options?: { b: 2 }»): void`, "each: no longer fits .map()"},
		{`function generic<E = «any|unknown»>(): E`, "generic: now defaults to <unknown>"},
		{`interface Strict<E extends «object|Record<string, unknown>»> { e: E }`, "Strict: does not compile"},
		{`function Room(props: { a: 1; «b?: 2|» }): string`, "Room(1).b: removed"},
		{`type LostErrorCode = "a" | "b"« | "c"|»`, `LostErrorCode: no longer has "c"`},
		{`type LostEvent = { type: "a" | "b"« | "c"|»; x: 1 } | { type: "d" }`, `LostEvent.type: no longer has "c"`},
		{`type SmallerEvent = { type: "a" } & { x: 1; «y: 2|» } | { type: "b" }`, `SmallerEvent["a"].y: removed`},
		{`type VagueEvent = { type: "a"; x«|?»: 1 } | { type: "b" }`, `VagueEvent["a"]: now optional: x`},
		{`type WiderEvent = { type: "a"; x: 1«| | 2» } | { type: "b" }`, `WiderEvent["a"].x: changed to 1 | 2:`},
		{`type UnnamedEvent = { x: 1; «y: 2|» } | { z: 3 }`, "UnnamedEvent: no longer has { x: 1; y: 2; }"},
		{`interface LostEvents { a: 1; «b: 2|» }`, "LostEvents.b: removed"},
		{`const tag: 1; declare global { interface HTMLElementTagNameMap { «"a-b": HTMLElement|» } }`, "HTMLElementTagNameMap.a-b: removed"},
	}
	var before, now string
	for _, c := range cases {
		before += "export declare " + choices.ReplaceAllString(c.declaration, "$1") + ";\n"
		now += "export declare " + choices.ReplaceAllString(c.declaration, "$2") + ";\n"
	}
	found := typeBreaks(t, typedPackage(t, before), typedPackage(t, now))
	for _, c := range cases {
		if c.want != "" {
			i := slices.IndexFunc(found, func(line string) bool { return strings.HasPrefix(line, c.want) })
			require.GreaterOrEqual(t, i, 0, "%s is not among:\n%s", c.want, strings.Join(found, "\n"))
			found = slices.Delete(found, i, i+1)
		}
	}
	require.Empty(t, found)
}

// choices matches «a|b». The bars of unions have a space before them.
var choices = regexp.MustCompile(`«([^»]*?[^ ])??\|([^»]*)»`)

func typedPackage(t *testing.T, declarations string) string {
	t.Helper()
	folder := t.TempDir()
	write(t, folder+"/package.json", `{"exports": {".": "./dist/index.js"}}`)
	write(t, folder+"/dist/index.d.ts", declarations)
	link(t, root+"/client/js/node_modules", folder+"/node_modules")
	return folder
}
