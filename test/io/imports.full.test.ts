/** Tests what a user's module can import, even in a folder with no packages installed. */
import { mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { counter } from "../cli/counter.ts";
import { root, strategos, temporaryFolder, write } from "../cli/strategos.ts";

it("lets a module import everything that the package exports", async () => {
  const { exports } = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
  const names = Object.keys(exports).map((name) =>
    join("strategos", name)
      .replace("models/*", "models/two-phase-commit")
      .replace("impl/*", "impl/raft")
      .replace("schemas/*", "schemas/check.schema.json"),
  );
  expect(names).toContain("strategos/vitest");
  const folder = temporaryFolder();
  write(
    folder,
    "all.ts",
    ...names.map((name, at) => `import * as part${at} from "${name}";`),
    ...names.map((_, at) => `if (typeof part${at} !== "object") throw new Error("${at}");`),
    'export { default } from "strategos/models/two-phase-commit";',
  );
  const { status, out, err } = await strategos(["check", "all.ts"], { cwd: folder });
  expect({ status, err }).toEqual({ status: 0, err: "" });
  expect(out).toContain("two-phase-commit, scenario nobody-crashes\n");
});

it("supplies @effect/schema as the Schema of the modelling language", async () => {
  const folder = temporaryFolder();
  write(
    folder,
    "parts.ts",
    'import * as supplied from "@effect/schema";',
    'import { Schema } from "strategos/model";',
    "console.log(supplied.Schema === Schema);",
    "export default null;",
  );
  const { err } = await strategos(["check", "parts.ts"], { cwd: folder });
  expect(err).toMatch(/^true\n/);
});

/**
 * Creates a project with this `tsconfig.json`, and a model that imports through the alias `@lib`.
 */
const mapped = (config: string, name = "counter"): string => {
  const folder = temporaryFolder();
  for (const below of ["src", "models"]) mkdirSync(join(folder, below));
  write(folder, "tsconfig.json", config);
  write(join(folder, "src"), "counter.ts", ...counter());
  write(join(folder, "models"), "here.ts", `export { default } from "@lib/${name}";`);
  return folder;
};

const PATHS = '"compilerOptions": { "paths": { "@lib/*": ["./src/*"] } }';

it("resolves path aliases of the nearest tsconfig.json", async () => {
  const folder = mapped(`{ /* as compilers allow it */ ${PATHS}, }`);
  const { status, out } = await strategos(["check", "models/here.ts"], { cwd: folder });
  expect(status).toBe(0);
  expect(out).toContain("counter, scenario few\n");
});

it.each([
  [`{ ${PATHS} }`, "absent", "Cannot find module '@lib/absent'\n"],
  [
    `{ "extends": "./absent.json", ${PATHS} }`,
    "counter",
    "Cannot find module '@lib/counter'; tsconfig.json: Error: File './absent.json' not found.\n",
  ],
])("names the missing module with %s", async (config, name, message) => {
  const folder = mapped(config, name);
  const { status, err } = await strategos(["check", "models/here.ts"], { cwd: folder });
  expect({ status, err }).toEqual({ status: 2, err: `strategos: models/here.ts:1: ${message}` });
});

it.each([
  [
    "effect",
    "Cannot find module 'effect'; if it is for a schema, " +
      'write it with import { Schema } from "strategos/model"\n',
  ],
])("names an unknown module by its import specifier: %s", async (name, message) => {
  const folder = temporaryFolder();
  write(folder, "odd.ts", `import "${name}";`);
  const { status, err } = await strategos(["check", "odd.ts"], { cwd: folder });
  expect({ status, err }).toEqual({ status: 2, err: `strategos: odd.ts:1: ${message}` });
});

it.each([
  ["strategos/model", "alwyas", "no module exports alwyas; did you mean always?"],
  ["strategos", "int", 'int is an export of "strategos/model", not of this module'],
])("names the export that %s does not have: %s", async (from, name, message) => {
  const folder = temporaryFolder();
  write(folder, "odd.ts", `import { ${name} } from "${from}";`, `${name}(0, 1);`);
  const { status, err } = await strategos(["check", "odd.ts"], { cwd: folder });
  expect({ status, err }).toEqual({
    status: 2,
    err: `strategos: odd.ts:2: TypeError: ${message}\n`,
  });
});
