/** The objects that `import * as` gives. */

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
