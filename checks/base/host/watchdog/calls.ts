/** Records which user function is running, so that the watchdog can name a call that hangs. */

export interface UserCall {
  /**
   * Identifies the call in a report. `rule` names the function, and `event` describes the event
   * that it handles, if any, such as a message.
   */
  readonly place: { readonly rule: string; readonly event?: () => string };
  /** The node on which the function runs, if the function is a rule. */
  readonly node?: string | undefined;
  /** The fields of the event that the function handles, if the function is a rule. */
  readonly fields?: object | undefined;
}

/**
 * The sequence number of the running call of user code, or 0 between calls. The watchdog thread
 * suspects a hang if it sees the same number twice.
 */
export const heartbeat = new Int32Array(new SharedArrayBuffer(4));

/** Describes the running call. The object is reused, since rules run millions of times. */
const running: { -readonly [Key in keyof UserCall]: UserCall[Key] } = {
  place: { rule: "" },
  node: undefined,
  fields: undefined,
};
const IDLE = running.place;
let depth = 0;
let calls = 0;

export const runningCall = (): UserCall => ({ ...running });

/**
 * Marks the start of a call of user code for the watchdog. Always pair it with `endCall`. Nested
 * calls count as part of the outermost call.
 */
export const beginCall = (place: UserCall["place"], node?: string, fields?: object): void => {
  if (depth++ > 0) return;
  running.place = place;
  running.node = node;
  running.fields = fields;
  calls = (calls & 0xfff_ffff) + 1;
  heartbeat[0] = calls;
};

export const endCall = (): void => {
  if (--depth > 0) return;
  depth = 0;
  heartbeat[0] = 0;
  // The closure in `place` could keep the memory of a finished search alive.
  running.place = IDLE;
};

/** Calls a function of the user, so that it can be stopped if it never returns. */
export const callUser = <T>(call: () => T, place: UserCall["place"]): T => {
  beginCall(place);
  try {
    return call();
  } finally {
    endCall();
  }
};

/** @param sparesSearch whether the hang was in a time slice (see `watchTurn`), so that the waiting search goes on. */
type Reset = (sparesSearch: boolean) => void;

const resets = new Set<Reset>();

/**
 * Registers cleanup for when the watchdog terminates a hanging call, which skips all `finally`
 * blocks. Returns a function that unregisters the cleanup.
 */
export const onTermination = (reset: Reset): (() => void) => {
  resets.add(reset);
  return () => void resets.delete(reset);
};

export const resetAfterTermination: Reset = (sparesSearch): void => {
  depth = 0;
  endCall();
  for (const reset of resets) reset(sparesSearch);
};
