/**
 * A minimal CommonJS loader, with which the playground's web worker runs a user's model. The
 * command line bundles the model's files as a list of modules. The first module exports the model.
 */

/** The global variable that holds the `LinkedModule`s, if the worker has a user's model. */
export const LINKED_MODULES_GLOBAL = "strategosModules";

/** The global variable that holds the `DraftFile`, if the worker runs the text of the editor. */
export const DRAFT_GLOBAL = "strategosDraft";

export interface LinkedModule {
  /**
   * Resolves each import specifier of the module: to the index of another bundled module, or to the
   * name of a package that the worker provides.
   */
  readonly imports: Readonly<Record<string, number | string>>;
  readonly run: (module: Module, exports: object, require: (specifier: string) => unknown) => void;
}

interface Module {
  exports: object;
}

/** Loaders for the packages that are built into the worker, by package name. */
export type ProvidedPackages = Readonly<Record<string, () => Promise<object>>>;

/** Runs the entry module, `modules[0]`, with all that it requires, and returns its exports. */
export const evaluate = async (
  modules: readonly LinkedModule[],
  provided: ProvidedPackages,
): Promise<object> => {
  const loaded = new Map<number | string, Module>();
  for (const name of modules.flatMap(({ imports }) => Object.values(imports)))
    if (typeof name === "string")
      loaded.set(name, { exports: { ...(await provided[name]!()), __esModule: true } });

  const exportsOf = (id: number | string): object => {
    const known = loaded.get(id);
    if (known !== undefined) return known.exports;

    const { imports, run } = modules[Number(id)]!;
    const module = { exports: {} };
    loaded.set(id, module);
    run(module, module.exports, (specifier) => {
      if (Object.hasOwn(imports, specifier)) return exportsOf(imports[specifier]!);
      throw new Error(`${specifier} cannot be imported in a page`);
    });
    return module.exports;
  };

  return exportsOf(0);
};
