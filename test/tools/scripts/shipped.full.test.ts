/** Tests that every import path of the built package resolves to the right module. */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { describe, expect, inject, it } from "vitest";
import { implFiles, modelFiles } from "../../../checks/base/host/paths.ts";
import { catalogue } from "../../../models/index.ts";
import { counter } from "../../cli/counter.ts";
import { root, strategos, write } from "../../cli/strategos.ts";
import { Project } from "../../docs/project.ts";
import { runNode } from "../../support/processes.ts";

/** Identifies a module by its exported names and the name of its model. */
const identify = (module: Record<string, { name?: string } | undefined>) => ({
  exports: Object.keys(module).toSorted(),
  model: typeof module["default"] === "object" ? (module["default"].name ?? null) : null,
});

const { exports } = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
/** The files of an entry of `exports`, whose conditions may be nested. */
const targetsOf = (entry: string | object): readonly string[] =>
  typeof entry === "string" ? [entry] : Object.values(entry).flatMap(targetsOf);

/** The source of every module that can be imported. */
const sources: Readonly<Record<string, string>> = {
  strategos: join(root, "checks/index.ts"),
  "strategos/model": join(root, "models/language/protocol.ts"),
  "strategos/adapter": join(root, "impl/adapter.ts"),
  "strategos/sim": join(root, "checks/sim.ts"),
  "strategos/harness": join(root, "checks/harness.ts"),
  "strategos/vitest": join(root, "checks/vitest.ts"),
  ...modelFiles(),
  ...implFiles(),
};
const schemas = readdirSync(join(root, "docs/schemas"));
const documents: Readonly<Record<string, string>> = {
  "strategos/package.json": "package.json",
  ...Object.fromEntries(
    schemas.map((name) => [`strategos/schemas/${name}`, `docs/schemas/${name}`]),
  ),
};

const expected = Object.fromEntries(
  await Promise.all(
    Object.entries(sources).map(async ([name, file]) => [name, identify(await import(file))]),
  ),
);

/** Source of a script that imports every public module and prints its identity to stderr. */
const importingAll = [
  ...Object.keys(sources).map((name, at) => `import * as module${at} from "${name}";`),
  `const identify = ${identify.toString()};`,
  "console.error(JSON.stringify({",
  ...Object.keys(sources).map((name, at) => `  "${name}": identify(module${at}),`),
  "}));",
];

describe("the built package", () => {
  const { folder } = new Project();

  it("has no entry in `exports` that these tests do not cover", () => {
    const names = Object.keys({ ...sources, ...documents });
    const paths = names.map((name) =>
      name.replace("strategos", ".").replace(/^(\.\/\w+)\/.*/, "$1/*"),
    );
    expect(new Set(paths)).toEqual(new Set(Object.keys(exports)));
  });

  it("keeps the script that builds it from a git URL, which an interrupted npm pack removes", () => {
    const { scripts } = JSON.parse(readFileSync(join(inject("installed"), "package.json"), "utf8"));
    expect(scripts.prepare).toBe(scripts.build);
  });

  it("exports every model of the catalogue under its name", () => {
    const names = catalogue.map(({ name }) => name);
    expect(names.map((name) => expected[`strategos/models/${name}`]?.model)).toEqual(names);
  });

  it("resolves every import to the right module in Node", async () => {
    const { err } = await runNode([write(folder, "node.js", ...importingAll)]);
    expect(JSON.parse(err)).toEqual(expected);
  });

  it("resolves every import to the right module in a model loaded by the CLI", async () => {
    const { err } = await strategos([
      "list",
      write(folder, "model.ts", ...importingAll, ...counter()),
    ]);
    expect(JSON.parse(err)).toEqual(expected);
  });

  it.each(["kafka-isr", "zab"])(
    "checks the model %s, not its namesake in shared/",
    async (name) => {
      const { out } = await strategos(["check", name, "--max-states", "1", "--json"]);
      expect(JSON.parse(out)).toMatchObject({ model: name, verdict: "budget-exceeded" });
    },
  );

  it("has the types of every module", () => {
    const names = Object.keys(modelFiles()).map((name) => basename(name));
    const read = (path: string): string => readFileSync(join(inject("installed"), path), "utf8");
    for (const path of Object.keys(exports).filter((key) => !key.endsWith("*")))
      for (const target of targetsOf(exports[path])) expect(read(target)).not.toBe("");
    const withDefault = names.filter((name) =>
      /\bdefault\b[^:\n]*;$/m.test(read(`dist/models/${name}.d.ts`)),
    );
    expect(withDefault).toEqual(expect.arrayContaining(catalogue.map(({ name }) => name)));
  });

  it("has the types of every implementation", () => {
    const missing = Object.keys(implFiles()).filter(
      (name) => !existsSync(join(inject("installed"), `${name.replace("strategos", "dist")}.d.ts`)),
    );
    expect(missing).toEqual([]);
  });

  it.each([
    ["adapter", false],
    ["runtime", false],
    ["codec", true],
  ])("loads the schema library for strategos/impl/%s: %s", (name, expected) => {
    const loaded = new Set([join(inject("installed"), `dist/impl/${name}.js`)]);
    for (const file of loaded)
      for (const [, path] of readFileSync(file, "utf8").matchAll(
        /^(?:im|ex)port [^;]*?"(\.[^"]*)";$/gm,
      ))
        loaded.add(join(dirname(file), path!));
    expect([...loaded].some((file) => file.endsWith("chunks/effect.js"))).toBe(expected);
  });

  it("resolves every JSON document", async () => {
    const script = `
      const names = ${JSON.stringify(Object.keys(documents))};
      console.log(JSON.stringify(names.map((name) => require(name))));`;
    const { out } = await runNode([write(folder, "documents.cjs", script)]);
    const files = Object.values(documents).map((file) => readFileSync(join(root, file), "utf8"));
    expect(JSON.parse(out)).toEqual(files.map((text) => JSON.parse(text)));
  });
});
