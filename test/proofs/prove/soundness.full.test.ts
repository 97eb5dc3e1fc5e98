/**
 * Tests that `prove` proves nothing false: on small models at which an encoding is easily wrong, and
 * on the catalogue with wrong thresholds. `test/laws/of-proofs.ts` has random models.
 */
import { describe, expect, it } from "vitest";
import { Deadline } from "../../../checks/base/deadline.ts";
import type { Automaton } from "../../../checks/proofs/prove/automaton.ts";
import { confirmRun } from "../../../checks/proofs/prove/concrete-run.ts";
import { openConfigurationAbstraction } from "../../../checks/proofs/prove/configuration-abstraction.ts";
import { Cohorts } from "../../../checks/proofs/prove/encoding/cohorts.ts";
import type { Goal } from "../../../checks/proofs/prove/encoding/goals.ts";
import { isSize } from "../../../checks/proofs/prove/encoding/terms.ts";
import { Family } from "../../../checks/proofs/prove/family.ts";
import { Prover } from "../../../checks/proofs/prove/prover.ts";
import { prove } from "../../../checks/index.ts";
import { and } from "../../../checks/proofs/solver/formula.ts";
import { catalogue } from "../../../models/index.ts";
import * as language from "../../../models/language/protocol.ts";
import {
  add,
  atLeast,
  become,
  empty,
  int,
  type Model,
  NodeId,
  Schema as S,
} from "../../../models/language/protocol.ts";
import { refute } from "./refute.ts";
import { SHIFTS } from "./shifts.ts";

type Phase = "idle" | "started" | "listening" | "helping" | "asked" | "done";

const Node = S.Struct({
  phase: S.Literal("idle", "started", "listening", "helping", "asked", "done"),
  votes: S.ReadonlySet(NodeId),
});
const parameters = S.Struct({ nodes: int(2, 100), crashes: int(0, "nodes") });
const roles = {
  node: { state: Node, receives: { Vote: {}, Help: {} }, requests: { Act: { now: S.Boolean } } },
};
const { model, observe, rules, to } = language.vocabulary({ parameters, roles });

const phases = observe({ node: ({ phase }, { up }) => (up ? phase : "down") });
type Seen = { readonly node: readonly (Phase | "down")[] };

/** A node whose request leads from each of some phases to the next. */
const stepping = (next: Partial<Record<Phase, Phase>>) =>
  rules.node({
    Vote: () => null,
    Help: () => null,
    Act: (node, { now }) =>
      now && next[node.phase] ? become({ ...node, phase: next[node.phase]! }) : null,
  });

const partsOf = (node: ReturnType<typeof stepping>, starts: readonly Phase[] = ["idle"]) => ({
  name: "small",
  source: "a test",
  population: ({ nodes }: { readonly nodes: number }) => ({ node: nodes }),
  votes: { node: { Vote: "votes" as const } },
  initial: { node: () => starts.map((phase) => become<typeof Node.Type>({ phase, votes: empty })) },
  rules: { node },
});

const crashing = (fault: "crash" | "crashMidStep") => ({
  one: { parameters: { nodes: 3, crashes: 1 }, faults: { [fault]: "crashes" } },
});

const opened = async (of: Model) => {
  const family = new Family(of, {});
  const prover = await Prover.open(
    family,
    openConfigurationAbstraction,
    family.domain,
    {},
    new Deadline(),
  );
  return { prover, goal: prover.goals.get("claim") as Goal };
};

const ONE_CRASH = { n: 3, t: 1, f: 1 };

describe("crashes", () => {
  it("are a budget, which a run need not use", async () => {
    const claim = language.atQuiescence(phases, ({ node }) => node.includes("down"));
    const parts = partsOf(stepping({ idle: "done" }));
    const report = await prove(
      model({ ...parts, properties: { claim }, scenarios: crashing("crash") }),
      { assume: "f = t, t >= 1" },
    );
    expect(report.properties).toMatchObject([{ status: "violated", sizes: [{ n: 2, t: 1 }] }]);
  });

  it("may keep a vote from a node", async () => {
    const node = rules.node({
      ...stepping({}),
      Act: (one, _, { peers }) =>
        one.phase === "idle" ? become({ ...one, phase: "started" }, to(peers, "Vote")) : null,
      Vote: (one, { from }) =>
        one.phase === "listening" ? become({ phase: "done", votes: add(one.votes, from) }) : null,
    });
    const claim = language.atQuiescence(
      observe({ node: ({ phase }, { up }) => (up || phase === "started" ? phase : "down") }),
      (seen) => !(seen.node.includes("started") && seen.node.includes("listening")),
    );
    const parts = { ...partsOf(node, ["idle", "listening"]), properties: { claim } };
    const mayBeViolated = async (fault: "crash" | "crashMidStep") => {
      const { prover, goal } = await opened(model({ ...parts, scenarios: crashing(fault) }));
      return (await prover.findCandidateSize([goal], isSize(ONE_CRASH), "")) !== null;
    };
    expect([await mayBeViolated("crash"), await mayBeViolated("crashMidStep")]).toEqual([
      false,
      true,
    ]);
  });

  it("do not let the vote of a crashing node stand in for a pending one", async () => {
    const node = rules.node({
      Act: (one, { now }, { peers }) =>
        now && one.phase === "idle"
          ? become({ ...one, phase: "started" }, to(peers, "Vote"))
          : null,
      Help: (one, _, { peers }) =>
        one.phase === "helping" ? become({ ...one, phase: "done" }, to(peers, "Vote")) : null,
      Vote: (one, { from }, { peers }) => {
        const votes = add(one.votes, from);
        if (one.phase === "listening") return become({ phase: "asked", votes }, to(peers, "Help"));
        return one.phase === "asked"
          ? become({ phase: atLeast(2, votes) ? "done" : "asked", votes })
          : null;
      },
    });
    // A helper is done only after a listener has had a vote, so that listener gets a second one.
    const claim = language.atQuiescence(phases, (seen) =>
      (["down", "asked", "done"] as const).some((phase) => !seen.node.includes(phase)),
    );
    const { prover, goal } = await opened(
      model({
        ...partsOf(node, ["idle", "listening", "helping"]),
        properties: { claim },
        scenarios: crashing("crashMidStep"),
      }),
    );
    const cohorts = new Cohorts(prover.abstraction.automaton as Automaton, goal, {
      cohorts: 3,
      stages: 3,
    });
    expect(await prover.solver.solve(and(isSize(ONE_CRASH), cohorts.formula), "")).toBe(null);
  });

  it("cut short only the last of two equal moves", async () => {
    const claim = language.sometimes(phases, ({ node }) => node.includes("down"));
    const parts = partsOf(stepping({ idle: "done", done: "idle" }));
    const { prover, goal } = await opened(
      model({ ...parts, properties: { claim }, scenarios: crashing("crashMidStep") }),
    );
    const [there, back] = (prover.abstraction.automaton as Automaton).moves;
    const cohortOf = (size: number, moves: readonly (typeof there)[]) => ({
      size,
      start: there!.from,
      crashes: moves.length > 0,
      stages: [0, 1, 2, 3].map((at) => ({ taken: new Map(), move: moves[at] ?? null })),
    });
    const cohorts = [cohortOf(1, [there, back, there]), cohortOf(2, [])];
    expect(
      await confirmRun(prover.family, goal, { size: ONE_CRASH, cohorts }, async () => {}),
    ).toMatchObject({ length: 3 });
  });
});

describe("liveness", () => {
  const eventually = (goal: (seen: Seen) => boolean) =>
    opened(
      model({
        ...partsOf(stepping({ idle: "asked", asked: "done" })),
        properties: { claim: language.eventually(phases, goal) },
        scenarios: crashing("crash"),
      }),
    );

  it("is proved for a goal that every initial state meets", async () => {
    const { prover, goal } = await eventually(({ node }) => node.includes("idle"));
    expect(await prover.findCandidateSize([goal], prover.family.domain, "")).toBe(null);
  });

  it("is not refuted by a run that has passed through the goal", async () => {
    const { prover, goal } = await eventually(({ node }) => node.includes("asked"));
    expect(await prover.findRun(goal, isSize(ONE_CRASH), "")).toBe(null);
  });

  it("is refuted by a run that never reaches a lasting goal", async () => {
    const { prover, goal } = await eventually(({ node }) => node.includes("down"));
    const run = await prover.findRun(goal, isSize(ONE_CRASH), "");
    expect((await prover.confirm(run))?.trace()).toMatchObject({ length: 6 });
  });
});

describe("a turn", () => {
  const state = S.Struct({ obeys: S.NullOr(int(0, 1)), votes: S.ReadonlySet(NodeId) });
  const role = { state, receives: { Tell: { order: int(0, 1) }, Vote: {} } };
  const inRounds = language.vocabulary({
    parameters: S.Struct({ nodes: int(2, 100) }),
    synchronous: true,
    roles: { king: role, soldier: role },
  });
  const soldier = inRounds.rules.soldier({
    Tell: (node, { from, round, order }, { nodes }) =>
      round === 1 && node.obeys === null && nodes.king.includes(from)
        ? become({ ...node, obeys: order })
        : null,
    Vote: () => null,
    Round: (node, { round }) => (round === 0 ? become(node) : null),
  });
  const obeyed = inRounds.observe({ king: ({ obeys }) => obeys, soldier: ({ obeys }) => obeys });
  const start = () => [become<typeof state.Type>({ obeys: null, votes: empty })];
  /** The king gives both orders to all, and each node obeys the first that it reads. */
  const ordering = (takesVotes: boolean): Model => {
    const king = inRounds.rules.king({
      Tell: soldier.Tell,
      Vote: (node, { from, round }) =>
        takesVotes && round === 1 ? become({ ...node, votes: add(node.votes, from) }) : null,
      Round: (node, { round }, { everyone }) =>
        round === 0
          ? become(node, ...[1, 0].map((order) => inRounds.to(everyone, "Tell", { order })))
          : null,
    });
    return inRounds.model({
      name: "orders",
      source: "a test",
      population: ({ nodes }) => ({ king: 1, soldier: nodes - 1 }),
      votes: { king: { Vote: "votes" }, soldier: { Vote: "votes" } },
      initial: { king: start, soldier: start },
      rules: { king, soldier },
      properties: {
        claim: language.sometimes(obeyed, (seen) => [...seen.king, ...seen.soldier].includes(1)),
        halfway: language.sometimes(
          obeyed,
          (seen) => seen.king[0] === 0 && seen.soldier.includes(null),
        ),
      },
      scenarios: { one: { parameters: { nodes: 3 } } },
    });
  };

  it("reads the messages of one sender in canonical order", async () => {
    const { prover, goal } = await opened(ordering(false));
    expect(await prover.findRun(goal, isSize({ n: 3, t: 0, f: 0 }), "")).toBe(null);
  });

  it("can be seen before those of other nodes", async () => {
    const { prover } = await opened(ordering(false));
    const halfway = prover.goals.get("halfway") as Goal;
    expect(await prover.findCandidateSize([halfway], prover.family.domain, "")).not.toBe(null);
  });

  it("is refused if a node acts on its own message among those of others", async () => {
    await expect(prove(ordering(true))).rejects.toThrow("a node's own may only be stored");
  });
});

describe("a threshold of the catalogue that is off by one", () => {
  // `bracha` takes its thresholds from `reliable-broadcast`. Models with rounds are tested apart.
  const models = catalogue.filter(
    ({ name, thresholds, resilience, proof }) =>
      thresholds && resilience && !proof?.rounds && name !== "bracha",
  );
  const cases = Object.entries(SHIFTS).flatMap(([name, thresholds]) =>
    Object.entries(thresholds).flatMap(([threshold, failures]) =>
      failures.map(
        (failure, at) => [name, threshold, at === 0 ? "- 1" : "+ 1", ...failure] as const,
      ),
    ),
  );

  it("has an expected failure", () => {
    const declared = models.flatMap(({ name, thresholds }) =>
      Object.keys(thresholds!).map((threshold) => `${name} ${threshold}`),
    );
    expect(new Set(cases.map(([name, threshold]) => `${name} ${threshold}`))).toEqual(
      new Set(declared),
    );
  });

  it.each(cases)(
    "%s with %s %s violates %s at n = %i, t = %i",
    async (name, threshold, shift, property, n, t) => {
      const of = models.find((entry) => entry.name === name)!;
      const text = of.thresholds![threshold]!;
      // `min` and `max` must be the whole threshold, so each of their arguments is shifted.
      const shifted = text.replaceAll(/^m(?:in|ax)\(/.test(text) ? /,|\)$/g : /$/g, ` ${shift}$&`);
      const result = await refute(of, property, { thresholds: { [threshold]: shifted } });
      expect(result).toMatchObject({ status: "violated", sizes: [{ n, t, f: t }], reason: null });
      expect(result.trace).toBeTruthy();
    },
  );
});
