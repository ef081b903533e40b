// Prints, as a JSON array, how the types of an npm package differ from those of a release.
//
//   types.mjs RELEASED TODAY WORK
//
// The first two are the folders of built packages, and WORK is an empty one. Today's functions, constants and
// classes must fit where the released ones did. Other types must be assignable in both directions, except that error
// codes and events can grow. No member or parameter may vanish, although an optional one would still be assignable.

import { existsSync, mkdirSync, readdirSync, readFileSync, realpathSync, symlinkSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { basename, dirname, join } from "node:path";
import { pathToFileURL } from "node:url";

const [released, today, work] = process.argv.slice(2).map((folder) => realpathSync(folder));
const { resolve } = createRequire(new URL("../../../client/js/", import.meta.url));
const load = (name) => import(pathToFileURL(resolve(`typescript/unstable/${name}`)).href);
const { API, ModifierFlags, SignatureKind, SymbolFlags, TypeFlags } = await load("sync");
const { SyntaxKind } = await load("ast");

/** Takes the place of type parameters, such as a channel's events. An interface fits fewer of them than a literal. */
const SAMPLE = "export interface Sample { message: { text: string }; like: number }";
const CAN_GROW = /(ErrorCode|Events?|EventMap)$/;
const NO_TRUNCATION = 1;
const IS_READONLY = 1 << 3;

const [entriesBefore, entriesNow] = [entriesOf(released), entriesOf(today)];
const api = new API({ cwd: work });

function write(path, text) {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
}

/** Compiles a program that has all of today's entry points. */
function compile(name, text) {
  const [path, config] = [join(work, `${name}.ts`), join(work, `${name}.json`)];
  const files = [path, ...[...entriesNow.values()].map((file) => join(today, file))];
  const compilerOptions = { strict: true, skipLibCheck: true, module: "preserve", target: "esnext", types: [] };
  write(path, text);
  write(config, JSON.stringify({ compilerOptions, files }));
  const { program, checker } = api.updateSnapshot({ openProjects: [config] }).getProject(config);
  return { program, checker, path };
}

/** Maps the entry points of a package, such as "./react", to their declaration files. */
function entriesOf(folder) {
  const entries = new Map();
  for (const [name, target] of Object.entries(JSON.parse(readFileSync(join(folder, "package.json"))).exports)) {
    const file = target.import?.types ?? target.types ?? target.replace(/\.js$/, ".d.ts");
    const matches = name.includes("*") ? readdirSync(join(folder, dirname(file))) : [""];
    for (const stem of matches.map((match) => basename(match, ".d.ts"))) {
      entries.set(name.replace("*", stem), file.replace("*", stem));
    }
  }
  return new Map([...entries].filter(([, file]) => existsSync(join(folder, file))));
}

/** Copies the released declarations to where they find today's libraries. */
function copy(name, textOf) {
  const files = readdirSync(join(released, "dist"), { recursive: true })
    .filter((file) => file.endsWith(".d.ts") && !file.startsWith("cjs")).map((file) => join("dist", file));
  for (const file of files) write(join(work, name, file), textOf(file));
  return files;
}

const imported = (path) => `import(${JSON.stringify(path.replace(/\.d\.ts$/, ".js"))})`;
const original = (checker, symbol) => (symbol.flags & SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol);

function exportsOf({ program, checker }, path) {
  const symbols = checker.getExportsOfModule(checker.getSymbolAtLocation(program.getSourceFile(path)));
  return new Map(symbols.map((symbol) => [symbol.name, original(checker, symbol)]));
}

/**
 * Returns a released declaration file in which classes, error codes and events are today's, as they would be in a
 * program. Its methods become properties, because the compiler lets the parameters of methods get narrower.
 */
function adapted({ program, checker }, file, todays) {
  const source = program.getSourceFile(join(work, "released", file));
  const edits = [];
  const replace = (node, text) => edits.push([node.getStart(), node.end, text]);
  const isMethod = (node) => node?.kind === SyntaxKind.MethodDeclaration || node?.kind === SyntaxKind.MethodSignature;
  const isOverload = (one, other) => isMethod(other) && one.name.getText() === other.name.getText();
  const picks = ({ kind, typeName }) => kind === SyntaxKind.IndexedAccessType || /^(Pick|Omit)$/.test(typeName?.text);

  (function visit(node) {
    if (node.kind === SyntaxKind.TypeReference) {
      const symbol = original(checker, checker.getSymbolAtLocation(node.typeName));
      const isPicked = symbol.flags & SymbolFlags.Class && picks(node.parent);
      if (todays.has(symbol) && !isPicked) replace(node.typeName, todays.get(symbol));
    } else if (isMethod(node)) {
      const members = [...node.parent.members];
      const index = members.indexOf(node);
      const head = [node.getStart(), (node.postfixToken ?? node.name).end];
      edits.push([...head, isOverload(node, members[index - 1]) ? "" : `${source.text.slice(...head)}: { `]);
      if (!isOverload(node, members[index + 1])) edits.push([node.end, node.end, " };"]);
    } else if (node.kind === SyntaxKind.ModuleDeclaration && node.name.text === "global") {
      edits.push([node.getStart(), node.name.end, "export declare namespace Global"]);
      for (const { name: { text } } of node.body.statements) {
        pairs.push({ name: text, before: `${imported(join(work, "adapted", file))}.Global.${text}`, now: text });
      }
    }
    node.forEachChild(visit);
  })(source);
  edits.sort(([a], [b]) => b - a);
  return edits.reduce((text, [start, end, part]) => text.slice(0, start) + part + text.slice(end), source.text);
}

const parametersOf = (symbol) => [...(symbol.declarations[0].resolve().typeParameters ?? [])];
const defaultsOf = (symbol) => parametersOf(symbol).map(({ defaultType }) => defaultType?.getText());

/** Returns the lists of type arguments with which to compare a type: samples, and none if it has defaults. */
function argumentsOf(symbol) {
  const parameters = parametersOf(symbol);
  if (parameters.length === 0) return [""];
  const sample = `${imported(join(work, "sample.d.ts"))}.Sample`;
  const samples = parameters.map(({ constraint }) => (
    { object: sample, string: '"message"' }[constraint?.getText() ?? "object"] ?? "any"));
  return [`<${samples.join(", ")}>`, ...(parameters.every(({ defaultType }) => defaultType) ? [""] : [])];
}

/** JSX takes any component with the same props, whatever it returns. */
const isComponent = (name, symbol) => /(^| )[A-Z]\w*$/.test(name)
  && both.checker.getSignaturesOfType(both.checker.getTypeOfSymbol(symbol), SignatureKind.Call).length > 0;

const variantsOf = (type) => (type.isUnionType() ? type.getTypes() : [type]);

/** Returns the names in a union of events, as source text. Each variant has its names in `type`. */
function eventsOf(symbol) {
  const { checker } = both;
  const union = checker.getDeclaredTypeOfSymbol(symbol);
  const member = union.isUnionType() && checker.getPropertyOfType(union, "type");
  return member ? variantsOf(checker.getTypeOfSymbol(member)).map((name) => checker.typeToString(name)) : [];
}

/** Adds the pairs for an exported name. */
function pairUp(name, [symbol, current], before, now) {
  const add = (wrap, more) => pairs.push({ name, before: wrap(before), now: wrap(now), ...more });
  if (symbol.flags & SymbolFlags.Class) {
    for (const args of argumentsOf(symbol)) add((type) => type + args);
    add((type) => `Omit<typeof ${type}, "prototype">`);
    add((type) => `{ new: (...args: ConstructorParameters<typeof ${type}>) => void }`);
    return;
  }
  if (symbol.flags & SymbolFlags.Value && isComponent(name, symbol)) {
    add((component) => `(props: import("react").ComponentProps<typeof ${component}>) => void`);
  } else if (symbol.flags & SymbolFlags.Value) {
    add((value) => `typeof ${value}${argumentsOf(symbol)[0]}`, { isValue: true });
  }
  if (symbol.flags & SymbolFlags.Type) {
    const canGrow = CAN_GROW.test(name);
    const events = canGrow ? eventsOf(symbol) : [];
    for (const args of argumentsOf(symbol)) {
      if (events.length === 0) add((type) => type + args, { canGrow, isBothWays: !canGrow });
      else add((type) => `${type}${args}["type"]`, { name: `${name}.type`, canGrow });
      for (const event of events.filter((one) => eventsOf(current).includes(one))) {
        add((type) => `Omit<${type}${args} & { type: ${event} }, "type">`, { name: `${name}[${event}]` });
      }
    }
  }
}

const found = new Set();
/** The types to compare, as source text. */
const pairs = [];

write(join(work, "sample.d.ts"), SAMPLE);
symlinkSync(join(today, "node_modules"), join(work, "node_modules"));
const files = copy("released", (file) => readFileSync(join(released, file), "utf8"));
const both = compile("both", files.map((file) => `${imported(join(work, "released", file))};`).join("\n"));
const todays = new Map();
const seen = new Set();
for (const [entry, file] of entriesBefore) {
  if (!entriesNow.has(entry)) {
    found.add(`${entry}: removed`);
    continue;
  }
  const path = join(today, entriesNow.get(entry));
  const now = exportsOf(both, path);
  for (const [name, symbol] of exportsOf(both, join(work, "released", file))) {
    const [title, type] = [`${entry} ${name}`.replace(/^\.[/ ]/, ""), `${imported(path)}.${name}`];
    const isLost = (meaning) => symbol.flags & meaning && !(now.get(name)?.flags & meaning);
    if (isLost(SymbolFlags.Value) || isLost(SymbolFlags.Type)) found.add(`${title}: removed`);
    else if (!seen.has(`${symbol.id} ${now.get(name).id}`)) {
      seen.add(`${symbol.id} ${now.get(name).id}`);
      if (symbol.flags & SymbolFlags.Class || CAN_GROW.test(name)) todays.set(symbol, type);
      const defaults = defaultsOf(now.get(name));
      if (symbol.flags & SymbolFlags.Function && defaultsOf(symbol).some((text, i) => text && text !== defaults[i])) {
        found.add(`${title}: now defaults to <${defaults.join(", ")}>`);
      }
      pairUp(title, [symbol, now.get(name)], `${imported(join(work, "adapted", file))}.${name}`, type);
    }
  }
}
copy("adapted", (file) => adapted(both, file, todays));

const tuples = pairs.map(({ before, now }, i) => `export type T${i} = [${before}, ${now}];`);
const { program, checker, path } = compile("pairs", tuples.join("\n"));
const lines = program.getSourceFile(path).statements;
const errors = [...program.getSyntacticDiagnostics(), ...program.getSemanticDiagnostics(path)];

const fits = (source, target) => checker.isTypeAssignableTo(source, target);
const shown = (type) => checker.typeToString(type, undefined, NO_TRUNCATION);
const membersOf = (type) => new Map(checker.getPropertiesOfType(type).map((member) => [member.name, member]));
const callsOf = (type) => checker.getSignaturesOfType(type, SignatureKind.Call);
const isObject = ({ flags }) => Boolean(flags & (TypeFlags.Object | TypeFlags.Intersection));
const isOptional = ({ flags }) => Boolean(flags & SymbolFlags.Optional);
const isAny = ({ flags }) => Boolean(flags & TypeFlags.Any);
const isSameGeneric = (a, b) => a.isTypeReference() && b.isTypeReference()
  && (a.getTarget() === b.getTarget() || (checker.isTupleType(a) && checker.isTupleType(b)));

function isReadonly({ flags, checkFlags, declarations }) {
  if (flags & SymbolFlags.Accessor) return !(flags & SymbolFlags.SetAccessor);
  return Boolean(checkFlags & IS_READONLY || declarations[0]?.resolve().modifierFlags & ModifierFlags.Readonly);
}

let questions = 0;

/** Returns the compiler's innermost reason why a type is not assignable to another one. */
function why(source, target) {
  const { program, path } = compile(`why-${questions++}`, `export const f = (value: ${source}): ${target} => value;`);
  let [reason] = program.getSemanticDiagnostics(path);
  while (reason?.messageChain?.length > 0) [reason] = reason.messageChain;
  return reason?.text.replace(/import\([^)]*\)\./g, "");
}

/** Returns where a pair is not assignable. It names the members if it can. */
function mismatches(pair, before, now) {
  const { name, isValue, isBothWays, canGrow } = pair;
  const differences = (a, b, key) => {
    if (fits(b, a) && (!isBothWays || fits(a, b))) return [];
    const types = [pair.before, pair.now].map((type) => (key ? `(${type})[${JSON.stringify(key)}]` : type));
    const [source, target] = fits(b, a) ? types : types.toReversed();
    return [`${name}${key ? `.${key}` : ""}: changed to ${shown(b)}: ${why(source, target)}`];
  };
  if (canGrow && before.isUnionType()) {
    const isGone = (variant) => !variantsOf(now).some((other) => fits(other, variant));
    return variantsOf(before).filter(isGone).map((variant) => `${name}: no longer has ${shown(variant)}`);
  }
  if (isValue && callsOf(before).length > 0) {
    const takesOne = (type) => callsOf(type).some(({ parameters }) => parameters.length === 1);
    if (takesOne(before) && !takesOne(now)) return [`${name}: no longer fits .map(): ${shown(now)}`];
  }
  if (!isObject(before) || !isObject(now) || callsOf(before).length > 0) return differences(before, now);

  const [old, current] = [membersOf(before), membersOf(now)];
  const [optional, required, all] = [[], [], []];
  for (const [key, member] of current) {
    const wasRequired = old.has(key) && !isOptional(old.get(key));
    if (wasRequired && isOptional(member)) optional.push(key);
    else if (isBothWays && !wasRequired && !isOptional(member)) required.push(key);
    else if (old.has(key)) all.push(...differences(...checker.getTypeOfSymbol([old.get(key), member]), key));
  }
  if (optional.length > 0) all.push(`${name}: now optional: ${optional.sort().join(", ")}`);
  if (required.length > 0) all.push(`${name}: now required: ${required.sort().join(", ")}`);
  const hasAll = [...old.keys()].every((key) => current.has(key));
  return all.length === 0 && hasAll ? differences(before, now) : all;
}

const visited = new Set();

/** Finds the changes at any depth that leave types assignable, but break the programs that use them. */
function findLosses(name, before, now) {
  if (before === now || visited.has(`${before.id} ${now.id}`)) return;
  visited.add(`${before.id} ${now.id}`);
  if (isAny(before) !== isAny(now)) found.add(`${name}: changed from ${shown(before)} to ${shown(now)}`);
  if (before.isUnionType() || now.isUnionType()) {
    const others = variantsOf(now).filter(isObject);
    for (const variant of variantsOf(before).filter(isObject)) {
      const keys = (type) => String([...membersOf(type).keys()].sort());
      const equals = others.filter((other) => others.length === 1 || (fits(other, variant) && fits(variant, other)));
      const match = equals.find((other) => keys(other) === keys(variant)) ?? equals[0];
      if (match) findLosses(name, variant, match);
    }
  } else if (isSameGeneric(before, now)) {
    const args = checker.getTypeArguments(now);
    checker.getTypeArguments(before).forEach((type, i) => args[i] && findLosses(name, type, args[i]));
  } else if (isObject(before) && isObject(now)) {
    const current = membersOf(now);
    for (const [key, member] of membersOf(before)) {
      if (!current.has(key)) found.add(`${name}.${key}: removed`);
      else {
        if (isReadonly(current.get(key)) && !isReadonly(member)) found.add(`${name}.${key}: now readonly`);
        findLosses(`${name}.${key}`, ...checker.getTypeOfSymbol([member, current.get(key)]));
      }
    }
    const values = checker.getIndexInfosOfType(now);
    checker.getIndexInfosOfType(before).forEach(({ valueType }, i) => {
      if (values[i]) findLosses(`${name}[]`, valueType, values[i].valueType);
    });
    // New overloads usually come first, because the last one counts for inference.
    const calls = callsOf(now).toReversed();
    callsOf(before).toReversed().forEach((call, i) => calls[i] && findCallLosses(name, call, calls[i]));
  }
}

function findCallLosses(name, before, now) {
  const parameters = now.getParameters();
  before.getParameters().forEach((parameter, i) => {
    if (parameters[i]) findLosses(`${name}(${i + 1})`, ...checker.getTypeOfSymbol([parameter, parameters[i]]));
    else if (!now.hasRestParameter) found.add(`${name}(${i + 1}): removed`);
  });
  findLosses(`${name}()`, checker.getReturnTypeOfSignature(before), checker.getReturnTypeOfSignature(now));
}

for (const { fileName, pos, text } of errors) {
  const line = fileName === path ? lines.findIndex(({ end }) => pos < end) : -1;
  found.add(`${pairs[line]?.name ?? fileName}: does not compile: ${text}`);
}
pairs.forEach((pair, i) => {
  const [before, now] = checker.getTypeArguments(checker.getTypeFromTypeNode(lines[i].type));
  for (const difference of mismatches(pair, before, now)) found.add(difference);
  findLosses(pair.name, before, now);
});
api.close();
console.log(JSON.stringify([...found].sort(), null, 1));
