/** A user's model as the worker of a page gets it: CommonJS modules, of which the first exports it. */

/** The global variable that holds the `LinkedModule`s, if the worker has a user's model. */
export const LINKED = "strategosModules";

export interface LinkedModule {
  /** For each specifier, the index of a linked module, or the name of one that the worker provides. */
  readonly imports: Readonly<Record<string, number | string>>;
  readonly run: (module: Module, exports: object, require: (specifier: string) => unknown) => void;
}

interface Module {
  exports: object;
}

export type Provided = Readonly<Record<string, () => Promise<object>>>;

/** Evaluates the first module, and returns its exports. */
export const evaluate = async (
  modules: readonly LinkedModule[],
  provided: Provided,
): Promise<object> => {
  const loaded = new Map<number | string, Module>();
  for (const name of modules.flatMap(({ imports }) => Object.values(imports)))
    if (typeof name === "string")
      loaded.set(name, { exports: strict(name, await provided[name]!()) });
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

/** A page has only part of the schema library, so a missing export must not read as `undefined`. */
const strict = (name: string, exports: object): object =>
  new Proxy(
    { ...exports, __esModule: true },
    {
      get: (all, key) => {
        if (key in all || name !== "@effect/schema") return Reflect.get(all, key);
        throw new Error(`a page has no ${String(key)} of ${name}`);
      },
    },
  );
