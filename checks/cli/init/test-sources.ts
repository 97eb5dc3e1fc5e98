/**
 * Finds a project's tests and simulator worlds, and the database servers that they need, for
 * `init --ci`. It searches the source text, so that none of this code is run.
 */
import { readdirSync } from "node:fs";
import { basename, join, relative } from "node:path";
import { readLeniently } from "../../base/host/encoding.ts";
import { withSlashes } from "../../base/host/paths.ts";
import { forOption, inPath } from "../../io/files/errors.ts";
import { isModule } from "../../io/loaders/load-model.ts";
import { withDependents } from "../../io/modules/dependents.ts";

export interface TestSource {
  readonly file: string;
  /** The runner that the file imports. Jest and Mocha provide globals, and count as `other`. */
  readonly runner: "vitest" | "node" | "other";
}

export interface TestSources {
  /** The tests that import Strategos, directly or through other modules of the project. */
  readonly tests: readonly TestSource[];
  /** The files `NAME.world.*` that no test imports. */
  readonly untestedWorlds: readonly string[];
  /** The Debian packages of the real servers that the project's simulations start. */
  readonly serverPackages: readonly string[];
  /** Whether a simulation starts an application with `w.app`. */
  readonly startsApp: boolean;
}

/** Maps a server's Debian package to the call by which a simulation starts that server. */
const SERVERS = { postgresql: /\.postgres\(/, "redis-server": /\.redis\(/ };

const IS_GENERATED = /^(?:\..*|node_modules|dist|build|out|coverage)$/;
const IS_TEST = /\.(?:test|spec)\.\w+$/;
const DECLARES_TESTS = /^(?:await )?(?:describe|suite|it|test)(?:\.\w+)*\(/m;
const IS_WORLD = /\.world\.\w+$/;
const IMPORTS_PACKAGE = /["']strategos(?:\/[\w/-]+)?["']/;
const IMPORTS_VITEST = /["'](?:strategos\/)?vitest["']/;
const IMPORTS_NODE_TEST = /["']node:test["']/;

/**
 * Scans a project for the modules that import Strategos.
 * @param root the folder of package.json. All paths in the result are relative to it.
 */
export const testSourcesIn = (root: string): TestSources => {
  const modules = modulesIn(root).map((file) => ({
    file: withSlashes(relative(root, file)),
    text: readForSearch(file),
  }));
  const importers = modules.filter(({ text }) => IMPORTS_PACKAGE.test(text));
  const tests = withDependents(importers, modules).filter(
    ({ file, text }) =>
      IS_TEST.test(file) || DECLARES_TESTS.test(text) || IMPORTS_NODE_TEST.test(text),
  );

  const isTested = (world: string): boolean => {
    const stem = basename(world).replace(/\.\w+$/, "");
    // A test that does not import Strategos itself may load the world without searching it.
    return tests.some(({ text }) => IMPORTS_PACKAGE.test(text) && text.includes(`/${stem}`));
  };

  return {
    tests: tests.map(({ file, text }) => ({ file, runner: runnerImportedBy(text) })),
    untestedWorlds: importers
      .filter(
        ({ file, text }) => IS_WORLD.test(file) && /^export default/m.test(text) && !isTested(file),
      )
      .map(({ file }) => file),
    serverPackages: Object.entries(SERVERS)
      .filter(([, call]) => importers.some(({ text }) => call.test(text)))
      .map(([name]) => name),
    startsApp: importers.some(({ text }) => text.includes(".app(")),
  };
};

const runnerImportedBy = (text: string): TestSource["runner"] => {
  if (IMPORTS_VITEST.test(text)) return "vitest";
  return IMPORTS_NODE_TEST.test(text) ? "node" : "other";
};

/** Reads a file to search it for names, which a comment in another encoding must not prevent. */
export const readForSearch = (file: string): string => inPath(file, () => readLeniently(file));

/** Lists modules recursively, skipping symbolic links, hidden or generated folders, and Yarn's loader. */
export const modulesIn = (folder: string): readonly string[] =>
  forOption(folder, () => readdirSync(folder, { withFileTypes: true })).flatMap((entry) => {
    const path = join(folder, entry.name);
    if (entry.isDirectory()) return IS_GENERATED.test(entry.name) ? [] : modulesIn(path);
    return entry.isFile() && isModule(entry.name) && !entry.name.startsWith(".pnp.") ? [path] : [];
  });
