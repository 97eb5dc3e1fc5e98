/**
 * Misuse by the caller: an unknown name, a value out of range, a file that cannot be read. Printed
 * without a stack trace.
 */
export class UsageError extends Error {
  override readonly name: string = "UsageError";
}

/**
 * A parameter has a value that the model does not allow. The command line names the option that was
 * typed in place of the parameter.
 */
export class WrongParameter extends UsageError {
  readonly parameter: string;
  /** The text after the name: `: expected ...`, `[1]: expected ...`, ` is missing: ...`. */
  readonly fault: string;
  constructor(parameter: string, fault: string) {
    super(`parameter ${parameter}${fault}`);
    this.parameter = parameter;
    this.fault = fault;
  }
}

/** Advice for errors about a missing schema, or one of another library. */
export const SCHEMA_IMPORT = 'write it with import { Schema } from "strategos/model"';

/** A recorded trace that the model does not allow: damaged, or the model has changed since. */
export class CannotHappen extends UsageError {
  override readonly name = "CannotHappen";
}

/** A step of a recorded trace that does not have the form of one. */
export class MalformedStep extends UsageError {
  override readonly name = "MalformedStep";
}

/** Locates a fault in a model: the function that was called, its event, and the wrong field. */
export interface FaultPlace {
  readonly rule: string;
  /** Lazy, since rules run far more often than they fail. */
  readonly event?: () => string;
  readonly field?: string;
}

/**
 * A fault of the model, found while it runs. It ends the check with the verdict `invalid-model`.
 */
export class InvalidModel extends Error {
  override readonly name = "InvalidModel";
  readonly rule: string;
  readonly event: string | null;
  readonly field: string | null;
  constructor(message: string, place: FaultPlace) {
    super(message);
    this.rule = place.rule;
    this.event = place.event?.() ?? null;
    this.field = place.field ?? null;
  }
}

/**
 * A rule passed wrong arguments to a function of its context, such as `quorum`. `callModel` and
 * `applyRule` turn it into an `InvalidModel`.
 */
export class WrongCall extends Error {
  override readonly name = "WrongCall";
}

/** A value that its schema does not allow, with the path of the field that is wrong. */
export class OutsideSchema extends Error {
  override readonly name = "OutsideSchema";
  readonly path: string;
  constructor(path: string, expected: string, actual: string) {
    super(`${path === "" ? "" : `${path}: `}expected ${expected}, actual ${actual}`);
    this.path = path;
  }
}

/** An array cannot be allocated, or exceeds the range of its indices. */
export class OutOfMemory extends Error {
  override readonly name = "OutOfMemory";
}

/** Thrown to leave a long computation when a limit is reached or the user interrupts. */
export class Interrupted extends Error {
  override readonly name = "Interrupted";
}

/** The result of a computation; null if it was interrupted. */
export const unlessInterrupted = async <T>(compute: () => Promise<T>): Promise<T | null> => {
  try {
    return await compute();
  } catch (error) {
    if (error instanceof Interrupted) return null;
    throw error;
  }
};
