// Bundles the worker of the playground: the checker, and all that a model may import from this
// package. A module is evaluated only when it is imported, since the catalogue takes long to load.
// Also bundles the text editor, which the playground loads on demand.
// Prints the bundled files, whose licences build.mjs collects.
import { mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { basename, dirname, join, sep } from "node:path";
import { fileURLToPath } from "node:url";
import { build } from "rolldown";

const root = join(import.meta.dirname, "../..");

// Of two modules with one name, the model wins over that in `shared`, which goes by its path.
const files = readdirSync(join(root, "models"), { encoding: "utf8", recursive: true })
  .filter((file) => file.endsWith(".ts") && dirname(file) !== ".")
  .toSorted((a, b) => b.length - a.length || (a < b ? -1 : 1));
const models = files.map((file) => {
  const isShadowed = files.findLast((other) => basename(other) === basename(file)) !== file;
  const name = isShadowed ? file.replaceAll(sep, "/") : basename(file);
  return [`strategos/models/${name.slice(0, -".ts".length)}`, join(root, "models", file)];
});

const provided = Object.fromEntries([
  ...models,
  ["strategos/model", join(root, "models/language/protocol.ts")],
  ["@effect/schema", join(root, "models/language/schema.ts")],
  ["ts-pattern", fileURLToPath(import.meta.resolve("ts-pattern"))],
]);

const ENTRY = "\0checker";
const loaders = Object.entries(provided).map(
  ([name, file]) => `${JSON.stringify(name)}: () => import(${JSON.stringify(file)})`,
);
const entry = `
  import { serve } from ${JSON.stringify(join(root, "checks/pages/explore/worker.ts"))};
  serve({ ${loaders.join(", ")} });`;

const { output } = await build({
  cwd: root,
  input: ENTRY,
  platform: "browser",
  plugins: [
    {
      name: "browser",
      resolveId(id) {
        const [, name] = /\/host\/(host|sources|terminal)\.ts$/.exec(id) ?? [];
        if (name !== undefined) return join(root, `checks/base/host/browser/${name}.ts`);
        if (/\/(side-effects|syntax\/list-order|syntax\/sources)\.ts$/.test(id))
          return join(root, "checks/model/functions/syntax/browser.ts");
        if (id.endsWith("/portfolio/entry.ts"))
          return join(root, "checks/analyses/check/portfolio/browser.ts");
        return id === ENTRY ? id : null;
      },
      load: (id) => (id === ENTRY ? entry : null),
    },
  ],
  // The bundler only warns about an import of a Node.js module.
  onLog(level, log, handle) {
    if (log.code !== "INEFFECTIVE_DYNAMIC_IMPORT" && log.code !== "PLUGIN_TIMINGS")
      handle(level === "warn" ? "error" : level, log);
  },
  output: { format: "iife", codeSplitting: false, minify: true },
  write: false,
});

const editor = await build({
  cwd: root,
  input: "checks/pages/explore/editor/code-mirror.ts",
  platform: "browser",
  output: { minify: true },
  write: false,
});

const folder = join(root, "dist/pages/explore");
mkdirSync(folder, { recursive: true });
writeFileSync(join(folder, "checker.js"), output[0].code);
writeFileSync(join(folder, "provided.json"), JSON.stringify(Object.keys(provided)));
writeFileSync(join(folder, "editor.js"), editor.output[0].code);
console.log([...output[0].moduleIds, ...editor.output[0].moduleIds].join("\n"));
