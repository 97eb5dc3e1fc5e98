/** Every pinned count of a model with a store is enforced, whatever its `storeVersion`. */
import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { strategosHere as strategos, temporaryFolder, write } from "../cli/strategos.ts";

const folder = temporaryFolder();
let files = 0;

const HOLDS = 'verdict: "holds-within-bounds"';
const modelWith = (pin: string, bug = ""): string =>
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
  scenarios: { only: { parameters: {}, limits: { Put: 1 }, faults: { lostReply: 1 }, expect: { ${pin} } } },
  bugs: { large: { breaks: "small", in: "only", ${bug} rules: { user: { Put: put(2) } } } },
});`,
  );

const checkAll = (...args: string[]) => strategos(["check", "--all", ...args]);

describe.each(["", "storeVersion: 1,", "storeVersion: 2,"])("a wrong pin with %j", (version) => {
  it("fails the check of a scenario", async () => {
    const file = modelWith(`${HOLDS}, states: 99, ${version}`);
    for (const { status, out } of [await checkAll(file), await strategos(["check", file])]) {
      expect(status).toBe(1);
      expect(out).toContain("states: expected 99");
    }
  });

  it("fails the check of a bug", async () => {
    const { status, out } = await checkAll(modelWith(HOLDS, `length: 99, ${version}`));
    expect(status).toBe(1);
    expect(out).toContain("length: expected 99");
  });

  it("passes after --update, which changes only the counts", async () => {
    const file = modelWith(`${HOLDS}, states: 99, ${version}`, `length: 99, ${version}`);
    const before = readFileSync(file, "utf8");
    expect((await checkAll(file, "--update")).status).toBe(0);

    const updated = readFileSync(file, "utf8");
    expect(updated.replaceAll(/(states|length): \d+/g, "$1: 99")).toBe(before);
    expect((await checkAll(write(folder, `updated${files++}.mjs`, updated))).status).toBe(0);
  });
});
