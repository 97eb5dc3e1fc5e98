/** The objects that `import * as` gives. */
import { compileFunction } from "node:vm";

export type Namespace = Record<string, unknown>;

/** A prototype for namespaces, since V8 makes slow dictionaries of objects without one. */
const PROTOTYPE: object = Object.create(null, { [Symbol.toStringTag]: { value: "Module" } });

export const createNamespace = (): Namespace => Object.create(PROTOTYPE);

const forward = (namespace: Namespace, name: string, target: Namespace): void =>
  void Object.defineProperty(namespace, name, {
    get: () => target[name],
    enumerable: true,
    configurable: true,
  });

/** Implements `export *`: adds live bindings for the names that a namespace lacks. */
export const reexport = (namespace: Namespace, other: Namespace): void => {
  for (const name in other)
    if (name !== "default" && !(name in namespace)) forward(namespace, name, other);
};

/**
 * Shows `module.exports` as Node does: as the default export, and its properties as named ones.
 * @param isHybrid as TypeScript does instead: code that was compiled from an ES module keeps its
 * own default export.
 */
export const expose = (namespace: Namespace, exports: unknown, isHybrid: boolean): void => {
  const object: Namespace = Object(exports) === exports ? (exports as Namespace) : {};
  const isCompiled = isHybrid && Boolean(object["__esModule"]);
  const names = (typeof object === "function" ? Object.keys : Object.getOwnPropertyNames)(object);
  for (const name of names) {
    if (name === "__esModule" || (name === "default" && !isCompiled)) continue;
    const { get, value } = Object.getOwnPropertyDescriptor(object, name) as Namespace;
    // A getter may load more modules, or warn that it is deprecated.
    if (isCompiled || get !== undefined) forward(namespace, name, object);
    else namespace[name] = value;
  }
  if (!isCompiled) namespace["default"] = exports;
};

/**
 * Compiles `expose` for all objects with the properties of a sample, such as the facades of one
 * built-in. V8 fills a literal ten times as fast as it adds the properties one by one.
 */
export const exposerOf = (sample: object): ((exports: unknown) => Namespace) => {
  const names = (typeof sample === "function" ? Object.keys : Object.getOwnPropertyNames)(sample);
  const fields = names
    .filter((name) => name !== "default")
    .map((name) => {
      const key = JSON.stringify(name);
      const isGetter = "get" in Object.getOwnPropertyDescriptor(sample, name)!;
      return isGetter ? `get ${key}() { return from[${key}] }` : `${key}: from[${key}]`;
    });
  const literal = `{ __proto__: prototype, default: from, ${fields.join(", ")} }`;
  return compileFunction(`return (from) => (${literal})`, ["prototype"])(PROTOTYPE);
};
