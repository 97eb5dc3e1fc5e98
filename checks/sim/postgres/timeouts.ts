/**
 * Moves PostgreSQL's timeouts into virtual time. A session stores `lock_timeout` as the custom
 * setting `strategos.lock_timeout`, and so on. The server then applies `SET LOCAL` and rollbacks to
 * the value, but starts no real timer. The driver reads the value, and `waits.ts` runs the timer.
 */

/** PostgreSQL's default for each timeout, in ms. 0 turns a timeout off. */
const DEFAULTS = {
  statement_timeout: 0,
  lock_timeout: 0,
  idle_in_transaction_session_timeout: 0,
  idle_session_timeout: 0,
  transaction_timeout: 0,
  deadlock_timeout: 1_000,
};

export type Timeouts = Readonly<typeof DEFAULTS>;
export type TimeoutName = keyof Timeouts;

export const TIMEOUT_NAMES = Object.keys(DEFAULTS) as (keyof Timeouts)[];

/** Startup parameters that turn off the real timeouts, even if the server or the role sets them. */
export const NO_REAL_TIMEOUTS = {
  statement_timeout: "0",
  lock_timeout: "0",
  idle_in_transaction_session_timeout: "0",
  idle_session_timeout: "0",
};

/** The SQLSTATE and the message of the error that PostgreSQL reports for each timeout. */
export const TIMEOUT_ERRORS: Readonly<Record<TimeoutName, readonly [code: string, text: string]>> =
  {
    statement_timeout: ["57014", "canceling statement due to statement timeout"],
    lock_timeout: ["55P03", "canceling statement due to lock timeout"],
    idle_in_transaction_session_timeout: [
      "25P03",
      "terminating connection due to idle-in-transaction timeout",
    ],
    idle_session_timeout: ["57P05", "terminating connection due to idle-session timeout"],
    transaction_timeout: ["25P04", "terminating connection due to transaction timeout"],
    deadlock_timeout: ["40P01", "deadlock detected"],
  };

const MS_PER_UNIT = new Map(
  Object.entries({ "": 1, us: 1e-3, ms: 1, s: 1e3, min: 6e4, h: 36e5, d: 864e5 }),
);

/**
 * Converts the values of the timeout settings, such as `1.5s`, to ms.
 * @param values one for each of `TIMEOUT_NAMES`, in that order.
 */
export const parseTimeouts = (values: readonly string[]): Timeouts => {
  const entries = TIMEOUT_NAMES.map((name, at) => {
    const [, amount, unit = ""] = /^\s*([\d.]+)\s*([a-z]*)\s*$/.exec(values[at]!) ?? [];
    const ms = Math.round(Number(amount) * (MS_PER_UNIT.get(unit) ?? NaN));
    if (Number.isNaN(ms)) throw new Error(`invalid value for parameter "${name}": "${values[at]}"`);
    return [name, ms];
  });
  return Object.fromEntries(entries) as Timeouts;
};

/** Matches a timeout in the startup parameter `options`: `-c lock_timeout=5s`, or `--lock-timeout=5s`. */
const IN_OPTIONS = new RegExp(
  String.raw`(?:-c\s*|--)(${TIMEOUT_NAMES.join("|").replaceAll("_", "[-_]")})=(\S+)`,
  "gi",
);

/**
 * Renames timeouts in a client's startup parameters, such as `lock_timeout` to
 * `strategos.lock_timeout`. The server then stores the value but starts no real timer, and the
 * simulator applies the timeout in virtual time. Each timeout that the client omits is added with
 * PostgreSQL's default.
 * @returns the new parameters, and all timeouts in ms.
 */
export const withVirtualTimeouts = (given: Readonly<Record<string, string>>) => {
  const { options = "", ...others } = given;
  const inOptions = [...options.matchAll(IN_OPTIONS)].map(([, name = "", value]) => [
    name.toLowerCase().replaceAll("-", "_"),
    value,
  ]);
  const parameters: Record<string, string> = { ...Object.fromEntries(inOptions), ...others };

  const values = TIMEOUT_NAMES.map((name) => parameters[name] ?? String(DEFAULTS[name]));
  for (const [at, name] of TIMEOUT_NAMES.entries()) {
    Reflect.deleteProperty(parameters, name);
    parameters[`strategos.${name}`] = values[at]!;
  }

  const rest = options.replaceAll(IN_OPTIONS, "").trim();
  if (rest !== "") parameters["options"] = rest;
  return { parameters, timeouts: parseTimeouts(values) };
};
