// Bundles the programs of `dist`: a few chunks instead of a thousand files, so that each command
// loads only what it needs. Prints the bundled files, whose licences build.mjs collects.
import { mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { build } from "rolldown";
import { minify } from "rolldown/utils";

const root = join(import.meta.dirname, "../..");

/** The entry points that also get a CommonJS copy. */
const required = ["checks/index", "checks/sim", "impl/adapter", ...modulesIn("models")];

/** Entry points: modules that users import, and the CLI's programs and workers. */
const entries = [
  "checks/cli/main",
  "checks/cluster/node-program",
  "checks/jobs/worker",
  "checks/index",
  "checks/sim",
  "checks/harness",
  "checks/vitest",
  ...modulesIn("models"),
  ...modulesIn("impl"),
];

/** @param {string} folder */
function modulesIn(folder) {
  const files = readdirSync(join(root, folder), { encoding: "utf8", recursive: true });
  return files
    .filter((name) => name.endsWith(".ts"))
    .map((name) => `${folder}/${name.slice(0, -".ts".length)}`);
}

/** Not bundled: users pass values of these libraries in, so both sides need the same copy. */
const SHARED = new Set(["fast-check", "jiti", "vitest"]);
/** Not bundled either: only those who use a queue install its client. */
const OPTIONAL = /^@nats-io\//;

/**
 * Folders of `checks` that every search needs: one chunk loads faster than thirty files.
 * `base/memory` is a separate chunk, since `linearize` needs it without the rest of the engine.
 * `native-methods` stays out, since chunks that the engine imports read its table as they load.
 */
const ENGINE =
  /checks.(?:model.(?!schema|functions.(?:syntax|native-methods))|semantics|engine.(?!composition|lemmas|shortest|liveness|reductions))/;

const EFFECT_CHUNK = { name: "effect", test: /node_modules.@effect.schema/ };

/** Chunks that speed up the command line. They may import each other, which CommonJS cannot load. */
const STARTUP_CHUNKS = [
  { name: "base", test: /checks.base.(?!names)[\w-]+\.ts/ },
  { name: "memory", test: /checks.base.memory./ },
  { name: "engine", test: ENGINE },
];

/**
 * Leaves out the comment that names each module of a chunk.
 *
 * @type {import("rolldown").InputOptions["experimental"] & {}}
 */
const NO_REGIONS = { attachDebugInfo: "none" };

const chunks = await bundle(entries, [EFFECT_CHUNK, ...STARTUP_CHUNKS], {
  chunkFileNames: "chunks/[name].js",
});
// Jest cannot `require` an ES module. Node can, and takes the export `module-sync`. This copy is
// exported under `node-addons`, a condition that Jest sets, but TypeScript and bundlers do not.
const commonJsChunks = await bundle(required, [EFFECT_CHUNK], {
  format: "cjs",
  entryFileNames: "cjs/[name].cjs",
  chunkFileNames: "cjs/chunks/[name].cjs",
  exports: "named",
  esModule: true,
  dynamicImportInCjs: false,
  minify: { compress: false, mangle: false },
});
// A search's worker thread is one file of its own: it must not load the rest of the engine.
const thread = await build({
  cwd: root,
  input: "checks/jobs/search-thread.ts",
  platform: "node",
  experimental: NO_REGIONS,
  write: false,
  output: { comments: false },
});
write("checks/jobs/search-thread.js", thread.output[0].code);
// Tests use this file to tell which sources a command loads.
write(".sources.json", JSON.stringify(Object.fromEntries(chunks.map(sourcesByChunk))));
for (const { moduleIds } of [...chunks, ...commonJsChunks, thread.output[0]])
  console.log(moduleIds.join("\n"));

/** @param {import("rolldown").OutputChunk} chunk */
function sourcesByChunk({ fileName, modules }) {
  const rendered = Object.entries(modules).filter(([, { renderedLength }]) => renderedLength > 0);
  return [fileName, rendered.map(([id]) => relative(root, id))];
}

/**
 * @param {readonly string[]} inputs
 * @param {{ name: string; test: RegExp }[]} groups the chunks to form, each with its modules.
 * @param {import("rolldown").OutputOptions} options
 */
async function bundle(inputs, groups, options) {
  // fast-check is an ES module only, which Jest cannot `require`. It accepts the arbitraries of a copy.
  /** @param {string} id */
  const isShared = (id) => SHARED.has(id) && !(id === "fast-check" && options.format === "cjs");
  const { output } = await build({
    cwd: root,
    input: Object.fromEntries(inputs.map((entry) => [entry, `${entry}.ts`])),
    platform: "node",
    preserveEntrySignatures: "allow-extension",
    external: (id, importer) =>
      OPTIONAL.test(id) || (isShared(id) && !importer?.includes("node_modules")),
    experimental: NO_REGIONS,
    write: false,
    output: {
      ...options,
      comments: false,
      sourcemap: true,
      // The package has the sources themselves.
      sourcemapExcludeSources: true,
      codeSplitting: { includeDependenciesRecursively: false, groups },
    },
  });
  const written = output.filter((part) => part.type === "chunk");
  for (const { name, fileName, code, map, moduleIds } of written) {
    const sources = moduleIds.map((id) => relative(root, id));
    // Only protocol rules need source maps, for the source locations in reports.
    const isMapped = sources.some((source) => /^(?:models|impl)\b/.test(source));
    if (isMapped && map !== null) write(`${fileName}.map`, map.toString());
    const text = isMapped ? code : code.replace(/\/\/# sourceMappingURL=.*\s*$/, "");
    write(fileName, name === "effect" ? await minified(text) : text);
  }
  return written;
}

/**
 * @param {string} name
 * @param {string} text
 */
function write(name, text) {
  const file = join(root, "dist", name);
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, text);
}

/**
 * Minifies a large library: without that, Node takes a third longer to load it.
 *
 * @param {string} code
 */
async function minified(code) {
  const keepNames = { function: true, class: true };
  const options = { compress: { keepNames }, mangle: { toplevel: true, keepNames } };
  return (await minify("effect.js", code, options)).code;
}
