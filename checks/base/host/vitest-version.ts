/** Reads the version of Vitest from its manifest, since its entry point for tests exports none. */
import { createRequire } from "node:module";

export const readVitestVersion = (): string =>
  createRequire(import.meta.url)("vitest/package.json").version;
