/**
 * Small models whose search does not finish, each for a planted reason. They are source text, so
 * that a test can paste the lines that a diagnosis prints into their scenario.
 */
import { cached } from "../../../../checks/base/collections.ts";
import type { Diagnosis } from "../../../../checks/index.ts";
import * as language from "../../../../models/language/protocol.ts";

type Growth = Diagnosis["growth"][number];

/** A model with the roles `a` and `b`. Each field is a piece of its source. */
export interface Design {
  /** The fields of the state of `a`, and their initial values. */
  readonly state?: readonly [schema: string, initial: string];
  /** Further fields of the role `a`, such as its timers. */
  readonly role?: string;
  readonly rules: string;
  /** The fields of `Ping`, which `b` returns in a `Pong` if `a` has a rule for that. */
  readonly ping?: string;
  /** The messages that `a` sends at the start. */
  readonly sends?: string;
  /** The values of the parameters `nodes` and `most`. */
  readonly parameters?: string;
  readonly scenario?: string;
  readonly vocabulary?: string;
  readonly model?: string;
  readonly properties?: string;
}

/** @param lines further fields of the scenario, which replace those of the same name. */
export const sourceOf = (design: Design, lines: readonly string[] = []): string => {
  const { state: [schema, initial] = ["", ""], ping = "", role = "", rules } = design;
  const isAnswered = rules.includes("Pong:");
  return `
    const { model, observe, to, store } = vocabulary({
      parameters: S.Struct({ nodes: int(1, 9), most: int(1, 9999) }),
      roles: {
        a: { state: S.Struct({ ${schema} }), ${isAnswered ? `receives: { Pong: { ${ping} } },` : ""} ${role} },
        b: { state: S.Struct({}), receives: { Ping: { ${ping} } } },
      },
      ${design.vocabulary ?? ""}
    });
    const ping = (fields) => to("b", "Ping", fields);
    export default model({
      name: "planted",
      source: "a test",
      population: ({ nodes }) => ({ a: nodes, b: 1 }),
      initial: { a: () => [become({ ${initial} }, ${design.sends ?? ""})], b: () => [become({})] },
      rules: {
        a: { ${rules} },
        b: { Ping: (node, { from, ...fields }) => become(node, ${isAnswered ? 'to(from, "Pong", fields)' : ""}) },
      },
      properties: { ${design.properties ?? "fine: always(observe({ b: () => 0 }), () => true)"} },
      scenarios: { only: {
        ...{ parameters: { nodes: 1, most: 1, ${design.parameters ?? ""} }, ${design.scenario ?? ""} },
        ${lines.join()}
      } },
      ${design.model ?? ""}
    });`;
};

/** Evaluates the source of a design. */
export const modelOf = (design: Design, lines: readonly string[] = []): language.Model => {
  const body = sourceOf(design, lines).replace("export default", "return");
  return Reflect.apply(compile(body), null, Object.values(NAMES));
};

const NAMES = { ...language, S: language.Schema };
// oxlint-disable-next-line no-implied-eval
const compile = cached((body: string) => new Function(...Object.keys(NAMES), body));

const TICK = "timers: { Tick: {} }";
const COUNT = ["n: S.Int", "n: 0"] as const;
/** A request and its reply, forever, with the given change of the state on each reply. */
const echoing = (next: string) => ({
  sends: "ping()",
  rules: `Pong: (node) => become(${next}, ping())`,
});
const ticking = (next: string, guard = "true") => ({
  role: TICK,
  rules: `Tick: (node, _, { parameters }) => (${guard} ? become(${next}) : null)`,
});

export const RETRY: Design = { role: TICK, rules: "Tick: (node) => become(node, ping())" };
export const COUNTER: Design = { state: COUNT, ...ticking("{ n: node.n + 1 }") };
export const ECHO: Design = { state: COUNT, ...echoing("{ n: node.n + 1 }") };

type Cause = readonly [Growth["evidence"], part: string, Growth["boundedBy"]];

/** Each design with the cycles that make it infinite or large. */
export const GROWING: readonly (readonly [string, Design, ...Cause[]])[] = [
  ["a retry without a limit", RETRY, ["unbounded", "channel Ping", "limits"]],
  ["a counter of expiries", COUNTER, ["likely", "counter a.n", "limits"]],
  [
    "a counter that falls",
    { state: COUNT, ...echoing("{ n: node.n - 2 }") },
    ["likely", "counter a.n", "within"],
  ],
  ["a ping-pong with a counter", ECHO, ["likely", "counter a.n", "within"]],
  [
    "a log",
    { state: ["log: S.Array(S.Boolean)", "log: []"], ...echoing("{ log: [...node.log, true] }") },
    ["likely", "list a.log", "within"],
  ],
  [
    "a list that doubles",
    {
      state: ["log: S.Array(S.Boolean)", "log: [true]"],
      parameters: "nodes: 4",
      ...echoing("{ log: [...node.log, ...node.log] }"),
    },
    ["likely", "list a.log", "within"],
  ],
  [
    "a set of ids",
    {
      state: ["seen: S.ReadonlySet(S.Int)", "seen: empty"],
      ...echoing("{ seen: add(node.seen, node.seen.size) }"),
    },
    ["likely", "set a.seen", "within"],
  ],
  [
    "a map of sessions",
    {
      state: ["open: S.ReadonlyMap({ key: S.Int, value: S.Boolean })", "open: new Map()"],
      ...echoing("{ open: put(node.open, node.open.size, true) }"),
    },
    ["likely", "map a.open", "within"],
  ],
  [
    "a counter within a map that may be null",
    {
      state: [
        "by: S.NullOr(S.ReadonlyMap({ key: NodeId, value: S.Struct({ n: S.Int }) }))",
        "by: null",
      ],
      ...echoing('{ by: new Map([["b", { n: (node.by?.get("b").n ?? 0) + 1 }]]) }'),
    },
    ["likely", "counter a.by[].n", "within"],
  ],
  [
    "a history variable",
    {
      ...echoing("node"),
      vocabulary: "history: S.Struct({ replies: S.Int }),",
      model:
        "history: { initial: { replies: 0 }, record: { a: ({ replies }) => ({ replies: replies + 1 }) } },",
      properties:
        "fine: always(observe({ history: ({ replies }) => replies }), ({ history }) => history >= 0)",
    },
    ["likely", "counter history.replies", "within"],
  ],
  [
    "a reply that causes two requests",
    { sends: "ping()", rules: "Pong: (node) => become(node, ping(), ping())" },
    ["unbounded", "channel Ping", "caps"],
  ],
  [
    "a counter that only messages carry",
    {
      ping: "hops: S.Int",
      sends: "ping({ hops: 0 })",
      rules: "Pong: (node, { hops }) => become(node, ping({ hops: hops + 1 }))",
    },
    ["likely", "payload Ping.hops", null],
  ],
  [
    "duplicates without a budget",
    { sends: "ping()", rules: "", scenario: "faults: { duplicate: Infinity, drop: 1 }" },
    ["unbounded", "channel Ping", "faults"],
  ],
  [
    "an epoch for each restart",
    {
      state: COUNT,
      role: 'durable: ["n"]',
      rules: "Restart: ({ n }) => become({ n: n + 1 })",
      scenario: "faults: { crash: { a: Infinity }, restart: Infinity }",
    },
    ["likely", "counter a.n", "faults"],
  ],
  [
    "redelivery from a set",
    {
      state: COUNT,
      sends: "ping()",
      rules: "Pong: ({ n }) => become({ n: n + 1 })",
      scenario: 'network: "set"',
    },
    ["likely", "counter a.n", "within"],
  ],
  [
    "a heartbeat in a model with time",
    {
      state: ["left: countdown(2)", "left: 0"],
      role: TICK,
      rules: "Tick: timeout(({ left }) => left, () => become({ left: 2 }, ping()))",
    },
    ["likely", "channel Ping", "limits"],
  ],
  [
    "a store's version, on which a rule counts",
    {
      state: COUNT,
      vocabulary: 'store: { key: S.Literal("lease"), value: S.Boolean },',
      sends: 'store.write("lease", true)',
      rules: 'Written: (_, { version }) => become({ n: version + 1 }, store.write("lease", true))',
    },
    ["likely", "counter a.n,version store.versions[]", "within"],
  ],
  [
    "a retry after one outcome of a choice",
    {
      state: COUNT,
      sends: "ping()",
      rules:
        "Pong: ({ n }) => oneOf({ paid: become({ n }), declined: become({ n: n + 1 }, ping()) })",
    },
    ["likely", "counter a.n", "within"],
  ],
  [
    "two causes at once",
    {
      state: ["n: S.Int, m: S.Int", "n: 0, m: 0"],
      role: TICK,
      sends: "ping()",
      rules:
        "Tick: (node) => become({ ...node, n: node.n + 1 }), Pong: (node) => become({ ...node, m: node.m + 1 }, ping())",
    },
    ["likely", "counter a.n", "limits"],
    ["likely", "counter a.m", "within"],
  ],
  [
    "a retry that starts only after 30 steps",
    {
      state: ["n: int(0, 30)", "n: 0"],
      parameters: "nodes: 1",
      role: "timers: { Tick: {} }, requests: { Step: {} }",
      rules:
        "Step: ({ n }) => (n < 30 ? become({ n: n + 1 }) : null), Tick: (node) => (node.n === 30 ? become(node, ping()) : null)",
    },
    ["unbounded", "channel Ping", "limits"],
  ],
  [
    "a back-off that waits longer each time",
    {
      state: ["n: S.Int, wait: S.Int", "n: 0, wait: 1"],
      ...ticking("node.n < node.wait ? { ...node, n: node.n + 1 } : { n: 0, wait: node.wait + 1 }"),
    },
    ["likely", "counter a.n", "limits"],
  ],
  [
    "a counter with a wide range",
    { ...COUNTER, state: ["n: int(0, 1000000)", "n: 0"] },
    ["large", "counter a.n", "limits"],
  ],
  [
    "a counter with a distant guard",
    { state: COUNT, ...ticking("{ n: node.n + 1 }", "node.n < 50000") },
    ["large", "counter a.n", "limits"],
  ],
  [
    "a counter that wraps",
    { state: COUNT, ...echoing("{ n: (node.n + 1) % 65536 }") },
    ["large", "counter a.n", "within"],
  ],
];

const COUNTING = { state: COUNT, ...ticking("{ n: node.n + 1 }", "node.n < parameters.most") };
export const MANY_NODES: Design = { ...COUNTING, parameters: "nodes: 7, most: 2" };

/** Each finite design with the number that costs most. */
export const FINITE: readonly (readonly [string, Design, costliest: string])[] = [
  ["many nodes", MANY_NODES, "parameters.nodes"],
  [
    "a counter that stops after 50 turns",
    { ...COUNTING, parameters: "nodes: 2, most: 50" },
    "parameters.most",
  ],
  [
    "a high limit",
    { ...RETRY, parameters: "nodes: 2", scenario: "limits: { Tick: 40 }" },
    "limits.Tick",
  ],
  [
    "a high cap",
    { ...RETRY, parameters: "nodes: 2", scenario: "caps: { inFlight: 60 }" },
    "caps.inFlight",
  ],
  [
    "a high fault budget",
    {
      sends: "ping()",
      rules: "",
      parameters: "nodes: 2",
      scenario: "faults: { duplicate: 30, crash: 1 }",
    },
    "faults.duplicate",
  ],
];
