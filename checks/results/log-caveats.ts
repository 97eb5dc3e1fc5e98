/**
 * The caveats of a verdict on logs. Each is a kind with the names that it mentions, and only this
 * table words it.
 */
import { listed } from "../base/text.ts";

/** The row of a text report that shows a caveat. `allowed` says what the model's run may do. */
type LogCaveatRow = "allowed" | "assumed" | "notCovered" | "warnings";

/**
 * `text` goes into the field `assumptions` of the JSON report, which users' scripts read. `phrase`
 * replaces it in the row of a text report.
 */
type Wording = readonly [row: LogCaveatRow, text: string, phrase?: string];

const CAVEATS = {
  network: (messages: string, faults: string) => ["allowed", `${messages} may be ${faults}`],
  unbounded: () => ["allowed", "fault budgets, limits and the bounds of schemas do not apply"],
  "broken-connections": () => [
    "allowed",
    "a connection may break at any time, so a message may overtake one on an earlier connection",
  ],
  "unchecked-connections": (nodes: string) => [
    "notCovered",
    `the connections of ${nodes} are not checked, since Reconnected need not be logged`,
    `the connections of ${nodes}, since Reconnected need not be logged`,
  ],
  "crash-keeps-messages": () => ["allowed", "a crash need not lose the messages to its node"],
  "given-start": () => ["assumed", "the initial state in the log is taken on trust"],
  "unset-field": (field: string) => [
    "warnings",
    `${field} is not compared, since it is undefined in every line`,
  ],
  "empty-logs": (nodes: string) => [
    "notCovered",
    `no line is from ${nodes}`,
    `${nodes}, which logged no line`,
  ],
  "skipped-events": (lines: string, first: string) => [
    "assumed",
    `skipped lines are no steps, though an event of the model is named in ${lines} of them, first at ${first}`,
  ],

  jitter: (ms: string) => [
    "assumed",
    `the time between two lines may be off by ${ms} ms (jitter)`,
    `the time between two lines may be off by ${ms} ms`,
  ],
  "untimed-lines": (missing: string) => [
    "assumed",
    `any whole units of time pass around a line that has no time (${missing})`,
  ],
  "late-events": () => ["assumed", "timers may miss their deadlines, and messages their delay"],
  "time-before-start": () => [
    "assumed",
    "the right time passes before a node's first line, and wherever its clock begins again",
  ],
  "punctual-timers": () => ["assumed", "timers fire by their deadlines"],
  "paused-nodes": (roles: string) => ["assumed", `a ${roles} that misses one was paused`],
  "punctual-messages": () => ["assumed", "messages arrive within the delay"],
  "bounded-drift": () => ["assumed", "clocks drift no more than the scenario allows"],
  "no-common-clock": (...properties: string[]) => [
    "warnings",
    `${listed(properties)} ${properties.length > 1 ? "hold" : "holds"}, which the logs cannot decide without a common clock`,
    `${listed(properties)} could not be checked, because the nodes share no clock`,
  ],

  liveness: (properties: string) => [
    "notCovered",
    `liveness is not checked (${properties})`,
    `liveness (${properties})`,
  ],
  undecidable: (properties: string) => [
    "notCovered",
    `a log cannot decide ${properties}`,
    `${properties}, which a log cannot decide`,
  ],
  "false-suspicions": (timers: string) => [
    "allowed",
    `${timers} may expire at any time, even if the peer is up`,
  ],
  "one-explanation": () => [
    "notCovered",
    "invariants are checked on only one of the runs that explain the logs",
    "invariants in other runs of the model that fit the logs",
  ],
  // An empty list means that no node numbers its lines.
  unnumbered: (...nodes: string[]) => {
    const phrase = `no line${nodes.length === 0 ? "" : ` of ${listed(nodes, "or")}`} is missing`;
    return ["assumed", `${phrase}, which only seq would show`, phrase];
  },
  "unmapped-lines": (lines: string) => [
    "notCovered",
    `the mapping gives no step for ${lines}`,
    `${lines} for which the mapping gives no step`,
  ],
  "unchecked-by-mapping": (parts: string) => [
    "notCovered",
    `the mapping does not check ${parts}`,
    `${parts}, which the mapping does not check`,
  ],
} satisfies Record<string, (...about: string[]) => Wording>;

type Kind = keyof typeof CAVEATS;

export const LOG_CAVEAT_KINDS = Object.keys(CAVEATS) as Kind[];

export interface LogCaveat {
  readonly kind: Kind;
  readonly about: readonly string[];
}

export const logCaveat = <K extends Kind>(
  kind: K,
  ...about: Parameters<(typeof CAVEATS)[K]>
): LogCaveat => ({ kind, about });

const wordingOf = ({ kind, about }: LogCaveat): Wording => {
  const word: (...about: string[]) => Wording = CAVEATS[kind];
  return word(...about);
};

export const logCaveatText = (caveat: LogCaveat): string => wordingOf(caveat)[1];

/** Words those caveats of a report that belong in one row of its text. */
export const logCaveatPhrases = (
  { assumed = [] }: { readonly assumed?: readonly LogCaveat[] },
  row: LogCaveatRow,
): readonly string[] =>
  assumed.map(wordingOf).flatMap(([own, text, phrase = text]) => (own === row ? [phrase] : []));
