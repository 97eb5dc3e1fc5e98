/** Everything that follows a known run works although its lies are far too many to list. */
import { describe, expect, it } from "vitest";
import { explainActions } from "../../../checks/analyses/simulate/explain-run.ts";
import { traceScheduleFailure } from "../../../checks/analyses/simulate/failing-schedule.ts";
import { sampleSchedules } from "../../../checks/analyses/simulate/sample-schedules.ts";
import { simulationCaveatsOf } from "../../../checks/analyses/simulate/warnings.ts";
import { scriptTestFileText } from "../../../checks/assertions/runs/test-file.ts";
import { attempt, type InvalidModel, UsageError } from "../../../checks/base/errors.ts";
import { follow, replay, startRun } from "../../../checks/index.ts";
import { initialOutcomes } from "../../../checks/model/initial.ts";
import { instanceOf } from "../../../checks/model/instance.ts";
import { propertiesOf } from "../../../checks/model/properties/checked-property.ts";
import type { Action } from "../../../checks/semantics/actions.ts";
import { forgeriesBy } from "../../../checks/semantics/adversary/signing.ts";
import { Interpreter } from "../../../checks/semantics/interpreter/interpreter.ts";
import { followPath } from "../../../checks/semantics/traces/counterexample.ts";
import { withFewestLies } from "../../../checks/semantics/traces/fewest-lies.ts";
import type { Trace } from "../../../checks/semantics/traces/recorded.ts";
import {
  add,
  always,
  become,
  certificate,
  empty,
  eventually,
  int,
  type Model,
  Schema as S,
  signed,
  vocabulary,
} from "../../../models/language/protocol.ts";

const Value = S.Literal("a", "b");
const Vote = signed({ value: Value });
const Proof = certificate(Vote, 3);
const Decision = S.NullOr(Value);

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({ traitors: int(1, 1), checksNote: S.Boolean }),
  roles: {
    voter: {
      state: S.Struct({ voted: Decision, decided: Decision, seconded: S.ReadonlySet(Vote) }),
      requests: { Cast: { value: Value } },
      receives: {
        Vote: { vote: Vote },
        Decide: { proof: Proof, note: int(0, 1_000_000_000) },
      },
    },
  },
});
const decisions = observe({ voter: ({ decided }) => decided });
const loyalValues = (values: readonly unknown[]) => new Set(values.filter(Boolean)).size;

/** Five voters need three votes to decide, which is too few if one of them is a traitor. */
const voting: Model = model({
  name: "voting",
  source: "this file",
  population: () => ({ voter: 5 }),
  traitors: "traitors",
  initial: { voter: () => [become({ voted: null, decided: null, seconded: empty })] },
  rules: {
    voter: rules.voter({
      Cast: (node, { value }, { self, peers }) =>
        node.voted === null
          ? become({ ...node, voted: value }, to(peers, "Vote", { vote: { value, by: self } }))
          : null,
      Vote: (node, { vote }) => become({ ...node, seconded: add(node.seconded, vote) }),
      Decide: (node, { proof, note }, { parameters }) => {
        if (node.decided !== null || note < 7) return null;
        if (parameters.checksNote && note === 13) throw new Error("unlucky");
        return become({ ...node, decided: proof.value });
      },
    }),
  },
  properties: {
    agreement: always(decisions, ({ voter }) => loyalValues(voter) < 2),
    decides: eventually(decisions, ({ voter }) => voter.every(Boolean)),
  },
  scenarios: {
    five: { parameters: { traitors: 1, checksNote: false } },
    failing: { parameters: { traitors: 1, checksNote: true } },
    bounded: {
      parameters: { traitors: 1, checksNote: false },
      caps: { inFlight: 8 },
    },
  },
});

const TRAITOR = 4;

const setUp = (scenario = "five") => {
  const instance = instanceOf(voting, { scenario });
  const interpreter = new Interpreter(instance, false);
  const properties = propertiesOf(instance, undefined, false);
  const message = (from: number, node: number, tag: string, payload: object): Action => ({
    kind: "deliver",
    node,
    subject: interpreter.envelopes.intern(
      from,
      node,
      instance.nodes[node]!.tagNumber.get(tag)!,
      payload,
    ),
    ...(from === TRAITOR && { said: "lie" }),
  });
  const vote = (from: number, node: number, value: string) =>
    message(from, node, "Vote", { vote: { value, by: `voter${from + 1}` } });
  const runOf = (...actions: readonly Action[]) => ({
    outcomes: initialOutcomes(instance).map(([first]) => first!),
    traitors: [TRAITOR],
    actions,
  });
  return {
    instance,
    interpreter,
    properties,
    runOf,
    casts: [0, 1, 2, 3].map((node): Action => ({ kind: "request", node, subject: node >> 1 })),
    vote,
    /** Delivers the vote of a loyal node to the other loyal nodes. */
    readsOf: (from: number) =>
      [0, 1, 2, 3].flatMap((node) => (node === from ? [] : vote(from, node, "ab"[from >> 1]!))),
    decide: (node: number, value: string, note = 900) =>
      message(TRAITOR, node, "Decide", { proof: { value }, note }),
    explain: (name: string, ...actions: readonly Action[]) =>
      explainActions(
        interpreter,
        properties,
        properties.find((it) => it.name === name)!,
        runOf(...actions),
      ).counterexample,
  };
};

const { instance, casts, vote, readsOf, decide, explain } = setUp();
const fork = explain(
  "agreement",
  ...casts,
  vote(0, 1, "a"),
  vote(TRAITOR, 2, "b"),
  decide(0, "a"),
  decide(1, "a"),
  vote(3, 0, "b"),
  decide(2, "b", 8),
  decide(3, "b"),
);
const recorded: Trace = {
  scenario: "five",
  parameters: { traitors: 1, checksNote: false },
  property: "agreement",
  counterexample: fork,
};

it("the forgeries of this model cannot be listed", () => {
  expect(() => forgeriesBy(new Set([TRAITOR]), [], instance, instance.nodes[0]!)).toThrow(
    /cannot enumerate/,
  );
});

describe("a violating run", () => {
  it("shrinks to the steps that it needs, with the simplest lies that work", () => {
    expect([fork.length, fork.lies]).toEqual([6, 2]);
    expect(fork.steps.filter(({ lie }) => lie).map(({ message }) => message?.payload)).toEqual([
      { proof: { value: "a" }, note: 7 },
      { proof: { value: "b" }, note: 7 },
    ]);
  });

  it("is refused if traitors lack a signature for one of its lies", () => {
    expect(() => explain("agreement", ...casts.slice(1), decide(0, "a"), decide(2, "b"))).toThrow(
      /cannot take step 4 \(no traitor has the 3 signatures/,
    );
  });

  it("is refused if it violates nothing, or goes on beyond the bounds", () => {
    expect(() => explain("agreement", ...casts, decide(0, "a"))).toThrow(/does not violate it/);
    const bounded = setUp("bounded");
    expect(() =>
      bounded.explain("agreement", ...casts, bounded.decide(0, "a"), bounded.decide(2, "b")),
    ).toThrow(/leaves its bounds/);
  });

  it("keeps the steps that hold it within the bounds", () => {
    const bounded = setUp("bounded");
    const steps = casts.flatMap((cast, node) => [cast, ...bounded.readsOf(node)]);
    const trace = bounded.explain(
      "agreement",
      ...steps,
      bounded.decide(0, "a"),
      bounded.decide(2, "b"),
    );
    // Four of the twelve votes between loyal nodes must be read.
    expect(trace.length).toBe(10);
    expect(follow(voting, trace.path!, { scenario: "bounded" }).trace).toEqual(trace);
  });

  it("violates a liveness property if it may stop", () => {
    const reads = [0, 1, 2, 3].flatMap(readsOf);
    const trace = explain("decides", ...casts, decide(0, "a"), ...reads, vote(TRAITOR, 1, "a"));
    expect([trace.length, trace.loop, trace.lies]).toEqual([16, 16, 0]);
    expect(follow(voting, trace.path!).property).toBe("decides");
  });

  it("replays from its trace, and becomes a test of scripted steps", () => {
    expect(replay(voting, recorded).outcome).toBe("violates");
    const text = scriptTestFileText({ model: voting, module: "./m", trace: recorded, command: "" });
    expect(text).toMatch(/run\.forge\("Decide", .* fields: { proof: { value: "b" }, note: 7 } }\)/);
  });
});

describe("a path", () => {
  const STORED = "v4.0-0-0-0-t0.Q0.Q1.Q2m1.Q3m1.L0f4m1_0000000007.L2f4m1_0100000007";

  it("spells out each lie, and gives the same trace again", () => {
    expect(fork.path).toBe(STORED);
    expect(follow(voting, STORED).trace).toEqual(fork);
  });

  it.each([
    ["v4.0-0-0-0-t0.Q0.L0f4m1_0000000007", /step 2 cannot happen: no traitor has the 3 signatures/],
    ["v4.0-0-0-0-t0.Q0.Q1.L0f3m1_0000000007", /step 3 cannot happen: the scenario has no action/],
    ["v4.0-0-0-0-t0.Q0.Q1.L0f4m1_00000000", /step 3 cannot happen: its bytes are no Decide/],
    ["v4.0-0-0-0-t0.Q0.Q1.L0f4m1_000000000700", /its bytes are no Decide/],
    ["v4.0-0-0-0-t0.Q0.Q1.L0f4m1_0900000007", /step 3 cannot happen/],
    ["v4.0-0-0-0-t0.Q0.Q0", /step 2 cannot happen: voter.Cast is not enabled/],
    ["v4.0-0-0-0-t0.D0", /step 1 cannot happen: the scenario has no action "D0" here/],
    ["v4.0-0-0-0-t0.T0", /no action "T0"/],
    ["v4.0-0-0-0-t0.C9", /no action "C9"/],
    ["v4.0-0-0-0-t0.C0", /no budget/],
    ["v4.0-0-0-0-t0.Q0=%", /"Q0=%" is no step/],
    ["v4.0-0-0-0-t0.", /"" is no step/],
    ["v4.0-0-0-t0-t0", /is no initial state/],
    ["v4.0-0-0-1-t0", /is no initial state/],
    ["v4.0-0-0-t0", /is no initial state/],
    ["v4+countVotes.0-0-0-0-t0", /did you mean "countsVotes"/],
  ])("is refused with the place of its error: %s", (path, message) => {
    expect(() => follow(voting, path)).toThrow(message);
    expect(() => follow(voting, path)).toThrow(UsageError);
  });

  it("is refused if it goes on beyond the bounds", () => {
    expect(() => follow(voting, STORED, { scenario: "bounded" })).toThrow(/step 4 is beyond/);
  });
});

it("of two conflicting votes of a traitor, one is a lie", () => {
  const { interpreter, runOf, vote: says } = setUp();
  const run = runOf(says(TRAITOR, 0, "b"), says(TRAITOR, 1, "a"), says(TRAITOR, 2, "a"));
  const { actions } = withFewestLies(interpreter, run);
  expect(actions.map(({ said }) => said)).toEqual(["lie", "truth", "truth"]);
});

it("a scripted run verifies a lie that is given whole", () => {
  const run = startRun(voting, { scenario: "five", traitors: ["voter5"] });
  const forge = () =>
    run.forge("Decide", { to: "voter1", fields: { proof: { value: "a" }, note: 9 } });
  run.request("voter1", "Cast", { value: "a" });
  expect(forge).toThrow(/the traitors lack a signature.*run\.request\("voter2"/s);
  run.request("voter2", "Cast", { value: "a" });
  forge();
  expect(run.state("voter1")).toMatchObject({ decided: "a" });
});

it("a run to a rule that fails on a lie is shrunk", () => {
  const failing = setUp("failing");
  const { interpreter, properties } = failing;
  const path = failing.runOf(...casts, failing.decide(2, "b"), failing.decide(0, "a", 13));
  const error = attempt(() => followPath(interpreter, path)) as InvalidModel;
  const run = { interned: interpreter, path };
  const { trace } = traceScheduleFailure(failing.instance, run, properties, error);
  expect(trace?.steps.map(({ action, fails }) => fails ?? action)).toEqual([
    "request",
    "request",
    true,
  ]);
  expect(trace?.lies).toBe(1);
});

it("the notes of a simulation come from runs with drawn lies", () => {
  const simulated = { seed: 1, runs: 20, steps: 30 };
  const scenario = instanceOf(voting, { scenario: "five" });
  const tables = sampleSchedules(scenario, simulated, () => false);
  const states = [...tables.steps.inputs(0)].map(([local]) => tables.steps.state(0, local));
  expect(states.some((state) => Reflect.get(state, "seconded").size > 0)).toBe(true);
  expect(simulationCaveatsOf(scenario, simulated, true, () => false).warnings).toEqual([]);
});
