/**
 * Generates small threshold protocols. Their nodes move between a few phases as they count two kinds
 * of votes: `Yes` has no value, and `Pick` has one. `Go` is a message that is no vote.
 */
import { range } from "../../checks/base/collections.ts";
import type { FaultSize } from "../../checks/results/prove-report.ts";
import * as language from "../../models/language/protocol.ts";
import {
  add,
  atLeast,
  become,
  empty,
  hasVoted,
  int,
  Schema as S,
} from "../../models/language/protocol.ts";
import { type Model, NodeId } from "../../models/language/protocol.ts";
import type { Prng } from "../fuzz/prng.ts";
import type { Any } from "./table-models.ts";

/** Each with its value, so that the search depends on no parser. */
const THRESHOLDS: Readonly<Record<string, (n: number, t: number) => number>> = {
  "0": () => 0,
  "1": () => 1,
  "2": () => 2,
  n: (n) => n,
  "n - 1": (n) => n - 1,
  "> n / 2": (n) => Math.floor(n / 2) + 1,
  "n / 2": (n) => Math.ceil(n / 2),
  "t + 1": (_, t) => t + 1,
  "2t + 1": (_, t) => 2 * t + 1,
  "n - t": (n, t) => n - t,
  "> (n + t) / 2": (n, t) => Math.floor((n + t) / 2) + 1,
  "min(n, 2t + 1)": (n, t) => Math.min(n, 2 * t + 1),
  "max(1, n - 2t)": (n, t) => Math.max(1, n - 2 * t),
};

const PHASES = 4;
const ROUNDS = 3;
const TAGS = ["Yes", "Pick", "Go"] as const;
const LIVENESS = ["leadsTo", "eventually", "eventuallyAlways", "infinitelyOften"] as const;

type Tag = (typeof TAGS)[number];
type VoteTag = Exclude<Tag, "Go">;
type RoleName = "peer" | "chief";

interface Count {
  readonly of: VoteTag;
  readonly value?: number;
  readonly threshold: "low" | "high" | 0;
  readonly plus: number;
  readonly isMet: boolean;
}

interface Broadcast {
  readonly tag: Tag;
  readonly value: number;
  /** Whether the sender leaves itself out, adds its own vote at once, or sends it to itself. */
  readonly self: "omits" | "adds" | "sends";
}

interface Step {
  readonly from: number;
  readonly to: number;
  /** The events that try it, such as `Pick`, `Go1` or `Timeout`. */
  readonly on: readonly string[];
  /** A disjunction of conjunctions. */
  readonly when: readonly (readonly Count[])[];
  readonly sends: readonly Broadcast[];
  readonly empties: VoteTag | null;
}

interface RoleSpec {
  readonly starts: readonly Pick<Step, "to" | "sends">[];
  readonly steps: readonly Step[];
  /** Whether a step is followed at once by one of the next phase, whatever event that waits for. */
  readonly chains: boolean;
  /** What each phase does with a message. It declines a `Go` that it `takes`, unless a step uses it. */
  readonly phases: readonly Readonly<Record<Tag, "takes" | "declines" | "drops">>[];
}

interface MessageSpec {
  /** Which votes of a sender are declined: all but the first, repeats of a value, or none. */
  readonly guard: "first" | "each" | "none";
  /** The only role from which it is accepted. */
  readonly from: RoleName | null;
  /** In synchronous models, the round in which it is accepted. */
  readonly round: number;
}

/** A conjunction of bounds on the number of nodes that show a value. */
type Pattern = readonly {
  readonly role: RoleName | null;
  readonly value: number;
  readonly least: number;
  readonly most: number | null;
}[];

interface PropertySpec {
  readonly kind: "always" | "atQuiescence" | "sometimes" | (typeof LIVENESS)[number];
  /** The states that violate it; for `sometimes` and `eventually`, its goal. */
  readonly target: Pattern;
  readonly due: Pattern;
  /** Whether a crashed node shows the value `PHASES`, rather than its phase. */
  readonly seesCrashes: boolean;
}

export interface ThresholdSpec {
  readonly faults: "none" | "traitors" | "crash" | "crashMidStep";
  readonly confinedTo: RoleName | null;
  readonly inRounds: boolean;
  readonly thresholds: { readonly low: string; readonly high: string };
  readonly messages: Readonly<Partial<Record<Tag, MessageSpec>>>;
  /** There is one `chief`, if any. */
  readonly roles: Readonly<Partial<Record<RoleName, RoleSpec>>>;
  readonly properties: readonly PropertySpec[];
}

type Setting = Omit<ThresholdSpec, "roles" | "properties">;

const keysOf = <Key extends string>(record: Readonly<Partial<Record<Key, unknown>>>) =>
  Object.keys(record) as Key[];

// ── Drawing ─────────────────────────────────────────────────────────────────────────────────────

export const randomThresholds = (prng: Prng): ThresholdSpec => {
  const inRounds = prng.chance(0.2);
  const crashes = inRounds ? [] : (["crash", "crashMidStep", "crashMidStep"] as const);
  const faults = prng.pick(["none", "traitors", "traitors", "traitors", ...crashes] as const);
  const names: readonly RoleName[] = prng.chance(0.35) ? ["chief", "peer"] : ["peer"];
  const someRole = () => (names.length > 1 && prng.chance(0.3) ? prng.pick(names) : null);
  const votes = prng.pick<readonly Tag[]>([["Yes"], ["Pick"], ["Pick"], ["Yes", "Pick"]]);
  const hasGo = inRounds ? names.length > 1 : prng.chance(0.3);
  const goRound = prng.pick([0, 1, 2, 2]);
  const messageOf = (tag: Tag): MessageSpec => ({
    guard: prng.pick(["first", "first", "each", "none"] as const),
    from: inRounds && tag === "Go" ? "chief" : someRole(),
    round: tag === "Go" ? goRound : prng.pick(range(ROUNDS).filter((round) => round !== goRound)),
  });
  const texts = Object.keys(THRESHOLDS).filter(
    (threshold) => faults !== "none" || !threshold.includes("t"),
  );
  const tags = hasGo ? [...votes, "Go" as const] : votes;
  const setting: Setting = {
    faults,
    confinedTo: faults === "traitors" ? someRole() : null,
    inRounds,
    thresholds: { low: prng.pick(texts), high: prng.pick(texts) },
    messages: Object.fromEntries(tags.map((tag) => [tag, messageOf(tag)])),
  };
  const roles = Object.fromEntries(names.map((name) => [name, randomRole(prng, setting)]));
  const properties = range(8).map(() => randomProperty(prng, { ...setting, roles }));
  return { ...setting, roles, properties };
};

const randomRole = (prng: Prng, { messages, inRounds }: Setting): RoleSpec => {
  const tags = keysOf(messages);
  const votes = tags.filter((tag) => tag !== "Go");
  const sends = (chance: number) =>
    prng.some([...tags, ...(prng.chance(0.2) ? tags : [])], chance).map((tag) => ({
      tag,
      value: prng.below(2),
      self: prng.pick(["omits", "omits", "adds", "adds", "sends"] as const),
    }));
  const count = (): Count => {
    const of = prng.pick(votes);
    const threshold = prng.pick(["low", "low", "high", "high", 0] as const);
    return {
      of,
      ...(of === "Pick" && prng.chance(0.7) && { value: prng.below(2) }),
      threshold,
      plus: prng.pick(threshold === 0 ? [1, 2] : [0, 0, 0, 0, -1, 1]),
      isMet: prng.chance(0.85),
    };
  };
  const others = [...(inRounds ? [] : ["Timeout", "Ask0", "Ask1"]), ...(messages.Go ? GOES : [])];
  const hasCycles = prng.chance(0.15);
  const habit = () => (prng.chance(0.7) ? "takes" : prng.pick(["declines", "drops"] as const));
  const phases = range(PHASES).map(() => ({ Yes: habit(), Pick: habit(), Go: habit() }) as const);
  const step = (from: number): Step => {
    const isDeaf = !inRounds && votes.every((tag) => phases[from]![tag] !== "takes");
    const event = others.length > 0 && (isDeaf || prng.chance(0.25)) ? prng.pick(others) : null;
    const isFree =
      (isDeaf && from === 0) || prng.chance(event !== null ? 0.5 : inRounds ? 0.2 : 0.05);
    const few = () => range(prng.pick([1, 1, 1, 2]));
    const usual = inRounds ? ["Round"] : prng.chance(0.8) ? votes : [prng.pick(votes)];
    return {
      from,
      to: hasCycles ? prng.below(PHASES) : Math.min(PHASES - 1, from + prng.pick([1, 1, 2, 3])),
      on: event === null ? usual : [event],
      when: isFree ? [[]] : few().map(() => few().map(count)),
      sends: sends(inRounds ? 0.7 : 0.45),
      empties: prng.chance(0.15) ? prng.pick(votes) : null,
    };
  };
  return {
    starts: range(prng.pick([1, 2, 2])).map((at) => ({
      to: prng.chance(0.5) ? at : 0,
      sends: sends(0.6),
    })),
    steps: [0, 1, ...prng.some([0, 1, 2, 2], 0.4)].map(step),
    chains: !inRounds && prng.chance(0.4),
    phases,
  };
};

const GOES = ["Go0", "Go1"];

/** Patterns that say much about a state are sharper tests: fewer runs reach them. */
const randomProperty = (prng: Prng, spec: Omit<ThresholdSpec, "properties">): PropertySpec => {
  const seesCrashes = spec.faults.startsWith("crash") && prng.chance(0.6);
  const values = range(PHASES + Number(seesCrashes));
  const pattern = (closed: number): Pattern => {
    const role = spec.roles.chief && prng.chance(0.4) ? prng.pick(keysOf(spec.roles)) : null;
    const shown = new Set(range(prng.pick([1, 1, 2, 2, 3])).map(() => prng.pick(values)));
    return values.flatMap((value): Pattern => {
      if (!shown.has(value)) return prng.chance(closed) ? [{ role, value, least: 0, most: 0 }] : [];
      const [least, most] = prng.chance(0.8)
        ? [1, null]
        : prng.pick([[2, null] as const, [1, 1] as const]);
      return [{ role, value, least, most }];
    });
  };
  const kind =
    !spec.inRounds && prng.chance(0.25)
      ? prng.pick(LIVENESS)
      : prng.pick(["always", "sometimes", "atQuiescence", "atQuiescence"] as const);
  const target = pattern(prng.pick([0, 0.5, 1]));
  return { kind, target, due: kind === "leadsTo" ? pattern(0.2) : [], seesCrashes };
};

// ── The model ───────────────────────────────────────────────────────────────────────────────────

export interface NodeState {
  readonly phase: number;
  /** The messages that it has sent, each at most once, and the sets that it has emptied. */
  readonly done: ReadonlySet<string>;
  readonly Yes: ReadonlySet<Any>;
  readonly Pick: ReadonlySet<Any>;
}

const MARKS = ["Yes", "Pick", "Pick0", "Pick1", "Go0", "Go1", "no Yes", "no Pick"] as const;
const voteOf = (tag: VoteTag, by: string, value: number) => (tag === "Yes" ? by : { by, value });

const behaviourOf = ({ messages, inRounds }: ThresholdSpec, role: RoleSpec, to: Any) => {
  /** @param round the one in which messages would arrive. */
  const take = (
    before: NodeState,
    step: Pick<Step, "to" | "sends"> & Partial<Step>,
    { self, everyone }: Any,
    round: number,
  ) => {
    const node = { ...before, phase: step.to };
    const sends: Any[] = [];
    for (const { tag, value, self: mode } of step.sends) {
      const isOnce = tag === "Yes" || (tag === "Pick" && messages.Pick!.guard === "first");
      const mark = isOnce ? tag : `${tag}${value}`;
      if (node.done.has(mark) || (inRounds && messages[tag]!.round !== round)) continue;
      const receivers = everyone.filter((one: string) => mode === "sends" || one !== self);
      sends.push(to(receivers, tag, tag === "Yes" ? {} : { value }));
      node.done = add(node.done, mark);
      if (mode === "adds" && tag !== "Go") node[tag] = add(node[tag], voteOf(tag, self, value));
    }
    if (step.empties) {
      node[step.empties] = empty;
      node.done = add(node.done, `no ${step.empties}`);
    }
    return { node, sends };
  };
  const enabled = (node: NodeState, event: string | null, { parameters }: Any) => {
    const passes = ({ of, value, threshold, plus, isMet }: Count): boolean =>
      atLeast((threshold && parameters[threshold]) + plus, node[of], value) === isMet;
    return role.steps.find(
      ({ from, on, when }) =>
        from === node.phase &&
        (event === null ? on.some((tag) => tag in messages) : on.includes(event)) &&
        when.some((all) => all.every(passes)),
    );
  };
  const react = (node: NodeState, event: string, context: Any, round = -1) => {
    const step = enabled(node, event, context);
    if (step === undefined) return null;
    const first = take(node, step, context, round);
    const next = role.chains ? enabled(first.node, null, context) : undefined;
    const last = next ? take(first.node, next, context, round) : { ...first, sends: [] };
    return become(last.node, ...first.sends, ...last.sends);
  };
  /** In rounds, a node in the last phase takes no further part. */
  const hasLeft = ({ phase }: NodeState): boolean => inRounds && phase === PHASES - 1;
  const receive = (tag: Tag) => (node: NodeState, event: Any, context: Any) => {
    const [message, habit] = [messages[tag]!, role.phases[node.phase]![tag]];
    const { from, value, round = message.round } = event;
    const isHeard = message.from === null || context.nodes[message.from].includes(from);
    if (!isHeard || round !== message.round || habit === "declines" || hasLeft(node)) return null;
    if (tag === "Go")
      return react(node, `Go${value}`, context) ?? (habit === "drops" ? become(node) : null);
    if (habit === "drops") return become(node);
    if (node.done.has(`no ${tag}`)) return null;
    const same = message.guard === "each" ? value : undefined;
    if (message.guard !== "none" && hasVoted(node[tag], from, same)) return null;
    const stored = { ...node, [tag]: add(node[tag], voteOf(tag, from, value)) };
    return react(stored, tag, context) ?? become(stored);
  };
  const Round = (node: NodeState, { round }: Any, context: Any) =>
    round >= ROUNDS || hasLeft(node)
      ? null
      : (react(node, "Round", context, round + 1) ?? become(node));
  const Timeout = (node: NodeState, _: Any, context: Any) => react(node, "Timeout", context);
  const Ask = (node: NodeState, { value }: Any, context: Any) =>
    react(node, `Ask${value}`, context);
  const sets = votesIn(messages).map((tag) => [tag, empty]);
  const blank = { phase: 0, done: empty, ...Object.fromEntries(sets) } as NodeState;
  return {
    initial: (context: Any) =>
      role.starts
        .map((start) => take(blank, start, context, 0))
        .map(({ node, sends }) => become(node, ...sends)),
    rules: {
      ...Object.fromEntries(keysOf(messages).map((tag) => [tag, receive(tag)])),
      ...(inRounds ? { Round } : { Timeout, Ask }),
    },
  };
};

const votesIn = (messages: ThresholdSpec["messages"]): readonly VoteTag[] =>
  keysOf(messages).filter((tag) => tag !== "Go");

const matches = (pattern: Pattern, seen: Readonly<Record<string, readonly number[]>>): boolean =>
  pattern.every(({ role, value, least, most }) => {
    const all = role === null ? Object.values(seen).flat() : seen[role]!;
    const { length } = all.filter((other) => other === value);
    return length >= least && length <= (most ?? Infinity);
  });

const propertyOf = ({ kind, target, due }: PropertySpec, observation: Any) => {
  const holds = (seen: Any): boolean =>
    matches(target, seen) === ["sometimes", "eventually"].includes(kind);
  return kind === "leadsTo"
    ? language.leadsTo(observation, (seen: Any) => matches(due, seen), holds)
    : (language as Any)[kind](observation, holds);
};

/** The parameters of a system that is designed for t faults, and has f. */
export const thresholdParametersOf = (spec: ThresholdSpec, { n, t, f }: FaultSize) => ({
  nodes: n,
  ...(spec.faults !== "none" && { faults: f }),
  low: THRESHOLDS[spec.thresholds.low]!(n, t),
  high: THRESHOLDS[spec.thresholds.high]!(n, t),
});

export const thresholdModelOf = (spec: ThresholdSpec): Model => {
  const { faults, confinedTo, inRounds, messages } = spec;
  const value = int(0, 1);
  const sets = { Yes: S.ReadonlySet(NodeId), Pick: S.ReadonlySet(S.Struct({ by: NodeId, value })) };
  const ofVotes = (of: (tag: VoteTag) => Any) =>
    Object.fromEntries(votesIn(messages).map((tag) => [tag, of(tag)]));
  const ofRoles = (of: (name: RoleName) => Any) =>
    Object.fromEntries(keysOf(spec.roles).map((name) => [name, of(name)]));
  const role = {
    state: S.Struct({
      phase: int(0, PHASES - 1),
      done: S.ReadonlySet(S.Literal(...MARKS)),
      ...ofVotes((tag) => sets[tag]),
    }),
    receives: Object.fromEntries(
      keysOf(messages).map((tag) => [tag, tag === "Yes" ? {} : { value }]),
    ),
    ...(!inRounds && { timers: { Timeout: {} }, requests: { Ask: { value } } }),
  };
  const { model, observe, to }: Any = language.vocabulary({
    parameters: S.Struct({
      nodes: int(2, 100),
      ...(faults !== "none" && { faults: int(0, "nodes") }),
      low: int(0, 300),
      high: int(0, 300),
    }),
    ...(inRounds && { synchronous: true }),
    roles: ofRoles(() => role),
  } as Any);
  const behaviours = ofRoles((name) => behaviourOf(spec, spec.roles[name]!, to));
  const phases = observe(ofRoles(() => (node: NodeState) => node.phase));
  const standings = observe(
    ofRoles(
      () =>
        (node: NodeState, { up }: Any) =>
          up ? node.phase : PHASES,
    ),
  );
  return model({
    name: "thresholds",
    source: "generated",
    population: ({ nodes }: Any) =>
      spec.roles.chief ? { chief: 1, peer: nodes - 1 } : { peer: nodes },
    ...(faults === "traitors" && { traitors: confinedTo ? { [confinedTo]: "faults" } : "faults" }),
    thresholds: spec.thresholds,
    votes: ofRoles(() => ofVotes((tag) => tag)),
    initial: ofRoles((name) => behaviours[name].initial),
    rules: ofRoles((name) => behaviours[name].rules),
    properties: Object.fromEntries(
      spec.properties.map((one, at) => [
        `p${at}`,
        propertyOf(one, one.seesCrashes ? standings : phases),
      ]),
    ),
    scenarios: {
      one: {
        parameters: { nodes: 3, ...(faults !== "none" && { faults: 1 }) },
        // A proof reads each inbox in the fixed order, and takes turns in the declared order.
        ...(inRounds && { accepts: ["inbox-order", "turn-order"] }),
        ...(faults.startsWith("crash") && { faults: { [faults]: "faults" } }),
      },
    },
  });
};
