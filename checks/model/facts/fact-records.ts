/**
 * Makes a model remember the facts that its nodes have held: each call of `facts` gets a field of
 * the history variable, to which a step adds the facts that its node gains or loses.
 *
 * Invariant: a fact that a node has ever held is in that field, or the node has held it from its
 * start until now.
 */
import {
  add,
  empty,
  equal,
  type Model,
  NodeId,
  type Observed,
  type Property,
  type Recorder,
  Schema as S,
} from "../../../models/language/protocol.ts";
import { UsageError } from "../../base/errors.ts";
import { hasFiles } from "../faults/restarts.ts";
import type { ObserveFunction } from "../observed.ts";
import { factReaderOf, type FactReader } from "./held-facts.ts";

/** A fact that a node has held. The node is left out if no claim counts holders, to save states. */
export type Holding = { readonly fact: Observed; readonly by?: NodeId };

export const holdingsIn = (history: object, field: string): ReadonlySet<Holding> =>
  Reflect.get(history, field) as ReadonlySet<Holding>;

/** A recording model's key of the recorders that its author wrote. Copies keep a symbol. */
const WrittenRecordersId = Symbol("written recorders");

type Recorders = NonNullable<Model["history"]>["record"];

/** Returns a model's own recorders, as they were before facts merged each role's into one. */
export const writtenRecordersOf = (model: Model): Recorders =>
  (Reflect.get(model, WrittenRecordersId) as Recorders | undefined) ?? model.history?.record ?? {};

const recordingModels = new WeakMap<Model, Model>();

/** Returns a model that records the facts of all its claims. @throws UsageError, InvalidModel */
export const withFactRecords = (model: Model): Model => {
  const unrecorded = Object.entries(model.properties).filter(
    ([, { claim }]) => claim !== undefined && claim.field === undefined,
  );
  if (unrecorded.length === 0) return model;

  const groups = [...Map.groupBy(unrecorded, ([, { claim }]) => claim!.facts).values()];
  const marked = { ...model, [WrittenRecordersId]: writtenRecordersOf(model) };
  const recording = recordingModels.get(model) ?? groups.reduce<Model>(withRecord, marked);
  recordingModels.set(model, recording);
  return recording;
};

/** Adds the field for some properties that are about the same facts. */
const withRecord = (model: Model, named: readonly (readonly [string, Property])[]): Model => {
  for (const [name, property] of named) {
    const obstacle = whyUnsupported(model, property);
    if (obstacle !== null) throw new UsageError(`property ${name}: ${obstacle}`);
  }

  const { vocabulary, history } = model;
  const [first, { claim }] = named[0]!;
  const { schema, observation, holders } = claim!.facts;
  const field = `facts of ${first}`;
  const namesHolders = holders !== 1 || named.some(([, one]) => one.claim!.unique !== undefined);
  const holding: S.Schema.AnyNoContext = namesHolders
    ? S.Struct({ fact: schema, by: NodeId })
    : S.Struct({ fact: schema });

  const record = { ...history?.record };
  for (const [role, declared] of Object.entries(vocabulary.roles)) {
    const observe = observation[role] as ObserveFunction | undefined;
    const own = record[role] && keepingField(field, record[role]);
    if (observe !== undefined) {
      const read = factReaderOf(role, declared, observe);
      record[role] = inSequence(own, factRecorderOf(field, read, namesHolders));
    } else if (own !== undefined) record[role] = own;
  }

  const recorded = named.map(([name, one]) => [name, { ...one, claim: { ...one.claim, field } }]);
  const fields = { ...historyFieldsOf(model), [field]: S.ReadonlySet(holding) };
  return {
    ...model,
    vocabulary: { ...vocabulary, history: S.Struct(fields) },
    history: { initial: { ...history?.initial, [field]: empty }, record },
    properties: { ...model.properties, ...Object.fromEntries(recorded) },
  };
};

const historyFieldsOf = ({ vocabulary: { history } }: Model): object | undefined =>
  history === undefined ? {} : (history as { readonly fields?: object }).fields;

const whyUnsupported = (model: Model, { forEach, observation }: Property): string | null => {
  const { synchronous, roles } = model.vocabulary;
  if (forEach !== undefined) return "facts are about all nodes at once, so they take no forEach";
  if (synchronous) return "facts cannot be checked yet in synchronous rounds; use always";
  if (historyFieldsOf(model) === undefined)
    return "facts are kept in the history variable, so its schema must be an S.Struct";
  const withFiles = Object.keys(observation).find((role) => hasFiles(roles[role]!));
  return withFiles === undefined
    ? null
    : `${withFiles} has files, so a crash can change its facts without a rule; use always`;
};

const factRecorderOf =
  (field: string, read: FactReader, namesHolders: boolean): Recorder =>
  (history, _, step) => {
    const [before, after] = [read(step.before, step), read(step.after, step)];
    const changed = [...without(before, after), ...without(after, before)];
    if (changed.length === 0) return history;

    const known = holdingsIn(history, field);
    const all = changed.reduce<ReadonlySet<Holding>>(
      (holdings, fact) => add(holdings, namesHolders ? { fact, by: step.self } : { fact }),
      known,
    );
    return all.size === known.size ? history : { ...history, [field]: all };
  };

const without = (facts: readonly Observed[], others: readonly Observed[]): readonly Observed[] =>
  facts.filter(
    (fact, at) => !equal(fact, others[at]) && !others.some((other) => equal(fact, other)),
  );

type RoleRecorders = Recorder | Readonly<Record<string, Recorder>>;

/** Wraps a role's recorders, which do not know the added field, so that they preserve it. */
const keepingField = (field: string, recorders: RoleRecorders): RoleRecorders => {
  const wrap =
    (recorder: Recorder): Recorder =>
    (history, event, step) => {
      const next = recorder(history, event, step);
      return next === history ? history : { ...next, [field]: holdingsIn(history, field) };
    };
  if (typeof recorders === "function") return wrap(recorders);
  return Object.fromEntries(Object.entries(recorders).map(([tag, one]) => [tag, one && wrap(one)]));
};

const inSequence =
  (first: RoleRecorders | undefined, second: Recorder): Recorder =>
  (history, event, step) => {
    const own = typeof first === "function" ? first : first?.[step.tag];
    return second(own === undefined ? history : own(history, event, step), event, step);
  };
