/** Detects a misspelt field in the first argument of `timeout`, which would read as "not set". */
import { attempt } from "../base/errors.ts";
import { misspelt } from "../base/names.ts";
import { callModel } from "./apply.ts";
import type { Node } from "./instance.ts";
import type { Input } from "./instance/inputs.ts";
import { isPlainObject, shapesIn, structFields } from "./schema/shape.ts";
import { warn } from "./warnings.ts";

/** The most states in which one timer is examined. */
const MAX_EXAMINED = 20;
const examined = new WeakMap<Input, number>();

/** Warns if the time left of a timer reads a field that the node's schema has nowhere. */
export const warnOfMisspeltCountdown = (node: Node, timer: Input, state: object): void => {
  const times = examined.get(timer) ?? 0;
  if (times >= MAX_EXAMINED) return;
  examined.set(timer, times + 1);
  const { left, payload, name, rule } = timer;
  const fields = shapesIn(node.shape).flatMap((shape) => structFields(shape).map((it) => it.name));
  const note = (read: string): void => {
    const near = misspelt(read, fields);
    const text = `the time left of ${name} reads ${read}, but a ${node.role} has no such field`;
    warn(node.context.parameters, rule, near === null ? text : `${text}; did you mean ${near}?`);
  };
  const watched = (value: unknown): unknown => {
    const keys = isPlainObject(value) ? Object.keys(value) : [];
    if (keys.length === 0 || !keys.every((key) => fields.includes(key))) return value;
    const get = (target: object, read: string | symbol): unknown => {
      if (typeof read === "string" && !(read in target) && !fields.includes(read)) note(read);
      return watched(Reflect.get(target, read));
    };
    return new Proxy({ ...(value as object) }, { get });
  };
  attempt(() =>
    callModel(() => left!(watched(state) as object, payload, node.context), { rule: name }),
  );
};
