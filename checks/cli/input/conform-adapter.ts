/**
 * Loads the adapter of the implementation to compare: one that the package ships, or a user's
 * module.
 */
import { relative, resolve } from "node:path";
import type { Adapter } from "../../../impl/adapter.ts";
import { UsageError } from "../../base/errors.ts";
import { defaultExportAt } from "./load-model.ts";

export interface LoadedAdapter {
  readonly adapter: Adapter;
  /** Path relative to the current folder; null for an adapter of the package. */
  readonly impl: string | null;
}

/**
 * Loads the adapter at `path`, or the package's own for the model. @throws UsageError if there is
 * none, or the module exports something else.
 */
export const loadAdapter = async (
  model: string,
  path: string | undefined,
): Promise<LoadedAdapter> => {
  if (path !== undefined)
    return { adapter: await adapterAt(path), impl: relative("", resolve(path)) };
  // Imported late, since it loads all implementations.
  const { implementations } = await import("../../../impl/index.ts");
  const adapter = Object.hasOwn(implementations, model) ? implementations[model] : undefined;
  if (adapter !== undefined) return { adapter, impl: null };
  const known = Object.keys(implementations).join(", ");
  throw new UsageError(
    `${model} has no implementation here (there is one of ${known}); ` +
      "name a module that exports an adapter: --impl PATH",
  );
};

const adapterAt = async (path: string): Promise<Adapter> => {
  if (path === "") throw new UsageError("--impl: expected a path, actual nothing");
  const [exported, { validateAdapter }, { isModel }] = await Promise.all([
    defaultExportAt(path),
    import("../../analyses/conform/adapter.ts"),
    import("../../model/validate.ts"),
  ]);
  if (typeof exported !== "object" || exported === null || isModel(exported))
    throw new UsageError(
      `${path} exports no adapter: its default export has to be { roles: { ROLE: start, ... } }`,
    );
  validateAdapter(exported, path);
  return exported as Adapter;
};
