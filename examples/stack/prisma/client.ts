/**
 * Stands for the client that `prisma generate` writes, since that command takes 230 MB to install.
 * `config.json` is the `config` of its `internal/class.ts`, and holds the schema. In your project,
 * import the generated client.
 */
import { getPrismaClient } from "@prisma/client/runtime/client";
import type { Account } from "../account.ts";
import config from "./config.json" with { type: "json" };

interface Transaction {
  $queryRaw(sql: TemplateStringsArray): Promise<unknown>;
  account: {
    findUniqueOrThrow(args: { where: { id: number } }): Promise<Account>;
    update(args: { where: { id: number }; data: Partial<Account> }): Promise<Account>;
  };
}

interface Client {
  $transaction<T>(body: (tx: Transaction) => Promise<T>): Promise<T>;
}

const COMPILER = "@prisma/client/runtime/query_compiler_fast_bg.postgresql";

const compilerWasm = {
  importName: "./query_compiler_fast_bg.js",
  getRuntime: () => import(`${COMPILER}.mjs`),
  getQueryCompilerWasmModule: async () => {
    const { wasm } = await import(`${COMPILER}.wasm-base64.mjs`);
    return new (Reflect.get(globalThis, "WebAssembly").Module)(Buffer.from(wasm, "base64"));
  },
};

export const PrismaClient: new (options: { adapter: unknown }) => Client = Reflect.apply(
  getPrismaClient,
  null,
  [{ ...config, compilerWasm }],
);
