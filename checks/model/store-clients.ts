/**
 * Makes a client of the shared store ignore replies to requests that it sent before its last
 * restart. A real client loses such replies with its connection, although the request itself may
 * still take effect.
 *
 * Each client counts its restarts in a hidden durable field. Its requests carry that count, the
 * store copies the count into the reply, and the client ignores a reply whose count is not current.
 * Every function of the model that receives a state or a message is wrapped, so that the author's
 * code never sees the hidden field. Wrapping happens when the model is instantiated, so it also
 * covers a model that is derived from another model.
 */
import {
  type Bug,
  type Joint,
  type Model,
  type Observation,
  type Outcome,
  type Recorder,
  type Role,
  Schema as S,
  type Send,
  type Tags,
} from "../../models/language/protocol.ts";
import { plainFieldsOf } from "../../models/language/schema-tree.ts";
import { storesOf } from "../../models/language/store-names.ts";
import { standingFor, type StoreSend } from "../../models/language/store-replies.ts";
import { lateTagsOf, optionalField, replyFields } from "../../models/language/store-schemas.ts";
import { generated } from "../../models/language/store-server.ts";
import { isChoice, mapOutcomes } from "../../models/language/one-of.ts";
import { cached } from "../base/collections.ts";
import { UsageError } from "../base/errors.ts";
import { isRecord } from "../base/values.ts";
import { RESTARTS, restartsOfValue, visiblePart, withRestarts } from "../results/hidden-fields.ts";
import type { AnyRule, RuleResult } from "./apply.ts";
import { isStore } from "./faults/store.ts";
import type { Obsolete } from "./instance/obsolete.ts";
import type { StoreRule } from "./instance/store-outcomes.ts";

const wrappedModels = new WeakMap<Model, Model>();
const writtenModels = new WeakMap<Model, Model>();

/**
 * Wraps a validated model so that clients of its shared store count their restarts, and ignore
 * replies from before a restart. A model without a store is returned unchanged.
 * @throws UsageError if a client that can restart has a state to which no field can be added.
 */
export const withStoreClients = (model: Model): Model => {
  if (storesOf(model.vocabulary).length === 0 || writtenModels.has(model)) return model;

  const wrapped = wrappedModels.get(model) ?? wrapModel(model);
  wrappedModels.set(model, wrapped);
  writtenModels.set(wrapped, model);
  return wrapped;
};

/**
 * Undoes `withStoreClients`: returns the model as its author wrote it. Code that compares a model's
 * functions by identity needs the originals, not their wrappers.
 */
export const writtenModelOf = (model: Model): Model => writtenModels.get(model) ?? model;

/**
 * Whether a role is a client of the shared store that can restart, and so counts its restarts.
 * @param model a model that `withStoreClients` has returned.
 */
export const countsRestarts = ({ vocabulary }: Model, role: string): boolean =>
  vocabulary.roles[role]!.durable?.includes(RESTARTS) === true;

/**
 * Whether an event is the shared store's reply to a request that the node sent before its last
 * restart. The node ignores such a reply.
 */
export const isOutdatedReply = (state: object, event: object, model: Model): boolean =>
  restartsOfValue(event) !== restartsOfValue(state) && isReply(model, event);

/**
 * Adds a client's restart count to each request that it sends to a shared store. The reply
 * carries the count back, so that the client can ignore replies from before a restart.
 */
export const markRequests = (
  model: Model,
  sends: readonly Send[],
  restarts: number,
): readonly Send[] => sends.map((send) => (isToStore(model, send) ? marked(send, restarts) : send));

const isFromStore = (model: Model, event: object): boolean =>
  isStore(model, String(Reflect.get(event, "from")));

const isToStore = (model: Model, { to }: Send): boolean => to.some((id) => isStore(model, id));

/**
 * Whether an event is a reply of a shared store. The notices `Disconnected` and `Reconnected`
 * also name the store as their sender, but have no field `key` or `operation`.
 */
const isReply = (model: Model, event: object): boolean =>
  isFromStore(model, event) && ("key" in event || "operation" in event);

const marked = (send: Send, restarts: number): Send => ({
  ...send,
  payload: withRestarts(send.payload, restarts),
});

const mapValues = <T extends object>(
  table: T,
  map: (value: NonNullable<T[keyof T]>, name: string) => unknown,
): T =>
  Object.fromEntries(
    Object.entries(table).map(([name, value]) => [name, value && map(value, name)]),
  ) as T;

const wrapModel = (model: Model): Model => {
  const { vocabulary, joint, history, obsolete } = model;
  const stores = storesOf(vocabulary);
  const replies = stores.flatMap((store) => Object.keys(replyFields(store)));
  const isClient = (role: string): boolean =>
    replies.some((tag) => tag in { ...vocabulary.roles[role]?.receives });
  const mayRestart = (role: string): boolean =>
    isClient(role) && vocabulary.roles[role]!.durable !== undefined;

  const roles = mapValues(vocabulary.roles, (role, name) => {
    // A late tag, such as `LateWrite`, is a write that the store sends to itself, to take effect
    // after the client got `Failed`. It has no reply, so it needs no restart count.
    const store = stores.find((candidate) => candidate.name === name);
    if (store) return withRestartsInMessages(role, (tag) => !lateTagsOf(store).includes(tag));
    const client = withRestartsInMessages(role, (tag) => replies.includes(tag));
    return mayRestart(name) ? withRestartsInState(name, client) : client;
  });

  const wrapRules = (tables: Model["rules"]) =>
    mapValues(tables, (table, role) =>
      mapValues(table, (rule, tag) => {
        if (isStore(model, role)) return wrapStoreRule(model, rule);
        return isClient(role) ? wrapClientRule(model, rule, tag) : rule;
      }),
    );
  const rules = mapValues(model.rules, (table, role) =>
    mayRestart(role) ? { ...table, Restart: table["Restart"] ?? DEFAULT_RESTART } : table,
  );

  const wrapJoints = <T extends Readonly<Record<string, Partial<Joint> | undefined>>>(steps: T) =>
    mapValues(steps, (step) => wrapJoint(model, step));
  const wrapObsoletes = <T extends object>(table: T) =>
    wrapAll(table, (predicate: Obsolete) => wrapObsolete(model, predicate));
  const wrapRecorders = <T extends object>(table: T) =>
    wrapAll(table, (recorder: Recorder) => wrapRecorder(model, recorder));

  const wrapBug = (bug: Bug): Bug => ({
    ...bug,
    ...(bug.rules && { rules: wrapRules(bug.rules as Model["rules"]) }),
    ...(bug.joint && { joint: wrapJoints(bug.joint) }),
    ...(bug.obsolete && { obsolete: wrapObsoletes(bug.obsolete) }),
    durable: mapValues(bug.durable ?? {}, (fields, role) =>
      mayRestart(role) ? [...fields, RESTARTS] : fields,
    ),
  });

  // The search evaluates properties together if they have the same `observation` object. Wrap each
  // such object only once, so that the wrapped properties still share one object.
  const wrapObservation = cached((observation: Observation) =>
    wrapAll(observation, wrapReader<Reader>),
  );
  const wrapCondition = <T extends { readonly observation: Observation }>(condition: T): T => ({
    ...condition,
    observation: wrapObservation(condition.observation),
  });

  return {
    ...model,
    vocabulary: { ...vocabulary, roles },
    rules: wrapRules(rules),
    ...(joint && { joint: wrapJoints(joint) }),
    ...(obsolete && { obsolete: wrapObsoletes(obsolete) }),
    ...(history && { history: { ...history, record: wrapRecorders(history.record) } }),
    properties: mapValues(model.properties, wrapCondition),
    scenarios: mapValues(model.scenarios, (scenario) =>
      scenario.within ? { ...scenario, within: wrapCondition(scenario.within) } : scenario,
    ),
    bugs: mapValues(model.bugs, wrapBug),
  };
};

/**
 * Adds a hidden field to those message types of the role that `isMarked` selects. In a request to
 * the shared store and in its reply, the field says how often the client had restarted.
 */
const withRestartsInMessages = (role: Role, isMarked: (tag: string) => boolean): Role => {
  if (role.receives === undefined) return role;
  const receives: Tags = mapValues(role.receives, (fields, tag) =>
    isMarked(tag) ? { ...fields, [RESTARTS]: optionalField(S.Int) } : fields,
  );
  return { ...role, receives };
};

/**
 * Adds a hidden field to the state of a store client, which counts the client's restarts and
 * survives crashes.
 */
const withRestartsInState = (name: string, role: Role): Role => {
  const fields = plainFieldsOf(role.state);
  if (fields === undefined)
    throw new UsageError(
      `role ${name} uses the store and can restart, so its state must be an S.Struct`,
    );

  const state = S.Struct({ ...fields, [RESTARTS]: S.optional(S.Int) });
  const durable = [...new Set([...role.durable!, RESTARTS])];
  return { ...role, state, durable };
};

/**
 * The `Restart` rule of a client that has none, so that `wrapClientRule` has a rule in which to
 * count restarts. `generated` marks it as not the author's: it has no source line, and need never
 * fire.
 */
const DEFAULT_RESTART = generated<AnyRule>((state) => ({ state, sends: [] }));

/**
 * All wrapper functions that this file has made. A model that is derived from an already wrapped
 * model contains some of them, and they must not be wrapped a second time.
 */
const wrappers = new WeakSet<object>();

const wrapOnce = <F extends object>(written: F, wrapper: F): F => {
  if (wrappers.has(written)) return written;
  wrappers.add(wrapper);
  return wrapper;
};

/**
 * Whether a rule's result has a well-formed list of sends. Restart counts are added only to such a
 * result. A malformed result is passed on unchanged, so that the usual validation reports it.
 */
const hasSends = (result: RuleResult): result is Outcome<object> =>
  !isChoice(result) &&
  Array.isArray(result?.sends) &&
  result.sends.every((send: Send) => Array.isArray(send?.to));

const markOutcome = <R extends RuleResult>(model: Model, result: R, restarts: number): R =>
  restarts > 0 && hasSends(result) && isRecord(result.state)
    ? {
        ...result,
        state: withRestarts(result.state, restarts),
        sends: markRequests(model, result.sends, restarts),
      }
    : result;

const wrapClientRule = (model: Model, rule: AnyRule, tag: string): AnyRule => {
  // `standingFor` gives the wrapper the rule's citation, source location and source text, so that
  // reports and the model's digest refer to the author's rule.
  const wrapper = standingFor<AnyRule>(rule, (state, event, context) => {
    const restarts = restartsOfValue(state);
    // The `BeforeMessage` hook expects the fields of the messages that the author declared, so skip
    // the hook for messages from the store.
    if (tag === "BeforeMessage" && isFromStore(model, event)) return null;
    if (isOutdatedReply(state, event, model)) return { state, sends: [] };

    const result = rule(visiblePart(state), visiblePart(event), context);
    return mapOutcomes(result, (outcome) =>
      markOutcome(model, outcome, tag === "Restart" ? restarts + 1 : restarts),
    );
  });
  // A timer rule's `left` computes the time until its deadline. It reads the state too, so it needs
  // its own wrapper to hide the restart count.
  const { left } = rule;
  return wrapOnce(rule, Object.assign(wrapper, left && { left: wrapReader(left) }));
};

const wrapStoreRule = (model: Model, rule: StoreRule): StoreRule =>
  wrapOnce(
    rule,
    standingFor<StoreRule>(rule, (state, request, context, fault) => {
      const own = restartsOfValue(request);
      const result = rule(state, visiblePart(request), context, fault, own);
      return mapOutcomes(result, (outcome) => {
        if (!hasSends(outcome)) return outcome;
        const sends = outcome.sends.map(({ restarts, ...send }: StoreSend) =>
          marked(send, restarts ?? (isToStore(model, send) ? 0 : own)),
        );
        return { ...outcome, sends };
      });
    }),
  );

/**
 * Wraps a joint (multi-node) step. The author's code gets the participants' states without the
 * field in which a store client counts its restarts, and that field is put back afterwards.
 */
const wrapJoint = (model: Model, { rule, when, ...rest }: Partial<Joint>): Partial<Joint> => ({
  ...rest,
  ...(when && { when: wrapReader(when) }),
  ...(rule && { rule: wrapJointRule(model, rule) }),
});

const wrapJointRule = (model: Model, rule: Joint["rule"]): Joint["rule"] =>
  wrapOnce(
    rule,
    standingFor<Joint["rule"]>(rule, (state, others, together, context) => {
      const result = rule(visiblePart(state), others.map(visiblePart), together, context);
      if (!Array.isArray(result?.partners)) return result;
      return {
        node: markOutcome(model, result.node, restartsOfValue(state)),
        partners: result.partners.map((outcome, at) =>
          markOutcome(model, outcome, restartsOfValue(others[at] ?? {})),
        ),
      };
    }),
  );

type Reader = (...args: never[]) => unknown;

/**
 * Wraps a model's observation, guard or deadline function, so that it gets states and messages
 * without the restart count that the checker hides in them.
 */
const wrapReader = <F extends Reader>(read: F): F => {
  const wrapper = (...args: readonly unknown[]): unknown =>
    read(...(args.map((value) => (isRecord(value) ? visiblePart(value) : value)) as never[]));
  return wrapOnce(read, standingFor<Reader>(read, wrapper) as F);
};

/**
 * Applies `wrap` to every function in a table that is keyed by role. A role's entry is either a
 * function, or a nested table with a function for each event name.
 */
const wrapAll = <T extends object, F>(table: T, wrap: (written: F) => F): T =>
  mapValues(table, (entry) =>
    typeof entry === "function" ? wrap(entry as F) : wrapAll(entry, wrap),
  );

/**
 * Wraps a model's `obsolete` predicate, which says that a message can never have an effect again. A
 * store reply from before the client's last restart is always obsolete, since the client ignores
 * it. The model's predicate is not called for such a reply.
 */
const wrapObsolete = (model: Model, obsolete: Obsolete): Obsolete =>
  wrapOnce(
    obsolete,
    standingFor<Obsolete>(obsolete, (state, message, context) =>
      // `isOutdatedReply` only says that the counts differ. Verification of `obsolete` also pairs a
      // reply with states from before its request. There the reply's count is the higher one, and a
      // restart can make it current, so only a lower count is obsolete for good.
      isOutdatedReply(state, message, model)
        ? restartsOfValue(message) < restartsOfValue(state)
        : obsolete(visiblePart(state), visiblePart(message), context),
    ),
  );

/**
 * Wraps a function that updates the history variable, so that it skips the store replies that the
 * client ignores.
 *
 * Do not give the wrapper enumerable properties. A role's entry in `history.record` may also be a
 * table of functions by event name, and the properties would be mistaken for such a table.
 */
const wrapRecorder = (model: Model, recorder: Recorder): Recorder => {
  const wrapper: Recorder = (history, event, step) => {
    const { before, after } = step;
    if (isOutdatedReply(before, event, model)) return history;

    // `step.tag` is a getter, by which the search learns whether the model's function reads the
    // tag. Spreading `step` would call that getter, so copy the property descriptors instead.
    const visibleStep: typeof step = Object.create(Object.getPrototypeOf(step), {
      ...Object.getOwnPropertyDescriptors(step),
      before: { value: visiblePart(before), enumerable: true },
      after: { value: visiblePart(after), enumerable: true },
    });
    return recorder(history, visiblePart(event), Object.freeze(visibleStep));
  };
  // The model's digest covers the source text of its functions, so show the author's text.
  // `standingFor` would do that too, but adds enumerable properties.
  Object.defineProperty(wrapper, "toString", { value: () => recorder.toString() });
  return wrapOnce(recorder, wrapper);
};
