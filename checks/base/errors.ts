/** The error classes that all layers share, and helpers that catch the errors of one class. */

/**
 * Thrown for a mistake of the caller, such as an unknown name, a value out of range or a file that
 * cannot be read. The command line prints it without a stack trace.
 * @category Errors
 */
export class UsageError extends Error {
  override readonly name: string = "UsageError";
}

/**
 * The option that each error of `optionError` is about. A subclass would be simpler, but users'
 * tests compare an error's class with `UsageError`.
 */
const misusedOptions = new WeakMap<object, { readonly option: string; readonly problem: string }>();

/** Creates the error for one option of the library, which the command line names by its flag. */
export const optionError = (option: string, problem: string): UsageError => {
  const error = new UsageError(`${option}: ${problem}`);
  misusedOptions.set(error, { option, problem });
  return error;
};

/** The arguments with which `optionError` has created an error; undefined for any other value. */
export const misusedOptionOf = (error: unknown) => misusedOptions.get(Object(error));

const faultyLines = new WeakMap<object, { readonly line: number; readonly problem: string }>();

/** Creates the error for one line of a history. A caller may name the place in its own way. */
export const lineError = (line: number, problem: string): UsageError => {
  const error = new UsageError(`line ${line}: ${problem}`);
  faultyLines.set(error, { line, problem });
  return error;
};

/** The arguments with which `lineError` has created an error; undefined for any other error. */
export const faultyLineOf = (error: UsageError) => faultyLines.get(error);

const modelRefusals = new WeakSet<object>();

/** Marks a `UsageError` as being about a model's source, and not about how it was called. */
export const asModelRefusal = <E>(error: E): E => {
  if (error instanceof UsageError) modelRefusals.add(error);
  return error;
};

export const isModelRefusal = (error: unknown): error is UsageError =>
  modelRefusals.has(Object(error));

/** Runs a validation of a model's source, and marks its error with `asModelRefusal`. */
export const refusingModel = <T>(validate: () => T): T => {
  const result = catchError(UsageError, validate);
  if (result instanceof UsageError) throw asModelRefusal(result);
  return result;
};

/** Tests for a `UsageError`. Unlike `instanceof`, it also works across copies of this package. */
export const isUsageError = (error: unknown): error is UsageError =>
  error instanceof UsageError || Reflect.get(Object(error), "name") === "UsageError";

/**
 * A model parameter has an invalid value. The CLI replaces the parameter's name in the message with
 * the flag that the user typed.
 */
export class InvalidParameter extends UsageError {
  readonly parameter: string;
  /** The error text that follows the invalid parameter's name, such as `: expected ...`. */
  readonly fault: string;
  constructor(parameter: string, fault: string) {
    super(`parameter ${parameter}${fault}`);
    this.parameter = parameter;
    this.fault = fault;
  }
}

/**
 * The error for a recorded trace that cannot be replayed: it is corrupt, or the model has changed
 * since.
 * @category Errors
 */
export class CannotHappen extends UsageError {
  override readonly name = "CannotHappen";
}

/** A step of a recorded trace is syntactically invalid. */
export class MalformedStep extends UsageError {
  override readonly name = "MalformedStep";
}

/** Locates a defect in a model: the function called, its event, and the offending field. */
export interface DefectLocation {
  readonly rule: string;
  /** Describes the event. Lazy, since rules run far more often than they fail. */
  readonly event?: () => string;
  readonly field?: string;
}

/** What a report tells the author of a defective model. */
export interface DefectAdvice {
  /** The defect in a plain sentence that names the function. */
  readonly summary?: string;
  /** What to write instead, in the imperative. */
  readonly remedy?: string;
}

/**
 * The error for a defect in a model, such as a rule that throws or leaves its schema. `check`
 * reports it as the verdict `invalid-model`.
 * @category Errors
 */
export class InvalidModel extends Error {
  override readonly name = "InvalidModel";
  /** The rule or other part of the model that has the defect. */
  readonly rule: string;
  /** The event that was being handled, if any. */
  readonly event: string | null;
  /** The field that has the defect, if known. */
  readonly field: string | null;
  /** The defect in plain words, and what to write instead, if it is a common mistake. */
  readonly advice: DefectAdvice;
  /** @param options its `cause` is what the model's code has thrown, if anything. */
  constructor(
    message: string,
    place: DefectLocation,
    options?: ErrorOptions & { readonly advice?: DefectAdvice | undefined },
  ) {
    super(message, options);
    this.advice = options?.advice ?? {};
    this.rule = place.rule;
    this.event = place.event?.() ?? null;
    this.field = place.field ?? null;
  }
}

/** The defect of a model in which a number or a list outgrows the maximum of its schema. */
export class SchemaOverflow extends InvalidModel {}

/** The error for a function of the model that gives two results for the same input. */
export const notDeterministic = (place: DefectLocation, of: "calls" | "runs"): InvalidModel => {
  const how = of === "calls" ? "return different results" : "on equal input differ";
  const remedy =
    "compute the result from the arguments alone, without Math.random, Date or an outer variable; " +
    "a rule can choose with oneOf";
  return new InvalidModel(`it is not deterministic: two ${of} ${how}`, place, {
    advice: { remedy },
  });
};

/**
 * A rule passed invalid arguments to a function of its context, such as `quorum`. `callModel` and
 * `applyRule` convert this error to `InvalidModel`.
 */
export class WrongCall extends Error {
  override readonly name = "WrongCall";
}

/** A value does not match its schema. Carries the path of the offending field. */
export class OutsideSchema extends Error {
  override readonly name = "OutsideSchema";
  readonly path: string;
  readonly expected: string;
  readonly actual: string;
  /** Whether the value has the right type, but is too large. */
  readonly isOverflow: boolean;
  constructor(path: string, expected: string, actual: string, isOverflow = false) {
    super(`${path === "" ? "" : `${path}: `}expected ${expected}, actual ${actual}`);
    this.path = path;
    this.expected = expected;
    this.actual = actual;
    this.isOverflow = isOverflow;
  }
}

/** An array cannot be allocated, or exceeds the range of its indices. */
export class OutOfMemory extends Error {
  override readonly name = "OutOfMemory";
}

/** A worker thread of a search has died or hangs. Printed without a stack trace. */
export class WorkerFailure extends Error {
  override readonly name = "WorkerFailure";

  constructor(reason: string) {
    super(`a worker thread of the search failed: ${reason}; --threads 1 searches without threads`);
  }
}

/** Thrown to abort a long computation when a limit is reached or the user interrupts. */
export class Interrupted extends Error {
  override readonly name = "Interrupted";
}

/** Runs a computation and returns its result, or null if it throws `Interrupted`. */
export const unlessInterrupted = async <T>(compute: () => Promise<T>): Promise<T | null> => {
  try {
    return await compute();
  } catch (error) {
    if (error instanceof Interrupted) return null;
    throw error;
  }
};

/** Runs code whose errors are expected and never shown, without the cost of their stack traces. */
export const withoutStackTraces = <T>(run: () => T): T => {
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = 0;
  try {
    return run();
  } finally {
    Error.stackTraceLimit = stackTraceLimit;
  }
};

/** Returns the result of `run`, or the `InvalidModel` error that it throws. */
export const attempt = <T>(run: () => T): T | InvalidModel => catchError(InvalidModel, run);

type ErrorClass<E extends object> = new (...parts: never[]) => E;

/** Returns the result of `run`, or the error of the given class that it throws. */
export const catchError = <T, E extends object>(kind: ErrorClass<E>, run: () => T): T | E => {
  try {
    return run();
  } catch (error) {
    if (error instanceof kind) return error;
    throw error;
  }
};

/** Returns the result of `run`, or null if it throws an error of the given class. */
export const unlessThrows = <T>(kind: ErrorClass<Error>, run: () => T): T | null => {
  const result = catchError(kind, run);
  return result instanceof kind ? null : result;
};

/** Returns the result of `run`. A `UsageError` is thrown again with another message. */
export const rewordUsageError = <T>(run: () => T, reword: (message: string) => string): T => {
  const result = catchError(UsageError, run);
  if (result instanceof UsageError) throw new UsageError(reword(result.message));
  return result;
};
