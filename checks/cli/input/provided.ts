/**
 * Packages that users' modules can import without installing them: the model language, and the
 * libraries that models are written with. All modules share our copy of each.
 */
import { createRequire } from "node:module";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import * as used from "../../effect.ts";
import { modelFiles, moduleFile, packageRoot } from "../../base/host/places.ts";

interface Provided {
  readonly alias: Record<string, string>;
  readonly virtualModules: Record<string, unknown>;
}

/** Options of the loader `jiti` that resolve these packages. */
export const provided = (): Provided => ({
  alias: {
    ...modelFiles(),
    "strategos/model": moduleFile("models/language/protocol"),
    "strategos/adapter": moduleFile("impl/adapter"),
    "strategos/vitest": moduleFile("checks/vitest"),
    "strategos/schemas": join(packageRoot, "docs/schemas"),
    "strategos/package.json": join(packageRoot, "package.json"),
    strategos: moduleFile("checks/index"),
    "ts-pattern": fileURLToPath(import.meta.resolve("ts-pattern")),
  },
  virtualModules: schemaModules(schemaLibrary()),
});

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
 * The schema library, loaded lazily: all of it takes half a second, and most models need only the
 * part that is loaded already. The rest is loaded when a module first accesses it.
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

/** Names that module loaders look up on every module. */
const NO_EXPORTS: ReadonlySet<PropertyKey> = new Set(["then", "default", "__esModule"]);
