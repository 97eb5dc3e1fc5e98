/**
 * Lists what happens in no run of a proved model: rounds, rules, messages and changes of fields. A
 * slip in a model often removes the very runs that have the bug.
 */
import { equal } from "../../../../models/language/protocol.ts";
import { range } from "../../../base/collections.ts";
import { type Fields, orNull } from "../../../base/values.ts";
import { shapeOf } from "../../../model/schema/read.ts";
import { type Field, shapesIn, structFields } from "../../../model/schema/shape.ts";
import { isHiddenField } from "../../../results/hidden-fields.ts";
import type { FamilyReport } from "../../../results/prove-report.ts";
import type { Unexercised } from "../../../results/report.ts";
import { ROUND_NAMES, valuesAt } from "../extent.ts";
import type { Family, FamilyRole } from "../family.ts";
import type { ActiveStep } from "./possible-steps.ts";

/** @param steps has every step that some run takes. */
export const inactivityOf = (
  family: Family,
  steps: readonly ActiveStep[],
  rounds: FamilyReport["rounds"] = {},
): Pick<FamilyReport, "unreachedRounds" | "unexercised"> => {
  const unreached = Object.entries(rounds)
    .map(([name, count]) => [name, unreachedRoundsOf(family, steps, name, count)] as const)
    .filter(([, numbers]) => numbers.length > 0);
  const unexercised = unexercisedOf(family, steps);
  return {
    ...(unreached.length > 0 && { unreachedRounds: Object.fromEntries(unreached) }),
    ...(unexercised.length > 0 && { unexercised }),
  };
};

const unexercisedOf = ({ roles }: Family, steps: readonly ActiveStep[]): readonly Unexercised[] => {
  const fired = new Set(steps.map(({ cause }) => cause?.rule));
  const sent = new Set(steps.flatMap(({ sends }) => sends.map(({ type }) => type.tag)));
  const messages = roles.flatMap(({ node }) => node.receives);
  const inputs = roles.flatMap(({ node }) => node.inputs.filter(({ kind }) => kind !== "restart"));

  const entries = (kind: Unexercised["kind"], names: readonly string[]) =>
    Array.from(new Set(names), (name): Unexercised => ({ kind, name }));
  return [
    ...entries(
      "unsent",
      messages.map(({ tag }) => tag).filter((tag) => !sent.has(tag)),
    ),
    ...entries(
      "no-effect",
      [...messages, ...inputs].map(({ name }) => name).filter((name) => !fired.has(name)),
    ),
    ...entries(
      "constant",
      roles.flatMap((role) => constantFieldsOf(role, statesOf(role, steps))),
    ),
  ];
};

const statesOf = (role: FamilyRole, steps: readonly ActiveStep[]): readonly Fields[] => [
  ...new Set(steps.filter((step) => step.role === role).map(({ to }) => to.state as Fields)),
];

/** Lists the fields that never change, except sets, whose votes the automaton does not record. */
const constantFieldsOf = (role: FamilyRole, states: readonly Fields[]): readonly string[] =>
  structFields(role.node.shape)
    .filter(({ name }) => !isHiddenField(name))
    .filter(({ name }) =>
      states.every(
        (state) => !(state[name] instanceof Set) && equal(state[name], states[0]![name]),
      ),
    )
    .map(({ name }) => `${role.name}.${name}`);

/** @param parameter names the rounds, such as `views`. A model need not have that parameter. */
const unreachedRoundsOf = (
  family: Family,
  steps: readonly ActiveStep[],
  parameter: string,
  count: number,
): readonly number[] => {
  const { fields, values } = roundRecordsOf(family, steps, parameter);
  const ranges = fields.flatMap(({ shape }) =>
    shapesIn(shape).filter((part) => part.kind === "int"),
  );
  if (ranges.length === 0) return [];

  const reached = new Set(values);
  const lowest = Math.max(0, Math.min(...ranges.map(({ min }) => min)));
  const highest = Math.max(...ranges.map(({ max }) => max));
  // A schema may allow more numbers than there are rounds, such as 0 where rounds count from 1.
  const skipsLowest = highest - lowest >= count && !reached.has(lowest);
  const first = lowest + Number(skipsLowest);
  const last =
    LAST_ROUND.test(parameter) && highest === count
      ? highest
      : Math.min(highest, first + count - 1);
  return range(last + 1).filter((round) => round >= first && !reached.has(round));
};

/** Matches a parameter that may hold the number of the last round, instead of a count. */
const LAST_ROUND = /^(max|last).*[^s]$/i;

/**
 * Finds the fields that hold rounds, and their values in the steps. If nodes have a state field such
 * as `view`, only its values count as reached rounds. Otherwise a round also counts if a message or
 * request of that round moves a node.
 */
const roundRecordsOf = (family: Family, steps: readonly ActiveStep[], parameter: string) => {
  const own = ROUND_NAMES.filter((name) => parameter.toLowerCase().includes(name));
  const isNamed = ({ name }: Field): boolean => own.includes(name);
  const inStates = (fieldsOf: (role: FamilyRole) => readonly Field[]) => ({
    fields: family.roles.flatMap(fieldsOf),
    values: family.roles.flatMap((role) =>
      fieldsOf(role).flatMap(({ name }) =>
        statesOf(role, steps).flatMap((state) => valuesAt(name, state)),
      ),
    ),
  });

  const current = inStates(({ node }) => structFields(node.shape).filter(isNamed));
  if (current.fields.length > 0) return current;

  const bounded = inStates((role) => fieldsBoundedBy(family, role, parameter));
  const isRound = ({ name }: Field): boolean => (own.length > 0 ? own : ROUND_NAMES).includes(name);
  const ofEvents = family.roles
    .flatMap(({ node }) => [...node.receives, ...node.inputs])
    .flatMap(({ shape }) => shapesIn(shape).flatMap(structFields).filter(isRound));
  const moves = steps.filter(({ from, to, sends }) => from !== to || sends.length > 0);
  const payloads = [...new Set(moves.map(({ cause }) => cause?.payload))];
  return {
    fields: [...bounded.fields, ...ofEvents],
    values: [
      ...bounded.values,
      ...ofEvents.flatMap(({ name }) => payloads.flatMap((payload) => valuesAt(name, payload))),
    ],
  };
};

/** The integer fields of a role's state whose range grows with a parameter. */
const fieldsBoundedBy = (
  { model, instance: { parameters } }: Family,
  role: FamilyRole,
  parameter: string,
): readonly Field[] => {
  const raised = { ...parameters, [parameter]: Number({ ...parameters }[parameter]) + 1 };
  const wider = orNull(() =>
    structFields(shapeOf(model.vocabulary.roles[role.name]!.state, raised)),
  );
  return structFields(role.node.shape).filter(
    ({ shape }, at) => shape.kind === "int" && wider !== null && !equal(shape, wider[at]!.shape),
  );
};
