/**
 * N-modular redundancy: identical modules compute the same result, and two voters each take the
 * majority. This masks one faulty module of three. A Byzantine sensor that sends each module a
 * different input is harder to tolerate: combined with it, even one Byzantine module of five makes
 * the voters disagree.
 *
 * Source    Lamport, Shostak & Pease, "The Byzantine Generals Problem" (1982), section 6.
 * Network   synchronous rounds: a message arrives in the next round, its sender is authenticated,
 *           and a missing message is detected. A traitor may send anything to any node, or nothing.
 * Left out  The computation: a module outputs its input, since all modules compute the same
 *           function. Modules crash only while sending to the voters, which cannot distinguish that
 *           from an earlier crash.
 */
import {
  always,
  become,
  cite,
  int,
  NodeId,
  put,
  Schema as S,
  sometimes,
  vocabulary,
} from "../language/protocol.ts";

const Value = S.Literal("low", "high");
type Value = typeof Value.Type;

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({
    /** The total number of nodes: N modules, two voters, and the sensor if there is one. */
    nodes: int(5, 10),
    /**
     * The number of Byzantine nodes, of any role. A module with a stuck output counts as one: it is
     * not silent, but keeps sending a stale value.
     */
    traitors: int(0, "nodes"),
    /** The number of modules that may crash before their result has reached every voter. */
    crashes: int(0, "nodes - 2"),
    /**
     * 1: the sensor is a node, and may be Byzantine. 0: all modules start with the input `high`,
     * which is the harder case, because a tied vote yields `low`.
     */
    sensor: int(0, 1),
  }),
  synchronous: true,
  roles: {
    sensor: { state: S.Struct({ value: Value }) },
    module: {
      state: S.Struct({
        value: S.NullOr(Value),
        /** The voters that receive this module's result: both, unless it crashes while sending. */
        reaches: S.ReadonlySet(NodeId),
      }),
      receives: { Reading: { value: Value } },
      ordered: "only the first modules may crash",
    },
    voter: {
      state: S.Struct({
        results: S.ReadonlyMap({ key: NodeId, value: Value }),
        output: S.NullOr(Value),
      }),
      receives: { Result: { value: Value } },
    },
  },
});

// ── Rules ───────────────────────────────────────────────────────────────────────────────────────

const sensor = rules.sensor({
  Round: cite("6, input", (node, { round }, { nodes }) =>
    round === 0 ? become(node, to(nodes.module, "Reading", { value: node.value })) : null,
  ),
});

const module = rules.module({
  Reading: cite("6, input", (node, { from, round, value }, { nodes }) =>
    round === 1 && nodes.sensor.includes(from) && node.value === null
      ? become({ ...node, value })
      : null,
  ),
  Round: cite("6, output", (node, { round }, { nodes }) => {
    if (round === 0) return become(node);
    if (round > 1 || node.value === null) return null;
    const receivers = nodes.voter.filter((voter) => node.reaches.has(voter));
    return become(node, to(receivers, "Result", { value: node.value }));
  }),
});

type Rules = ReturnType<typeof rules.voter>;

/** A voter's receive rule: accepts one result from each sender that `mayVote` allows. */
const onResult = (
  mayVote: (from: NodeId, modules: readonly NodeId[]) => boolean,
): Rules["Result"] =>
  cite("6, majority voting", (node, { from, round, value }, { nodes }) =>
    round === 2 && mayVote(from, nodes.module) && !node.results.has(from)
      ? become({ ...node, results: put(node.results, from, value) })
      : null,
  );

type Vote = (results: readonly Value[], modules: number) => Value;

const moreThanHalf = (results: readonly Value[], voters: number): Value =>
  2 * results.filter((value) => value === "high").length > voters ? "high" : "low";

/** The majority of the results received; silent modules are not counted. */
const majority: Vote = (results) => moreThanHalf(results, results.length);

/** A voter decides in round 2, by which time every result that was sent has arrived. */
const decide = (vote: Vote): Rules["Round"] =>
  cite("6, majority voting", (node, { round }, { nodes }) => {
    if (round < 2) return become(node);
    if (round > 2) return null;
    return become({ ...node, output: vote([...node.results.values()], nodes.module.length) });
  });

const voter = rules.voter({
  // Accept results from modules only, or a Byzantine sensor could cast a vote too.
  Result: onResult((from, modules) => modules.includes(from)),
  Round: decide(majority),
});

// ── Properties ──────────────────────────────────────────────────────────────────────────────────

const values = observe({ module: ({ value }) => value, voter: ({ output }) => output });
const decided = (outputs: readonly (Value | null)[]): boolean => !outputs.includes(null);

const modulesOf = ({ nodes, sensor }: { nodes: number; sensor: number }): number =>
  nodes - 2 - sensor;

export default model({
  name: "modular-redundancy",
  source: "Lamport, Shostak & Pease 1982",
  defaults: { crashes: () => 0, sensor: () => 0 },
  population: (sizes) => ({ sensor: sizes.sensor, module: modulesOf(sizes), voter: 2 }),
  traitors: "traitors",
  /** A majority of the non-crashed modules must be loyal: N >= 2K + 1 for K traitors. */
  predicts: ({ nodes, traitors, crashes, sensor }) => {
    if (traitors > 0 && nodes <= traitors + 1) return "n/a";
    // A Byzantine sensor can split the modules evenly; one more fault then splits the voters.
    const isSplit = sensor === 1 && traitors > 0 && traitors + crashes > 1;
    const present = modulesOf({ nodes, sensor }) - crashes;
    return !isSplit && present > 2 * traitors ? "holds" : "violated";
  },
  initial: {
    sensor: () => [become({ value: "low" }), become({ value: "high" })],
    module: ({ self, nodes, parameters }) => {
      const mayCrash = nodes.module.indexOf(self) < parameters.crashes;
      const reached = mayCrash
        ? [[], ...nodes.voter.map((id) => [id]), nodes.voter]
        : [nodes.voter];
      const value = parameters.sensor === 1 ? null : "high";
      return reached.map((voters) => become({ value, reaches: new Set(voters) }));
    },
    voter: () => [become({ results: new Map(), output: null })],
  },
  rules: { sensor, module, voter },
  properties: {
    /** All loyal voters produce the same output. */
    agree: always(values, ({ voter }) => !decided(voter) || new Set(voter).size <= 1),
    /** Fault masking: if all loyal modules have the same value, every loyal voter outputs it. */
    masks: always(values, ({ module, voter }) => {
      const [value, ...others] = new Set(module);
      const isCommon = value !== undefined && value !== null && others.length === 0;
      return !isCommon || voter.every((output) => output === null || output === value);
    }),
    "all-high": sometimes(values, ({ voter }) => voter.every((output) => output === "high")),
  },
  scenarios: {
    /** Triple modular redundancy: two loyal modules outvote the Byzantine one. */
    "one-of-three-lies": {
      parameters: { nodes: 5, traitors: 1 },
      expect: { verdict: "holds-within-bounds", states: 211, generated: 211, depth: 17 },
    },
    "two-of-three-lie": {
      parameters: { nodes: 5, traitors: 2 },
      expect: { verdict: "violated", property: "masks", length: 3 },
    },
    "two-of-five-lie": {
      parameters: { nodes: 7, traitors: 2 },
      expect: { verdict: "holds-within-bounds", states: 5_441, generated: 5_441, depth: 21 },
    },
    /** Crashes are easier to tolerate than Byzantine faults: one surviving module is enough. */
    "two-of-three-crash": {
      parameters: { nodes: 5, traitors: 0, crashes: 2 },
      expect: { verdict: "holds-within-bounds", states: 336, generated: 336, depth: 21 },
    },
    /** A Byzantine sensor equivocates, but each module sends both voters the same result. */
    "sensor-lies": {
      parameters: { nodes: 6, traitors: 1, sensor: 1 },
      expect: { verdict: "holds-within-bounds", states: 879, generated: 879, depth: 21 },
    },
    /** Five modules tolerate two Byzantine modules, but not one plus a Byzantine sensor. */
    "sensor-and-module-lie": {
      parameters: { nodes: 8, traitors: 2, sensor: 1 },
      expect: { verdict: "violated", property: "agree", length: 12 },
    },
    /**
     * With a Byzantine sensor, a module that crashes after reaching one voter splits the voters.
     */
    "sensor-lies-and-module-crashes": {
      parameters: { nodes: 7, traitors: 1, sensor: 1, crashes: 1 },
      expect: { verdict: "violated", property: "agree", length: 9 },
    },
  },
  bugs: {
    "believes-the-first-result": {
      breaks: "masks",
      in: "one-of-three-lies",
      length: 3,
      rules: { voter: { Round: decide(([first]) => first ?? "low") } },
    },
    "counts-silent-modules": {
      breaks: "masks",
      in: "two-of-three-crash",
      length: 1,
      rules: { voter: { Round: decide(moreThanHalf) } },
    },
    "lets-the-sensor-vote": {
      breaks: "agree",
      in: "sensor-lies",
      length: 10,
      rules: { voter: { Result: onResult(() => true) } },
    },
  },
});
