/** Type-level tests of model definitions: initial states, scenarios and bugs. */
import {
  always,
  alwaysStep,
  become,
  empty,
  int,
  NodeId,
  passesFor,
  Schema as S,
  signed,
  sometimes,
  vocabulary,
  within,
  type Model,
  type Outcome,
} from "../../models/language/protocol.ts";

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({ voters: int(1, 5), terms: int(1, 3), traitors: int(0, 1) }),
  roles: {
    candidate: {
      state: S.Struct({ votes: S.ReadonlySet(NodeId), elected: S.Boolean }),
      durable: ["elected"],
      receives: { Vote: { term: int(0, "terms") } },
      timers: { Timeout: {} },
    },
    voter: {
      state: S.Struct({ phase: S.Literal("free", "bound") }),
      receives: { Ask: { term: int(0, "terms") } },
      requests: { Abstain: {} },
    },
  },
  history: S.Struct({ asked: int(0, 9) }),
});

const candidate = rules.candidate({ Vote: () => null, Timeout: () => null });
const voter = rules.voter({
  Ask: (node, { from, term }) => become({ ...node, phase: "bound" }, to(from, "Vote", { term })),
  Abstain: () => null,
});
const phases = observe({ voter: ({ phase }) => phase, history: ({ asked }) => asked });

const rest = {
  name: "vote",
  source: "Nobody 2001",
  population: ({ voters }: { readonly voters: number }) => ({ candidate: 1, voter: voters }),
  rules: { candidate, voter },
  history: { initial: { asked: 0 }, record: {} },
  properties: {
    bound: always(phases, ({ voter, history }) => history > 0 || voter.includes("bound")),
    "binds-one": sometimes(phases, ({ voter }) => voter.includes("bound")),
    "asks-more": alwaysStep(phases, (before, after) => before.history <= after.history),
  },
};
const parameters = { voters: 3, terms: 1, traitors: 0 };
const free: () => [Outcome<{ phase: "free" }>] = () => [become({ phase: "free" })];
const initial = { candidate: () => [become({ votes: empty, elected: false })], voter: free };
const body = { ...rest, initial };
const small = { parameters };
const scenarios = { small };
model({ ...body, scenarios, bugs: {} });

// ── Every model feature type-checks without casts or type arguments ─────────────────────────────

const whole: Model = model({
  ...rest,
  defaults: { traitors: ({ voters, terms }) => (voters > 3 * terms ? 1 : 0) },
  traitors: "traitors",
  predicts: ({ voters, traitors }) => (voters > 3 * traitors ? "holds" : "violated"),
  figures: { "share of traitors": ({ voters, traitors }) => traitors / voters },
  quorum: (members, of, { terms }) => members.size * terms > of.length,
  initial: {
    candidate: ({ self, nodes, peers, parameters: { terms } }) => [
      become({ votes: new Set([self, ...peers]), elected: terms > 1 }),
      become({ votes: empty, elected: false }, to(nodes.voter, "Ask", { term: terms })),
    ],
    voter: () => [become({ phase: "free" }), become({ phase: "bound" })],
  },
  history: {
    initial: { asked: 0 },
    record: {
      voter: {
        Ask: ({ asked }, { term }, { before }) => ({
          asked: term > 0 && before.phase === "free" ? asked + 1 : asked,
        }),
      },
    },
  },
  scenarios: {
    defaulted: {
      parameters: { voters: 3, terms: 1 },
      network: "fifo",
      limits: { Timeout: 1, Abstain: 0 },
      faults: { crash: 1 },
      within: within(phases, ({ history, voter }) => history < 2 || voter.includes("free")),
      outOfReach: ["binds-one"],
      expect: { verdict: "holds-within-bounds", states: 1, generated: 1, depth: 1 },
    },
    given: {
      parameters,
      faults: { crash: { voter: 1 } },
      expect: { verdict: "violated", property: "asks-more", length: 0 },
    },
  },
  bugs: {
    hasty: {
      breaks: "bound",
      in: "given",
      length: 1,
      rules: { voter: { Ask: (node, event, context) => voter.Ask(node, { ...event }, context) } },
      durable: { candidate: ["votes"] },
      quorum: (members) => members.size > 0,
    },
  },
});
export default whole;

// ── Initial states ──────────────────────────────────────────────────────────────────────────────

// @ts-expect-error a role without an initial state: Property 'voter' is missing
model({ ...rest, scenarios, bugs: {}, initial: { candidate: initial.candidate } });

model({
  ...body,
  scenarios,
  bugs: {},
  // @ts-expect-error Type '"bond"' is not assignable to type '"free" | "bound"'
  initial: { ...initial, voter: () => [become({ phase: "bond" })] },
});
model({
  ...body,
  scenarios,
  bugs: {},
  // @ts-expect-error a state must be wrapped in become()
  initial: { ...initial, voter: () => [{ phase: "free" }] },
});
model({
  ...body,
  scenarios,
  bugs: {},
  // @ts-expect-error initial must return a list of possible initial states
  initial: { ...initial, voter: () => become({ phase: "free" }) },
});
model({
  ...body,
  scenarios,
  bugs: {},
  // @ts-expect-error initial messages must be declared too
  initial: { ...initial, voter: ({ peers }) => [become({ phase: "free" }, to(peers, "Veto", {}))] },
});

// ── Parameters: defaults, traitors, predictions ─────────────────────────────────────────────────

// @ts-expect-error Property 'traitors' is missing: it has no default
model({ ...body, bugs: {}, scenarios: { small: { parameters: { voters: 3, terms: 1 } } } });

model({
  ...body,
  bugs: {},
  defaults: { traitors: () => 0 },
  // @ts-expect-error Property 'terms' is missing: another parameter has the default
  scenarios: { small: { parameters: { voters: 3 } } },
});
model({
  ...body,
  bugs: {},
  scenarios,
  // @ts-expect-error a default for an unknown parameter
  defaults: { rounds: () => 1 },
});
model({
  ...body,
  bugs: {},
  scenarios,
  // @ts-expect-error a default must have the type of its parameter
  defaults: { traitors: () => "none" },
});
// @ts-expect-error '"liars"' is not assignable to type '"voters" | "terms" | "traitors"'
model({ ...body, bugs: {}, scenarios, traitors: "liars" });
model({ ...body, bugs: {}, scenarios, traitors: { voter: "traitors" } });
// @ts-expect-error 'votre' does not exist in type
model({ ...body, bugs: {}, scenarios, traitors: { votre: "traitors" } });
// @ts-expect-error '"liars"' is not assignable to type
model({ ...body, bugs: {}, scenarios, traitors: { voter: "liars" } });

const Signed = signed({ view: int(0, 1) });
passesFor(Signed, Signed, "view");
// @ts-expect-error '"veiw"' is not assignable to parameter of type '"view"'
passesFor(Signed, Signed, "veiw");

// @ts-expect-error a predicted verdict must be one of three strings
model({ ...body, bugs: {}, scenarios, predicts: () => true });

// @ts-expect-error Type '"fails"' is not assignable to type 'Prediction'
model({ ...body, bugs: {}, scenarios, predicts: () => "fails" });

// @ts-expect-error a metric must be a number
model({ ...body, bugs: {}, scenarios, figures: { odds: () => "none" } });

// @ts-expect-error an undeclared parameter
model({ ...body, bugs: {}, scenarios: { small: { parameters: { ...parameters, rounds: 1 } } } });

// @ts-expect-error Property 'voter' is missing: a population counts every role
model({ ...body, bugs: {}, scenarios, population: () => ({ candidate: 1, observer: 3 }) });

// ── Scenarios and bugs may refer only to declared names ─────────────────────────────────────────

// @ts-expect-error an unknown network kind
model({ ...body, bugs: {}, scenarios: { small: { ...small, network: "stack" } } });

// @ts-expect-error a limit must name a timer or a request
model({ ...body, bugs: {}, scenarios: { small: { ...small, limits: { Vote: 1 } } } });

model({
  ...body,
  bugs: {},
  // @ts-expect-error a crash budget must name a declared role
  scenarios: { small: { ...small, faults: { crash: { observer: 1 } } } },
});

// @ts-expect-error a crash budget must be a number
model({ ...body, bugs: {}, scenarios: { small: { ...small, faults: { crash: true } } } });

// @ts-expect-error a state constraint must be built with within(observation, predicate)
model({ ...body, bugs: {}, scenarios: { small: { ...small, within: () => true } } });

// @ts-expect-error '"binds-two"' is not assignable to type '"bound" | "binds-one" | "asks-more"'
model({ ...body, bugs: {}, scenarios: { small: { ...small, outOfReach: ["binds-two"] } } });

const holds = { verdict: "holds-within-bounds" } as const;
const violated = { verdict: "violated" } as const;

// @ts-expect-error there is no verdict "passes"
model({ ...body, bugs: {}, scenarios: { small: { ...small, expect: { verdict: "passes" } } } });

// @ts-expect-error Property 'property' is missing
model({ ...body, bugs: {}, scenarios: { small: { ...small, expect: violated } } });

model({
  ...body,
  bugs: {},
  // @ts-expect-error Type '"bond"' is not assignable to type '"bound" | "binds-one" | "asks-more"'
  scenarios: { small: { ...small, expect: { ...violated, property: "bond" } } },
});
model({
  ...body,
  bugs: {},
  // @ts-expect-error a passing check has no counterexample length
  scenarios: { small: { ...small, expect: { ...holds, length: 3 } } },
});
model({
  ...body,
  scenarios,
  // @ts-expect-error Type '"bond"' is not assignable to type '"bound" | "binds-one" | "asks-more"'
  bugs: { hasty: { breaks: "bond", in: "small", length: 1 } },
});
model({
  ...body,
  scenarios,
  // @ts-expect-error Type '"large"' is not assignable to type '"small"'
  bugs: { hasty: { breaks: "bound", in: "large", length: 1 } },
});
model({
  ...body,
  scenarios,
  // A bug need not pin the length of its counterexample.
  bugs: { hasty: { breaks: "bound", in: "small" } },
});
model({
  ...body,
  scenarios,
  bugs: {
    // @ts-expect-error a bug can replace only existing rules
    hasty: { breaks: "bound", in: "small", length: 1, rules: { voter: { Veto: () => null } } },
  },
});
model({
  ...body,
  scenarios,
  // @ts-expect-error Type '"vote"' is not assignable to type '"votes" | "elected"'
  bugs: { hasty: { breaks: "bound", in: "small", length: 1, durable: { candidate: ["vote"] } } },
});

const { history: _history, ...forgetful } = body;
// @ts-expect-error a declared history variable must be defined: Property 'history' is missing
model({ ...forgetful, scenarios, bugs: {} });

// ── Parts that may be left out ──────────────────────────────────────────────────────────────────

const bare = vocabulary({
  roles: { lamp: { state: S.Struct({ isOn: S.Boolean }), requests: { Press: {} } } },
});
const lamp = {
  name: "lamp",
  population: () => ({ lamp: 1 }),
  initial: { lamp: () => [become({ isOn: false })] },
  rules: { lamp: bare.rules.lamp({ Press: ({ isOn }) => become({ isOn: !isOn }) }) },
  properties: {},
};
bare.model({
  ...lamp,
  scenarios: {
    empty: {},
    given: { parameters: {} },
    once: { network: "fifo", limits: { Press: 1 } },
  },
});
// @ts-expect-error the other fields of such a scenario are still checked
bare.model({ ...lamp, scenarios: { once: { limits: { Pres: 1 } } } });
// @ts-expect-error 'limit' does not exist in type
bare.model({ ...lamp, scenarios: { once: { limit: { Press: 1 } } } });
// @ts-expect-error a rule cannot read a parameter that is not declared
bare.rules.lamp({ Press: (node, _, { parameters }) => (parameters.most ? become(node) : null) });

model({
  ...body,
  defaults: { voters: () => 3, terms: () => 1, traitors: () => 0 },
  scenarios: { defaulted: {} },
});
// @ts-expect-error Property 'parameters' is missing, since some have no default
model({ ...body, defaults: { traitors: () => 0 }, scenarios: { small: {} } });
