/**
 * Runs native add-ons whose functions only compute, such as password hashes. The real add-on runs
 * on a helper thread, and an asynchronous call completes as a job of the simulated thread pool.
 * Results are memoised, since such functions are slow by design, and runs repeat their calls.
 */
import { isDeepStrictEqual } from "node:util";
import { deserialize, serialize } from "node:v8";
import { isCompound, orNull } from "../../base/values.ts";
import { createBlockingCall } from "../builtins/blocking-thread.ts";
import { seededBytes } from "../builtins/random.ts";
import { replacementAdvice } from "../builtins/refusing.ts";
import { computeOnThreadPool, deliverFromThreadPool } from "../builtins/thread-pool.ts";
import type { Incarnation } from "../kernel/interfaces.ts";
import { outsideSimulation } from "./outside.ts";

type Call = (name: string, args: readonly unknown[]) => unknown;

export interface Addon {
  readonly name: string;
  /** Whether only the user says that it is pure. Each new call is then made twice, as a check. */
  readonly isDeclared?: boolean;
  /** Matches the functions that are known to return a promise, so that `seed` sees their results. */
  readonly promising?: RegExp;
  /** Wraps the calls of an add-on that would draw real random numbers for its salts. */
  readonly seed?: (call: Call, drawSalt: () => Buffer) => Call;
}

interface Request {
  /** The folder of the add-on's package. */
  readonly root: string;
  readonly file: string;
  /**
   * The function to call, such as `hash` or `xxh3.sum`; null to list the exports, with null in place
   * of each function.
   */
  readonly name: string | null;
  readonly args: readonly unknown[];
  readonly hasCallback: boolean;
}

/** The outcome of a call on the helper thread. */
interface Outcome {
  /** The result in V8's serialisation, which keeps a `Buffer` a `Buffer`. */
  readonly bytes?: Uint8Array;
  readonly rejection?: Pick<NodeJS.ErrnoException, "name" | "message" | "code">;
  readonly isPromise?: boolean;
  /** What the function has done that cannot be copied between threads. */
  readonly misuse?: string;
  /** Whether a repetition of the call has had another outcome. */
  readonly isImpure?: boolean;
}

const callOnThread = createBlockingCall(
  "add-ons",
  async (request: Request, load): Promise<Outcome> => {
    const encode: typeof serialize = load("node:v8").serialize;
    const { root, file, name, args, hasCallback } = request;
    // Hosts always choose the binary for Linux, so let the package choose again, for this computer.
    load(root);
    const isBinary = (path: string) => path.startsWith(root) && path.endsWith(".node");
    const addon = load(isBinary(file) ? (Object.keys(load.cache).find(isBinary) ?? file) : file);

    if (name === null) {
      // The members of a native enum are not enumerable, so a structured clone would lose them.
      const copy = (value: Record<string, never>): unknown => {
        if (typeof value === "function") return null;
        if (typeof value !== "object" || value === null || Array.isArray(value)) return value;
        const keys = Object.getOwnPropertyNames(value);
        return Object.fromEntries(keys.map((key) => [key, copy(value[key]!)]));
      };
      return { bytes: encode(copy(addon)) };
    }

    const path = name.split(".");
    const key = path.pop()!;
    const owner = path.reduce((outer, inner) => outer[inner], addon);
    const before = encode(args);
    const returned = hasCallback
      ? new Promise((resolve, reject) => {
          owner[key](...args, (error: Error, ...results: unknown[]) =>
            error ? reject(error) : resolve(results),
          );
        })
      : owner[key](...args);

    const isPromise = !hasCallback && returned instanceof Promise;
    const [settled] = await Promise.allSettled([returned]);
    if (settled.status === "rejected") {
      const { name: type, message, code } = settled.reason;
      return { isPromise, rejection: { name: type, message, code } };
    }

    const isData = (value: unknown): boolean =>
      value !== Object(value) ||
      ArrayBuffer.isView(value) ||
      ([Object, Array, Date, ArrayBuffer].includes(Object(value).constructor) &&
        Object.values(value!).every(isData));
    if (!isData(settled.value)) return { misuse: "returns a native object" };
    if (!encode(args).equals(before)) return { misuse: "changes its arguments" };
    return { isPromise, bytes: encode(settled.value) };
  },
);

const SALT_BYTES = 16;
const MAX_MEMOISED = 1_000;
const outcomes = new Map<string, Outcome>();

const callMemoised = (incarnation: Incarnation, request: Request, repeats = false): Outcome => {
  const key = orNull(() => serialize(request).toString("latin1"));
  if (key === null) return { misuse: "is given more than plain data" };

  const call = (): Outcome => {
    const response = callOnThread(incarnation, request);
    return "result" in response ? (response.result as Outcome) : { rejection: response.failure };
  };
  const valueOf = ({ bytes, rejection }: Outcome): unknown =>
    bytes ? deserialize(bytes) : rejection;

  if (outcomes.size >= MAX_MEMOISED) outcomes.clear();
  return outsideSimulation(() =>
    outcomes.getOrInsertComputed(key, () => {
      const outcome = call();
      const isImpure = repeats && !isDeepStrictEqual(valueOf(outcome), valueOf(call()));
      return { ...outcome, isImpure };
    }),
  );
};

/** Returns a fresh copy of a call's result, or throws its error. */
const resultOf = ({ bytes, rejection }: Outcome): unknown => {
  if (rejection === undefined) return deserialize(Buffer.from(bytes!));
  const { name, message, code } = rejection;
  const Type = [TypeError, RangeError].find((type) => type.name === name) ?? Error;
  throw Object.assign(new Type(message), code === undefined ? {} : { code });
};

/** Creates the exports that a simulated process gets for the add-on `file` of the package `root`. */
export const createAddonExports = (
  incarnation: Incarnation,
  addon: Addon,
  location: Pick<Request, "root" | "file">,
): object => {
  const refuse = (name: string, misuse: string): never =>
    incarnation.refuse(
      `${name} of the add-on ${addon.name} ${misuse}, which is not simulated: if it is synchronous, import the package as \`real\` in the world's file, and give the host the option replace: { "${addon.name}": real }`,
    );

  const invoke = (name: string, given: unknown[]): unknown => {
    const done = typeof given.at(-1) === "function" ? (given.pop() as Function) : null;
    const label = `${addon.name}.${name}`;
    const call: Call = (callee, args) => {
      const request = { ...location, name: callee, args, hasCallback: done !== null };
      const outcome = callMemoised(incarnation, request, addon.isDeclared);
      if (outcome.isImpure)
        incarnation.refuse(
          `${name} of the add-on ${addon.name} gives different results for the same arguments: ${replacementAdvice(addon.name)}`,
        );
      if (outcome.misuse !== undefined) refuse(name, outcome.misuse);
      return outcome.isPromise && !addon.promising?.test(name)
        ? computeOnThreadPool(incarnation, label, () => resultOf(outcome))
        : resultOf(outcome);
    };
    const seeded = addon.seed?.(call, () => seededBytes(incarnation, SALT_BYTES)) ?? call;
    // A signal cancels only work that has not begun, and the simulated pool begins all at once.
    // Some packages pass a plain object in its place, which also has `onabort`.
    const args = given.map((value) =>
      isCompound(value) && "onabort" in value ? undefined : value,
    );
    const compute = () => seeded(name, args);

    if (done === null)
      return addon.promising?.test(name)
        ? computeOnThreadPool(incarnation, label, compute)
        : compute();
    try {
      const results = compute() as unknown[];
      return deliverFromThreadPool(incarnation, label, () => done(undefined, ...results));
    } catch (error) {
      return deliverFromThreadPool(incarnation, label, () => done(error));
    }
  };

  const addFunctions = (exports: object, prefix: string): object => {
    for (const [key, value] of Object.entries(exports))
      if (isCompound(value)) addFunctions(value, `${prefix}${key}.`);
      else if (value === null)
        Reflect.set(exports, key, function (...args: unknown[]) {
          return new.target ? refuse(prefix + key, "is a class") : invoke(prefix + key, args);
        });
    return exports;
  };

  try {
    const listing = { ...location, name: null, args: [], hasCallback: false };
    return addFunctions(resultOf(callMemoised(incarnation, listing)) as object, "");
  } catch (error) {
    const cause = (error as Error).message.split("\n")[0];
    const advice = replacementAdvice(addon.name);
    return incarnation.refuse(`the add-on of ${addon.name} does not load (${cause}): ${advice}`);
  }
};
