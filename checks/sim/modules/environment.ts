/** The `process.env` of a simulated host. As in Node, it holds only strings, and `TZ` takes effect. */
import { withCode } from "@jsonjoy.com/fs-node-utils/lib/argErrors.js";
import { setTimeZone } from "../builtins/time-zone.ts";
import type { Incarnation } from "../kernel/interfaces.ts";
import type { Patches } from "../kernel/patch.ts";

type Environment = Record<string, string | undefined>;

/** Maps the proxy that is a `process.env` to its variables. */
const variablesOf = new WeakMap<object, Environment>();

/** Converts a name or a value as Node does: a symbol throws, and a null character ends the text. */
const textOf = (value: unknown): string => "".concat(value as string).split("\0", 1)[0]!;

const createEnvironment = (incarnation: Incarnation): Environment => {
  const { machine, run } = incarnation;
  if (!run.compatibility.hasHostEnvironment) return { ...machine.env };

  const variables: Environment = {};
  for (const [name, value] of Object.entries(machine.env))
    if (value !== undefined) variables[name] = textOf(value);

  const assign = (key: PropertyKey, value: unknown): true => {
    const [name, text] = [textOf(key), textOf(value)];
    if (name !== "" && !name.includes("=")) variables[name] = text;
    if (name === "TZ") setTimeZone(incarnation, text);
    return true;
  };
  const environment: Environment = new Proxy(variables, {
    set: (_, key, value, receiver) =>
      receiver === environment ? assign(key, value) : Reflect.set({}, key, value, receiver),
    defineProperty: (_, key, { value, configurable, writable, enumerable }) => {
      if (configurable && writable && enumerable) return assign(key, value);
      const message = `'process.env' only accepts a configurable, writable, and enumerable data descriptor`;
      throw withCode(new TypeError(message), "ERR_INVALID_OBJECT_DEFINE_PROPERTY");
    },
    deleteProperty: (_, key) => {
      if (key === "TZ") setTimeZone(incarnation, undefined);
      return Reflect.deleteProperty(variables, key);
    },
    preventExtensions: () => false,
  });
  variablesOf.set(environment, variables);
  return environment;
};

export const environmentOf = (incarnation: Incarnation): Environment =>
  incarnation.extension(createEnvironment);

/** Lets `structuredClone` copy a host's `process.env`, although it rejects every proxy. */
export const patchEnvironmentCopies = (patches: Patches): void =>
  patches.wrap(globalThis, "structuredClone", (_, real, ...args: unknown[]) =>
    real(...args.map((arg) => variablesOf.get(Object(arg)) ?? arg)),
  );

/**
 * Finds the flags that can make correct code fail, and those that preload a file of the project. Other
 * flags only tune Node, or load a tool.
 */
const ACTIVE_FLAGS =
  /(?<=^|\s)(?:(?:-r|--require|--import)[= ]+"?[./][^\s]*|(?:-C|--conditions|--disable-proto|--disallow-code-generation-from-strings|--frozen-intrinsics|--insecure-http-parser|--max-http-header-size|--permission|--throw-deprecation)\b)/g;

/** Leaves the result open for each flag of a host's `NODE_OPTIONS` that would change what it does. */
export const noteIgnoredFlags = ({ machine, run }: Incarnation): void => {
  for (const [flag] of (machine.env["NODE_OPTIONS"] ?? "").matchAll(ACTIVE_FLAGS)) {
    const setting = `${flag} in NODE_OPTIONS`;
    run.assume({ kind: "ignored-setting", host: machine.name, setting }, "pass");
  }
};
