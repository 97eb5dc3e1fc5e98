/** Loads the adapter that connects an implementation to `conform`: bundled, or a user's module. */
import { relative, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import type { Adapter } from "../../../impl/adapter.ts";
import type { AsyncAdapter } from "../../conform/async/async-adapter.ts";
import { UsageError } from "../../base/errors.ts";
import { commandLine } from "../../base/text.ts";
import { implFiles } from "../../base/host/paths.ts";
import { defaultExportOf, importUserModule } from "./load-model.ts";

const ADAPTER = /^strategos\/impl\/adapters\/[^/]+\/([^/]+)$/;

/**
 * Loads the adapter at `path`, or else the bundled adapter for the model.
 * @param module the model's file; null for a model of the catalogue.
 * @returns the adapter, and as `impl` its relative path, which is null for a bundled adapter.
 * @throws UsageError if the model has no bundled adapter, or the module does not export one.
 */
export const loadAdapter = async (
  model: string,
  module: string | null,
  path: string | undefined,
): Promise<{ adapter: Adapter | AsyncAdapter; impl: string | null }> => {
  if (path !== undefined)
    return { adapter: await adapterAt(path), impl: relative("", resolve(path)) };

  // Only this model's adapter is imported: loading them all takes longer than a short run.
  const [, file] =
    Object.entries(implFiles()).find(([name]) => ADAPTER.exec(name)?.[1] === model) ?? [];
  if (file !== undefined)
    return { adapter: (await import(pathToFileURL(file).href)).default, impl: null };

  const init = commandLine("init", "--adapter", module ?? model);
  throw new UsageError(
    `conform needs --impl PATH, a module that exports an adapter; ${init} writes one`,
  );
};

const adapterAt = async (path: string): Promise<Adapter | AsyncAdapter> => {
  if (path === "") throw new UsageError("--impl: expected a path, actual nothing");
  const [exported, { validateAdapter }, { isModel }] = await Promise.all([
    importUserModule(path).then(defaultExportOf),
    import("../../conform/adapter.ts"),
    import("../../model/validation/validate.ts"),
  ]);

  if (typeof exported !== "object" || exported === null || isModel(exported))
    throw new UsageError(
      `${path} exports no adapter: its default export must be { roles: { ROLE: start, ... } }`,
    );
  validateAdapter(exported, path);
  return exported as Adapter | AsyncAdapter;
};
