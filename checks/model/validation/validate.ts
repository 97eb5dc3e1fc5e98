/** Runtime validation of a model, repeating the checks that TypeScript makes at compile time. */
import type { Model, Within } from "../../../models/language/protocol.ts";
import { InvalidModel, UsageError } from "../../base/errors.ts";
import { isCompound, isRecord } from "../../base/values.ts";
import { faultKeys } from "../../results/faults.ts";
import { limitableTags, SCENARIO_FAULTS } from "../faults/budgets.ts";
import { NOTICES } from "../faults/connections.ts";
import { isRefused } from "../faults/soundness.ts";
import { NETWORKS } from "../instance/network-kinds.ts";
import { isWitnessKind, KINDS } from "../kinds.ts";
import { print } from "../schema/print.ts";
import { assertCheckable } from "./checkable.ts";
import { validateParts } from "./parts.ts";
import { amountOf, expectNames, nameCheckerIn, namesOf, refuserIn } from "./validators.ts";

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
  const ending = model.vocabulary.synchronous ? ["Round"] : [];
  for (const [role, { receives, timers, requests }] of Object.entries(model.vocabulary.roles)) {
    if (typeof model.initial[role] !== "function")
      throw new InvalidModel("it has no initial state", { rule: `initial.${role}` });
    for (const tag of [...Object.keys({ ...receives, ...timers, ...requests }), ...ending])
      if (typeof model.rules[role]?.[tag] !== "function")
        throw new InvalidModel("it has no rule", { rule: `${role}.${tag}` });
  }
  validateObservations(model);
  validateByMessage(model, model.name, "obsolete", model.obsolete);
  validateByMessage(model, model.name, "votes", model.votes);
};

/** @throws UsageError if a table by role and message type names one that the model lacks. */
const validateByMessage = ({ vocabulary }: Model, of: string, part: string, table = {}): void => {
  const refuse = nameCheckerIn(of);
  for (const [role, tags] of Object.entries(table)) {
    refuse(`role in ${part}`, role, Object.keys(vocabulary.roles));
    const known = Object.keys(vocabulary.roles[role]!.receives ?? {});
    if (isCompound(tags))
      for (const tag of Object.keys(tags)) refuse(`message in ${part}.${role}`, tag, known);
  }
};

const validateObservations = (model: Model): void => {
  const { properties, vocabulary, scenarios, initially, history } = model;
  const roles = Object.keys(vocabulary.roles);
  const known = [...roles, ...(vocabulary.history ? ["history"] : [])];
  const conditions: readonly (readonly [string, Within | undefined])[] = [
    ...Object.entries(properties).map(
      ([name, condition]) => [`property ${name}`, condition] as const,
    ),
    ...Object.entries(scenarios).map(([name, of]) => [`within of ${name}`, of.within] as const),
    ["initially", initially],
  ];
  for (const [rule, condition] of conditions)
    for (const role of Object.keys(condition?.observation ?? {}))
      if (!known.includes(role))
        throw new InvalidModel(`it observes "${role}", which is none of ${known.join(", ")}`, {
          rule,
        });
  for (const [name, { forEach = [], observation }] of Object.entries(properties))
    for (const [at, role] of forEach.entries()) {
      const place = { rule: `property ${name}` };
      if (!roles.includes(role))
        throw new InvalidModel(`forEach: "${role}" is none of ${roles.join(", ")}`, place);
      if (observation[role] === undefined)
        throw new InvalidModel(`forEach: it does not observe ${role}`, place);
      if (forEach.indexOf(role) < at)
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
  const refuse = nameCheckerIn(`bug ${name}`);
  validateByMessage(model, `bug ${name}`, "obsolete", obsolete);
  refuse("property", breaks, Object.keys(model.properties));
  assertCheckable(model, breaks);
  for (const role of Object.keys({ ...rules, ...durable }))
    refuse("role", role, Object.keys(model.vocabulary.roles));
  for (const [role, fields] of Object.entries(durable)) validateDurable(model, name, role, fields);
  for (const tag of Object.keys(joint)) refuse("joint step", tag, Object.keys(model.joint ?? {}));
  for (const [role, table] of Object.entries(rules))
    for (const tag of Object.keys(table ?? {}))
      if (!NOTICES.some((notice) => notice === tag))
        refuse("rule", tag, Object.keys(model.rules[role]!));
};

/** @throws UsageError if a bug's durable fields leave out one that a power loss needs. */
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

const CAPS = ["inFlight", "copies"];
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

const tagsOf = ({ vocabulary }: Model) => {
  const roles = Object.values(vocabulary.roles);
  return {
    messages: namesOf(roles.map(({ receives }) => receives)),
    timers: namesOf(roles.map(({ timers }) => timers)),
  };
};

/** @throws UsageError if a scenario refers to an unknown name or has conflicting options. */
export const validateScenario = (model: Model, name: string): void => {
  const scenario = model.scenarios[name]!;
  const { network = "bag", outOfReach = [], unused = [], unfair = [], expect } = scenario;
  const { perfect = [], silence = [] } = scenario;
  const refuse = nameCheckerIn(`scenario ${name}`);
  if (expect?.verdict === "violated") {
    refuse("property", print(expect.property), Object.keys(model.properties));
    assertCheckable(model, expect.property);
  }
  const { messages, timers } = tagsOf(model);
  if (typeof network === "string") refuse("network", network, NETWORKS);
  else
    for (const [tag, kind] of Object.entries(network)) {
      if (tag !== "*") refuse("message", tag, messages);
      refuse(`network of ${tag}`, String(kind), NETWORKS);
    }
  for (const fault of Object.keys(scenario.faults ?? {})) refuse("fault", fault, SCENARIO_FAULTS);
  for (const timer of [...perfect, ...silence]) refuse("timer", timer, timers);
  const both = perfect.find((timer) => silence.includes(timer));
  if (both !== undefined)
    throw new UsageError(`scenario ${name}: the timer ${both} is in perfect and in silence`);
  if (scenario.countsVotes) refuseWithVotes(model, name);
  if (scenario.lossy && (scenario.faults?.drop ?? 0) !== 0)
    throw new UsageError(
      `scenario ${name}: lossy: any message may be lost already; leave out faults.drop`,
    );
  if (scenario.lossy && perfect.length + silence.length > 0)
    throw new UsageError(
      `scenario ${name}: lossy: a lost message stays in flight, so a timer in perfect or silence ` +
        "would wait for it; use faults.drop",
    );
  for (const name of unused)
    refuse("name in unused", name, [...SCENARIO_FAULTS, ...limitableTags(model)]);
  const mayBeUnfair = [
    ...messages,
    ...limitableTags(model),
    "restart",
    "heal",
    "resume",
    ...NOTICES,
  ];
  for (const name of unfair) refuse("name in unfair", name, mayBeUnfair);
  validateStrongFairness(model, name);
  for (const [cap, most] of Object.entries(scenario.caps ?? {})) {
    refuse("cap", cap, CAPS);
    amountOf(`scenario ${name}: caps.${cap}`, most);
  }
  if (model.vocabulary.synchronous)
    for (const [part, what] of Object.entries(NOT_IN_ROUNDS))
      if (part in scenario)
        throw new UsageError(
          `scenario ${name}: ${model.name} runs in synchronous rounds, which take no ${what}`,
        );
  const witnesses = Object.entries(model.properties)
    .filter(
      ([, { kind }]) => isWitnessKind(kind) || KINDS[kind].scope === "run" || kind === "refines",
    )
    .map(([witness]) => witness);
  for (const witness of outOfReach) refuse("witness", witness, witnesses);
};

const validateStrongFairness = (model: Model, name: string): void => {
  const { stronglyFair = [], unfair = [], lossy } = model.scenarios[name]!;
  const { messages } = tagsOf(model);
  const known = [...messages, ...limitableTags(model)];
  for (const tag of stronglyFair) {
    nameCheckerIn(`scenario ${name}`)("name in stronglyFair", tag, known);
    if (unfair.includes(tag))
      throw new UsageError(`scenario ${name}: ${tag} is in unfair and in stronglyFair`);
    if (lossy && messages.includes(tag))
      throw new UsageError(
        `scenario ${name}: lossy: a lost message stays in flight, so strong fairness would deliver ` +
          `every ${tag}; use faults: { drop: Infinity }`,
      );
  }
};

/**
 * Rejects scenario options that affect single votes, such as message loss: the vote-counting
 * reduction assumes that every vote reaches all nodes.
 */
const refuseWithVotes = ({ name: of, votes, scenarios }: Model, name: string): void => {
  const { faults = {}, lossy, caps, apart } = scenarios[name]!;
  const refuse = refuserIn(`scenario ${name}: countsVotes`);
  if (votes === undefined) refuse(`${of} declares no votes`);
  if (lossy || caps !== undefined) refuse("leave out lossy and caps, which concern single votes");
  for (const fault of faultKeys("checker", "message", "sides"))
    if (fault in faults && isRefused("countsVotes", fault))
      refuse(`leave out faults.${fault}, which concerns single votes`);
  if (apart !== undefined) refuse("leave out apart, which concerns single votes");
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
