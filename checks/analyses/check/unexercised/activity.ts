/**
 * Finds messages that are never sent, rules without effect, and fields that never change. It reads
 * the memo of rule results, which has every step of the search and perhaps some unreachable steps.
 * So whatever is missing from the memo happens in no run.
 */
import type { Tables } from "../../../engine/states/tables.ts";
import { fieldNamesOf, hasFiles, isDiskField } from "../../../model/faults/restarts.ts";
import { isStore } from "../../../model/faults/store.ts";
import { initialOutcomes } from "../../../model/initial.ts";
import type { Instance, Node } from "../../../model/instance.ts";
import { isHiddenField } from "../../../results/hidden-fields.ts";
import type { Unexercised } from "../../../results/report.ts";

/**
 * Lists a model's empty roles, unsent messages, rules without effect, and constant fields.
 * @param mayFire returns false only for a rule that fires in no run.
 */
export const inactiveParts = (
  tables: Tables,
  mayFire: (rule: string) => boolean,
): readonly Unexercised[] => {
  const { instance, history } = tables;
  const { sent, idle } = effectsOf(tables, mayFire);
  const unsent = declaredMessages(instance).filter((tag) => !sent.has(tag));
  const fields = [
    ...constantFields(tables),
    ...(history.isKept && history.size === 1 ? ["history"] : []),
  ];

  return [
    ...emptyRolesOf(instance),
    ...unsent.map((name): Unexercised => ({ kind: "unsent", name })),
    ...idle.map((name): Unexercised => ({ kind: "no-effect", name })),
    ...fields.map((name): Unexercised => ({ kind: "constant", name })),
  ];
};

export const emptyRolesOf = ({ model, setting }: Instance): readonly Unexercised[] =>
  Object.keys(model.vocabulary.roles)
    .filter((role) => setting.nodes[role]!.length === 0)
    .map((name) => ({ kind: "empty-role", name }));

/** Lists the rules outside `fired`, for a method whose report has no counts of rules. */
export const rulesThatNeverFire = (
  { instance, steps }: Tables,
  fired: ReadonlySet<string>,
): readonly Unexercised[] =>
  unfiredAmong(
    instance,
    steps.coverage.rules.map(({ rule }) => rule),
    fired,
  );

export const unfiredAmong = (
  instance: Instance,
  rules: readonly string[],
  fired: ReadonlySet<string>,
): readonly Unexercised[] =>
  rules.flatMap((name) => {
    const [role = "", tag = ""] = name.split(".");
    return isUserRule(instance, role, tag) && !fired.has(name) ? [{ kind: "unfired", name }] : [];
  });

/** Whether a rule was written by the model's author, not generated for a store or file system. */
export const isUserRule = ({ model }: Instance, role: string, tag: string): boolean => {
  const rule = model.rules[role]?.[tag];
  const isOfFiles = tag === "WriteBack" && hasFiles(model.vocabulary.roles[role]!);
  return rule !== undefined && !("isGenerated" in rule) && !isOfFiles;
};

/** The message tags that some node has a rule for. Roles without nodes are reported separately. */
const declaredMessages = (instance: Instance): readonly string[] => {
  const tags = instance.nodes.flatMap(({ role, tagNumber }) =>
    [...tagNumber.keys()].filter((tag) => isUserRule(instance, role, tag)),
  );
  return [...new Set(tags)];
};

/** Returns the tags of all sent messages, and the rules that fire but never have any effect. */
const effectsOf = (tables: Tables, mayFire: (rule: string) => boolean) => {
  const { instance, steps, envelopes, history } = tables;
  const names = steps.coverage.rules.map(({ rule }) => rule);
  const isLive = names.map(mayFire);
  const initial = initialOutcomes(instance).flatMap((outcomes) => outcomes);
  const sent = new Set(
    initial.flatMap(({ sends }) => sends.filter(({ to }) => to.length > 0).map(({ tag }) => tag)),
  );

  const isSent = new Uint8Array(envelopes.size);
  /**
   * For each rule id, whether some step of the rule has an effect; undefined if it has no steps.
   */
  const hasEffect: (boolean | undefined)[] = [];
  for (let step = 0; step < steps.size; step++) {
    const rule = steps.rule(step);
    if (!isLive[rule]) continue;
    const sends = steps.sends(step);
    for (const envelope of sends) isSent[envelope] = 1;
    hasEffect[rule] ||=
      sends.length > 0 || steps.after(step) !== steps.before(step) || history.hasRecorder(step);
  }

  // Sent messages are read from the memoised rule results, but these may lack the results of joint
  // steps (atomic steps of several nodes). So if the model has joint steps, every message that the
  // engine has interned counts as sent.
  const hasJoint = instance.joint.length > 0;
  for (let envelope = 0; envelope < isSent.length; envelope++) {
    const isDeclared = envelopes.tag(envelope) < nodeOf(tables, envelope).receives.length;
    if (isDeclared && (hasJoint || isSent[envelope] === 1)) sent.add(envelopes.type(envelope).tag);
  }

  const idle = instance.nodes
    .flatMap(({ role, receives, inputs }) =>
      [
        ...receives.filter(({ tag }) => sent.has(tag)),
        ...inputs.filter(({ kind }) => kind !== "restart"),
      ].filter(({ tag }) => isUserRule(instance, role, tag)),
    )
    .map(({ name }) => name)
    .filter((name) => hasEffect[names.indexOf(name)] === false);
  return { sent, idle: [...new Set(idle)] };
};

const nodeOf = ({ instance, envelopes }: Tables, envelope: number): Node =>
  instance.nodes[envelopes.receiver(envelope)]!;

/** The fields, as `role.field`, that have the same value in all local states of their role. */
const constantFields = ({ instance, steps }: Tables): readonly string[] => {
  const { model, nodes } = instance;
  const isConstant = (members: readonly Node[], field: string): boolean => {
    let first: number | undefined;
    for (const { index } of members) {
      const numberOf = steps.records[index]!.field(field);
      for (let local = 0; local < steps.localCount(index); local++) {
        first ??= numberOf(local);
        if (numberOf(local) !== first) return false;
      }
    }
    return first !== undefined;
  };

  return [...Map.groupBy(nodes, ({ role }) => role)]
    .filter(([role]) => !isStore(model, role))
    .flatMap(([role, members]) =>
      (fieldNamesOf(members[0]!.shape) ?? [])
        .filter((field) => !isGenerated(instance, role, field) && isConstant(members, field))
        .map((field) => `${role}.${field}`),
    );
};

/**
 * Whether the modelling language, not the model's author, has added a field to a role's state, to
 * implement the shared store or the role's file system.
 */
const isGenerated = ({ model: { vocabulary } }: Instance, role: string, field: string): boolean =>
  isHiddenField(field) || isDiskField(vocabulary.roles[role]!, field);
