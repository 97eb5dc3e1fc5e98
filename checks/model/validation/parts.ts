/**
 * Runtime validators for every part of a model. `record<T>` ties them to the public types, so a
 * missing or extra field does not compile.
 */
import type {
  Bug,
  Joint,
  Model,
  Quorums,
  Recursion,
  Refinement,
  Response,
  Role,
  Scenario,
  Scenes,
  SignatureFlaw,
  StateProperty,
  StepProperty,
  Temporal,
  Vocabulary,
  Within,
} from "../../../models/language/protocol.ts";
import { catchError, UsageError } from "../../base/errors.ts";
import { locateRules } from "../../base/host/host.ts";
import {
  exactly,
  FUNCTION,
  NAME_LIST,
  NATURAL,
  type Rule,
  TABLE,
  TEXT,
} from "../../base/options.ts";
import { isRecord } from "../../base/values.ts";
import { MAX_RANDOM } from "../../results/constants.ts";
import { noticeTags } from "../faults/connections.ts";
import { hookTagsOf } from "../instance/before-message.ts";
import { type PropertyKind, KINDS } from "../kinds.ts";
import { print } from "../schema/print.ts";
import { validateFormula } from "../temporal/property.ts";
import { nameCheckerIn } from "./assertions.ts";
import { isModelProperty, notASchema, notFair, notNested } from "./common-mistakes.ts";
import { schema } from "./schema-validator.ts";
import {
  all,
  anything,
  each,
  enforceConstraint,
  type FieldValidators,
  listOf,
  maybe,
  partial,
  record,
  typeOr,
  type Validator,
} from "./validators.ts";

const wholeNumber = (min: number, max: number): Rule => [
  `a whole number from ${min} to ${max}`,
  (value) => Number.isInteger(value) && Number(value) >= min && Number(value) <= max,
];

type Condition = StateProperty | StepProperty;
type History = NonNullable<Model["history"]>;
type Expected = NonNullable<Scenario["expect"]>;
type ExpectedWith<Verdict> = Extract<Expected, { readonly verdict: Verdict }>;

const orUndefined = (constraint: Rule | Validator): Validator => typeOr("undefined", constraint);

const field: Validator = (value, context, part) => {
  if (!("isGenerated" in Object(value))) schema(value, context, part);
};
const tags = each(all(notASchema, each(field)));
const role = record<Role>({
  state: schema,
  durable: maybe(anything),
  unsynced: maybe(each(TEXT)),
  receives: maybe(tags),
  timers: maybe(tags),
  requests: maybe(tags),
  ordered: maybe(TEXT),
});
const vocabulary = record<Vocabulary>({
  parameters: schema,
  roles: each(role, "role"),
  store: maybe(TABLE),
  stores: maybe(TABLE),
  history: maybe(schema),
  synchronous: maybe(exactly(true)),
});

const observation = each(FUNCTION);
const within: Validator = record<Within>(
  { observation, holds: FUNCTION },
  "within(observation, predicate)",
);
const predicate = {
  observation,
  holds: FUNCTION,
  forEach: maybe(NAME_LIST),
  claim: maybe(TABLE),
  message: maybe(FUNCTION),
};
const condition = record<Condition>(
  { kind: exactly(...Object.keys(KINDS)), ...predicate },
  "always(observation, predicate) or another kind",
);
const notForEach: Validator = (_, context) => {
  throw new UsageError(`${context}: a refinement maps all nodes at once, so it takes no forEach`);
};
const wellFormed: Validator = (value, context, part) => {
  const error = catchError(UsageError, () => validateFormula(value as Temporal));
  if (!(error instanceof UsageError)) return;
  const { formula, predicates } = value as Temporal;
  const [place = null] = locateRules(Object.values(predicates));
  throw new UsageError(`${place ?? context}: ${part}: "${formula}": ${error.message}`);
};
/** Validators for the kinds of property that have more fields than an observation and predicate. */
const PROPERTIES: Partial<Record<PropertyKind, Validator>> = {
  refines: record<Refinement>(
    {
      kind: exactly("refines"),
      specification: TABLE,
      observation,
      forEach: maybe(notForEach),
      claim: maybe(TABLE),
      mapping: FUNCTION,
      parameters: maybe(FUNCTION),
      holds: FUNCTION,
      message: maybe(FUNCTION),
    },
    "refines(specification, observation, mapping)",
  ),
  alwaysPossible: record<Response>(
    { kind: exactly("alwaysPossible"), due: maybe(FUNCTION), ...predicate },
    "alwaysPossible(observation, predicate)",
  ),
  leadsTo: record<Response>(
    { kind: exactly("leadsTo"), due: FUNCTION, ...predicate },
    "leadsTo(observation, due, predicate)",
  ),
  temporal: all(
    record<Temporal>(
      { kind: exactly("temporal"), formula: TEXT, predicates: each(FUNCTION), ...predicate },
      "temporal(observation, formula, predicates)",
    ),
    wellFormed,
  ),
} satisfies Record<Exclude<PropertyKind, Condition["kind"]> | "alwaysPossible", Validator>;
/** Validates a property, whose fields depend on its kind. */
const property: Validator = (value, context, part) =>
  (isModelProperty(value) ? (PROPERTIES[value.kind] ?? condition) : condition)(
    value,
    context,
    part,
  );

const JOINT: FieldValidators<Joint> = {
  role: TEXT,
  with: TEXT,
  partners: maybe(anything),
  fields: maybe(TABLE),
  when: maybe(FUNCTION),
  rule: FUNCTION,
};
/** Validates a table that has, per role, one function or one function per event type. */
const functions = each(orUndefined(typeOr("function", each(orUndefined(FUNCTION)))));
const history = record<History>({ initial: TABLE, record: functions });
const scenes = record<Scenes>({
  order: observation,
  views: observation,
  viewsAreSummaries: maybe(exactly(true)),
  vote: maybe(record<Required<Scenes>["vote"]>({ counts: observation, decides: observation })),
});
const RECURSION: FieldValidators<Recursion> = {
  commander: TEXT,
  lieutenants: TEXT,
  orders: NAME_LIST,
  relays: FUNCTION,
  vote: FUNCTION,
  tells: FUNCTION,
  shows: each(orUndefined(FUNCTION)),
  composedAbove: maybe(NATURAL),
};

const flaw = record<SignatureFlaw>(
  { from: schema, to: schema, uncovered: NAME_LIST },
  "passesFor(Vote, Commit)",
);

const bug = record<Bug>({
  breaks: TEXT,
  in: maybe(TEXT),
  length: maybe(NATURAL),
  storeVersion: maybe(NATURAL),
  roundsVersion: maybe(NATURAL),
  nightly: maybe(exactly(true)),
  rules: maybe(each(orUndefined(each(orUndefined(FUNCTION))))),
  parameters: maybe(TABLE),
  joint: maybe(each(partial<Joint>(JOINT))),
  durable: maybe(each(orUndefined(NAME_LIST))),
  quorum: maybe(FUNCTION),
  signatures: maybe(listOf(flaw, "[passesFor(Vote, Commit)]")),
  obsolete: maybe(functions),
  recursion: maybe(partial<Recursion>(RECURSION)),
});

const EXPECTED: Readonly<Record<Expected["verdict"], Validator>> = {
  "holds-within-bounds": record<ExpectedWith<"holds-within-bounds">>({
    verdict: TEXT,
    states: maybe(NATURAL),
    generated: maybe(NATURAL),
    depth: maybe(NATURAL),
    storeVersion: maybe(NATURAL),
    roundsVersion: maybe(NATURAL),
  }),
  violated: record<ExpectedWith<"violated">>({
    verdict: TEXT,
    property: TEXT,
    length: maybe(NATURAL),
    storeVersion: maybe(NATURAL),
    roundsVersion: maybe(NATURAL),
  }),
};
/** Validates a scenario's `expect`, whose fields depend on the verdict. */
const expected: Validator = (value, context, part) => {
  enforceConstraint(TABLE, value, context, part);
  const { verdict } = value as Expected;
  nameCheckerIn(context)("verdict", print(verdict), Object.keys(EXPECTED));
  EXPECTED[verdict](value, context, part);
};

/**
 * Checks only the types of a scenario's fields; `validateScenario` checks them against the model.
 */
const scenario = record<Scenario>({
  parameters: maybe(TABLE),
  network: maybe(typeOr("string", TABLE)),
  lossy: maybe(exactly(true)),
  delay: maybe(typeOr("string", NATURAL)),
  timely: maybe(exactly("eventually")),
  resolution: maybe(NATURAL),
  discrete: maybe(exactly(true)),
  limits: maybe(TABLE),
  faults: maybe(TABLE),
  down: maybe(NAME_LIST),
  apart: maybe(NAME_LIST),
  resetsLinks: maybe(exactly(true)),
  inboxOrder: maybe(exactly("fixed", "any")),
  connections: maybe(
    record<NonNullable<Scenario["connections"]>>({
      of: maybe(NAME_LIST),
      closesFirst: maybe(NAME_LIST),
      halfOpen: maybe(NAME_LIST),
      readsAfterClose: maybe(NAME_LIST),
      reroutesReplies: maybe(exactly(true, false)),
    }),
  ),
  perfect: maybe(NAME_LIST),
  silence: maybe(NAME_LIST),
  unfair: maybe(NAME_LIST),
  stronglyFair: maybe(NAME_LIST),
  caps: maybe(TABLE),
  within: maybe(within),
  symmetric: maybe(exactly(true)),
  countsVotes: maybe(exactly(true)),
  reduce: maybe(exactly(true)),
  method: maybe(exactly("lemmas", "simulation")),
  seed: maybe(wholeNumber(0, MAX_RANDOM.seed)),
  runs: maybe(wholeNumber(1, MAX_RANDOM.runs)),
  steps: maybe(wholeNumber(1, MAX_RANDOM.steps)),
  skip: maybe(NAME_LIST),
  outOfReach: maybe(NAME_LIST),
  unused: maybe(NAME_LIST),
  accepts: maybe(NAME_LIST),
  nightly: maybe(exactly(true)),
  expect: maybe(expected),
});

/** Validates the name of the parameter that counts the traitors, or one such name per role. */
const traitors: Validator = (value, context, part) => {
  if (!isRecord(value)) return enforceConstraint(TEXT, value, context, part);
  if (Object.keys(value).length === 0)
    throw new UsageError(`${context}: ${part}: it names no role`);
  each(TEXT)(value, context, part);
};

const quorumLists = maybe(listOf(NAME_LIST, '[["read", "write"]]'));

const model = record<Omit<Model, "~state" | "~types">>({
  name: TEXT,
  source: maybe(TEXT),
  vocabulary,
  population: FUNCTION,
  defaults: maybe(each(FUNCTION)),
  thresholds: maybe(each(TEXT)),
  countsInCertificates: maybe(exactly(true, false)),
  resilience: maybe(TEXT),
  proof: maybe(
    record<NonNullable<Model["proof"]>>({
      rounds: maybe(each(NATURAL)),
      valueField: maybe(TEXT),
      properties: maybe(NAME_LIST),
    }),
  ),
  quorums: maybe(record<Quorums>({ any: quorumLists, loyal: quorumLists, assume: maybe(TEXT) })),
  traitors: maybe(traitors),
  predicts: maybe(FUNCTION),
  figures: maybe(each(FUNCTION)),
  grid: maybe(each(TEXT)),
  initial: each(FUNCTION),
  initially: maybe(within),
  rules: each(each(FUNCTION)),
  joint: maybe(each(record<Joint>(JOINT))),
  obsolete: maybe(functions),
  votes: maybe(each(TABLE)),
  quorum: maybe(FUNCTION),
  history: maybe(history),
  properties: each(all(notNested, property), "property"),
  recursion: maybe(record<Recursion>(RECURSION)),
  scenes: maybe(scenes),
  view: maybe(each(FUNCTION)),
  scenarios: each(all(notFair, scenario), "scenario"),
  bugs: each(bug, "bug"),
});

/**
 * @throws UsageError for the first part of a model that is unknown, missing or of the wrong type.
 */
export const validateParts = (given: Model): void => {
  model(given, "", typeof given.name === "string" ? given.name : "the model");
  validateRules(given);

  for (const name of typeof given.traitors === "object" ? Object.keys(given.traitors) : [])
    nameCheckerIn(`${given.name}: traitors`)("role", name, Object.keys(given.vocabulary.roles));
  for (const name of Object.keys(given.view ?? {}))
    nameCheckerIn(`${given.name}: view`)("role", name, Object.keys(given.vocabulary.roles));
};

/** Rejects rules that no declared event triggers, since they would silently never fire. */
const validateRules = ({ name, vocabulary, initial, rules, bugs }: Model): void => {
  const expectKnown = nameCheckerIn(name);
  const roles = Object.keys(vocabulary.roles);
  for (const role of Object.keys({ ...initial, ...rules })) expectKnown("role", role, roles);

  for (const [role, table] of Object.entries(rules)) {
    const declared = vocabulary.roles[role]!;
    const { receives, timers, requests, durable } = declared;
    const durableLists = [durable, ...Object.values(bugs).map((bug) => bug.durable?.[role])];
    const tags = [
      ...Object.keys({ ...receives, ...timers, ...requests }),
      ...hookTagsOf(declared),
      ...(vocabulary.synchronous ? [] : noticeTags(declared)),
      ...(vocabulary.synchronous ? ["Round"] : []),
      ...(durableLists.some((fields) => fields !== undefined) ? ["Restart"] : []),
    ];

    if ("Restart" in table && !tags.includes("Restart"))
      throw new UsageError(
        `${name}: rule Restart of ${role}: needs durable fields, or durable: []`,
      );
    for (const tag of Object.keys(table)) expectKnown(`rule of ${role}`, tag, tags);
  }
};
