/** Lets a host log its state without being instrumented. */
import type { Run } from "../kernel/interfaces.ts";

const createLoggers = () => new Set<() => void>();

/** The functions that are called after each step of a run, before its properties are checked. */
export const stateLoggersOf = (run: Run): Set<() => void> => run.extension(createLoggers);
