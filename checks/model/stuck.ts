/**
 * Turns a call of the user's code that never returns, such as an infinite loop in a rule, into an
 * error that names the function, the node and the event.
 */
import { InvalidModel } from "../base/errors.ts";
import { GRACE_SECONDS, host, type StuckCall, watchCalls } from "../base/host/host.ts";
import { print } from "./schema/print.ts";
import { toJson } from "./schema/to-json.ts";

const STOP_REASONS = {
  time: `it has not returned ${GRACE_SECONDS} s after the timeout`,
  interrupt: `it has not returned ${GRACE_SECONDS} s after the interrupt`,
  heap: "it keeps allocating memory, and has not returned",
};

/** Begins the message for a search that was busy with many calls, rather than with an endless one. */
export const OVERRUN = "one step was too large";

const overrunText = (stopped: StuckCall["stopped"]): string =>
  `${OVERRUN} to end soon after the ${stopped === "time" ? "timeout" : "interrupt"}`;

/**
 * The error for a call of the user's code that the watchdog has terminated. The call might have
 * returned later, so the verdict is `budget-exceeded` rather than `invalid-model`.
 */
export class Stuck extends InvalidModel {
  readonly source: string | null;
  readonly stopped: StuckCall["stopped"];
  constructor({ place, node, fields, source, stopped, isOverrun }: StuckCall) {
    const event =
      place.event?.() ?? (fields && `${place.rule.split(".").at(-1)} ${print(toJson(fields))}`);
    const inputs = [node && `node ${node}`, event && `event ${event}`].filter(Boolean).join(", ");
    super((isOverrun ? overrunText(stopped) : STOP_REASONS[stopped]) + (inputs && ` (${inputs})`), {
      rule: place.rule,
      ...(event !== undefined && { event: () => event }),
    });
    this.source = source;
    this.stopped = stopped;
  }
}

/**
 * Runs an analysis under the watchdog. If a call of the user's code, or a loop that never yields,
 * outlasts the timeout or Ctrl-C, the analysis is terminated without running its `catch` and
 * `finally` blocks.
 * @throws Stuck if the analysis was terminated.
 */
export const unlessStuck = async <T>(
  timeout: number | undefined,
  analyse: () => Promise<T>,
): Promise<T> => {
  const { stackTraceLimit } = Error;
  let endWatch: (() => void) | undefined;
  try {
    return await new Promise<T>((resolve, reject) => {
      endWatch = watchCalls({ timeout, onStuck: (call) => reject(new Stuck(call)) });
      // The watchdog terminates by unwinding the whole call stack. Start the analysis on a fresh
      // stack, so that our callers are not unwound with it.
      host.pause().then(analyse).then(resolve, reject);
    });
  } finally {
    endWatch?.();
    // `withoutStackTraces` temporarily sets `Error.stackTraceLimit` to 0. Restore the limit, in
    // case the watchdog terminated the analysis inside that function.
    Error.stackTraceLimit ||= stackTraceLimit;
  }
};
