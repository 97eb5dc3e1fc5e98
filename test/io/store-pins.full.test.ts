/** A count that was pinned before a correction of the store warns, and every other pin is strict. */
import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { strategosHere as strategos, temporaryFolder, write } from "../cli/strategos.ts";

const folder = temporaryFolder();
let files = 0;

const HOLDS = 'verdict: "holds-within-bounds"';
const modelWith = (pin: string, faults = "lostReply: 1", bug = ""): string =>
  write(
    folder,
    `writer${files++}.mjs`,
    `import { always, become, int, Schema as S, vocabulary } from "strategos/model";
const { model, observe, store: db } = vocabulary({
  parameters: S.Struct({}),
  store: { key: S.Literal("k"), value: int(0, 2) },
  roles: { user: { state: S.Struct({}), requests: { Put: {} } } },
});
const put = (value) => (node) => become(node, db.write("k", value));
export default model({
  name: "writer",
  source: "a test",
  population: () => ({ user: 1 }),
  initial: { store: () => [["k", 0]], user: () => [become({})] },
  rules: { user: { Put: put(1), Written: (node) => become(node), Failed: (node) => become(node) } },
  properties: { small: always(observe({ store: ({ values }) => values.get("k") }), ({ store }) => store[0] < 2) },
  scenarios: { only: { parameters: {}, limits: { Put: 1 }, faults: { ${faults} }, expect: { ${pin} } } },
  bugs: { large: { breaks: "small", in: "only", ${bug} rules: { user: { Put: put(2) } } } },
});`,
  );

const checkAll = (...args: string[]) => strategos(["check", "--all", ...args]);

it("an old pin warns, and --update records the store's version with it", async () => {
  const file = modelWith(`${HOLDS}, states: 99`, undefined, "length: 99,");
  for (const { status, out } of [await checkAll(file), await strategos(["check", file])]) {
    expect(status).toBe(0);
    expect(out.replaceAll(/\s+/g, " ")).toMatch(/states: expected 99.*--update/);
  }

  const { status, out } = await checkAll(file, "--update");
  expect(status).toBe(0);
  expect(out).not.toContain("pinned counts differ");
  const updated = readFileSync(file, "utf8");
  expect(updated).toMatch(/states: \d+, storeVersion: 2 }[^]*length: 2, storeVersion: 2, rules/);
  expect((await checkAll(write(folder, "updated.mjs", updated))).status).toBe(0);
});

it.for([
  ["has the store's version", `${HOLDS}, states: 99, storeVersion: 2`, "lostReply: 1"],
  ["uses no corrected feature", `${HOLDS}, states: 99`, ""],
  ["has another verdict", 'verdict: "violated", property: "small", length: 9', "lostReply: 1"],
])("a pin is strict if it %s", async ([, pin, faults]) => {
  expect((await checkAll(modelWith(pin!, faults))).status).toBe(1);
});

it.for([
  ["has no counts", HOLDS, "lostReply: 1"],
  ["uses no corrected feature", `${HOLDS}, states: 99`, ""],
  ["has a count that cannot be rewritten", `${HOLDS}, states: 90 + 9`, "lostReply: 1"],
])("--update adds no version to a pin that %s", async ([, pin, faults]) => {
  const file = modelWith(pin!, faults);
  await checkAll(file, "--update");
  expect(readFileSync(file, "utf8")).not.toContain("storeVersion");
});
