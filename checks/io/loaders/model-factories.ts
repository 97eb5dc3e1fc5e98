/**
 * Finds the models that a project builds by calling a function, as in `const large = lockOf(5)`.
 * Functions are matched by name across all modules. That is only a guess, so it may make a module
 * doubtful, but never leads to running one.
 */
import { type BabelNode, flattenTree, type ParsedModule } from "../../base/host/syntax.ts";
import { buildsModel } from "./model-syntax.ts";

/** A name that a module declares at its top level. The default export is named `default`. */
interface Declaration {
  readonly name: string;
  readonly value: BabelNode;
  readonly isExported: boolean;
}

/** Returns the names of the functions that build a model, themselves or through each other. */
export const factoryNamesIn = (modules: readonly ParsedModule[]): ReadonlySet<string> => {
  const names = new Set<string>();
  for (let known = -1; known < names.size;) {
    known = names.size;
    for (const module of modules) {
      const createsModel = creationTest(module, names);
      for (const { name, value } of declarationsOf(module))
        if (isFunction(value) && flattenTree(value).some(createsModel)) names.add(name);
    }
  }
  return names;
};

/** Returns the top-level values of a module that may be models, or collections of models. */
export const modelDeclarationsIn = (
  module: ParsedModule,
  factories: ReadonlySet<string>,
): readonly Declaration[] => {
  const createsModel = creationTest(module, factories);
  return declarationsOf(module).filter(
    ({ value }) => !isFunction(value) && flattenTree(value).some(createsModel),
  );
};

/**
 * Whether a module exports a model by name: the exported value is itself a model's definition, or a
 * call of one of the module's own factories. No guess about another module is involved.
 */
export const exportsNamedModel = (module: ParsedModule): boolean => {
  const createsModel = creationTest(module, factoryNamesIn([module]));
  const listed = new Set(
    module.program.body.flatMap(({ type, source, specifiers }: BabelNode) =>
      type === "ExportNamedDeclaration" && !source
        ? specifiers.map(({ local }: BabelNode) => local.name)
        : [],
    ),
  );
  return declarationsOf(module).some(
    ({ name, value, isExported }) =>
      (isExported || listed.has(name)) && createsModel(withoutTypeAssertions(value)),
  );
};

const withoutTypeAssertions = (node: BabelNode): BabelNode =>
  node.type.startsWith("TS") && node.expression ? withoutTypeAssertions(node.expression) : node;

/** Returns a test of whether a node of the module builds a model, or calls one of the factories. */
const creationTest = ({ program }: ParsedModule, factories: ReadonlySet<string>) => {
  const aliases = new Set<string>();
  for (const { type, specifiers, source } of program.body)
    if (type === "ImportDeclaration" && source.value.startsWith("."))
      for (const { imported, local } of specifiers)
        if (factories.has(imported?.name ?? "default")) aliases.add(local.name);

  return (node: BabelNode): boolean => {
    const called = (node.callee?.property ?? node.callee)?.name;
    return buildsModel(node) || factories.has(called) || aliases.has(called);
  };
};

const declarationsOf = ({ program }: ParsedModule): readonly Declaration[] =>
  program.body.flatMap((statement: BabelNode) => {
    const node: BabelNode = statement.declaration ?? statement;
    const isExported = node !== statement;
    if (statement.type === "ExportDefaultDeclaration")
      return [{ name: "default", value: node, isExported }];
    if (isFunction(node)) return [{ name: node.id.name, value: node, isExported }];
    return (node.declarations ?? []).flatMap(({ id, init }: BabelNode) =>
      id.name && init ? [{ name: id.name, value: init, isExported }] : [],
    );
  });

const isFunction = ({ type }: BabelNode): boolean => type.includes("Function");

/** Names the top-level models that a module neither exports nor uses. */
export const unusedModelsIn = (module: ParsedModule): readonly string[] => {
  const createsModel = creationTest(module, factoryNamesIn([module]));
  const isMentionedOnce = (name: string): boolean =>
    module.nodes.filter((node) => node.name === name).length === 1;
  return declarationsOf(module)
    .filter(({ value, isExported }) => !isExported && createsModel(withoutTypeAssertions(value)))
    .map(({ name }) => name)
    .filter(isMentionedOnce);
};
