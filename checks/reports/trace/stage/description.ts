/** Derives from a model's schemas what the stage needs to draw any of its states. */
import type { Instance } from "../../../model/instance.ts";
import { arrayKindsOf } from "../../../model/schema/arrays.ts";
import { partsOf, type Shape } from "../../../model/schema/shape.ts";
import type { FieldKinds } from "./marks.ts";

export interface Description {
  /** By node. */
  readonly fields: Readonly<Record<string, FieldKinds>>;
  /** The enumerations of the schemas, such as phases. The words of one get different colours. */
  readonly enumerations: readonly (readonly string[])[];
}

export const descriptionOf = ({ nodes }: Instance): Description => {
  const shapes = [
    ...nodes.map(({ shape }) => shape),
    ...nodes.flatMap(({ receives }) => receives.map(({ shape }) => shape)),
  ];
  const enumerations = [...new Set(shapes)].flatMap(enumerationsIn);
  return {
    fields: Object.fromEntries(nodes.map(({ id, shape }) => [id, fieldKindsOf(shape)])),
    enumerations: [...new Map(enumerations.map((words) => [words.join(), words])).values()],
  };
};

const enumerationsIn = (shape: Shape): readonly (readonly string[])[] => {
  if (shape.kind !== "literal") return partsOf(shape).flatMap(enumerationsIn);
  const words = shape.values.filter((value) => typeof value === "string");
  return words.length === 0 ? [] : [words];
};

const fieldKindsOf = (state: Shape): FieldKinds => {
  const countdowns = countdownsIn(state);
  return {
    arrays: arrayKindsOf(state),
    ...(countdowns.length > 0 && { countdowns: Object.fromEntries(countdowns) }),
  };
};

const countdownsIn = (state: Shape): readonly (readonly [field: string, max: number])[] =>
  state.kind === "struct"
    ? state.fields.flatMap(({ name, shape }) =>
        [shape, ...partsOf(shape)].flatMap((one) =>
          one.kind === "int" && one.countdown ? [[name, one.max] as const] : [],
        ),
      )
    : partsOf(state).flatMap(countdownsIn);
