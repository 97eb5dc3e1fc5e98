/** Decides from the text and the syntax of a project's modules which of them hold models. */
import { cached } from "../../base/collections.ts";
import { type BabelNode, parseModule } from "../../base/host/syntax.ts";
import {
  importedPaths,
  importMatcher,
  moduleIdOf,
  type ModuleText,
  withDependents,
} from "../modules/dependents.ts";
import {
  exportsNamedModel,
  factoryNamesIn,
  modelDeclarationsIn,
  unusedModelsIn,
} from "./model-factories.ts";
import { buildsModel, exportsModel, mayVaryModel } from "./model-syntax.ts";

const IS_TEST = /^(?:await )?(?:describe|suite|it|test)(?:\.\w+)*\(|["'](?:vitest|node:test)["']/m;
const IS_LANGUAGE = /^strategos\/model(?:$|s\/)|\/language\/protocol\.ts$/;
const HAS_DEFAULT_EXPORT = /export\s+default|\bdefault\s*[,}=]|\bexports?\s*=/;
const MAY_BUILD_MODEL = /\bscenarios\b|\bmodel\(/;
const MAY_VARY_MODEL = /\b(?:rules|properties)\b/;

/**
 * Selects the modules that export a model, and those that only may hold one.
 * @param all the `modules`, and whatever they import.
 */
export const classifyModules = (modules: readonly ModuleText[], all: readonly ModuleText[]) => {
  const related = withDependents(all.filter(usesLanguage), all);
  const { answerFor, hasNamedModel, mayHoldModel, hasUnusedModel, importsOf, unexportedIn } =
    analyse(related);

  const candidates = modules.filter((module) => related.includes(module));
  const models = candidates.filter(
    (module) => answerFor(module) === "yes" || hasNamedModel(module),
  );
  // The loop also visits the modules that it adds to the set.
  const parts = new Set(models);
  for (const module of parts) for (const imported of importsOf(module)) parts.add(imported);
  const doubtful = candidates.filter(
    (module) =>
      !models.includes(module) &&
      (answerFor(module) === "maybe" ||
        (parts.has(module)
          ? hasUnusedModel(module, [...parts])
          : !IS_TEST.test(module.text) && mayHoldModel(module))),
  );
  return { models, doubtful, unexportedIn };
};

/** Guesses from a module's text, without parsing it, whether it defines a model. */
export const seemsToDefineModel = (module: ModuleText): boolean =>
  usesLanguage(module) && MAY_BUILD_MODEL.test(module.text) && !IS_TEST.test(module.text);

/**
 * Whether a module imports the modelling language. A workspace's own package may re-export the
 * language, so it is enough that the module mentions the required keys of a model.
 */
const usesLanguage = ({ text }: ModuleText): boolean =>
  importedPaths(text).some((path) => IS_LANGUAGE.test(path)) ||
  [/\bscenarios\b/, /\bpopulation\b/, /\binitial\b/, /\brules\b/].every((key) => key.test(text));

/** Returns the functions that classify a module by its syntax tree, and by those of its imports. */
const analyse = (modules: readonly ModuleText[]) => {
  const treeOf = cached(({ text }: ModuleText) => parseModule(text));
  const ids = modules.map(({ file }) => moduleIdOf(file));
  const modulesNamed = (specifier: string, { file }: ModuleText) => {
    const names = importMatcher(specifier, file);
    return modules.filter((_, index) => names(ids[index]!));
  };

  // A module with a syntax error is taken for a model, so that loading it reports the error.
  const hasModelCode = (module: ModuleText): boolean =>
    MAY_BUILD_MODEL.test(module.text) && (treeOf(module)?.nodes.some(buildsModel) ?? true);

  const factoriesIn = (some: readonly ModuleText[]) =>
    factoryNamesIn(some.flatMap((module) => treeOf(module) ?? []));
  // Most projects have no function that builds a model, and their other modules need no parsing.
  const builders = modules.filter((module) => !IS_TEST.test(module.text) && hasModelCode(module));
  const callers = withDependents(
    builders.filter((module) => factoriesIn([module]).size > 0),
    modules,
  ).filter(({ text }) => !IS_TEST.test(text));
  const factories = factoriesIn(callers);
  const declaredModelsOf = (module: ModuleText) => {
    const tree = callers.includes(module) || hasModelCode(module) ? treeOf(module) : null;
    return tree === null ? [] : modelDeclarationsIn(tree, factories);
  };

  // An ORM's `model(schema)` has the same syntax, so the module must use the language, or import a
  // model of which it may export a variant.
  const hasNamedModel = (module: ModuleText): boolean => {
    const buildsWithLanguage = (some: ModuleText) => builders.includes(some) && usesLanguage(some);
    const isBuilder =
      builders.includes(module) && [module, ...importsOf(module)].some(buildsWithLanguage);
    const tree = isBuilder ? treeOf(module) : null;
    return tree !== null && exportsNamedModel(tree);
  };

  const mayHoldModel = (module: ModuleText): boolean =>
    hasModelCode(module) ||
    declaredModelsOf(module).length > 0 ||
    (MAY_VARY_MODEL.test(module.text) && treeOf(module)?.nodes.some(mayVaryModel) === true);

  /** Whether a module exports a model by a name that no other of the `users` mentions. */
  const hasUnusedModel = (module: ModuleText, users: readonly ModuleText[]): boolean => {
    const isUsed = (name: string): boolean =>
      users.some(
        (user) => user !== module && treeOf(user)?.nodes.some((node) => node.name === name),
      );
    return declaredModelsOf(module).some(({ name, isExported }) => isExported && !isUsed(name));
  };

  /** @param importers the modules whose imports have led here, so that a cycle is not followed. */
  const answerFor = (module: ModuleText, importers: readonly ModuleText[] = []) => {
    if (!HAS_DEFAULT_EXPORT.test(module.text)) return "no";
    const tree = treeOf(module);
    if (tree === null) return hasModelCode(module) ? "yes" : "maybe";
    return exportsModel(tree, (specifier) => suppliesModel(specifier, [module, ...importers]));
  };

  const suppliesModel = (specifier: string, importers: readonly ModuleText[]): boolean =>
    specifier.startsWith("strategos/models/") ||
    modulesNamed(specifier, importers[0]!).some((module) => {
      if (importers.includes(module)) return false;
      const reexportsModel = ({ type, source }: BabelNode): boolean =>
        type.startsWith("Export") && source && suppliesModel(source.value, [module, ...importers]);
      return (
        hasModelCode(module) ||
        answerFor(module, importers) === "yes" ||
        treeOf(module)?.program.body.some(reexportsModel)
      );
    });

  const importsOf = (module: ModuleText) =>
    importedPaths(module.text).flatMap((specifier) => modulesNamed(specifier, module));
  const unexportedIn = (module: ModuleText): readonly string[] => {
    const tree = treeOf(module);
    return tree === null ? [] : unusedModelsIn(tree);
  };
  return { answerFor, hasNamedModel, mayHoldModel, hasUnusedModel, importsOf, unexportedIn };
};
