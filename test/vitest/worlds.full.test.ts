/** Worlds in the Vitest of a user's project, which compiles and times tests in its own way. */
import { readFileSync } from "node:fs";
import { describe, it } from "vitest";
import { worldFiles } from "../../checks/reports/world/world-files.ts";
import { simulate } from "../../checks/sim.ts";
import { Project } from "../docs/project.ts";
import { shop } from "../support/example-worlds.ts";

const WORLDS = readFileSync("test/support/example-worlds.ts", "utf8").replace(
  "../../checks/sim.ts",
  "strategos/sim",
);
const lineOf = (text: string): number =>
  WORLDS.split("\n").findIndex((line) => line.includes(text)) + 1;

describe.concurrent("in a user's project", () => {
  it("a pinned test fails with the user's lines until the bug is fixed", async ({ expect }) => {
    const options = { faults: { pause: 1 }, replay: "1; before ann #2=pause 3" };
    const report = await simulate(shop("racy"), options);
    const files = worldFiles(report, { module: "./shop.js", commands: [], options });
    const project = new Project();
    project.write("worlds.ts", WORLDS);
    for (const kind of ["racy", "atomic"]) {
      project.write(
        `${kind}/shop.ts`,
        `import { shop } from "../worlds.js";\nexport default shop("${kind}");`,
      );
      for (const [end, text] of Object.entries(files!)) project.write(`${kind}/trace.${end}`, text);
    }
    const [ran] = await project.run(["NO_COLOR=1 npx vitest run --maxWorkers=1"]);
    expect(ran?.text).toMatch(/FAIL +racy\/trace.test.ts/);
    expect(ran?.text).toContain("1 failed | 1 passed");
    expect(ran?.text).toContain(`db.set(0)  worlds.ts:${lineOf("db.set(")}\n`);
    expect(ran?.text).toContain(`(worlds.ts:${lineOf('"never oversold"')}):\n  sold  [`);
  });

  it("a test that does not await its search fails", async ({ expect }) => {
    const project = new Project();
    project.write(
      "hasty.test.js",
      `import { world } from "strategos/sim";
      import "strategos/vitest";
      import { expect, test } from "vitest";
      const idle = world((w) => w.host("a", (host) => host.sleep(1)));
      test("forgets await", () => void expect(idle).toHold());`,
    );
    const [ran] = await project.run(["NO_COLOR=1 npx vitest run"]);
    expect(ran?.text).toContain("put `await` before `expect`");
    expect(ran?.text).toMatch(/Tests +1 failed/);
  });

  it("every assertion on a model needs await, also among concurrent tests", async ({ expect }) => {
    const project = new Project();
    project.write(
      "hasty.test.js",
      `import { assertHolds, assertViolates } from "strategos";
      import paxos from "strategos/models/paxos";
      import commit from "strategos/models/two-phase-commit";
      import "strategos/vitest";
      import { expect, test } from "vitest";
      test.concurrent("awaits", async () => {
        await new Promise((resolve) => setTimeout(resolve));
        await expect(commit).toHold();
      });
      test.concurrent("ends earlier", () => new Promise((resolve) => setTimeout(resolve)));
      const witness = Object.keys(paxos.properties).find((name) => paxos.properties[name].kind === "sometimes");
      test("toHold", () => void expect(paxos).toHold());
      test("toViolate", () => void expect(paxos).toViolate());
      test("toReach", () => void expect(paxos).not.toReach(witness));
      test("assertHolds", () => void assertHolds(paxos));
      test("assertViolates", () => void assertViolates(paxos));`,
    );
    const [ran] = await project.run(["NO_COLOR=1 npx vitest run"]);
    expect(ran?.text).toContain("put `await` before `expect`");
    expect(ran?.text).toContain("put `await` before `assertHolds`");
    expect(ran?.text).toMatch(/Tests +5 failed \| 2 passed/);
  });

  it("a search ends with its test, and says what to do", async ({ expect }) => {
    const project = new Project();
    project.write(
      "slow.test.js",
      `import { world } from "strategos/sim";
      import "strategos/vitest";
      import { expect, test } from "vitest";
      let runs = 0;
      const idle = world((w) => void (runs++, w.host("a", (host) => host.sleep(1))));
      test("loads the simulator", () => expect(idle).toHold({ runs: 1 }));
      test("times out", { timeout: 200 }, () => expect(idle).toHold({ runs: 3_000_000 }));
      test("has the process to itself", async () => {
        const before = runs;
        await new Promise((resolve) => setTimeout(resolve, 50));
        expect(runs).toBe(before);
      });`,
    );
    const [ran] = await project.run(["NO_COLOR=1 npx vitest run"]);
    expect(ran?.text).toContain("1 failed | 2 passed");
    expect(ran?.text).toMatch(
      /the search of slow was stopped with its test.*\{ timeout: 60_000 \}/,
    );
    expect(ran?.text).not.toContain("Unhandled");
  });
});
