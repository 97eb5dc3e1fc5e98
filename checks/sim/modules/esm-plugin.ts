/**
 * Turns the output of jiti's module transform into the body of a generator. Up to its `yield` the
 * generator links the module: it defines the exports, and fetches the namespaces of the imports
 * with `jitiImport`. Then it evaluates the module. Cyclic imports need these two phases.
 */
import type { BabelNode } from "../../base/host/syntax.ts";
import type { AstPath, Plugin } from "./babel.ts";

/** The transform cache hashes this file, so that a change to the plugin invalidates its entries. */
export const ESM_PLUGIN_URL = import.meta.url;

/** What the loader must know about a module besides its code. */
export interface ModuleSummary {
  hasAwait: boolean;
  /**
   * The specifiers of the module's `export * from` statements. The loader re-exports their names
   * itself, since some names are known only after evaluation.
   */
  readonly stars: string[];
}

/**
 * Creates the Babel plugin for one file; running it fills in `summary`. It rewrites `import()` and
 * `import.meta` to members of `$module`, an object that the module loader provides.
 */
export const esmPlugin =
  (summary: ModuleSummary): Plugin =>
  ({ types: t }) => {
    let restoreUsing: () => void;
    return {
      pre: ({ path }) => void (restoreUsing = hideTopLevelUsing(path.node, summary)),
      visitor: {
        Program: {
          enter: (program) => rewriteModuleSyntax(t, program, summary),
          exit: (program) => {
            restoreUsing();
            insertYieldAfterLinking(t, program.node);
          },
        },
      },
    };
  };

/**
 * Disguises the `using` declarations at the top level as `const`, until the returned function is
 * called. Babel would otherwise move the module into a `try` block, where its exports are lost.
 */
const hideTopLevelUsing = (program: BabelNode, summary: ModuleSummary): (() => void) => {
  const kinds = new Map<BabelNode, string>();
  for (const statement of program.body)
    if (statement.kind === "using" || statement.kind === "await using") {
      summary.hasAwait ||= statement.kind === "await using";
      kinds.set(statement, statement.kind);
      statement.kind = "const";
    }
  return () => {
    for (const [statement, kind] of kinds) statement.kind = kind;
  };
};

const rewriteModuleSyntax = (t: BabelNode, program: AstPath, summary: ModuleSummary): void => {
  const replaceByLoaderMember = (path: AstPath, name: string): void => {
    path.replaceWith(t.memberExpression(t.identifier("$module"), t.identifier(name)));
  };
  const noteAwait = (path: AstPath, awaits: boolean): void => {
    if (awaits && path.getFunctionParent() === null) summary.hasAwait = true;
  };

  program.traverse({
    AwaitExpression: (path) => noteAwait(path, true),
    ForOfStatement: (path) => noteAwait(path, path.node.await),
    VariableDeclaration: (path) => noteAwait(path, path.node.kind === "await using"),
    Import: (path) => replaceByLoaderMember(path, "import"),
    MetaProperty: (path) => {
      if (path.node.meta.name === "import") replaceByLoaderMember(path, "meta");
    },
    Identifier: (path) => {
      // jiti has already rewritten `import.meta.resolve` to `jitiESMResolve`.
      if (path.node.name === "jitiESMResolve") replaceByLoaderMember(path, "resolve");
    },
    ExportAllDeclaration: (path) => {
      if (path.node.exportKind === "type") return;
      summary.stars.push(path.node.source.value);
      path.replaceWith(t.importDeclaration([], path.node.source));
    },
  });
};

/**
 * Babel moves the code that it generates for imports and exports to the top of a module. It marks
 * those statements with a `_blockHoist` priority of at least this value.
 */
const HOISTED = 3;

const insertYieldAfterLinking = (t: BabelNode, program: BabelNode): void => {
  const header: BabelNode[] = program.body.filter(
    (statement: BabelNode) => statement["_blockHoist"] >= HOISTED,
  );
  const body: BabelNode[] = program.body.filter(
    (statement: BabelNode) => !header.includes(statement),
  );

  for (const statement of header) {
    const declarator = statement.declarations?.[0];
    if (t.isAwaitExpression(declarator?.init)) declarator.init = declarator.init.argument;
    if (t.isAwaitExpression(statement.expression))
      statement.expression = statement.expression.argument;
    // Babel defines exports with `Object.defineProperty`, but a module may have its own `Object`.
    const callee = statement.expression?.callee;
    if (t.isIdentifier(callee?.object, { name: "Object" }))
      callee.object = t.memberExpression(t.objectExpression([]), t.identifier("constructor"));
    // Imports are moved to the top, so erase their source positions. Otherwise Babel would still
    // print an import from line 20 on line 20, and the code from lines 1 to 19 after it, on wrong
    // lines.
    t.traverseFast(statement, (node: BabelNode) => void (node.loc = null));
  }

  program.body = [...header, t.expressionStatement(t.yieldExpression()), ...body];
};
