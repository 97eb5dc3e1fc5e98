/**
 * A digest of all that a value can reach in memory: its fields, the code of its functions, the
 * variables that this code names, and so on. If two values have the same digest, calling them has
 * the same results. Unlike a digest of source files, it ignores what the value cannot reach:
 *
 *     const LIMIT = 3;                        // covered, by its value
 *     const fits = (count) => count <= LIMIT; // covered, by its code
 *     const unused = () => 0;                 // not covered
 *     reachableDigestOf({ rule: (node) => fits(node.count) });
 *
 * The V8 inspector shows the variables. A value that reaches anything with hidden state, such as a
 * bound function, a proxy or a `WeakMap`, has no digest. The module-level code of Strategos and of
 * its schema library is not entered, since `readEngine` has a digest of it.
 */
import { createHash } from "node:crypto";
import { types } from "node:util";
import { unlessThrows } from "../../base/errors.ts";
import { scopesOf } from "../../base/host/closures.ts";
import { scriptFileOf } from "../../base/host/locate.ts";
import {
  freeWordsIn,
  hasHiddenInputs,
  membersRead,
  skeletonOf,
  withoutLayout,
} from "./function-text.ts";
import { readEngine } from "./source-digest.ts";

/** Hashes all data and code that a value can reach; null if any of that cannot be inspected. */
export const reachableDigestOf = (value: object): string | null =>
  unlessThrows(Opaque, () => new Walk().digest([value, additionsToBuiltIns()]));

/** Aborts the digest at an object whose state cannot be inspected, such as a proxy. */
class Opaque extends Error {}

/** A breadth-first walk of the heap. An object is numbered when first seen, which ends cycles. */
class Walk {
  readonly #numbers = new Map<object | symbol, number>();

  /** Hashes every object that is reachable from the root. @throws Opaque for hidden state */
  digest(root: object): string {
    const hash = createHash("sha256");
    this.#nameOf(root);
    // The loop also visits the objects that it adds to the map.
    for (const object of this.#numbers.keys())
      hash.update(JSON.stringify(partsOf(object).map((part) => this.#nameOf(part))));
    return hash.digest("hex");
  }

  #nameOf(value: unknown): string {
    if (typeof value !== "symbol" && Object(value) !== value)
      return `${typeof value} ${Object.is(value, -0) ? "-0" : String(value)}`;

    const object = value as object | symbol;
    const number = () => this.#numbers.getOrInsertComputed(object, () => this.#numbers.size);
    return BUILT_INS.get(object) ?? `#${number()}`;
  }
}

/**
 * Lists the values that determine an object's behaviour: its prototype, fields and contents.
 * @throws Opaque if the object has state that cannot be inspected.
 */
const partsOf = (object: object | symbol): readonly unknown[] => {
  if (typeof object === "symbol") return [String(object), Symbol.keyFor(object)];
  if (types.isProxy(object) || types.isBoxedPrimitive(object)) throw new Opaque();

  const fields = Reflect.ownKeys(object).flatMap((key) => fieldOf(object, key));
  return [Object.getPrototypeOf(object), fields.length, ...fields, ...contentsOf(object)];
};

const fieldOf = (object: object, key: string | symbol): readonly unknown[] => {
  const field: Record<string, unknown> = { ...Object.getOwnPropertyDescriptor(object, key) };
  return [key, field["enumerable"], field["value"], field["get"], field["set"]];
};

/**
 * Lists the state that a function, map, set or regular expression holds outside its fields. Other
 * built-in types, such as `Date`, need no case here: their native methods cannot be inspected, so a
 * value that reaches them gets no digest anyway.
 */
const contentsOf = (object: object): readonly unknown[] => {
  if (typeof object === "function") return closureOf(object);
  if (types.isMap(object)) return [...object].flat();
  if (types.isSet(object)) return [...object];
  return types.isRegExp(object) ? [String(object)] : [];
};

/** A function's code, then the name and the value of each outer variable that it may use. */
const closureOf = (callable: object): readonly unknown[] => {
  const text = textOf(callable);
  const code = skeletonOf(text);
  const scopes = scopesOf(callable);
  // No scopes means a native function, or that V8's inspector is unavailable. Either way the
  // function's variables cannot be read, so there is no digest.
  if (scopes.length === 0) throw new Opaque();

  const isEngineCode = isEngineFile(scriptFileOf(callable) ?? "");
  // A function cannot be hashed if it may read something that V8's inspector does not show, such as
  // a captured `this`. Functions of Strategos are exempt: the only `this` that they capture is
  // their own schema.
  if (!isEngineCode && hasHiddenInputs(code)) throw new Opaque();

  const variables = freeWordsIn(code).flatMap((name) => {
    const scope = scopes.find(({ object }) => Object.hasOwn(object, name));
    if (scope === undefined || (isEngineCode && /^(?:Module|Global)/.test(scope.description)))
      return [];
    return [name, ...usedPartsOf(scope.object[name], membersRead(code, name))];
  });
  return [withoutLayout(text), ...variables];
};

/**
 * The values that a function can reach through an outer variable. Compiled code reads an import as
 * `_module.name`, so for a module these are only the exports that the function names.
 */
const usedPartsOf = (value: unknown, members: readonly string[] | null): readonly unknown[] => {
  const exports: Record<string, unknown> = Object(value);
  const isModule = types.isModuleNamespaceObject(value) || Object.hasOwn(exports, "__esModule");
  return isModule && members !== null ? members.map((member) => exports[member]) : [value];
};

const isEngineFile = (file: string): boolean =>
  readEngine().files.has(file) || /node_modules[/\\](?:@effect[/\\]schema|effect)[/\\]/.test(file);

const textOf = (callable: object): string => Function.prototype.toString.call(callable);

/** Stateless built-in objects. A digest covers their names instead of their contents. */
const STANDARD_OBJECTS: readonly (readonly [name: string, holder: object])[] = [
  ["Math", Math],
  ["JSON", JSON],
  ["Reflect", Reflect],
  ...[Object, Array, Map, Set, String, Number, Boolean, BigInt].flatMap((kind) => [
    [kind.name, kind] as const,
    [`${kind.name}.prototype`, kind.prototype as object] as const,
  ]),
];

const standardMembers = () =>
  STANDARD_OBJECTS.flatMap(([name, holder]) =>
    Object.getOwnPropertyNames(holder).map((key) => {
      const field: Record<string, unknown> = { ...Object.getOwnPropertyDescriptor(holder, key) };
      return { name: `${name}.${key}`, value: field["value"], isEnumerable: field["enumerable"] };
    }),
  );

/**
 * Whether a value is a built-in function, which prints as `function max() { [native code] }`. False
 * for a bound function, which prints like that but without a name.
 */
const isNative = (value: unknown): boolean =>
  typeof value === "function" && /^function \w+\(\) \{ \[native code\]/.test(textOf(value));

const BUILT_INS: ReadonlyMap<unknown, string> = new Map<unknown, string>([
  ...standardMembers()
    .filter(({ value }) => isNative(value))
    .map(({ name, value }) => [value, name] as const),
  ...STANDARD_OBJECTS.map(([name, holder]) => [holder, name] as const),
  ...[Error, TypeError, RangeError, RegExp, Symbol].flatMap((kind) => [
    [kind, kind.name] as const,
    [kind.prototype, `${kind.name}.prototype`] as const,
  ]),
  ...[parseInt, parseFloat, isNaN, isFinite].map((native) => [native, native.name] as const),
  [Function.prototype, "Function.prototype"],
]);

/**
 * Lists a program's patches of built-ins, such as `Array.prototype.sum`, which any code can use.
 */
const additionsToBuiltIns = (): readonly unknown[] =>
  standardMembers()
    .filter(
      ({ value, isEnumerable }) =>
        isEnumerable || (typeof value === "function" && !isNative(value)),
    )
    .flatMap(({ name, value }) => [name, value]);
