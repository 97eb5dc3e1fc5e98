/**
 * Runs Prisma 5 and 6 without their native query engine, whose connections the simulator would not
 * see. `@prisma/client` also ships that engine compiled to WebAssembly, which sends its SQL through
 * a JavaScript driver. This module configures each client to use that build, with the driver `pg`.
 */
import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { cached } from "../../base/collections.ts";
import { nonEmptyTexts } from "../../base/text.ts";
import { orNull } from "../../base/values.ts";
import { currentIncarnation } from "../kernel/context.ts";
import { unsupportedFeature } from "../kernel/refusal-reason.ts";
import { outsideSimulation } from "./outside.ts";
import { processOf } from "./process.ts";
import { readRealText } from "./resolve.ts";

/** What a generated client passes to `getPrismaClient` of Prisma's runtime. */
interface ClientConfig {
  readonly clientVersion: string;
  readonly activeProvider: string;
  readonly generator?: { readonly previewFeatures?: readonly string[] };
  readonly inlineDatasources?: Record<string, { url: { fromEnvVar: string; value?: string } }>;
}

interface ClientOptions {
  readonly adapter?: unknown;
  readonly datasourceUrl?: string;
  readonly datasources?: Record<string, { readonly url?: string }>;
}

type ClientClass = new (options: ClientOptions) => object;

const ENGINE = "query_engine_bg.postgresql";
const NATIVE = "Prisma's native query engine is not simulated";

/** Whether a file is a runtime for the native engine. `prisma generate` may copy it anywhere. */
export const isPrismaRuntime = (file: string, text: string): boolean =>
  /\/runtime\/(?:library|binary|index)\.m?js$/.test(file) && text.includes("getPrismaClient");

/** Wraps the CommonJS module function of Prisma's runtime. */
export const adaptPrismaRuntime =
  (run: Function) =>
  (exports: object, require: NodeJS.Require, module: NodeJS.Module, file: string): void => {
    // Prisma runs `uname` and `ldconfig` only to choose a binary, and warns unless it finds OpenSSL.
    const exec = (_: string, done: Function) => done(null, { stdout: "libssl.so.3" });
    const load = (name: string) =>
      /^(?:node:)?child_process$/.test(name) ? { ...require(name), exec } : require(name);
    run.call(exports, exports, Object.assign(load, require), module, file, dirname(file));

    const runtime = module.exports;
    const getPrismaClient = (config: ClientConfig) =>
      createClientClass(runtime.getPrismaClient, config, require, file);
    module.exports = { ...runtime, getPrismaClient };
  };

const createClientClass = (
  getPrismaClient: (config: object) => ClientClass,
  config: ClientConfig,
  require: NodeJS.Require,
  file: string,
): ClientClass => {
  const manifest = orNull(() => require.resolve("@prisma/client/package.json"));
  const engine = join(manifest ?? dirname(file), "../runtime", ENGINE);
  const compile = () => outsideSimulation(() => compileEngine(engine));
  const previewFeatures = [...(config.generator?.previewFeatures ?? []), "driverAdapters"];
  const Client = getPrismaClient({
    ...config,
    copyEngine: true,
    generator: { ...config.generator, previewFeatures },
    engineWasm: { getRuntime: () => require(`${engine}.js`), getQueryEngineWasmModule: compile },
  });

  return class PrismaClient extends Client {
    constructor(options: ClientOptions = {}) {
      if (config.activeProvider !== "postgresql") refuseProvider(config.activeProvider);
      if (file.endsWith("binary.js"))
        refuse('remove engineType = "binary" from the schema, and run `npx prisma generate`');
      if (compile() === null)
        refuse(
          `version ${config.clientVersion} has no other, so run \`npm install --no-save prisma@5 @prisma/client@5 @prisma/adapter-pg@5 pg && npx prisma generate\``,
        );

      currentIncarnation()!.run.assume({ kind: "prisma-engine" });
      const { adapter, datasourceUrl, datasources = {}, ...others } = options;
      const url = datasourceUrl ?? Object.values(datasources)[0]?.url;
      super({ ...others, adapter: adapter ?? createAdapter(config, require, url) });
    }
  };
};

const refuse = (advice: string): never => currentIncarnation()!.refuse(`${NATIVE}: ${advice}`);

const refuseProvider = (provider: string): never => {
  const message = `${NATIVE}: it can be replaced only for PostgreSQL, and not for ${provider}`;
  return currentIncarnation()!.refuse(unsupportedFeature(message));
};

/** Compiles the engine once for all runs; null if this version of Prisma has no such build. */
const compileEngine = cached((stem: string): object | null => {
  const { Module } = Reflect.get(globalThis, "WebAssembly");
  if (existsSync(`${stem}.wasm`)) return new Module(readFileSync(`${stem}.wasm`));
  const base64 = orNull(() => readRealText(`${stem}.wasm-base64.js`))?.split('"')[1];
  return base64 === undefined ? null : new Module(Buffer.from(base64.split(",").at(-1)!, "base64"));
});

const createAdapter = (config: ClientConfig, require: NodeJS.Require, given?: string): object => {
  const install = `to use its WebAssembly build, run \`npm install --save-dev @prisma/adapter-pg@${config.clientVersion} pg\``;
  const { PrismaPg } = orNull(() => require("@prisma/adapter-pg")) ?? refuse(install);
  // From Prisma 6.6 on, the adapter creates its own pool.
  const createsPool = config.clientVersion.localeCompare("6.6", "en", { numeric: true }) > 0;
  if (createsPool !== "connect" in PrismaPg.prototype) refuse(install);

  const incarnation = currentIncarnation()!;
  const { fromEnvVar, value } = Object.values(config.inlineDatasources ?? {})[0]!.url;
  const url: string = given ?? value ?? Reflect.get(processOf(incarnation), "env")[fromEnvVar];
  if (!URL.canParse(url) || !url.startsWith("postgres"))
    incarnation.refuse(`Prisma has no URL of PostgreSQL: add env: { ${fromEnvVar}: db.url }`);

  const { searchParams } = new URL(url);
  const schema = searchParams.get("schema") ?? "public";
  const options = nonEmptyTexts([
    searchParams.get("options"),
    schema !== "public" && `-c search_path="${schema}"`,
  ]).join(" ");
  const pool = {
    connectionString: url.split("?")[0],
    max: Number(searchParams.get("connection_limit")) || undefined,
    ...(options !== "" && { options }),
  };
  return new PrismaPg(createsPool ? pool : new (require("pg").Pool)(pool), { schema });
};
