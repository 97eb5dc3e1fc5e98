import { readFileSync } from "node:fs";
import { join } from "node:path";
import { Ajv } from "ajv";
import { describe, expect, it } from "vitest";
import { bounds, prove, resilience } from "../../../checks/index.ts";
import {
  always,
  alwaysStep,
  atLeast,
  become,
  int,
  type Model,
  temporal,
} from "../../../models/language/protocol.ts";
import { root, strategos, strategosHere, temporaryFolder } from "../../cli/strategos.ts";
import { Project } from "../../docs/project.ts";
import { unwrapped } from "../../support/unwrapped.ts";
import relay, { observe, onYes, seen, to, withRule, type YesRule } from "./relay.ts";
import uniformBroadcast from "./uniform-broadcast.ts";

const FILE = join(root, "test/proofs/prove/relay.ts");
const withProperty = (only: Model["properties"][string]): Model => ({
  ...relay,
  properties: { only },
});
const statusesOf = ({ properties }: { properties: readonly { status: string }[] }) =>
  properties.map(({ status }) => status);

describe("prove", () => {
  it("knows that a node which must react to any vote holds none", async () => {
    expect(await prove(uniformBroadcast)).toMatchObject({ verdict: "proved" });
  });

  it("proves the declared resilience, assumes nothing, and cross-checks both sides", async () => {
    const report = await prove(relay);
    expect([report.verdict, ...statusesOf(report)]).toEqual(["proved", "proved", "proved", "met"]);
    expect(report.assumptions).toEqual([]);
    expect(report.crossChecks.map(({ size: { n, t }, complete }) => [n, t, complete])).toEqual([
      [3, 0, true],
      [3, 1, true],
      [4, 1, true],
    ]);
  });

  it("ignores a scenario's method and skip", async () => {
    const only = {
      ...Object.values(relay.scenarios)[0]!,
      expect: { verdict: "holds-within-bounds" },
      method: "lemmas",
      skip: ["together"],
    } as const;
    const report = await prove({ ...relay, scenarios: { only }, bugs: {} }, { assume: "n >= 3t" });
    expect(report.violation).toMatchObject({ method: "search", property: "together" });
  });

  it("writes a minimal violation at the least size, which replay accepts, and the queries", async () => {
    const out = join(temporaryFolder(), "out");
    const found = await strategosHere(["prove", FILE, "--assume", "n >= 3t", "--out", out]);
    expect(found.status).toBe(1);
    expect(unwrapped(found.out)).toMatch(/together is violated at n = 3, t = 1 .*No smaller size/);
    const [report, schema] = [
      join(out, "proof.json"),
      join(root, "docs/schemas/prove.schema.json"),
    ].map((file) => JSON.parse(readFileSync(file, "utf8")));
    expect(new Ajv({ strict: false }).validate(schema, report)).toBe(true);
    expect(report.violation.counterexample).toMatchObject({ minimal: true, length: 3 });
    expect((await strategosHere(["replay", join(out, "proof.json")])).status).toBe(0);
    expect(readFileSync(join(out, "proof.smt2"), "utf8")).toMatch(
      /violates wanted.*\n\(set-info :status unsat\)/,
    );
    expect(
      JSON.parse(readFileSync(join(out, "proof.automaton.json"), "utf8")).moves,
    ).toContainEqual(
      expect.objectContaining({
        on: "Yes from replica",
        guard: expect.arrayContaining(["#Yes >= join - 1"]),
      }),
    );
  });

  it("finds a threshold that is wrong only for large t, beyond any search", async () => {
    const report = await prove(relay, {
      thresholds: { join: "min(t + 1, 5)" },
      properties: ["wanted"],
    });
    expect(report.properties[0]).toMatchObject({
      status: "violated",
      sizes: [{ n: 16, t: 5, f: 5 }],
    });
    expect(report.violation).toMatchObject({
      method: "proof",
      counterexample: { minimal: false },
    });
  });

  it("finds a violation that needs fewer than t traitors", async () => {
    const report = await prove(relay, {
      assume: "n > 3t, f < t",
      thresholds: { join: "t - 1" },
      properties: ["wanted"],
    });
    expect(report.properties[0]!.sizes).toEqual([{ n: 7, t: 2, f: 1 }]);
  });

  it("is vacuous if only small sizes meet a witness", async () => {
    const report = await prove(relay, {
      thresholds: { accept: "4t" },
      properties: ["wanted", "all-switch"],
    });
    expect([report.verdict, report.properties[1]!.sizes]).toEqual([
      "vacuous",
      [{ n: 61, t: 20, f: 20 }],
    ]);
  });

  it("counts nodes for a property", async () => {
    const few = always(seen, ({ replica }) => replica.filter((peer) => peer.switched).length < 3);
    const report = await prove(withProperty(few), { assume: "t = 0" });
    expect(report.properties[0]).toMatchObject({
      status: "violated",
      sizes: [{ n: 3, t: 0, f: 0 }],
    });
  });

  it.each<[string, Model["properties"][string]]>([
    ["the number or the order", always(seen, ({ replica: [first] }) => first?.wants !== false)],
    ["alwaysStep is not supported", alwaysStep(seen, () => true)],
    ["it reads votes.size", always(observe({ replica: ({ votes }) => votes.size }), () => true)],
    ["inboxEmpty", always(observe({ replica: (_, { inboxEmpty }) => inboxEmpty }), () => true)],
    ["timely", always(observe({ replica: (_, { timely }) => timely }), () => true)],
    ["temporal is not supported", temporal(seen, "<>p", { p: () => true })],
  ])("leaves a property unknown, saying: %s", async (reason, property) => {
    const report = await prove(withProperty(property));
    expect([report.verdict, report.properties[0]!.reason]).toEqual([
      "unknown",
      expect.stringContaining(reason),
    ]);
  });

  it.each([
    [{ timeout: 0.000_001 }, "time"],
    [{ signal: AbortSignal.abort() }, "interrupt"],
  ])("is unknown after a limit: %o", async (options, stopped) => {
    expect(await prove(relay, options)).toMatchObject({ verdict: "unknown", stopped });
  });

  it("says how to install the solver, without which a grid is searched", async () => {
    const [proof, grid, large] = await new Project().run([
      "npx strategos prove srikanth-toueg",
      "npx strategos bounds srikanth-toueg --nodes 5 --traitors 2 --json",
      "npx strategos bounds srikanth-toueg --nodes 100 --traitors 33",
    ]);
    expect(proof).toEqual({
      status: 2,
      text: expect.stringContaining("npm install --save-dev z3-solver"),
    });
    expect(large!.text).toContain("unknown: no proof, since the solver Z3 is not installed");
    expect(JSON.parse(grid!.text).cells).toMatchObject([{ method: "search", verdict: "violated" }]);
  });

  it("exits with 3 after Ctrl-C", async () => {
    const { status, out } = await strategos(["prove", "reliable-broadcast"], {
      isInterrupted: true,
    });
    expect([status, unwrapped(out)]).toEqual([
      3,
      expect.stringContaining("could not decide consistency"),
    ]);
  });

  it.each([
    [{ assume: "n > 3t, n < t" }, "no size satisfies n > 3t, n < t"],
    [{ assume: "n > 3m" }, 'assumption "n > 3m": unknown name "m"'],
    [{ thresholds: { jion: "t" } }, 'did you mean "join"'],
    [{ parameters: { nodes: 5 } }, "a proof covers all its values"],
  ])("refuses the options %j", async (options, message) => {
    await expect(prove(relay, options)).rejects.toThrow(message);
  });
});

describe("a model outside the fragment", () => {
  const unless =
    (isSpecial: (...given: Parameters<YesRule>) => boolean): YesRule =>
    (...given) =>
      isSpecial(...given) ? become({ ...given[0], switched: true }) : onYes(...given);
  const swallowed = (read: () => boolean): boolean => {
    try {
      return read();
    } catch {
      return false;
    }
  };

  it.each<[string, YesRule]>([
    ["it reads votes.size", unless(({ votes }) => votes.size > 900)],
    ["it iterates over votes", unless(({ votes }) => [...votes].length > 900)],
    ["it reads votes.size", unless(({ votes }) => swallowed(() => votes.size > 900))],
    ["it reads the parameter nodes", unless((_, __, { parameters }) => parameters.nodes > 900)],
    ["it reads [length] of a list of nodes", unless((_, __, { peers }) => peers.length > 900)],
    ["it reads the parameter nodes", unless((_, __, { parameters }) => parameters.nodes === 10)],
    [
      "it reads the parameter nodes",
      unless((_, __, { parameters }) => ({ ...parameters }).nodes > 900),
    ],
    [
      "it compares thresholds",
      unless(({ votes }, _, { parameters: { join, accept } }) =>
        atLeast(Math.max(join, accept), votes),
      ),
    ],
    [
      "it computes a threshold",
      unless(({ votes }, _, { parameters }) => atLeast(2 * parameters.join, votes)),
    ],
    ["it calls quorum", unless(({ votes }, _, { quorum, everyone }) => quorum(votes, everyone))],
    ["it acts otherwise", unless((_, __, { parameters }) => parameters.join > 900)],
    ["it acts otherwise", unless((_, { from }, { self }) => from < self)],
    ["it acts otherwise", unless((_, { from }, { everyone: [leader] }) => from === leader)],
    [
      "for a node other than",
      unless(({ votes }, _, { peers }) => peers.some((peer) => votes.has(peer))),
    ],
  ])("is refused with its rule and line: %s", async (reason, rule) => {
    const refusal = await prove(withRule(rule)).catch((error: Error) => error.message);
    expect(refusal).toMatch(/^replica\.Yes \(test\/proofs\/prove\/prove\.full\.test\.ts:\d+\): /);
    expect(refusal).toContain(reason);
  });

  it.each<[string, YesRule]>([
    ["to some replica nodes only", (node, { from }) => become(node, to(from, "Yes"))],
    ["it may send Yes a second time", (node, _, { peers }) => become(node, to(peers, "Yes"))],
    ["it refills votes", (node, { from }) => become({ ...node, votes: new Set([from]) })],
  ])("has only its invariants decided, and is told why: %s", async (reason, rule) => {
    const report = await prove(withRule(rule), { properties: ["wanted", "together"] });
    expect([report.verdict, ...statusesOf(report)]).toEqual(["unknown", "proved", "unknown"]);
    expect(report.properties[1]!.reason).toContain(reason);
  });

  it.each([
    [{ lossy: true }, "it sets lossy"],
    [{ network: "fifo" }, "it sets network"],
    [{ faults: { crash: 1 } }, "it has faults.crash"],
  ] as const)("is refused a proof of liveness for its scenario: %j", async (more, reason) => {
    const model = { ...relay, scenarios: { four: { ...relay.scenarios["four"]!, ...more } } };
    await expect(prove(model, { properties: ["together"] })).rejects.toThrow(reason);
  });

  it("is refused for a message whose range follows t", async () => {
    const role = {
      ...relay.vocabulary.roles["replica"]!,
      receives: { Yes: {}, Urge: { level: int(0, "traitors") } },
    };
    const vocabulary = { ...relay.vocabulary, roles: { replica: role } };
    const model = {
      ...relay,
      vocabulary,
      rules: { replica: { ...relay.rules["replica"], Urge: () => null } },
    };
    await expect(prove(model)).rejects.toThrow("schema grows with the parameter traitors");
  });

  it("is refused for reading a default that follows n, even if no sample shows it", async () => {
    const { accept: _, ...thresholds } = relay.thresholds!;
    const defaults = { accept: (given: object) => (Reflect.get(given, "nodes") === 77 ? 1 : 2) };
    await expect(prove({ ...relay, thresholds, defaults })).rejects.toThrow(
      "it reads the parameter accept",
    );
  });

  it("exits with 2, and offers the grid", async () => {
    const { status, err } = await strategosHere(["prove", "oral-messages"]);
    expect([status, err]).toEqual([
      2,
      expect.stringMatching(/lieutenant\.Report \(.*\.ts:\d+\).*bounds oral-messages/),
    ]);
  });
});

describe("bounds --for-all", () => {
  it("derives the bound, and shows it tight", async () => {
    const { status, out } = await strategosHere(["bounds", FILE, "--for-all"]);
    expect(status).toBe(0);
    expect(out).toContain(
      "for all n > 3t\n  That is tight: the property together fails at n = 3t for every t >= 1.",
    );
  });

  const { resilience: _, ...undeclared } = relay;

  it.each([
    [{ accept: "3t + 1" }, "n > 4t"],
    [{ accept: "2t + 3" }, "n > 3t + 2"],
    [{ accept: "> 5t / 2" }, "2n > 7t"],
  ])("derives offsets and fractions: %j", async (thresholds, condition) => {
    expect(await resilience(undeclared, { thresholds })).toMatchObject({
      verdict: "proved",
      condition,
    });
  });

  it("is vacuous if the bound excludes every size that is assumed", async () => {
    const report = await resilience(undeclared, { assume: "n <= 3t", properties: ["together"] });
    expect(report.verdict).toBe("vacuous");
  });

  it("fails if the model declares too weak a bound", async () => {
    const report = await resilience({ ...relay, resilience: "n > 2t" });
    expect(report).toMatchObject({
      verdict: "violated",
      condition: "n > 3t",
      declared: { suffices: false, failures: [{ name: "together", size: { n: 3, t: 1 } }] },
      violation: { property: "together" },
    });
  });

  it("says so if no number of nodes helps", async () => {
    const report = await resilience(undeclared, {
      thresholds: { join: "t" },
      properties: ["wanted"],
    });
    expect(report).toMatchObject({
      verdict: "violated",
      condition: null,
      properties: [{ status: "unbounded" }],
    });
  });
});

describe("a grid", () => {
  it("proves a cell whose number of crashes is fixed", async () => {
    const args = ["bounds", "ben-or-crash", "--nodes", "99", "--param", "crashes=49"];
    expect((await strategosHere(args)).out).toContain("proved‡");
  });

  it("has proved cells, and replayed violations, beyond any search", async () => {
    const { cells } = await bounds(relay, { nodes: "15..16", traitors: "5..5" });
    expect(cells.map(({ verdict, method }) => [verdict, method])).toEqual([
      ["violated", "proof"],
      ["holds-within-bounds", "proof"],
    ]);
    expect(cells[1]!.assumptions).toBeUndefined();
  });

  it("decides the properties that the model's proof leaves out", async () => {
    const model = { ...relay, proof: { properties: ["wanted"] } };
    const { cells } = await bounds(model, { nodes: "15..15", traitors: "5..5" });
    expect(cells).toMatchObject([{ verdict: "violated", method: "proof" }]);
  });

  it("has the verdicts of the search, also for a fixed threshold", async () => {
    // Without this reduction, each search tries every order of the votes.
    const four = { ...relay.scenarios["four"]!, countsVotes: true } as const;
    const counting: Model = { ...relay, scenarios: { four } };
    for (const parameters of [{}, { accept: 2 }, { accept: 9 }]) {
      const options = { nodes: "5..5", traitors: "0..1", parameters };
      const [proved, searched] = [
        await bounds(relay, options),
        await bounds(counting, { ...options, searchOnly: true }),
      ];
      expect(proved.cells.map(({ verdict }) => verdict)).toEqual(
        searched.cells.map(({ verdict }) => verdict),
      );
      expect([proved, searched].map(({ cells }) => cells[0]!.method)).toEqual(["proof", "search"]);
    }
  });
});
