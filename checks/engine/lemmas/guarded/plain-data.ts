/** Tells plain data from objects that run code of their own when they are read. */
import { MergedVotes } from "../../../../models/language/merged-votes.ts";
import { isProxy } from "../../../base/host/host.ts";

/** The checker freezes a collection by giving it these methods, which throw. */
const MUTATORS = new Set(["add", "set", "delete", "clear"]);
/** A certificate is a set that records its reads. */
const COLLECTIONS = new Set<unknown>([Set.prototype, Map.prototype, MergedVotes.prototype]);

/** Names an object that is no plain array, set, map or record, as in "a getter"; null if it is plain. */
export const flawOfData = (value: object): string | null => {
  // A loader exports through a proxy or by getters, which only return the module's variables.
  if (Object.hasOwn(value, "__esModule") || Reflect.get(value, Symbol.toStringTag) === "Module")
    return null;
  if (isProxy(value)) return "a proxy";

  const prototype = Object.getPrototypeOf(value) as object | null;
  if (Array.isArray(value)) {
    if (prototype !== Array.prototype) return instanceText(value);
    const isDense = Object.getOwnPropertyNames(value).length === value.length + 1;
    return isDense ? getterIn(value) : "a list with holes, or with further fields";
  }

  if (value instanceof Set || value instanceof Map) {
    if (!COLLECTIONS.has(prototype)) return instanceText(value);
    const isBare =
      Object.getOwnPropertyNames(value).every((name) => MUTATORS.has(name)) &&
      !Object.hasOwn(value, Symbol.iterator);
    return isBare ? null : "a set or map with fields of its own";
  }

  return isPlainPrototype(prototype) ? getterIn(value) : instanceText(value);
};

/** A rule's context counts as plain: its prototype has no fields, and only records misspelt reads. */
const isPlainPrototype = (prototype: object | null): boolean =>
  prototype === null ||
  prototype === Object.prototype ||
  (Reflect.ownKeys(prototype).length === 0 &&
    Object.getPrototypeOf(prototype) === Object.prototype);

const getterIn = (value: object): string | null => {
  const name = Object.getOwnPropertyNames(value).find(
    (key) => !("value" in Object.getOwnPropertyDescriptor(value, key)!),
  );
  return name === undefined ? null : `an object with the getter ${name}`;
};

const instanceText = ({ constructor }: object): string =>
  typeof constructor === "function" && constructor !== Object && constructor.name !== ""
    ? `an object of the class ${constructor.name}`
    : "an object that inherits fields";
