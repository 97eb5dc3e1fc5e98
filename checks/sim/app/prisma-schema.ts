/** Turns a Prisma schema into SQL, with the WebAssembly build of Prisma's own schema engine. */
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { cached } from "../../base/collections.ts";
import { orNull } from "../../base/values.ts";

const PACKAGE = "@prisma/schema-engine-wasm";
/** The engine of Prisma 6.19. Its interface differs between versions. */
const VERSION = "7.1.1-3.c2990dca591cba766e3b7ef5d9e8a84796e47ab7";
export const INSTALL_SCHEMA_ENGINE = `npm install --save-dev --save-exact ${PACKAGE}@${VERSION}`;

const loadEngine = cached((file: string) => {
  const bindings = createRequire(file)(file);
  const { Instance, Module } = Reflect.get(globalThis, "WebAssembly");
  const module = new Module(readFileSync(join(file, "../schema_engine_bg.wasm")));
  const { exports } = new Instance(module, { "./schema_engine_bg.js": bindings });
  bindings["__wbg_set_wasm"](exports);
  (exports["__wbindgen_start"] as () => void)();
  return bindings.SchemaEngine;
});

/** The engine demands a database, although it needs none to compare a schema with an empty one. */
const createEmptyDatabase = (): object => {
  const answer = (value: unknown) => async () => ({ ok: true, value });
  const driver = { provider: "postgres", adapterName: "@prisma/adapter-pg" };
  const connect = answer({
    ...driver,
    queryRaw: answer({ columnNames: [], columnTypes: [], rows: [] }),
    executeRaw: answer(0),
    executeScript: answer(undefined),
    startTransaction: answer(undefined),
    dispose: answer(undefined),
    getConnectionInfo: () => ({ ok: true, value: { supportsRelationJoins: true } }),
  });
  return { ...driver, connect, connectToShadowDb: connect };
};

/**
 * Returns the SQL that `prisma db push` would run on an empty database.
 * @throws if the project has not installed the engine, or the schema is invalid.
 */
export const sqlOfPrismaSchema = async (path: string): Promise<string> => {
  const file = orNull(() => createRequire(path).resolve(`${PACKAGE}/schema_engine_bg`));
  if (file === null) throw new Error(`to turn it into SQL, run \`${INSTALL_SCHEMA_ENGINE}\``);

  // The engine demands a `url`, which a schema of Prisma 7 lacks.
  const content = readFileSync(path, "utf8").replace(
    /^datasource \w+ \{(?![^}]*\n\s*url\s*=)/m,
    '$&\nurl = env("URL")',
  );
  const engine = await loadEngine(file).new(
    { datamodels: [[path, content]] },
    () => {},
    createEmptyDatabase(),
  );
  const { stdout } = await engine.diff({
    from: { tag: "empty" },
    to: { tag: "schemaDatamodel", files: [{ path, content }] },
    script: true,
    filters: { externalTables: [], externalEnums: [] },
  });
  return stdout;
};
