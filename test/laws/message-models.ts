/**
 * Small random models for partial-order reduction. Properties read one variable of each node and
 * not the other two, and rules are guarded updates, many of which commute or have no effect.
 */
import * as language from "../../models/language/protocol.ts";
import {
  become,
  int,
  type Model,
  type NetworkKind,
  type Property,
  type Scenario,
  Schema as S,
} from "../../models/language/protocol.ts";
import type { Prng } from "../fuzz/prng.ts";
import type { Any } from "./table-models.ts";

const FIELDS = ["seen", "y", "z"] as const;
const MESSAGES = ["M", "N", "O"] as const;
const TIMERS = ["A", "B"] as const;
type Field = (typeof FIELDS)[number];

export interface RuleSpec {
  /** The rule acts only while this field is below, or exactly at, a value. */
  readonly guard: readonly [Field, "<" | "=", number] | null;
  /** Whether an event that fails the guard is accepted without effect, or else declined. */
  readonly ignores: boolean;
  /** `overflow` increments a field without regard to its schema. */
  readonly update: readonly [Field, "set" | "max" | "increment" | "overflow", number] | null;
  readonly send: readonly [to: "from" | "peers" | "self", tag: string] | null;
  /** Whether the rule builds its message, but forgets to send it. */
  readonly forgets?: boolean;
}

export interface MessageSpec {
  readonly nodes: number;
  readonly traitors: number;
  readonly rules: Readonly<Record<string, RuleSpec>>;
  /** The rule whose steps the history variable records, and what it keeps of them. */
  readonly recorded: readonly [tag: string, side: "before" | "after", Field] | null;
  /** Whether it keeps the latest value, rather than the largest. */
  readonly overwrites?: boolean;
  readonly durable: readonly Field[];
  readonly terminal: "atQuiescence" | "noDeadlock" | null;
  readonly readsInbox: boolean;
  /** Whether the state constraint bounds the hidden variable `y`. */
  readonly isConstrained: boolean;
  readonly scenario: Partial<Scenario>;
}

const randomRule = (prng: Prng, tag: string): RuleSpec => {
  const isTimer = tag < "M";
  const field = (): Field => prng.pick(["seen", "y", "y", "z", "z"]);
  const kinds = ["set", "max", "max", "increment", "increment"] as const;
  const later = MESSAGES.filter((other) => other > tag || prng.chance(0.1));
  const mayReply = later.length > 0 && prng.chance(isTimer ? 0.85 : 0.45);
  return {
    guard: prng.chance(0.65)
      ? [field(), prng.pick(["<", "=", "="]), prng.pick([0, 1, 1, 2])]
      : null,
    ignores: !isTimer && prng.chance(0.6),
    update: prng.chance(0.75)
      ? [field(), prng.chance(0.02) ? "overflow" : prng.pick(kinds), prng.pick([0, 1, 1, 2])]
      : null,
    send: mayReply ? [prng.pick(["from", "peers", "peers", "self"]), prng.pick(later)] : null,
  };
};

const FAULTS: readonly Partial<Scenario>[] = [
  { faults: { crash: 1, restart: 1 } },
  { faults: { crash: 1, restart: 1 }, resetsLinks: true, accepts: ["unnoticed-crash"] },
  { faults: { powerLoss: 1, restart: 1 } },
  { faults: { crashMidStep: 1 } },
  { faults: { restart: 1 }, down: ["node1"], resetsLinks: true, accepts: ["unnoticed-crash"] },
  { faults: { drop: 1 } },
  { faults: { drop: { N: 1 } } },
  { faults: { drop: { O: 1 } } },
  { faults: { duplicate: { M: 1 } } },
  { faults: { partition: 1 } },
  { apart: ["node1"] },
  { lossy: true },
  { caps: { inFlight: 2 } },
];

export const randomMessages = (prng: Prng): MessageSpec => {
  const kind = () =>
    prng.pick<NetworkKind>(["bag", "bag", "bag", "set", "set", "fifo", "queue", "latest"]);
  const network = prng.chance(0.5)
    ? kind()
    : Object.fromEntries(MESSAGES.map((it) => [it, kind()]));
  const tags = [...TIMERS, ...MESSAGES];
  const faults = prng.chance(0.45) ? prng.pick(FAULTS) : {};
  const namesNodes = "down" in faults || "apart" in faults;
  return {
    nodes: prng.pick([2, 2, 3]),
    traitors: Number(prng.chance(0.05)),
    rules: Object.fromEntries(tags.map((tag) => [tag, randomRule(prng, tag)])),
    recorded: prng.chance(0.3)
      ? [prng.pick(tags), prng.pick(["before", "after"]), prng.pick(FIELDS)]
      : null,
    durable: FIELDS.filter(() => prng.chance(0.5)),
    terminal: prng.pick([null, null, null, "atQuiescence", "atQuiescence", "noDeadlock"]),
    readsInbox: prng.chance(0.03),
    isConstrained: prng.chance(0.08),
    scenario: {
      network: faults.faults?.duplicate === undefined ? network : prng.pick(["bag", "fifo"]),
      limits: { A: prng.pick([1, 2, 2]), B: prng.pick([0, 1, 1, Infinity]) },
      ...faults,
      ...(!namesNodes && prng.chance(0.3) && { symmetric: true }),
    },
  };
};

const updated = (state: Any, [field, kind, value]: NonNullable<RuleSpec["update"]>): object => {
  const old: number = state[field];
  const results = { set: value, max: Math.max(old, value), increment: Math.min(2, old + 1) };
  return { ...state, [field]: kind === "overflow" ? old + 1 : results[kind] };
};

const ruleOf =
  ({ guard, ignores, update, send, forgets }: RuleSpec, to: Any) =>
  (state: Any, { from }: Any, { peers, self }: Any) => {
    const [field, test, value] = guard ?? ["y", "<", Infinity];
    if (test === "<" ? state[field] >= value : state[field] !== value)
      return ignores ? become(state) : null;
    const sends = send === null ? [] : [to({ from: from ?? peers, peers, self }[send[0]], send[1])];
    return become(update === null ? state : updated(state, update), ...(forgets ? [] : sends));
  };

/** By default there is a property for each observable state and step, to expose any that is missed. */
export const messageModelOf = (
  spec: MessageSpec,
  propertiesOf = (observe: Any) => censusOf(spec, observe),
): Model => {
  const digit = int(0, 2);
  const losesPower = spec.scenario.faults?.powerLoss !== undefined;
  const { model, observe, to }: Any = language.vocabulary({
    parameters: S.Struct({ traitors: int(0, 1) }),
    roles: {
      node: {
        state: S.Struct({ seen: digit, y: digit, z: digit }),
        durable: losesPower ? FIELDS : spec.durable,
        ...(losesPower && { unsynced: { y: "z" } }),
        receives: { M: {}, N: {}, O: {} },
        timers: { A: {}, B: {} },
      },
    },
    history: S.Struct({ last: digit }),
  } as Any);
  const [tag, side, field] = spec.recorded ?? [];
  const record = ({ last }: Any, _: Any, step: Any) => ({
    last: Math.max(spec.overwrites ? 0 : last, step[side!][field!]),
  });
  const hidden = observe({ node: ({ y }: Any) => y });
  const within = language.within(hidden, ({ node }: Any) => node.every((y: number) => y < 2));
  return model({
    name: "messages",
    source: "generated",
    traitors: "traitors",
    population: () => ({ node: spec.nodes }),
    initial: { node: () => [become({ seen: 0, y: 0, z: 0 })] },
    rules: {
      node: Object.fromEntries(
        Object.entries(spec.rules).map(([it, rule]) => [it, ruleOf(rule, to)]),
      ),
    },
    history: { initial: { last: 0 }, record: { node: tag === undefined ? {} : { [tag]: record } } },
    properties: propertiesOf(observe),
    scenarios: {
      one: {
        parameters: { traitors: spec.traitors },
        ...spec.scenario,
        ...(spec.isConstrained && { within }),
      },
    },
  });
};

const censusOf = (spec: MessageSpec, observe: Any): Record<string, Property> => {
  const seen = observe({
    node: ({ seen }: Any, standing: Any) => (spec.readsInbox && !standing.inboxEmpty ? 1 : seen),
    history: ({ last }: Any) => last,
  });
  const nameOf = ({ node, history }: Any): string => `${node.toSorted().join("")}-${history}`;
  let tuples: number[][] = [[]];
  for (let size = spec.traitors; size < spec.nodes; size++)
    tuples = tuples.flatMap((xs) => [0, 1, 2].map((x) => [...xs, x]));
  const histories = spec.recorded === null ? [0] : [0, 1, 2];
  const names = new Set(
    histories.flatMap((history) => tuples.map((node) => nameOf({ node, history }))),
  );
  return Object.fromEntries(
    [...names].flatMap((name) => {
      const isOther = (all: Any): boolean => nameOf(all) !== name;
      const terminal = spec.terminal && (language as Any)[spec.terminal](seen, isOther);
      return [
        [`reaches-${name}`, language.sometimes(seen, (all) => !isOther(all))],
        [`stays-at-${name}`, language.alwaysStep(seen, isOther)],
        ...(terminal ? [[`never-ends-at-${name}`, terminal]] : []),
      ];
    }),
  );
};
