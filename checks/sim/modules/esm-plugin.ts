/**
 * Turns the output of jiti's module transform into the body of a generator. Up to its `yield` the
 * generator links the module: it defines the exports, and fetches the namespaces of the imports with
 * `jitiImport`. Then it evaluates the module. Cycles need these two phases.
 */
import type { AstNode, AstPath, Plugin } from "./babel.ts";

/** Cached results depend on the text of this file. */
export const ESM_PLUGIN_URL = import.meta.url;

/** What the loader must know about a module besides its code. */
export interface ModuleSummary {
  hasAwait: boolean;
  /** The specifiers of `export * from`. The loader copies their names, which may come late. */
  readonly stars: string[];
}

/** Fills in the summary. The code that it emits reaches the loader through `$module`. */
export const esmPlugin =
  (summary: ModuleSummary): Plugin =>
  ({ types: t }) => ({
    visitor: {
      Program: {
        enter: (program) => rewrite(t, program, summary),
        exit: (program) => split(t, program.node),
      },
    },
  });

const rewrite = (t: AstNode, program: AstPath, summary: ModuleSummary): void => {
  const own = (path: AstPath, name: string): void => {
    path.replaceWith(t.memberExpression(t.identifier("$module"), t.identifier(name)));
  };
  const noteAwait = (path: AstPath, awaits: boolean): void => {
    if (awaits && path.getFunctionParent() === null) summary.hasAwait = true;
  };
  program.traverse({
    AwaitExpression: (path) => noteAwait(path, true),
    ForOfStatement: (path) => noteAwait(path, path.node.await),
    VariableDeclaration: (path) => noteAwait(path, path.node.kind === "await using"),
    Import: (path) => own(path, "import"),
    MetaProperty: (path) => {
      if (path.node.meta.name === "import") own(path, "meta");
    },
    Identifier: (path) => {
      // jiti has already put this name in the place of `import.meta.resolve`.
      if (path.node.name === "jitiESMResolve") own(path, "resolve");
    },
    ExportAllDeclaration: (path) => {
      if (path.node.exportKind === "type") return;
      summary.stars.push(path.node.source.value);
      path.replaceWith(t.importDeclaration([], path.node.source));
    },
  });
};

/** Babel gives this priority to the statements that stand for imports and exports. */
const HOISTED = 3;

const split = (t: AstNode, program: AstNode): void => {
  const header: AstNode[] = program.body.filter((one: AstNode) => one["_blockHoist"] >= HOISTED);
  const body: AstNode[] = program.body.filter((one: AstNode) => !header.includes(one));
  for (const statement of header) {
    const declarator = statement.declarations?.[0];
    if (t.isAwaitExpression(declarator?.init)) declarator.init = declarator.init.argument;
    if (t.isAwaitExpression(statement.expression))
      statement.expression = statement.expression.argument;
    // Printed at its own line, a late import would push the code above it down.
    t.traverseFast(statement, (node: AstNode) => void (node.loc = null));
  }
  program.body = [...header, t.expressionStatement(t.yieldExpression()), ...body];
};
