/**
 * Decides from its source whether a module can keep state between two calls, as in a lock, a cache
 * or a counter. Functions, classes, constants and tables that are only read keep none. Anything
 * else that a module creates while it loads counts as state, such as the result of a call.
 */
import { isBuiltin } from "node:module";
import { cached } from "../../base/collections.ts";
import {
  type BabelNode,
  flattenTree,
  importsIn,
  type ParsedModule,
  parseModule,
} from "../../base/host/syntax.ts";
import { orNull } from "../../base/values.ts";
import { readRealText, resolveFile } from "../modules/resolve.ts";

/** Parsing is slow, so a module that imports more files than this counts as stateful. */
const MAX_FILES = 100;

/**
 * The files that may keep state, among a module and those that it imports. The imports of such a
 * file are not examined.
 * @param isExempt whether a file is meant to be shared.
 */
export const statefulModulesOf = (
  entry: string,
  isExempt: (file: string) => boolean,
): readonly string[] => {
  const files = new Set([entry]);
  const trees = new Map<string, ModuleTree>();
  for (const file of files) {
    if (files.size > MAX_FILES) return [entry];
    const tree = treeOf(file);
    const imports = tree?.hasOwnState() === false ? importedFilesOf(file, tree.parsed) : null;
    if (imports === null) continue;

    trees.set(file, tree!);
    for (const imported of imports) if (!isExempt(imported)) files.add(imported);
  }

  // Any module that imports a constant table could change it, so all are searched for its name.
  const isChanged = ([name, depth]: [string, number]): boolean =>
    [...trees.values()].some((user) => user.mayChange(name, depth));
  return [...files].filter(
    (file) => !trees.has(file) || [...trees.get(file)!.tables].some(isChanged),
  );
};

/** The files of code that a module imports; null if one of them cannot be found. */
const importedFilesOf = (file: string, module: ParsedModule): readonly string[] | null => {
  const files = importsIn(module)
    .filter(
      ({ node }) => node.type !== "TSImportType" && (node.importKind ?? node.exportKind) !== "type",
    )
    .filter(({ specifier }) => !isBuiltin(specifier) && !/^strategos\b|\.json$/.test(specifier))
    .map(({ specifier, kind }) =>
      resolveFile(specifier, file, kind === "require" ? kind : "import"),
    );
  return files.every((imported) => typeof imported === "string") ? files : null;
};

const treeOf = cached((file: string): ModuleTree | null => {
  const parsed = orNull(() => parseModule(readRealText(file)));
  return parsed && new ModuleTree(parsed);
});

/** The functions and classes whose results keep no state. */
const STATELESS =
  /^(?:require|Symbol(?:\.for)?|Number(?:\.\w+)?|String|BigInt|Boolean|parse(?:Int|Float)|Math\.\w+|Date\.(?:parse|UTC)|Object\.(?:freeze|defineProperty)|(?:util\.)?promisify|(?:path\.)?(?:join|resolve|dirname)|fileURLToPath|RegExp|\w*Error|Text(?:En|De)coder|URL|__import(?:Default|Star))$/;
/** The methods of arrays, maps and sets that do not change them. */
const READS =
  /^(?:at|concat|entries|every|filter|find\w*|flatMap|forEach|get|has|includes|indexOf|join|keys|map|reduce|slice|some|to[A-Z]\w*|values)$/;
/** The functions that only read the members of their argument. */
const READERS = /^(?:Object\.(?:keys|values|entries|hasOwn)|JSON\.stringify|Array\.from)$/;

const FUNCTION = /Function(?:Declaration|Expression)$|Method$/;
const FIELD = /^Class(?:Private|Accessor)?Property$/;
const MEMBER = /MemberExpression$/;
const CALL = /CallExpression$/;
const CAST = /^TS(?:As|Satisfies|NonNull)Expression$/;

class ModuleTree {
  readonly parsed: ParsedModule;
  /** The module's constant objects, arrays, maps and sets, each with the depth of its nesting. */
  readonly tables = new Map<string, number>();
  readonly #parents = new Map<BabelNode, BabelNode>();

  constructor(parsed: ParsedModule) {
    this.parsed = parsed;
    for (const node of parsed.nodes)
      for (const child of childrenOf(node)) this.#parents.set(child, node);
  }

  /** Whether the module has state besides its `tables`, which this call also collects. */
  hasOwnState(): boolean {
    return this.parsed.nodes.some((node) =>
      this.#scopesOf(node).length === 0 ? this.#createsState(node) : this.#writesToModule(node),
    );
  }

  /** Whether the module changes a table, or passes a part of it to code that could change it. */
  mayChange(table: string, depth: number): boolean {
    return this.parsed.nodes.some((node) => {
      if (node.name !== table) return false;
      const parent = this.#parentOf(node);
      if (parent.id === node || /^TS(?:Type|Qualified)/.test(parent.type)) return false;
      // A table that is imported or exported under another name is not followed.
      if (parent.type.endsWith("Specifier"))
        return childrenOf(parent).some(({ name }) => name !== table);
      if (parent.key === node && !parent.computed) return false;
      // `module.exports = { table }`, or `const { table } = require(...)`
      if (parent.shorthand && this.#scopesOf(node).length === 0) return false;
      return !this.#isOnlyRead(parent.property === node && !parent.computed ? parent : node, depth);
    });
  }

  /** @param depth the number of accesses after which only primitives and functions remain. */
  #isOnlyRead(node: BabelNode, depth: number): boolean {
    const parent = this.#parentOf(node);
    if (CAST.test(parent.type)) return this.#isOnlyRead(parent, depth);
    if (MEMBER.test(parent.type) && parent.object === node) {
      const user = this.#parentOf(parent);
      if (targetOf(user) === parent) return false;
      if (parent.property.name === "length" && !parent.computed) return true;
      if (user.callee !== parent || parent.computed || depth <= 0)
        return this.#isOnlyRead(parent, depth - 1);
      return depth === 1 && READS.test(parent.property.name);
    }

    const copiesMembers =
      /^(?:SpreadElement|ForOfStatement|ForInStatement|BinaryExpression)$/.test(parent.type) ||
      (parent.init === node && parent.id.type !== "Identifier") ||
      (CALL.test(parent.type) && READERS.test(this.#textOf(parent.callee)));
    return depth <= (copiesMembers ? 1 : 0);
  }

  /** Whether a node that runs while the module loads creates state. */
  #createsState(node: BabelNode): boolean {
    if (FIELD.test(node.type))
      return node.static && !node.readonly && !FUNCTION.test(node.value?.type ?? "");
    if (isContainer(node)) return this.#isMutable(node);
    const runsCode = CALL.test(node.type) || node.type === "NewExpression";
    return runsCode && !STATELESS.test(this.#textOf(node.callee));
  }

  #isMutable(container: BabelNode): boolean {
    const parts = flattenTree(container);
    if (parts.some(({ type }) => type === "ThisExpression")) return true;

    const depth = depthOf(container);
    let parent = this.#parentOf(container);
    for (; ; parent = this.#parentOf(parent)) {
      const callee = CALL.test(parent.type) ? this.#textOf(parent.callee) : "";
      const isFrozen = callee === "Object.freeze" && container.type !== "NewExpression";
      if ((isFrozen && depth === 1) || callee === "Object.defineProperty") return false;
      if (!isFrozen && !CAST.test(parent.type)) break;
    }
    // A nested object or array is classified with the outermost one, and not by itself.
    if (isContainer(parent) || parent.type === "ObjectProperty") return false;

    const members = membersOf(container);
    if (members.length === 0) return true;
    if (parent.id?.type === "Identifier") {
      this.tables.set(parent.id.name, depth);
      return false;
    }
    // An object that only lists the module's exports is no state.
    const isExport = ({ type }: BabelNode) => type === "Identifier" || FUNCTION.test(type);
    return container.type !== "ObjectExpression" || !members.every(isExport);
  }

  /** Whether a node assigns to a variable that no enclosing function declares, or to a part of it. */
  #writesToModule(node: BabelNode): boolean {
    const target = targetOf(node);
    if (target === undefined) return false;

    const scopes = this.#scopesOf(node);
    const locals = new Set(scopes.flatMap(localsOf));
    // In a static method, `this` is the class.
    if (!scopes.at(-1)!.static) locals.add("this");
    return namesIn(target).some((name) => !locals.has(name));
  }

  /** The functions and instance fields around a node, which run later than the module loads. */
  #scopesOf(node: BabelNode): readonly BabelNode[] {
    const scopes = [];
    for (let at = this.#parents.get(node); at !== undefined; at = this.#parents.get(at))
      if (FUNCTION.test(at.type) || (FIELD.test(at.type) && !at.static)) scopes.push(at);
    return scopes;
  }

  #parentOf(node: BabelNode): BabelNode {
    return this.#parents.get(node)!;
  }

  #textOf({ start, end }: BabelNode): string {
    return this.parsed.text.slice(start, end);
  }
}

const childrenOf = (node: BabelNode): readonly BabelNode[] =>
  Object.values(node)
    .flat()
    .filter((value) => typeof value?.type === "string");

const isContainer = ({ type, callee }: BabelNode): boolean =>
  /^(?:Object|Array)Expression$/.test(type) ||
  (type === "NewExpression" && /^(?:Map|Set)$/.test(callee.name));

const membersOf = (container: BabelNode): readonly BabelNode[] =>
  container.properties?.map((member: BabelNode) => member.value ?? member) ??
  (container.elements ?? container.arguments).filter(Boolean);

const depthOf = (node: BabelNode): number => {
  if (FUNCTION.test(node.type)) return 0;
  const inner = Math.max(0, ...childrenOf(node).map(depthOf));
  if (!isContainer(node)) return inner;
  if (node.type !== "NewExpression") return inner + 1;
  // The array that fills a set is no part of it, and neither are the pairs that fill a map.
  return Math.max(1, node.callee.name === "Map" ? inner - 1 : inner);
};

/** What a node assigns to, increments or deletes. */
const targetOf = (node: BabelNode): BabelNode | undefined => {
  if (node.type === "AssignmentExpression") return node.left;
  return node.type === "UpdateExpression" || node.operator === "delete" ? node.argument : undefined;
};

/** The variables that a pattern binds, or whose members it names. */
const namesIn = (node: BabelNode | null | undefined): readonly string[] => {
  if (!node) return [];
  if (node.type === "Identifier") return [node.name];
  if (node.type === "ThisExpression") return ["this"];
  const { object, expression, left, argument, parameter, value, properties, elements } = node;
  const part = object ?? expression ?? left ?? argument ?? parameter ?? value;
  return (properties ?? elements ?? [part]).flatMap(namesIn);
};

/** The variables that a function declares, outside the functions within it. */
const localsOf = (scope: BabelNode): readonly string[] => {
  const declaredIn = (node: BabelNode): readonly string[] => [
    ...namesIn(node.id ?? node.param),
    ...(FUNCTION.test(node.type) ? [] : childrenOf(node).flatMap(declaredIn)),
  ];
  return [...(scope.params ?? []).flatMap(namesIn), ...childrenOf(scope).flatMap(declaredIn)];
};
