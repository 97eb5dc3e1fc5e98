/**
 * Warns of a misspelt field in the function that gives a timer's remaining time, as in
 * `timeout((node) => node.laese, rule)`. The function then returns undefined, which means that the
 * timer is not set, so the timer would silently never expire.
 */
import { attempt } from "../base/errors.ts";
import { misspelt } from "../base/names.ts";
import { modelWarning } from "../results/warnings.ts";
import { callModel } from "./apply.ts";
import type { Node } from "./instance.ts";
import type { Input } from "./instance/inputs.ts";
import { isPlainObject, shapesIn, structFields } from "./schema/shape.ts";
import { warn } from "./warnings.ts";

/** The maximum number of node states in which one timer is examined for misspelt fields. */
const MAX_EXAMINED = 20;
const timesExamined = new WeakMap<Input, number>();

/**
 * Calls the function that gives a timer's remaining time on a proxy of the node's state, and warns
 * if the function reads a field name that occurs nowhere in the state's schema.
 */
export const warnOfMisspeltCountdown = (node: Node, timer: Input, state: object): void => {
  const times = timesExamined.get(timer) ?? 0;
  if (times >= MAX_EXAMINED) return;
  timesExamined.set(timer, times + 1);

  const { left, payload, name, rule } = timer;
  const fields = shapesIn(node.shape).flatMap((shape) =>
    structFields(shape).map((field) => field.name),
  );
  const warnOfField = (fieldName: string): void => {
    const suggestion = misspelt(fieldName, fields);
    warn(
      node.context.parameters,
      rule,
      modelWarning("misspelt-countdown", name, fieldName, node.role, suggestion),
    );
  };

  const withReadCheck = (value: unknown): unknown => {
    const keys = isPlainObject(value) ? Object.keys(value) : [];
    if (keys.length === 0 || !keys.every((key) => fields.includes(key))) return value;
    const get = (target: object, fieldName: string | symbol): unknown => {
      if (typeof fieldName === "string" && !(fieldName in target) && !fields.includes(fieldName))
        warnOfField(fieldName);
      return withReadCheck(Reflect.get(target, fieldName));
    };
    return new Proxy({ ...(value as object) }, { get });
  };

  attempt(() =>
    callModel(() => left!(withReadCheck(state) as object, payload, node.context), { rule: name }),
  );
};
