import { expect, test } from "vitest";
import { simulate, world } from "../../../checks/sim.ts";
import { entryOf, project } from "../modules/project.ts";
import { call, serving } from "./apps.ts";

test.for([
  "Date = new Proxy(Date, {})",
  "Date = class extends Date {}",
  "setTimeout = setTimeout.bind(null)",
  "setImmediate = ((inner) => (...args) => inner(...args))(setImmediate)",
])("`%s` wraps the simulated clock for one host", async (assignment) => {
  const name = assignment.split(" ")[0]!;
  const answer = `new Promise((done) => setTimeout(() => setImmediate(done), 5000))
    .then(() => [new Date().toISOString().slice(0, 19), ${name} !== before, ${name} === globalThis.${name}])`;
  const main = `const before = ${name}; ${assignment}; ${serving(answer)}`;
  const { result } = await call(project({ "main.cjs": main }));
  expect(result).toEqual(["2024-01-01T00:00:05", true, true]);
});

test.for(['binding("fs")', '_linkedBinding("fs")', 'dlopen(module, "/lib/fs")'])(
  "process.%s is an assumption if its failure is caught, and otherwise a problem",
  async (probe) => {
    const caught = await call(
      project({ "main.cjs": `try { process.${probe} } catch {} ${serving("7")}` }),
    );
    expect(caught.result).toBe(7);
    expect(caught.assumptions.join()).toContain('cannot load "fs"');

    for (const main of [`process.${probe}`, serving(`process.${probe}`)])
      expect((await call(project({ "main.cjs": main }))).problem?.message).toContain(
        "is not simulated: to do without it",
      );
  },
);

/** Two replicas that each add a row unless it exists. The second to add it runs `failure`. */
const seeding = (failure: string, first = "") => {
  const entry = entryOf({
    "main.cjs": `(async () => { ${first};
      if (!(await fetch("http://db")).ok && !(await fetch("http://db", { method: "PUT" })).ok) ${failure};
      ${serving("1")} })()`,
  });
  return world((w) => {
    let rows = 0;
    w.service("db", ({ method }) => ({
      status: (method === "PUT" ? ++rows : rows) === 1 ? 200 : 400,
    }));
    w.app(entry, { replicas: 2, exploreSetUp: true }).client("ann", (client) => client.get("/"));
  });
};

test.for(["throw new Error()", "process.exit(1)", "return"])(
  "`%s` during set-up is a violation only if replicas that start in turn avoid it",
  async (failure) => {
    const subject = seeding(failure);
    const { verdict, schedule } = await simulate(subject, { runs: 5 });
    expect([verdict, schedule?.token]).toEqual(["violated", "v6; 1"]);
    expect((await simulate(subject, { replay: "1" })).verdict).toBe("violated");
    expect((await simulate(seeding(failure, failure), { runs: 5 })).verdict).toBe("invalid-model");
  },
);

test("a set-up that hangs after a delay is a violation, but a replica that stays down is none", async () => {
  const starting = (condition: string) => {
    const main = `require("node:fs").stat(".", () => { if (${condition}) { ${serving("1")} } })`;
    const entry = entryOf({ "main.cjs": main });
    return world((w) =>
      w.app(entry, { exploreSetUp: true }).client("ann", (client) => client.get("/")),
    );
  };
  const hanging = await simulate(starting("performance.now() < 4"), { deviations: 1 });
  expect(hanging.reason).toContain("does not listen");

  const crashing = await simulate(starting("true"), {
    deviations: 1,
    faults: { crash: 1, restart: 0 },
  });
  expect(crashing.verdict).toBe("holds-within-bounds");
});
