/**
 * The options of `fs` that differ between the synchronous and the asynchronous forms of a function,
 * and those that Node validates although they mean nothing on a simulated disk.
 */
import { invalidArgValue, withCode } from "@jsonjoy.com/fs-node-utils/lib/argErrors.js";
import {
  validateAbortSignal,
  validateBoolean,
  validateInteger,
} from "@jsonjoy.com/fs-node-utils/lib/validators.js";
import { isCompound } from "../../base/values.ts";
import { type FsOptions, throwIfAborted } from "./arguments.ts";
import { type FsOperation, ignoreErrors } from "./call.ts";

const fieldsOf = (options: unknown): FsOptions => Object(options);

/** Adds the option `throwIfNoEntry`. If it is false, a missing file gives undefined. */
const withThrowIfNoEntry = (stat: FsOperation): FsOperation =>
  function* (system, path, options) {
    const allowsMissing = fieldsOf(options)["throwIfNoEntry"] === false;
    const calls = stat(system, path, options);
    return (yield* ignoreErrors(allowsMissing ? ["ENOENT", "ENOTDIR"] : [], calls)) ?? undefined;
  };

const withSignal = (stat: FsOperation): FsOperation =>
  function* (system, target, options) {
    const { signal } = fieldsOf(options);
    validateAbortSignal(signal, "options.signal");
    throwIfAborted(signal);
    const stats = yield* stat(system, target, options);
    throwIfAborted(signal);
    return stats;
  };

/** @param at the index of the options among the arguments. */
const withoutSignal =
  (operation: FsOperation, at: number): FsOperation =>
  (system, ...args) => {
    const options = args[at];
    if (isCompound(options) && "signal" in options) args[at] = { ...options, signal: undefined };
    return operation(system, ...args);
  };

const validateCounts = (options: unknown, least: number, ...names: readonly string[]): void => {
  for (const name of names)
    validateInteger(fieldsOf(options)[name] ?? least, `options.${name}`, least, 2 ** 32 - 1);
};

const CP_FLAGS = [
  "dereference",
  "errorOnExist",
  "force",
  "preserveTimestamps",
  "recursive",
  "verbatimSymlinks",
];

const VALIDATORS: Readonly<Record<string, (args: readonly unknown[]) => void>> = {
  cp: (args) => {
    const options = fieldsOf(args[2]);
    for (const name of CP_FLAGS) validateBoolean(options[name] ?? false, `options.${name}`);
    if (!options["dereference"] || !options["verbatimSymlinks"]) return;
    const message =
      'Option "dereference" cannot be used in combination with option "verbatimSymlinks"';
    throw withCode(new TypeError(message), "ERR_INCOMPATIBLE_OPTION_PAIR");
  },
  opendir: (args) => validateCounts(args[1], 1, "bufferSize"),
  rm: (args) => validateCounts(args[1], 0, "maxRetries", "retryDelay"),
  symlink: (args) => {
    const type = args[2] ?? "file";
    if (type !== "dir" && type !== "file" && type !== "junction")
      throw invalidArgValue(
        "type",
        type,
        "must be one of: 'dir', 'file', 'junction', null, undefined",
      );
  },
};

const withValidation = (name: string, operation: FsOperation): FsOperation => {
  const validate = VALIDATORS[name];
  if (validate === undefined) return operation;
  return function* (system, ...args) {
    validate(args);
    return yield* operation(system, ...args);
  };
};

/** Returns an operation that runs `complete`, or `plain` in the replay of an older token. */
const orPlain = (plain: FsOperation, complete: FsOperation): FsOperation =>
  complete === plain
    ? plain
    : (system, ...args) =>
        (system.incarnation.run.compatibility.hasHostEnvironment ? complete : plain)(
          system,
          ...args,
        );

/** Completes an operation for its synchronous form, which cannot be aborted. */
export const asSyncForm = (name: string, operation: FsOperation): FsOperation => {
  if (name === "stat" || name === "lstat") return withThrowIfNoEntry(operation);
  if (/^(?:read|write|append)File$/.test(name))
    return orPlain(operation, withoutSignal(operation, name === "readFile" ? 1 : 2));
  return orPlain(operation, withValidation(name, operation));
};

/** Completes an operation for its callback form or its promise form. */
export const asAsyncForm = (name: string, operation: FsOperation): FsOperation => {
  if (name === "stat") return orPlain(operation, withSignal(withThrowIfNoEntry(operation)));
  const isStat = name === "lstat" || name === "fstat";
  return orPlain(operation, isStat ? withSignal(operation) : withValidation(name, operation));
};
