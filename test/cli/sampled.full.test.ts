/** The commands honour a scenario's `method: "simulation"`, or say that they search it. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, expect, it } from "vitest";
import type { CheckAllReport, CheckReport } from "../../checks/index.ts";
import { unwrapped } from "../support/unwrapped.ts";
import { reported, root, strategos, strategosHere, temporaryFolder } from "./strategos.ts";

const sourceWith = (scenario: string): string => `
import { add, always, become, empty, int, NodeId, remove, Schema as S, sometimes, vocabulary } from ${JSON.stringify(join(root, "dist/models/language/protocol.js"))};

const { model, observe, to } = vocabulary({
  parameters: S.Struct({ clients: int(1, 9), seats: int(1, 9) }),
  roles: {
    server: { state: S.Struct({ inside: S.ReadonlySet(NodeId) }), receives: { Enter: {}, Leave: {} } },
    client: { state: S.Struct({ phase: S.Literal("idle", "waiting", "inside", "done") }), receives: { Admitted: {} }, requests: { Start: {}, Stop: {} } },
  },
});
const inside = observe({ client: ({ phase }) => phase === "inside" });
export default model({
  name: "semaphore",
  population: ({ clients }) => ({ server: 1, client: clients }),
  initial: { server: () => [become({ inside: empty })], client: () => [become({ phase: "idle" })] },
  rules: {
    server: {
      Enter: ({ inside }, { from }, { parameters }) =>
        inside.size < parameters.seats ? become({ inside: add(inside, from) }, to(from, "Admitted")) : null,
      Leave: ({ inside }, { from }) => become({ inside: remove(inside, from) }),
    },
    client: {
      Start: ({ phase }, _, { nodes }) => (phase === "idle" ? become({ phase: "waiting" }, to(nodes.server, "Enter")) : null),
      Admitted: () => become({ phase: "inside" }),
      Stop: ({ phase }, _, { nodes }) => (phase === "inside" ? become({ phase: "done" }, to(nodes.server, "Leave")) : null),
    },
  },
  properties: {
    "at-most-two": always(inside, ({ client }) => client.filter(Boolean).length <= 2),
    admits: sometimes(inside, ({ client }) => client.includes(true)),
  },
  scenarios: { three: { parameters: { clients: 3, seats: 2 }, ${scenario} } },
  bugs: { crowded: { breaks: "at-most-two", in: "three", parameters: { seats: 3 } } },
});
`;

let cwd: string;
beforeAll(() => {
  cwd = temporaryFolder();
  writeFileSync(join(cwd, "sampled.mjs"), sourceWith('method: "simulation", runs: 300'));
  writeFileSync(join(cwd, "long.mjs"), sourceWith('method: "simulation", runs: 20_001, steps: 8'));
  writeFileSync(join(cwd, "short.mjs"), sourceWith('method: "simulation", runs: 5, steps: 2'));
  writeFileSync(join(cwd, "searched.mjs"), sourceWith(""));
});
const run = (line: string) => strategosHere(line.split(" "), { cwd });

it.for(["check sampled.mjs", "check --all sampled.mjs --strict --update"])(
  "%s passes as a sample, and does not say that anything holds",
  async (line) => {
    const { status, out } = await run(line);
    expect(status).toBe(0);
    expect(out).toMatch(/^PASS \(a sample\) {2}semaphore/m);
    expect(out).not.toMatch(/holds/);
  },
);

it("--expect holds-within-bounds fails on a sample", async () => {
  expect((await run("check sampled.mjs --expect holds-within-bounds")).status).toBe(1);
});

it("the advice after a stopped search has the line that samples the scenario", async () => {
  const { out } = await run("check searched.mjs --max-states 20");
  const line = /^ +(method: "simulation".*)$/m.exec(out)![1]!;
  writeFileSync(join(cwd, "advised.mjs"), sourceWith(line));
  const { report } = await reported<CheckReport>(["check", "advised.mjs", "--bug", "crowded"], {
    cwd,
  });
  expect(report).toMatchObject({ verdict: "violated", schedules: { random: { runs: 10_000 } } });
});

it("a sample is the same for any number of threads", async () => {
  const schedulesWith = async (threads: string) => {
    const { out } = await strategos(["check", "long.mjs", "--json", "--threads", threads], { cwd });
    return (JSON.parse(out) as CheckReport).schedules;
  };
  const alone = await schedulesWith("1");
  expect(alone?.random.done).toBe(20_001);
  expect(await schedulesWith("2")).toEqual(alone);
});

it("one scenario takes --jobs only if it is sampled", async () => {
  expect((await run("check sampled.mjs --scenario three --jobs 1")).status).toBe(0);
  expect(await run("check searched.mjs --scenario three --jobs 1")).toMatchObject({
    status: 2,
    err: expect.stringContaining("--jobs is for a sampled scenario"),
  });
});

it.for(["check", "simulate"])("%s says that the sample has missed a bug", async (command) => {
  const { status, out } = await run(`${command} short.mjs --bug crowded`);
  expect(status).toBe(1);
  expect(unwrapped(out)).toMatch(/FAIL .*: the sample did not find the bug crowded no violation/);
});

it("simulate advises check only for a scenario that check searches", async () => {
  const adviceFor = async (file: string) =>
    unwrapped((await run(`simulate ${file} --runs 300`)).out);
  expect(await adviceFor("sampled.mjs")).toContain("--runs 3000, or with another --seed");
  expect(await adviceFor("searched.mjs")).toContain("--runs 3000, or use check");
});

it("simulate says whether a schedule has reached the limit of steps", async () => {
  const reportOf = async (file: string) => unwrapped((await run(`simulate ${file} --verbose`)).out);
  expect(await reportOf("sampled.mjs")).toContain("none reached the limit of 1,000 steps");
  expect(await reportOf("short.mjs")).toContain("by the scheduler or after 2 steps");
});

it("shards of samples merge into a pass", async () => {
  for (const index of [1, 2])
    await run(`check --all sampled.mjs --shard ${index}/2 --output-file ${index}.json`);
  const { status, out } = await run("merge 1.json 2.json");
  expect(status).toBe(0);
  expect(out).toMatch(/^PASS \(a sample\)/m);
});

it("the cache keeps a sample", async () => {
  const args = ["check", "--all", "sampled.mjs", "--cache", "cache", "--json", "--jobs", "1"];
  await strategos(args, { cwd });
  const { results } = JSON.parse((await strategos(args, { cwd })).out) as CheckAllReport;
  expect(results).toMatchObject([
    { cached: true, ok: true, verdict: "nothing-found", schedules: { random: { done: 300 } } },
    { cached: true, ok: true, verdict: "violated" },
  ]);
});

it("cover searches a sampled scenario, and says so", async () => {
  const { err, report } = await reported(["cover", "sampled.mjs"], { cwd });
  expect(report).toMatchObject({ check: { verdict: "holds-within-bounds" } });
  expect(err).toContain("cover searches the scenario three, although its method is simulation");
});

it("bounds searches a sampled scenario, and says so", async () => {
  const { err, report } = await reported(["bounds", "sampled.mjs", "--param", "clients=3..4"], {
    cwd,
  });
  expect(report).toMatchObject({ cells: [{ method: "search" }, { method: "search" }] });
  expect(err).toContain("bounds searches the scenario three");
});
