/** The server's timeouts. A session keeps them as `strategos.NAME`, and they run in virtual time. */

/** In ms, with 0 for none. */
const DEFAULTS = {
  statement_timeout: 0,
  lock_timeout: 0,
  idle_in_transaction_session_timeout: 0,
  idle_session_timeout: 0,
  transaction_timeout: 0,
  deadlock_timeout: 1_000,
};

export type Timeouts = Readonly<typeof DEFAULTS>;
/** Those that are simulated. */
export type TimeoutName = Exclude<keyof Timeouts, "transaction_timeout">;

export const TIMEOUT_NAMES = Object.keys(DEFAULTS) as (keyof Timeouts)[];

/** For a real session, whatever its server or role has. */
export const NO_REAL_TIMEOUTS = {
  statement_timeout: "0",
  lock_timeout: "0",
  idle_in_transaction_session_timeout: "0",
  idle_session_timeout: "0",
};

/** The SQLSTATE and the message with which each ends a statement or a session. */
export const TIMEOUT_ERRORS: Readonly<Record<TimeoutName, readonly [code: string, text: string]>> =
  {
    statement_timeout: ["57014", "canceling statement due to statement timeout"],
    lock_timeout: ["55P03", "canceling statement due to lock timeout"],
    idle_in_transaction_session_timeout: [
      "25P03",
      "terminating connection due to idle-in-transaction timeout",
    ],
    idle_session_timeout: ["57P05", "terminating connection due to idle-session timeout"],
    deadlock_timeout: ["40P01", "deadlock detected"],
  };

const UNITS = new Map(
  Object.entries({ "": 1, us: 1e-3, ms: 1, s: 1e3, min: 6e4, h: 36e5, d: 864e5 }),
);

/** @param values in the order of `TIMEOUT_NAMES`, such as `1.5s`. */
export const timeoutsIn = (values: readonly string[]): Timeouts => {
  const entries = TIMEOUT_NAMES.map((name, at) => {
    const [, amount, unit = ""] = /^\s*([\d.]+)\s*([a-z]*)\s*$/.exec(values[at]!) ?? [];
    const ms = Math.round(Number(amount) * (UNITS.get(unit) ?? NaN));
    if (Number.isNaN(ms)) throw new Error(`invalid value for parameter "${name}": "${values[at]}"`);
    return [name, ms];
  });
  return Object.fromEntries(entries) as Timeouts;
};

const IN_OPTIONS = new RegExp(String.raw`(?:-c\s*|--)(${TIMEOUT_NAMES.join("|")})=(\S+)`, "g");

/** Moves the timeouts of a client's startup parameters to our settings, and defines all of those. */
export const withVirtualTimeouts = (given: Readonly<Record<string, string>>) => {
  const { options = "", ...others } = given;
  const inOptions = [...options.matchAll(IN_OPTIONS)].map(([, name, value]) => [name, value]);
  const parameters: Record<string, string> = { ...Object.fromEntries(inOptions), ...others };
  const values = TIMEOUT_NAMES.map((name) => parameters[name] ?? String(DEFAULTS[name]));
  for (const [at, name] of TIMEOUT_NAMES.entries()) {
    Reflect.deleteProperty(parameters, name);
    parameters[`strategos.${name}`] = values[at]!;
  }
  const rest = options.replaceAll(IN_OPTIONS, "").trim();
  if (rest !== "") parameters["options"] = rest;
  return { parameters, timeouts: timeoutsIn(values) };
};
