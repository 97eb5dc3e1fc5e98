/** Tests that a checkpoint is tied to all that its model has read, in whatever way. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { inspectCheckpoint } from "../../../checks/jobs/checkpoint/file.ts";
import { strategos } from "../../cli/strategos.ts";
import { project } from "../cache/project.ts";
import { buffer, COMPUTED, DESTRUCTURED } from "./buffer.ts";

const SAVE = ["--checkpoint", "saved", "--resume"];
const STOP = ["--max-states", "4"];

const run = (cwd: string, args: readonly string[], env: NodeJS.ProcessEnv = {}) =>
  strategos(["check", ...args, ...SAVE], { cwd, env });

const refusal = (reason: string) => ({
  status: 2,
  err: expect.stringContaining(`cannot resume: ${reason};`),
});

/** Each line reads in another way. The last ones read nothing that the model could depend on. */
const READS = `
import process, { env } from "node:process";
import fs, { existsSync, promises, readdirSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { promisify } from "node:util";
import "dependency";
const { DESTRUCTURED } = env;
globalThis.process.env["computed".toUpperCase()];
"ASKED" in process.env;
Object.hasOwn(env, "OWN");
Object.keys(env);
Object.getOwnPropertyDescriptor(env, "DESCRIBED");
S.is(S.Struct({ DECODED: S.optional(S.String) }))(env);
await readFile("promised", "utf8");
await promisify(fs.readFile)(Buffer.from("called-back"));
await (await promises.open(new URL("opened", import.meta.url))).close();
for await (const _ of new fs.ReadStream("streamed"));
existsSync("absent");
readdirSync("folder");
await import("./" + "imported.ts");
fs.writeFileSync("written", "");
console.log({ inColour: true });`;

describe("a checkpoint", () => {
  it.each(["ts", "mjs"])("has digests of what a .%s model has read, and no more", async (end) => {
    const cwd = project({
      [`a.${end}`]: buffer(READS, "process.env.IN_PROPERTY"),
      "node_modules/dependency/index.js": "process.env.IN_DEPENDENCY;",
      ...Object.fromEntries(
        ["promised", "called-back", "opened", "streamed", "folder/a", "imported.ts"].map((name) => [
          name,
          "",
        ]),
      ),
    });
    await run(cwd, [`a.${end}`], { DECODED: "", IN_PROPERTY: "31337.25" });
    const file = join(cwd, "saved/search.000001.checkpoint");
    const variables = "DESTRUCTURED COMPUTED ASKED OWN DESCRIBED DECODED IN_DEPENDENCY IN_PROPERTY";
    expect(Object.keys(Object(inspectCheckpoint(file)).header.reads).toSorted()).toEqual(
      [
        ...variables.split(" ").map((name) => `variable:${name}`),
        ...["promised", "called-back", "opened", "streamed"].map((name) => `file:${name}`),
        "variables:",
        "entry:absent",
        "folder:folder",
        "module:imported.ts",
      ].toSorted(),
    );
    expect(readFileSync(file, "latin1")).not.toContain("31337.25");
  });

  it.each([
    ["takes from env", DESTRUCTURED],
    ["reads in a property", COMPUTED],
    ["copies", buffer("const { CAPACITY } = structuredClone(process.env);")],
  ])("is resumed only with the same variable, which the model %s", async (_, text) => {
    // No state of the buffer exceeds a capacity of 3.
    const cwd = project({ "a.ts": text.replace("only: {", 'only: { accepts: ["always-true"],') });
    await run(cwd, ["a.ts", ...STOP], { CAPACITY: "3" });
    expect(await run(cwd, ["a.ts"], { CAPACITY: "1" })).toMatchObject(
      refusal("the environment variable CAPACITY has changed"),
    );
    const { status, out } = await run(cwd, ["a.ts", "--json"], { CAPACITY: "3" });
    expect([status, JSON.parse(out).assumptions]).toEqual([0, undefined]);
  });

  it("is refused after a file has changed, or for a copy of the model beside another", async () => {
    const text = buffer(`import fs from "node:fs";`, `fs.readFileSync(__dirname + "/limit")`);
    const cwd = project({ "a/m.ts": text, "a/limit": "3", "b/m.ts": text, "b/limit": "1" });
    await run(cwd, ["a/m.ts", ...STOP]);
    expect(await run(cwd, ["b/m.ts"])).toMatchObject(
      refusal("the model reads files, and was given as a/m.ts"),
    );
    project({ "a/limit": "1" }, cwd);
    expect(await run(cwd, ["a/m.ts"])).toMatchObject(refusal("the file a/limit has changed"));
  });

  it("names the working directory as an assumption, once it is resumed", async () => {
    const cwd = project({
      "a.ts": buffer("const CAPACITY = Math.min(3, process.cwd().length);"),
    });
    await run(cwd, ["a.ts"]);
    expect(JSON.parse((await run(cwd, ["a.ts", "--json"])).out).assumptions).toEqual([
      expect.stringContaining("a.ts:1 uses process.cwd"),
    ]);
  });

  it("names the output of a child process as an assumption, once it is resumed", async () => {
    const setup = `import { execSync } from "node:child_process"; const CAPACITY = execSync("echo 3");`;
    const cwd = project({ "a.ts": buffer(setup) });
    const assumed = async () => JSON.parse((await run(cwd, ["a.ts", "--json"])).out).assumptions;
    expect(await assumed()).toBeUndefined();
    expect(await assumed()).toEqual([
      "the inputs that are not recorded (a.ts:1 imports node:child_process) have not changed " +
        "since the first checkpoint",
    ]);
  });
});
