/**
 * Lists what a module takes from outside its own text: imports, and globals that are not pure. It
 * parses the module with jiti's Babel, since `process` is as often a role or a word in a comment.
 */
import { createJiti, type Jiti } from "jiti";
import type { Node } from "../../sim/modules/babel.ts";

export type Use = { readonly line: number } & (
  | {
      readonly specifier: string;
      /** The imported names; `*` stands for any. */
      readonly names: readonly string[];
    }
  | {
      /** What the code does, such as `uses process`. */
      readonly impurity: string;
    }
);

/** The globals that give the same results on every machine and at every moment. */
const PURE = new RegExp(
  `^(?:${`
    undefined NaN Infinity Object Array Boolean Number BigInt String Symbol RegExp JSON Math Reflect
    Proxy Promise Iterator (?:Weak)?(?:Map|Set) \\w*Error \\w+\\d\\w*Array ArrayBuffer DataView Buffer
    isNaN isFinite parseInt parseFloat (?:en|de)codeURI(?:Component)? atob btoa Text(?:En|De)coder
    URL structuredClone console`
    .trim()
    .replaceAll(/\s+/g, "|")})$`,
);
/** Not globals, but the variables that the loader gives each module. */
const OF_MODULE: ReadonlySet<string> = new Set(["require", "module", "__filename", "__dirname"]);

let jiti: Jiti | undefined;

/** @returns null if the module cannot be parsed. */
export const usesIn = (file: string, text: string): readonly Use[] | null => {
  const uses: Use[] = [];
  let isParsed = false;
  const plugin = () => ({
    visitor: {},
    // The other plugins replace imports, so these are read first.
    pre: ({ path }: Node) => path.traverse(importVisitor(uses)),
    // They also remove types, whose names would look like globals.
    post: ({ path }: Node) => {
      path.scope.crawl();
      path.traverse({ ReferencedIdentifier: (name: Node) => void uses.push(...usesOfName(name)) });
      isParsed = true;
    },
  });
  jiti ??= createJiti(import.meta.url, { fsCache: false, sourceMaps: false });
  const ts = /\.[cm]?tsx?$/.test(file);
  jiti.transform({ source: text, filename: file, ts, babel: { plugins: [plugin], code: false } });
  return isParsed ? uses.toSorted((a, b) => a.line - b.line) : null;
};

const importVisitor = (uses: Use[]) => ({
  "ImportDeclaration|ExportNamedDeclaration|ExportAllDeclaration": ({ node }: Node) => {
    if (!node.source || !isValue(node)) return;
    const parts: readonly Node[] = node.specifiers ?? [{}];
    const names = parts.filter(isValue).map((part) => {
      const named = part.type === "ExportSpecifier" ? part.local : part.imported;
      return named?.name ?? "*";
    });
    if (names.length > 0 || parts.length === 0) uses.push(importOf(node.source, node, names));
  },
  CallExpression: ({ node }: Node) => {
    if (node.callee.type === "Import") uses.push(importOf(node.arguments[0], node));
  },
  TSExternalModuleReference: ({ node }: Node) => void uses.push(importOf(node.expression, node)),
  MetaProperty: ({ node }: Node) => {
    if (node.meta.name === "import")
      uses.push({ line: lineOf(node), impurity: "uses import.meta" });
  },
});

const isValue = ({ importKind, exportKind }: Node): boolean =>
  (importKind ?? exportKind) !== "type";

const importOf = (source: Node | undefined, place: Node, names = ["*"]): Use =>
  source?.type === "StringLiteral"
    ? { line: lineOf(place), specifier: source.value, names }
    : { line: lineOf(place), impurity: "imports a computed name" };

const usesOfName = ({ node, parent, key, scope }: Node): readonly Use[] => {
  const { name } = node;
  // Names without a position come from the compiler.
  if (!node.loc || scope.getBinding(name) !== undefined) return [];
  // Any other name is undefined, such as `window` in a library that also runs in browsers.
  if (!(name in globalThis) && !OF_MODULE.has(name)) return [];
  if (name === "require" && key === "callee") return [importOf(parent.arguments[0], node)];
  const member = key === "object" && !parent.computed ? `${name}.${parent.property.name}` : null;
  const isHarmless =
    member === "module.exports" ||
    parent.operator === "typeof" ||
    parent.operator === "instanceof" ||
    (name === "Math" ? member !== null && member !== "Math.random" : PURE.test(name));
  return isHarmless ? [] : [{ line: lineOf(node), impurity: `uses ${member ?? name}` }];
};

const lineOf = (node: Node): number => node.loc.start.line;
