/** Feature coverage of random models, so that a fuzz run can show that it exercised everything. */
import { sharesOf } from "./confinement.ts";
import type { Faults } from "../../models/language/protocol.ts";
import { nodesOf } from "./names.ts";
import {
  isRecordedWhole,
  type PropertyRecipe,
  type Reaction,
  type Recipe,
  type SendRecipe,
} from "./recipe.ts";
import type { ReferenceResult } from "./reference.ts";

/** Maps each fault budget of a model's configuration to the type of action that it enables. */
const ACTIONS = {
  drop: "drop",
  duplicate: "duplicate",
  crash: "crash",
  crashMidStep: "unsent",
  powerLoss: "power-loss",
  restart: "restart",
  suspect: "suspect",
  partition: "partition",
  oneWay: "one-way",
} as const satisfies Record<Exclude<keyof Faults, "disconnect" | "drift" | "pause">, string>;
const FAULTS = Object.keys(ACTIONS) as readonly (keyof typeof ACTIONS)[];
const STOPS = [ACTIONS.crash, ACTIONS.crashMidStep, ACTIONS.powerLoss] as const;

const happens =
  (fault: keyof typeof ACTIONS) =>
  (_: Recipe, { kinds }: ReferenceResult): boolean =>
    kinds.has(ACTIONS[fault]);

const hasSides = (budget: Faults[keyof Faults]): boolean =>
  typeof budget === "object" && "sides" in budget;
const isByName = (budget: Faults[keyof Faults]): boolean =>
  typeof budget === "object" && !hasSides(budget);

const isPartitioned = ({ apart, roles }: Recipe): boolean =>
  apart.length > 0 && apart.length < nodesOf(roles).length;

const TABLE: Readonly<Record<string, (recipe: Recipe, result: ReferenceResult) => boolean>> = {
  bag: ({ network }) => network === "bag" || network === null,
  set: ({ network }) => network === "set",
  fifo: ({ network }) => network === "fifo",
  queue: ({ network }) => network === "queue",
  latest: ({ network }) => network === "latest",
  "a network kind per message type": ({ network }) =>
    typeof network === "object" && network !== null,
  ...Object.fromEntries(FAULTS.map((fault) => [fault, happens(fault)])),
  "a fault budget per role or message type": ({ faults }) => Object.values(faults).some(isByName),
  "an unlimited fault budget": ({ faults }) =>
    JSON.stringify(faults, replaceInfinity).includes("unlimited"),
  "explicit partition sides": ({ faults }) => Object.values(faults).some(hasSides),
  heal: (_, { kinds }) => kinds.has("heal"),
  "several faults": (recipe, result) =>
    FAULTS.filter((it) => happens(it)(recipe, result)).length > 1,
  "unsynced fields": ({ roles }, { kinds }) =>
    kinds.has("power-loss") && roles.some(({ isUnsynced }) => isUnsynced),
  "a restart handler": ({ roles }, { fired }) =>
    roles.some(({ name, rules }) => "Restart" in rules && fired.includes(`${name}.Restart`)),
  "initially down": ({ down }) => down.length > 0,
  "initially down, then restarted": ({ down }, { kinds }) =>
    down.length > 0 && kinds.has("restart") && !STOPS.some((it) => kinds.has(it)),
  "initially partitioned": (recipe) => isPartitioned(recipe),
  "initially partitioned, then healed": (recipe, { kinds }) =>
    isPartitioned(recipe) && kinds.has("heal"),
  "any message may be lost": ({ lossy }) => lossy,
  "a queue that loses messages": ({ lossy, network }, { kinds }) =>
    lossy && kinds.has("deliver") && (network === "queue" || network === "fifo"),
  "links are reset": ({ resetsLinks }, { kinds }) =>
    resetsLinks && STOPS.some((it) => kinds.has(it)),
  "perfect failure detectors": ({ perfect, silence }) => perfect.length > silence.length,
  "failure detectors that suspect partitioned peers": ({ silence }) => silence.length > 0,
  "joint steps": (_, { kinds }) => kinds.has("joint"),
  initially: ({ initially }) => initially !== null,
  caps: ({ caps }) => Object.keys(caps).length > 0,
  timers: ({ roles }) => roles.some(({ timers }) => timers.length > 0),
  requests: ({ roles }) => roles.some(({ requests }) => requests.length > 0),
  "a schema that overflows beyond a limit": ({ meter }) => meter !== null,
  "joint steps with all others": ({ joint }, { kinds }) =>
    kinds.has("joint") && joint.some(({ partners }) => partners === "all"),
  "joint steps with a guard": ({ joint }, { kinds }) =>
    kinds.has("joint") && joint.some(({ barred }) => barred !== null),
  limits: ({ limits }) => Object.keys(limits).length > 0,
  "self-sends": (recipe) => sendsOf(recipe).some(({ role, to }) => SELF.has(to) || to === role),
  broadcast: (recipe) =>
    sendsOf(recipe).some(({ to }) => to === "everyone" || recipe.roles.some(isMany(to))),
  "identical messages": (recipe) => sendsOf(recipe).some(({ to }) => to === "twice"),
  "event payloads": ({ fields }) => Object.values(fields).some((kind) => kind !== "none"),
  "sets and lists": ({ roles }) =>
    roles.some(({ memory }) => memory.some((name) => name !== "count" && name !== "last")),
  "states of three or more words": ({ roles }) => roles.some(({ population }) => population > 60),
  "a role without nodes": ({ roles }) => roles.some(({ population }) => population === 0),
  "a custom quorum": ({ quorum }) => quorum !== null,
  "several initial states": (_, { initial }) => initial > 1,
  "initial sends": ({ roles }) =>
    roles.some(({ initial }) => initial.some(({ sends }) => sends.length > 0)),
  within: ({ within }) => within !== null,
  "states outside the bounds": (_, { cut }) => cut > 0,
  always: (recipe) => hasKind(recipe, "always"),
  sometimes: (recipe) => hasKind(recipe, "sometimes"),
  atQuiescence: (recipe) => hasKind(recipe, "atQuiescence"),
  alwaysStep: (recipe) => hasKind(recipe, "alwaysStep"),
  noDeadlock: (recipe) => hasKind(recipe, "noDeadlock"),
  "several properties": ({ properties }) => properties.length > 1,
  "a subset of properties checked": ({ checked }) => checked !== null,
  history: ({ properties, within }) =>
    [...properties, within].some((it) => it?.clauses.some(({ role }) => role === "history")),
  "joint steps that update the history variable": ({ roles, recorded, joint }, { kinds }) =>
    kinds.has("joint") &&
    roles.some(
      (role) =>
        isRecordedWhole(role, recorded) &&
        joint.some((step) => step.role === role.name || step.with === role.name),
    ),
  "one history recorder for a whole role": ({ roles, recorded }) =>
    roles.some((role) => isRecordedWhole(role, recorded)),
  "witnesses declared unreachable": ({ outOfReach }) => outOfReach.length > 0,
  violated: (_, { verdict }) => verdict === "violated",
  ...Object.fromEntries(
    (["always", "alwaysStep", "atQuiescence", "noDeadlock"] as const).map((kind) => [
      `violated: ${kind}`,
      ({ properties }: Recipe, { property }: ReferenceResult) =>
        properties.some((it) => it.name === property && it.kind === kind),
    ]),
  ),
  "continues after a violation": ({ continues }, { verdict }) =>
    continues && verdict === "violated",
  "violated after 3 actions or more": (_, { length }) => (length ?? 0) >= 3,
  "vacuous: a witness is missed": (_, { vacuity }) =>
    vacuity.some((it) => it.endsWith("never met")),
  "vacuous: a budget is not used": (_, { vacuity }) =>
    vacuity.some((it) => it.startsWith("the budget of")),
  "vacuous: a limit is not used": (_, { vacuity }) =>
    vacuity.some((it) => it.startsWith("the limit of")),
  "budgets declared unused": ({ unused }) => unused.length > 0,
  "100 states or more": (_, { states }) => states >= 100,
  "500 states or more": (_, { states }) => states >= 500,
};

/** Lists the features that a random model with Byzantine nodes exercises, for fuzz coverage. */
const OF_TRAITORS: typeof TABLE = {
  "one traitor": ({ traitors }) => traitors === 1,
  "traitors confined to roles": (recipe) => sharesOf(recipe).length > 0,
  "two traitors": ({ traitors }) => traitors === 2,
};

const hasDeadline =
  (kind: string) =>
  ({ roles }: Recipe, { fired }: ReferenceResult): boolean =>
    roles.some(({ name, deadlines = {} }) =>
      Object.entries(deadlines).some(
        ([tag, it]) => it.kind === kind && fired.includes(`${name}.${tag}`),
      ),
    );

const OF_TIME: typeof TABLE = {
  ...Object.fromEntries(
    ["elapse", "stabilise", "drift", "pause", "resume", "disconnect"].map((kind) => [
      kind,
      (_: Recipe, { kinds }: ReferenceResult) => kinds.has(kind),
    ]),
  ),
  timeout: hasDeadline("timeout"),
  deadline: hasDeadline("deadline"),
  delay: ({ time }, { kinds }) => Boolean(time?.delay) && kinds.has("deliver"),
  resolution: ({ time }, { kinds }) => (time?.unit ?? 1) > 1 && kinds.has("elapse"),
  "countdowns in a map": ({ roles }) => roles.some(({ memory }) => memory.includes("leases")),
  "a rule for a notice": (_, { fired }) => fired.some((rule) => rule.endsWith("connected")),
  "time and broken connections": (_, { kinds }) => kinds.has("elapse") && kinds.has("disconnect"),
  "time and traitors": ({ traitors }, { kinds }) => traitors > 0 && kinds.has("elapse"),
};

export const TIME_FEATURES: readonly string[] = Object.keys(OF_TIME);
export const FEATURES: readonly string[] = Object.keys(TABLE);
export const TRAITOR_FEATURES: readonly string[] = [...Object.keys(OF_TRAITORS), ...FEATURES];

export const featuresOf = (recipe: Recipe, result: ReferenceResult): readonly string[] =>
  Object.entries({ ...OF_TRAITORS, ...OF_TIME, ...TABLE })
    .filter(([, has]) => has(recipe, result))
    .map(([name]) => name);

const SELF: ReadonlySet<string> = new Set(["self", "everyone"]);

const replaceInfinity = (_: string, amount: unknown): unknown =>
  amount === Infinity ? "unlimited" : amount;

const isMany =
  (to: string) =>
  ({ name, population }: Recipe["roles"][number]): boolean =>
    name === to && population > 1;

const hasKind = ({ properties }: Recipe, kind: PropertyRecipe["kind"]): boolean =>
  properties.some((property) => property.kind === kind);

const sendsOf = ({ roles }: Recipe): readonly (SendRecipe & { readonly role: string })[] =>
  roles.flatMap(({ name, rules, initial }) => {
    const reactions: readonly (Reaction | null)[] = Object.values(rules).flat();
    const sends = [...reactions, ...initial].flatMap((source) => source?.sends ?? []);
    return sends.map((send) => ({ ...send, role: name }));
  });
