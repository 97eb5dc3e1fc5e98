/** Runtime validation of a model, repeating the checks that TypeScript makes at compile time. */
import type { Model, Within, Scenario } from "../../../models/language/protocol.ts";
import { readFairEntry } from "../fair-outcomes.ts";
import { InvalidModel, UsageError } from "../../base/errors.ts";
import { nearestOf } from "../../base/names.ts";
import { isCompound, isRecord } from "../../base/values.ts";
import { faultKeys } from "../../results/faults.ts";
import { ACCEPTABLE_NAMES } from "../../results/model-caveats.ts";
import { limitableTags, SCENARIO_FAULTS } from "../faults/budgets.ts";
import { refuseUnsound } from "../faults/soundness.ts";
import { fairnessNameOf, storeFaultKeysOf } from "../faults/store.ts";
import { NETWORKS, NOTICES } from "../instance/network-kinds.ts";
import { isWitnessKind, KINDS } from "../kinds.ts";
import { print } from "../schema/print.ts";
import { validateParts } from "./parts.ts";
import { expectBudget, expectNames, nameCheckerIn, namesOf, refuserIn } from "./assertions.ts";

/** Whether a value looks like a model. Its parts are not validated. */
export const isModel = (value: unknown): value is Model =>
  isRecord(value) && isRecord(value["vocabulary"]) && "roles" in value["vocabulary"];

/**
 * Validates a model's structure.
 * @throws UsageError for features that are not supported yet.
 * @throws InvalidModel for a missing rule or initial state, or an unknown role in an observation.
 */
export const validateModel = (model: Model): void => {
  validateParts(model);
  if (model.vocabulary.synchronous) refuseInRounds(model);

  const roundRules = model.vocabulary.synchronous ? ["Round"] : [];
  for (const [role, { receives, timers, requests }] of Object.entries(model.vocabulary.roles)) {
    if (typeof model.initial[role] !== "function")
      throw new InvalidModel(
        "it has no initial state",
        { rule: `initial.${role}` },
        {
          advice: { remedy: `add ${role}: () => [become({ ... })] to initial` },
        },
      );
    for (const tag of [...Object.keys({ ...receives, ...timers, ...requests }), ...roundRules])
      if (typeof model.rules[role]?.[tag] !== "function")
        throw new InvalidModel(
          "it has no rule",
          { rule: `${role}.${tag}` },
          {
            advice: {
              summary: `${role} has no rule for ${tag}`,
              // A `Round` that always fires would let no run end.
              remedy: `add one to the rules of ${role}; ${tag}: ${roundRules.includes(tag) ? "() => null" : "(node) => become(node)"} ignores the event`,
            },
          },
        );
  }

  validateObservations(model);
  validateByMessage(model, model.name, "obsolete", model.obsolete);
  validateByMessage(model, model.name, "votes", model.votes);
};

/**
 * Validates the keys of a table such as `obsolete`, which is indexed by role and then message type.
 * @throws UsageError for a role or a message type that the model lacks.
 */
const validateByMessage = (
  { vocabulary }: Model,
  context: string,
  part: string,
  table = {},
): void => {
  const expectKnown = nameCheckerIn(context);
  for (const [role, tags] of Object.entries(table)) {
    expectKnown(`role in ${part}`, role, Object.keys(vocabulary.roles));
    const known = Object.keys(vocabulary.roles[role]!.receives ?? {});
    if (isCompound(tags))
      for (const tag of Object.keys(tags)) expectKnown(`message in ${part}.${role}`, tag, known);
  }
};

const validateObservations = (model: Model): void => {
  const { properties, vocabulary, scenarios, initially, history } = model;
  const roles = Object.keys(vocabulary.roles);
  const known = [...roles, ...(vocabulary.history ? ["history"] : [])];
  const expectKnown = (rule: string, condition?: Within): void => {
    const role = Object.keys(condition?.observation ?? {}).find(
      (observed) => !known.includes(observed),
    );
    if (role === undefined) return;
    throw new InvalidModel(`it observes "${role}", which is none of ${known.join(", ")}`, { rule });
  };
  for (const [name, property] of Object.entries(properties))
    expectKnown(`property ${name}`, property);
  for (const [name, { within }] of Object.entries(scenarios))
    expectKnown(`within of ${name}`, within);
  expectKnown("initially", initially);

  for (const [name, { forEach = [], observation }] of Object.entries(properties))
    for (const [index, role] of forEach.entries()) {
      const place = { rule: `property ${name}` };
      if (!roles.includes(role))
        throw new InvalidModel(`forEach: "${role}" is none of ${roles.join(", ")}`, place);
      if (observation[role] === undefined)
        throw new InvalidModel(`forEach: it does not observe ${role}`, place);
      if (forEach.indexOf(role) < index)
        throw new InvalidModel(`forEach: ${role} is named twice`, place);
    }

  for (const [role, recorders] of Object.entries(history?.record ?? {})) {
    if (!roles.includes(role))
      throw new InvalidModel("there is no such role", { rule: `history.${role}` });
    for (const tag of Object.keys(recorders ?? {}))
      if (!["Restart", ...NOTICES].includes(tag) && model.rules[role]?.[tag] === undefined)
        throw new InvalidModel("there is no such rule to record", {
          rule: `history.${role}.${tag}`,
        });
  }
};

/** @throws UsageError if a bug refers to an unknown property, role or rule. */
export const validateBug = (model: Model, name: string): void => {
  const { breaks, rules = {}, joint = {}, durable = {}, obsolete } = model.bugs[name]!;
  const expectKnown = nameCheckerIn(`bug ${name}`);
  validateByMessage(model, `bug ${name}`, "obsolete", obsolete);
  expectKnown("property", breaks, Object.keys(model.properties));

  for (const role of Object.keys({ ...rules, ...durable }))
    expectKnown("role", role, Object.keys(model.vocabulary.roles));
  for (const [role, fields] of Object.entries(durable)) validateDurable(model, name, role, fields);
  for (const tag of Object.keys(joint))
    expectKnown("joint step", tag, Object.keys(model.joint ?? {}));
  for (const [role, table] of Object.entries(rules))
    for (const tag of Object.keys(table ?? {}))
      if (!NOTICES.some((notice) => notice === tag))
        expectKnown("rule", tag, Object.keys(model.rules[role]!));
};

/**
 * A bug (a faulty variant of the model) may change which of a role's fields survive a crash. This
 * validates the bug's list, `fields`.
 * @throws UsageError if the list drops a field that the role's `unsynced` declaration names. The
 * checker needs those fields to undo unsynced writes after a power loss.
 */
const validateDurable = (
  model: Model,
  bug: string,
  role: string,
  fields?: readonly string[],
): void => {
  const declared = model.vocabulary.roles[role]!;
  const durable = declared.durable ?? [];
  expectNames(`role ${role}, durable`, durable);
  const needed = new Set(Object.entries(declared.unsynced ?? {}).flat());
  const missing = durable.filter((name) => needed.has(name) && fields?.includes(name) === false);
  if (missing.length > 0)
    throw new UsageError(
      `bug ${bug}: durable.${role} must keep ${missing.join(" and ")}, for the role's files or ` +
        `unsynced writes; it replaces the whole list, which is ${durable.join(", ")}`,
    );
};

const CAPS = ["inFlight", "copies", "events"];
/** Scenario options that do not apply in synchronous rounds, with their names in error messages. */
const NOT_IN_ROUNDS = {
  network: "network",
  lossy: "lossy",
  delay: "delay",
  limits: "limits",
  faults: "faults",
  down: "nodes that are down",
  apart: "nodes that are apart",
  resetsLinks: "resetsLinks",
  connections: "connections",
  perfect: "perfect",
  silence: "silence",
  unfair: "unfair",
  stronglyFair: "stronglyFair",
  caps: "caps",
  symmetric: "symmetric",
  countsVotes: "countsVotes",
  reduce: "reduce",
  unused: "unused",
};

/** @throws UsageError if a scenario refers to an unknown name or has conflicting options. */
export const validateScenario = (model: Model, name: string): void => {
  const scenario = model.scenarios[name]!;
  const { network = "bag", outOfReach = [], unused = [], unfair = [], expect } = scenario;
  const { perfect = [], silence = [], stronglyFair = [], faults = {} } = scenario;
  const refuse = refuserIn(`scenario ${name}`);
  const expectKnown = nameCheckerIn(`scenario ${name}`);

  if (expect?.verdict === "violated")
    expectKnown("property", print(expect.property), Object.keys(model.properties));

  const roles = Object.values(model.vocabulary.roles);
  const messages = namesOf(roles.map(({ receives }) => receives));
  const timers = namesOf(roles.map((role) => role.timers));
  const events = [...messages.map((tag) => fairnessNameOf(model, tag)), ...limitableTags(model)];

  if (typeof network === "string") expectKnown("network", network, NETWORKS);
  else
    for (const [tag, kind] of Object.entries(network)) {
      if (tag !== "*") expectKnown("message", tag, messages);
      expectKnown(`network of ${tag}`, String(kind), NETWORKS);
    }

  const storeFaults = storeFaultKeysOf(model, scenario);
  const knownFaults = [...SCENARIO_FAULTS, ...storeFaults];
  for (const fault of Object.keys(faults)) expectKnown("fault", fault, knownFaults);

  for (const timer of [...perfect, ...silence]) expectKnown("timer", timer, timers);
  const both = perfect.find((timer) => silence.includes(timer));
  if (both !== undefined) refuse(`the timer ${both} is in perfect and in silence`);

  if (scenario.countsVotes) refuseWithVotes(model, scenario, refuse);
  if ((faults.drop ?? 0) !== 0) refuseUnsound(scenario, ["drop"], refuse);
  // `perfect` and `silence` list timers that act as failure detectors. These conflict with the same
  // state-space reductions as the fault `suspect` (a false suspicion), so reuse that fault's check.
  if (perfect.length + silence.length > 0) refuseUnsound(scenario, ["suspect"], refuse);

  for (const tag of unused)
    expectKnown("name in unused", tag, [...knownFaults, ...limitableTags(model)]);
  for (const tag of unfair)
    expectKnown("name in unfair", tag, [...events, "restart", "heal", "resume", ...NOTICES]);
  for (const { tag, label } of stronglyFair.map((entry) => readFairEntry(model, entry))) {
    if (label === "")
      refuse(`stronglyFair: ${tag}: lacks the label of an outcome, as in Charge:charged`);
    if (label !== undefined && tag in { ...model.joint })
      refuse(`stronglyFair: ${tag} is a joint step, which has no outcomes`);
    expectKnown("name in stronglyFair", tag, events);
    if (unfair.includes(tag)) refuse(`${tag} is in unfair and in stronglyFair`);
    if (scenario.lossy && messages.some((message) => fairnessNameOf(model, message) === tag))
      refuse(
        `lossy: a lost message stays in flight, so strong fairness would deliver every ${tag}; ` +
          "use faults: { drop: Infinity }",
      );
  }

  for (const [cap, limit] of Object.entries(scenario.caps ?? {})) {
    expectKnown("cap", cap, CAPS);
    expectBudget(`scenario ${name}: caps.${cap}`, limit);
  }

  if (model.vocabulary.synchronous)
    for (const [part, what] of Object.entries(NOT_IN_ROUNDS))
      if (part in scenario)
        refuse(`${model.name} runs in synchronous rounds, which take no ${what}`);
  if (!model.vocabulary.synchronous && scenario.inboxOrder !== undefined)
    refuse(`inboxOrder needs synchronous rounds; in ${model.name}, network decides the order`);

  const witnesses = Object.entries(model.properties).flatMap(([witness, { kind }]) =>
    isWitnessKind(kind) || KINDS[kind].scope === "run" || kind === "refines" ? [witness] : [],
  );
  for (const witness of outOfReach) expectKnown("witness", witness, witnesses);
  validateMethod(model, name);

  const unknown = scenario.accepts?.find((kind) => !ACCEPTABLE_NAMES.includes(kind));
  if (unknown !== undefined) {
    const near = nearestOf(unknown, ACCEPTABLE_NAMES);
    refuserIn(`scenario ${name}`)(
      `unknown caveat "${unknown}" in accepts${near === null ? "" : `; did you mean "${near}"?`} ` +
        "(a refused pass prints the name to accept; see docs/reference/assumptions.md)",
    );
  }
};

const validateMethod = (model: Model, name: string): void => {
  const scenario = model.scenarios[name]!;
  const { method, skip = [], expect } = scenario;
  const refuse = refuserIn(`scenario ${name}`);
  for (const field of ["seed", "runs", "steps"] as const)
    if (method !== "simulation" && scenario[field] !== undefined)
      refuse(`${field} needs method: "simulation"`);
  if (method === "simulation" && expect?.verdict === "holds-within-bounds")
    refuse("a sample cannot show that the properties hold, and has no counts; remove expect");
  if (
    method === "lemmas" &&
    ["states", "generated", "depth"].some((count) => count in { ...expect })
  )
    refuse("lemmas visit no global states, so expect cannot pin their counts");
  if (skip.length === 0) return;

  const properties = Object.keys(model.properties);
  if (method === undefined) refuse('skip needs method: "lemmas" or "simulation"');
  for (const property of skip) nameCheckerIn(`scenario ${name}`)("property", property, properties);
  if (properties.every((property) => skip.includes(property))) refuse("skip leaves no property");
};

/**
 * Rejects scenario options that affect single votes, such as message loss: the vote-counting
 * reduction assumes that every vote reaches all nodes.
 */
const refuseWithVotes = (model: Model, scenario: Scenario, refuse: (why: string) => void): void => {
  const { faults = {}, lossy, caps, apart } = scenario;
  if (model.votes === undefined) refuse(`countsVotes: ${model.name} declares no votes`);

  if (lossy || caps !== undefined)
    refuse("countsVotes: leave out lossy and caps, which concern single votes");
  const named = faultKeys("checker", "message", "sides").filter((fault) => fault in faults);
  refuseUnsound(scenario, named, refuse);
  if (apart !== undefined) refuse("countsVotes: leave out apart, which concerns single votes");
};

/** Rejects model features that are meaningless or not yet supported in synchronous rounds. */
const refuseInRounds = ({ name, vocabulary, joint, initially, obsolete }: Model): void => {
  const refuse = (what: string): never => {
    throw new UsageError(`${name} runs in synchronous rounds, which have no ${what}`);
  };

  if (joint !== undefined) refuse("joint steps");
  if (obsolete !== undefined) refuse("obsolete messages: none outlives its round");
  if (initially !== undefined) refuse("bound of initial states yet");
  if (vocabulary.history !== undefined) refuse("history yet");
  for (const [role, { timers, requests }] of Object.entries(vocabulary.roles)) {
    if (Object.keys(timers ?? {}).length > 0) refuse(`timers: role ${role} has its Round instead`);
    if (Object.keys(requests ?? {}).length > 0)
      refuse(`requests: put the inputs of role ${role} in its initial states`);
  }
};
