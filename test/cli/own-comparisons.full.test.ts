/** `compare` and `split-brain` with a user's model, and with `--out`. */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { check } from "../../checks/analyses/check/check.ts";
import { splitOwn } from "../../checks/analyses/compare/own-election.ts";
import { loadModel } from "../../checks/io/loaders/load-model.ts";
import type { ComparisonPage } from "../../checks/reports/compare/page-data.ts";
import { pageIn } from "../pages/page-in.ts";
import { strategosHere, temporaryFolder, write } from "./strategos.ts";

/** Runs a command on `mine.ts`: a catalogue model with some parts replaced, and other exports. */
const withOwn = (
  command: string,
  model: string,
  exported: string,
  parts = "",
  cwd = temporaryFolder(),
) => {
  write(
    cwd,
    "mine.ts",
    `import base from "strategos/models/${model}";`,
    `export default { ...base, ${parts} };`,
    exported,
  );
  return strategosHere(command.split(" "), { cwd });
};

const election = (leads: string, more = "") =>
  `export const election = { leads: { ${leads} }, ${more} };`;
const agreement = (decided: string, more = "") =>
  `export const agreement = { decided: { ${decided} }, ${more} };`;

const FOLLOWS_ITSELF = "node: (node, { self }) => node.leader === self";
const OUTCOME = '({ phase }) => ({ committed: ["commit"], aborted: ["abort"] })[phase] ?? []';
const COMMITS = `coordinator: ${OUTCOME}, participant: ${OUTCOME}`;
const TWO = "scenario: { parameters: { participants: 2 } }";

/** Runs a command on a model of servers whose timer `Silent` expires for a peer that is cut off. */
const withServers = (command: string, state: string, events: string, rest: readonly string[]) => {
  const cwd = temporaryFolder();
  write(
    cwd,
    "mine.js",
    `import { Schema as S, become, int, Peer, vocabulary } from "strategos/model";`,
    `const { model, to } = vocabulary({ parameters: S.Struct({ nodes: int(2, 6) }), roles: {`,
    `  server: { state: S.Struct(${state}), timers: { Silent: { peer: Peer } }, ${events} } } });`,
    `const base = { name: "mine", source: "a test", population: ({ nodes }) => ({ server: nodes }),`,
    `  properties: {}, scenarios: { s: { parameters: { nodes: 2 }, silence: ["Silent"] } }, bugs: {} };`,
    ...rest,
  );
  return strategosHere([command, "mine.js"], { cwd });
};

describe("split-brain FILE", () => {
  it("finds no election safe if a limit hid whether any node ever leads", async () => {
    const { model } = await loadModel("chang-roberts");
    const exports = { election: { leads: { node: () => false } } };
    const { divisions, moreSides } = await splitOwn(
      { path: "mine.ts", model, exports },
      (variant, options) =>
        check(variant, options.seek === "leads" ? { ...options, maxStates: 1 } : options),
    );
    expect(divisions.map(({ leaders }) => leaders)).toEqual(Array(5).fill(null));
    expect(
      new Set([...divisions, moreSides!].flatMap(({ cuts }) => cuts.map(({ leaders }) => leaders))),
    ).toEqual(new Set([null]));
  });

  it("also separates the first two nodes", async () => {
    const { out } = await withServers("split-brain", "{ leads: S.Boolean }", "", [
      `const Silent = (_, { peer }, { self }) => self + peer === "server2server1" ? become({ leads: true }) : null;`,
      `const initial = { server: ({ self }) => [become({ leads: self === "server1" })] };`,
      `export default model({ ...base, initial, rules: { server: { Silent } } });`,
      election("server: (node) => node.leads"),
    ]);
    expect(out.match(/(?<=simultaneous leaders: )\w+/g)).toEqual(Array(6).fill("two"));
    expect(out).toMatch(
      /^partitions +one in 1; two in 2\n +two: server1 server3 \| server2\n +two: server2 server3 \| server1$/m,
    );
  });

  it("derives the scenarios, in which perfect failure detectors notice the partition", async () => {
    const scenarios = `scenarios: { crash: { parameters: { nodes: 6 }, faults: { crash: 1 }, perfect: ["Silence"] } }`;
    const { status, out } = await withOwn(
      "split-brain mine.ts",
      "token-ring-election",
      election(FOLLOWS_ITSELF),
      scenarios,
    );
    expect(status).toBe(0);
    expect(out.match(/simultaneous leaders: \w+/g)).toEqual(
      Array(6).fill("simultaneous leaders: two"),
    );
    expect(out).toMatch(/^bounds {2}nodes = 5;[^]*Silence/m);
    expect(out).not.toMatch(/^bounds.*crash(?:es)?;/m);
  });

  it("puts it in one table with the catalogue's, and prints its bounds", async () => {
    const own = election(
      'node: (node) => node.phase === "leader"',
      "among: (nodes) => ({ parameters: { nodes } })",
    );
    const { out } = await withOwn("split-brain mine.ts le-lann", "chang-roberts", own);
    expect(out).toMatch(/^mine.ts( +none){6}\nle-lann( +none){6}$/m);
    expect(out).toContain("mine.ts starts from these bounds: nodes = 3");
  });

  it.each([
    ["", "mine.ts must say which nodes lead: export const election"],
    ["export const election = { lead: {} };", 'did you mean "leads"?'],
    [election("nod: () => true"), 'leads: unknown role "nod"'],
    [election(""), "leads must name one role"],
    [election("node: () => undefined"), "leads.node: expected true or false, actual undefined"],
    [election('node: (node) => node.phase === "leeder"'), "none of 3 nodes ever leads"],
    [
      election("node: () => true", "among: () => ({ parameters: { nodes: 3 } })"),
      "expected 4 nodes",
    ],
    [
      election("node: () => true", "among: () => ({ faults: { partition: 1 } })"),
      "leave out faults",
    ],
    [election("node: () => true", "among: () => ({ perfect: [] })"), "write silence for perfect"],
    [election("node: () => true", "among: () => ({ limit: {} })"), 'did you mean "limits"?'],
    [election("node: () => true", 'among: () => { throw new Error("oops"); }'), "oops"],
  ])("refuses %j", async (exported, message) => {
    const { status, out, err } = await withOwn("split-brain mine.ts", "chang-roberts", exported);
    expect([status, out, err]).toEqual([2, "", expect.stringContaining(message)]);
  });

  it.each([
    ["oral-messages", "lieutenant", "synchronous rounds"],
    ["zen-discovery", "node", "joint steps"],
    [
      "two-phase-commit",
      "participant",
      "all of role participant, actual coordinator, participant1",
    ],
    ["two-phase-commit", "coordinator", "no parameter is the number of nodes"],
  ])("refuses the leaders of %s among its %ss", async (model, role, message) => {
    const { status, err } = await withOwn(
      "split-brain mine.ts",
      model,
      election(`${role}: () => true`),
    );
    expect([status, err]).toEqual([2, expect.stringContaining(message)]);
  });
});

describe("compare FILE", () => {
  it("finds a loss of agreement that the shortest run does not lead to", async () => {
    const events = "requests: { One: {}, Two: {} }, receives: { Offer: {}, Ack: {} }";
    const { out } = await withServers("compare", "{ offer: int(0, 2), value: int(0, 2) }", events, [
      `const offering = (offer) => (node, _, { self, peers }) =>`,
      `  self === "server1" && !node.offer && !node.value ? become({ ...node, offer }, to(peers, "Offer")) : null;`,
      `const server = { One: offering(1), Two: offering(2),`,
      `  Offer: (node, { from }) => become(node, to(from, "Ack")),`,
      `  Ack: (node) => become({ ...node, value: node.value || node.offer }),`,
      `  Silent: (node) => (node.value ? null : become({ ...node, value: 1 })) };`,
      `const initial = { server: () => [become({ offer: 0, value: 0 })] };`,
      `export default model({ ...base, initial, rules: { server } });`,
      agreement("server: ({ value }) => (value ? [value] : [])"),
    ]);
    expect(out).toContain("agreement is lost if the network is partitioned");
  });

  it("measures a copy of a protocol like the catalogue's, from a scenario with faults", async () => {
    const scenarios =
      "scenarios: { crash: { parameters: { participants: 2 }, faults: { crash: 1 } } }";
    const { status, out } = await withOwn(
      "compare mine.ts two-phase-commit",
      "two-phase-commit",
      agreement(COMMITS),
      scenarios,
    );
    expect(status).toBe(0);
    expect(out).toMatch(/^mine.ts +(4 +2 +4 +0 of 3 .*)\ntwo-phase-commit +\1$/m);
  });

  it("resumes from states that the model's `initially` excludes", async () => {
    const initially = `initially: { observation: { coordinator: (node) => node.phase }, holds: (seen) => seen.coordinator[0] === "idle" }`;
    const { out } = await withOwn(
      "compare mine.ts",
      "two-phase-commit",
      agreement(COMMITS, TWO),
      initially,
    );
    expect(out).toMatch(/^participant1, participant2( +●){5}( +·){3}$/m);
    expect(out).toMatch(/^bounds {2}participants = 2/m);
    expect(out).toContain('Without "again", the next decision is taken to cost');
  });

  it.each([
    ["two-phase-commit", "", "mine.ts must say what its nodes have decided"],
    [
      "two-phase-commit",
      agreement("participant: (node) => node.phase"),
      "expected a list of texts or numbers",
    ],
    ["two-phase-commit", agreement("participant: () => []", TWO), "no node decides anything"],
    ["two-phase-commit", agreement("participant: () => [1]"), "has decided before the first step"],
    [
      "two-phase-commit",
      agreement(COMMITS, "scenario: { parameters: { participants: 2 }, down: [] }"),
      "leave out down",
    ],
    [
      "two-phase-commit",
      agreement('participant: ({ vote }) => ["yes", "no"].filter((word) => word === vote)', TWO),
      "two nodes decide differently, even without faults",
    ],
    ["oral-messages", agreement("lieutenant: () => []"), "synchronous rounds"],
    ["two-phase-commit", agreement(`coordinator: ${OUTCOME}`), "must cover at least two nodes"],
    ["raft-atomic", agreement("server: () => []"), "joint steps"],
    [
      "two-phase-commit",
      agreement(COMMITS, "scenario: { parameters: { participants: 2 }, delay: 1 }"),
      "it measures time",
    ],
  ])("refuses %s with %j", async (model, exported, message) => {
    const { status, out, err } = await withOwn("compare mine.ts", model, exported);
    expect([status, out, err]).toEqual([2, "", expect.stringContaining(message)]);
  });
});

describe("--out", () => {
  it.each([
    ["compare", "three-phase-commit", "protocols"],
    ["compare", "cap-register", "sideBySide"],
    ["split-brain", "zen-discovery", "elections"],
  ])(
    "of %s %s writes JSON and a page with runs, and replaces them only by force",
    async (command, model, field) => {
      const folder = temporaryFolder();
      const args = [command, model, "--out", folder];
      expect((await strategosHere(args)).out).toContain(`wrote ${join(folder, command)}.html`);
      const document = JSON.parse(readFileSync(join(folder, `${command}.json`), "utf8"));
      expect(document.$schema).toContain(`${command}.schema.json`);
      expect(document).toHaveProperty(field);
      const { rows } = pageIn(join(folder, `${command}.html`)) as ComparisonPage;
      // A bad cell leads to a bad run.
      const runs = rows.flatMap(({ cells, findings }) =>
        cells.flatMap(({ tone, finding }) =>
          tone === "bad" && finding !== null ? [findings[finding]?.run] : [],
        ),
      );
      expect(runs.length).toBeGreaterThan(0);
      for (const run of runs) expect(run).toMatchObject({ isBad: true });
      expect((await strategosHere(args)).err).toContain("exists; --force replaces it");
    },
  );

  it("leaves no folder behind for a refused model", async () => {
    const cwd = temporaryFolder();
    expect((await withOwn("compare mine.ts --out out", "paxos", "", "", cwd)).status).toBe(2);
    expect(existsSync(join(cwd, "out"))).toBe(false);
  });
});
