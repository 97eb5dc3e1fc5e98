/**
 * Packages that users' modules can import without installing them: the model language, and the
 * libraries that models are written with. All modules share our copy of each.
 */
import { createRequire } from "node:module";
import { fileURLToPath } from "node:url";
import * as used from "../../effect.ts";
import { providedFiles } from "../../base/host/paths.ts";

interface Provided {
  readonly alias: Record<string, string>;
  readonly virtualModules: Record<string, unknown>;
}

/** Options that make the module loader `jiti` resolve `strategos` and its bundled libraries. */
export const provided = (): Provided => ({
  alias: normalised({
    ...providedFiles(),
    "ts-pattern": fileURLToPath(import.meta.resolve("ts-pattern")),
  }),
  virtualModules: schemaModules(schemaLibrary()),
});

/**
 * Puts longer paths first, and marks the aliases as normalised. Otherwise `jiti` compares all pairs
 * of them again for every module that it loads, which takes longer than the loading.
 */
const normalised = (aliases: Readonly<Record<string, string>>): Record<string, string> => {
  const depthOf = ([name]: readonly [string, string]): number => name.split("/").length;
  const sorted = Object.entries(aliases).toSorted((a, b) => depthOf(b) - depthOf(a));
  return { ...Object.fromEntries(sorted), [Symbol.for("pathe:normalizedAlias")]: true };
};

const SCHEMA = "@effect/schema";

/** Resolves the schema library, and its submodules such as `@effect/schema/Schema`. */
const schemaModules = (library: Readonly<Record<string, unknown>>): Record<string, unknown> => {
  const moduleAt = (id: string): unknown => {
    if (id === SCHEMA) return library;
    return id.startsWith(`${SCHEMA}/`) ? library[id.slice(SCHEMA.length + 1)] : undefined;
  };
  return new Proxy<Record<string, unknown>>(
    {},
    {
      has: (_, id) => moduleAt(String(id)) !== undefined,
      get: (_, id) => moduleAt(String(id)),
    },
  );
};

/**
 * A lazy proxy for the schema library. Loading all of it takes half a second and most models need
 * only the part that is already loaded, so the rest is loaded on first access.
 */
const schemaLibrary = (): Readonly<Record<string, unknown>> => {
  const known: Record<PropertyKey, unknown> = { ...used };
  const loadAll = (): void => {
    const all: object = createRequire(import.meta.url)("@effect/schema");
    for (const [name, part] of Object.entries(all)) known[name] ??= part;
  };
  return new Proxy(known, {
    get: (_, name) => {
      if (!(name in known) && !NO_EXPORTS.has(name)) loadAll();
      return known[name];
    },
    ownKeys: () => {
      loadAll();
      return Reflect.ownKeys(known);
    },
  });
};

/** Properties that loaders probe on every module; reading them must not load the whole library. */
const NO_EXPORTS: ReadonlySet<PropertyKey> = new Set(["then", "default", "__esModule"]);
