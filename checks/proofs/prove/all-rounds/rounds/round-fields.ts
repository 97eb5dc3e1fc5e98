/**
 * Finds the fields that hold rounds, and checks that nothing else in a model depends on the number
 * of rounds. Mistaking another integer field for a round is sound, since every integer has a round
 * class.
 */
import { orNull, type Fields } from "../../../../base/values.ts";
import { callModel } from "../../../../model/apply.ts";
import { FieldReads } from "../../../../model/functions/field-reads.ts";
import { shapeOf, shapeOfFields } from "../../../../model/schema/read.ts";
import {
  containsSignatures,
  isSignedShape,
  partsOf,
  type Shape,
  structFields,
} from "../../../../model/schema/shape.ts";
import { ROUND_NAMES } from "../../extent.ts";
import type { Family } from "../../family.ts";
import { OutsideFragment } from "../../fragment.ts";
import { isRoundClass, ROUND_CLASSES, type RoundClass } from "./classes.ts";

export class RoundFields {
  /** The name of the parameter that bounds the rounds. */
  readonly parameter: string;
  /** The least value of the round fields of each name. */
  readonly #minima = new Map<string, number>();

  /** @throws OutsideFragment */
  constructor(family: Family, parameter: string) {
    this.parameter = parameter;
    refuseDependents(family, parameter);

    // A limit in a schema is a parameter plus a constant, so two values reveal any dependency.
    const { parameters } = family.instance;
    const shapes = schemasOf(family, parameters);
    const larger =
      orNull(() =>
        schemasOf(family, { ...parameters, [parameter]: Number(parameters[parameter]) + 1 }),
      ) ?? refuseSchema(`a lower limit depends on ${parameter}`);
    const ranges = shapes.flatMap((shape) => rangesIn(shape));
    for (const [at, { field, min, max }] of larger.flatMap((shape) => rangesIn(shape)).entries()) {
      if (min !== ranges[at]!.min)
        refuseSchema(`the lower limit of ${field} depends on ${parameter}`);
      const namesakes = ranges.filter((range) => range.field === field);
      if (max !== ranges[at]!.max)
        this.#minima.set(field, Math.min(...namesakes.map((range) => range.min)));
    }

    if (this.#minima.size === 0)
      refuseSchema(
        `no field depends on ${parameter}; declare rounds as int(0, "${parameter} - 1")`,
      );
    if (this.has("value")) refuseSchema(`the number of values depends on ${parameter}`);
    const textOf = (all: readonly Shape[]) =>
      JSON.stringify(all.map((shape) => this.foldShape(shape, ROUND_CLASSES.same)));
    if (textOf(shapes) !== textOf(larger))
      refuseSchema(`the size of a list or of a certificate depends on ${parameter}`);
  }

  has(field: string): boolean {
    return this.#minima.has(field);
  }

  /** The least round that a field may hold. For any other name, it is the least of all rounds. */
  minimumOf(field: string): number {
    return this.#minima.get(field) ?? Math.min(...this.#minima.values());
  }

  /** Replaces the integers of a schema's round fields by round classes. @throws OutsideFragment */
  foldShape(shape: Shape, classes: readonly RoundClass[], field = ""): Shape {
    const fold = (part: Shape, name = field): Shape => this.foldShape(part, classes, name);
    const hasRounds = (part: Shape) => rangesIn(part, field).some((range) => this.has(range.field));
    const refuse = () => refuseSchema(`${field} collects rounds, which only a set of votes may`);
    if (shape.kind === "literal" && shape.values.some(isRoundClass))
      refuseSchema(`${field} has a reserved text`);

    switch (shape.kind) {
      case "int":
      case "literal": {
        const others =
          shape.kind === "int" ? [] : shape.values.filter((value) => !Number.isInteger(value));
        return hasRounds(shape) ? { kind: "literal", values: [...others, ...classes] } : shape;
      }
      case "struct":
        return {
          ...shape,
          fields: shape.fields.map((part) => ({ ...part, shape: fold(part.shape, part.name) })),
        };
      case "tuple":
        return { ...shape, items: shape.items.map((item) => fold(item)) };
      case "union": {
        if (mayConfuseSigned(shape.members.filter(hasRounds).map((member) => fold(member))))
          refuseSchema(
            `${field} has a signed case and another that only their rounds tell apart; add a tag, or use null`,
          );
        return { ...shape, members: shape.members.map((member) => fold(member)) };
      }
      case "list":
        return { ...shape, item: fold(shape.item) };
      case "set": {
        const hasVoter = structFields(shape.item).some(
          (part) => part.name === "by" && part.shape.kind === "node",
        );
        const isVotes = isSignedShape(shape) || hasVoter;
        return hasRounds(shape) && !isVotes ? refuse() : { ...shape, item: fold(shape.item) };
      }
      case "map":
        return hasRounds(shape.record ? shape : shape.key)
          ? refuse()
          : { ...shape, value: fold(shape.value) };
      case "refined":
        return hasRounds(shape) ? fold(shape.of) : shape;
      case "node":
      case "string":
        return shape;
    }
  }
}

const MENTIONS_ROUNDS = new RegExp(ROUND_NAMES.join("|"), "i");

/**
 * Finds the parameters that a reader might take to be unbounded along with `unbounded`: those that
 * limit an integer field, and those that are named after rounds, such as `roundsPerEpoch`.
 */
export const fixedLimitsOf = (family: Family, unbounded: string): Record<string, number> => {
  const { parameters } = family.instance;
  const rangesAt = (changed: Fields) =>
    orNull(() =>
      JSON.stringify(
        schemasOf(family, { ...parameters, ...changed }).flatMap((shape) => rangesIn(shape)),
      ),
    );
  return Object.fromEntries(
    Object.entries(family.constants).flatMap(([name, value]) =>
      typeof value === "number" &&
      name !== unbounded &&
      (MENTIONS_ROUNDS.test(name) || rangesAt({ [name]: value + 1 }) !== rangesAt({}))
        ? [[name, value]]
        : [],
    ),
  );
};

const refuseSchema = (reason: string): never => {
  throw new OutsideFragment({ name: "vocabulary" }, reason);
};

/**
 * Whether a signed case of a union overlaps another case, whose values could then pass for signed.
 */
const mayConfuseSigned = (cases: readonly Shape[]): boolean =>
  cases
    .filter(containsSignatures)
    .some((signed) =>
      cases.some(
        (other) => other !== signed && !hasOwnMark(signed, other) && !hasOwnMark(other, signed),
      ),
    );

/** Whether a record requires a field, or a literal in a field, that another record cannot have. */
const hasOwnMark = (record: Shape, other: Shape): boolean =>
  other.kind === "struct" &&
  structFields(record).some(({ name, shape, optional }) => {
    const rival = other.fields.find((field) => field.name === name)?.shape;
    const areDisjoint =
      shape.kind === "literal" &&
      rival?.kind === "literal" &&
      !shape.values.some((value) => rival.values.includes(value));
    return !optional && (rival === undefined || areDisjoint);
  });

const schemasOf = ({ model, roles }: Family, parameters: Fields): readonly Shape[] =>
  roles.flatMap(({ name }) => {
    const { state, receives = {}, timers = {}, requests = {} } = model.vocabulary.roles[name]!;
    const events = [receives, timers, requests].flatMap((tags) => Object.values(tags));
    return [
      shapeOf(state, parameters),
      ...events.map((fields) => shapeOfFields(fields, parameters)),
    ];
  });

interface FieldRange {
  readonly field: string;
  readonly min: number;
  readonly max: number;
}

const rangesIn = (shape: Shape, field = ""): readonly FieldRange[] => {
  if (shape.kind === "int") return [{ field, min: shape.min, max: shape.max }];
  if (shape.kind === "struct")
    return shape.fields.flatMap((part) => rangesIn(part.shape, part.name));
  if (shape.kind !== "literal") return partsOf(shape).flatMap((part) => rangesIn(part, field));
  return shape.values
    .filter(Number.isInteger)
    .map((value) => ({ field, min: Number(value), max: Number(value) }));
};

/** Rejects the declarations through which the number of rounds could change a model unnoticed. */
const refuseDependents = ({ model, instance, roles }: Family, parameter: string): void => {
  for (const [name, rule] of Object.entries(model.defaults ?? {})) {
    const reads = new FieldReads();
    const part = { name: `defaults.${name}`, rule };
    callModel(() => rule(reads.watch({ ...instance.parameters })), { rule: part.name });
    if (name !== parameter && (reads.isWhole || reads.names.includes(parameter)))
      throw new OutsideFragment(part, `it depends on ${parameter}`);
  }

  const { faults = {} } = model.scenarios[instance.scenarioName]!;
  if (JSON.stringify(Object.values(faults)).includes(parameter))
    throw new OutsideFragment(
      { name: `scenario ${instance.scenarioName}` },
      `its faults depend on ${parameter}`,
    );
  for (const { name, node } of roles) {
    // The induction takes its inputs from the instance, which omits an event without any payload.
    const { timers, requests } = model.vocabulary.roles[name]!;
    for (const tag of Object.keys({ ...timers, ...requests }))
      if (!node.inputs.some((input) => input.tag === tag))
        throw new OutsideFragment(
          { name: `${name}.${tag}` },
          `its schema allows no value; raise ${parameter}`,
        );
  }
  if (instance.signatures.flaws.length > 0)
    throw new OutsideFragment({ name: "signatures" }, "they have flaws");
};
