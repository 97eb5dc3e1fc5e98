/**
 * The caveats of a verdict on logs. Each is a kind with the names that it mentions, and only this
 * table words it and gives it a class.
 */
import { listed } from "../base/text.ts";
import { acceptableKindsOf } from "./accepts-option.ts";
import { bound, type Caveat, type CaveatKind, open } from "./caveats.ts";

/** The row of a text report that shows a caveat. `allowed` says what the model's run may do. */
type LogCaveatRow = "allowed" | "assumed" | "notCovered";

/**
 * `text` goes into the field `assumptions` of the JSON report, which users' scripts read. `phrase`
 * replaces it in a text report. An open caveat also has a `remedy`.
 */
type Wording = readonly [row: LogCaveatRow, text: string, phrase?: string, remedy?: string];

const CAVEATS = {
  network: bound((messages: string, faults: string) => ["allowed", `${messages} may be ${faults}`]),
  unbounded: bound(() => [
    "allowed",
    "fault budgets, limits and the bounds of schemas do not apply",
  ]),
  "broken-connections": bound(() => [
    "allowed",
    "a connection may break at any time, so a message may overtake one on an earlier connection",
  ]),
  "unchecked-connections": bound((nodes: string) => [
    "notCovered",
    `the connections of ${nodes} are not checked, since Reconnected need not be logged`,
    `the connections of ${nodes}, since Reconnected need not be logged`,
  ]),
  "crash-keeps-messages": bound(() => [
    "allowed",
    "a crash need not lose the messages to its node",
  ]),
  "given-start": bound(() => ["assumed", "the initial state in the log is taken on trust"]),
  "unset-field": open((field: string) => [
    "notCovered",
    `${field} is not compared, since it is undefined in every line`,
    `${field} was not compared, since it is undefined in every line`,
    "correct the field's name in the mapping, or leave the field out",
  ]),
  "empty-logs": bound((nodes: string) => [
    "notCovered",
    `no line is from ${nodes}`,
    `${nodes}, which logged no line`,
  ]),
  "skipped-events": open((lines: string, first: string) => [
    "notCovered",
    `skipped lines are no steps, though an event of the model is named in ${lines} of them, first at ${first}`,
    `an event of the model is named in ${lines} that could not be read, first at ${first}`,
    "log each step as a JSON object, or translate such lines with a mapping",
  ]),
  "unassigned-lines": open((lines: string, first: string) => [
    "notCovered",
    `the mapping finds no node for ${lines} with the fields of the nodes' lines, first at ${first}`,
    `the mapping finds no node for ${lines} with the fields of the nodes' lines, first at ${first}`,
    "let the mapping's node return the node of such a line, or null to skip it",
  ]),
  "unread-file": open((file: string) => [
    "notCovered",
    `${file} is not read, though it may be a log`,
    `${file} was not read, though it may be a log`,
    "name the file as an argument too, or name only the logs instead of their folder",
  ]),
  // Any log is only the beginning of a run, and a node that is killed may stop within a line.
  "cut-off-log": bound((file: string) => [
    "notCovered",
    `what is cut off from ${file} is not checked`,
    `what is cut off from ${file}`,
  ]),
  "violated-in-order": open((property: string, order: string, place: string) => [
    "notCovered",
    `${property} is violated at ${place} if the steps happened in the order of ${order}`,
    `${property} is violated at ${place} if the steps happened in the order of ${order}`,
    "if that is their true order, give the lines as one log in that order, with ordered: true in a mapping",
  ]),

  jitter: bound((ms: string) => [
    "assumed",
    `the time between two lines may be off by ${ms} ms (jitter)`,
    `the time between two lines may be off by ${ms} ms`,
  ]),
  "untimed-lines": bound((missing: string) => [
    "assumed",
    `any whole units of time pass around a line that has no time (${missing})`,
  ]),
  "late-events": bound(() => [
    "assumed",
    "timers may miss their deadlines, and messages their delay",
  ]),
  "time-before-start": bound(() => [
    "assumed",
    "the right time passes before a node's first line, and wherever its clock begins again",
  ]),
  "punctual-timers": bound(() => ["assumed", "timers fire by their deadlines"]),
  "paused-nodes": bound((roles: string) => ["assumed", `a ${roles} that misses one was paused`]),
  "punctual-messages": bound(() => ["assumed", "messages arrive within the delay"]),
  "bounded-drift": bound(() => ["assumed", "clocks drift no more than the scenario allows"]),
  "no-common-clock": open((...properties: string[]) => [
    "notCovered",
    `${listed(properties)} ${properties.length > 1 ? "hold" : "holds"}, which the logs cannot decide without a common clock`,
    `${listed(properties)} could not be checked, because the nodes share no clock`,
    "if the lines are in their true order, say so with ordered: true in a mapping",
  ]),

  liveness: bound((properties: string) => [
    "notCovered",
    `liveness is not checked (${properties})`,
    `liveness (${properties})`,
  ]),
  undecidable: bound((properties: string) => [
    "notCovered",
    `a log cannot decide ${properties}`,
    `${properties}, which a log cannot decide`,
  ]),
  "false-suspicions": bound((timers: string) => [
    "allowed",
    `${timers} may expire at any time, even if the peer is up`,
  ]),
  "one-explanation": bound(() => [
    "notCovered",
    "invariants are checked on only one of the runs that explain the logs",
    "invariants in other runs of the model that fit the logs",
  ]),
  // An empty list means that no node numbers its lines.
  unnumbered: bound((...nodes: string[]) => {
    const phrase = `no line${nodes.length === 0 ? "" : ` of ${listed(nodes, "or")}`} is missing`;
    return ["assumed", `${phrase}, which only seq would show`, phrase];
  }),
  "unmapped-lines": bound((lines: string) => [
    "notCovered",
    `the mapping gives no step for ${lines}`,
    `${lines} for which the mapping gives no step`,
  ]),
  "unchecked-by-mapping": bound((parts: string) => [
    "notCovered",
    `the mapping does not check ${parts}`,
    `${parts}, which the mapping does not check`,
  ]),
} satisfies Record<string, CaveatKind<(...about: string[]) => Wording>>;

type Kind = keyof typeof CAVEATS;

export const LOG_CAVEAT_KINDS = Object.keys(CAVEATS) as Kind[];

/** The names that `accepts` takes for logs. */
export const LOG_ACCEPTS = acceptableKindsOf(CAVEATS);

export interface LogCaveat {
  readonly kind: Kind;
  readonly about: readonly string[];
}

export const logCaveat = <K extends Kind>(
  kind: K,
  ...about: Parameters<(typeof CAVEATS)[K]["word"]>
): LogCaveat => ({ kind, about });

const wordingOf = ({ kind, about }: LogCaveat): Wording => {
  const word: (...about: string[]) => Wording = CAVEATS[kind].word;
  return word(...about);
};

export const logCaveatText = (caveat: LogCaveat): string => wordingOf(caveat)[1];

/**
 * Words the caveats that a world's ending prints, besides those about time, to follow "assuming
 * that". They name no line or host, since the simulator merges the caveats of many runs. The others
 * widen the model, or concern lost lines and the order of lines, which the simulator knows.
 */
const IN_WORLDS: Partial<Record<Kind, (about: string) => string>> = {
  "unchecked-connections": () => "the connections whose Reconnected is not logged follow the model",
  "given-start": () => "the initial states in the logs are true",
  "unset-field": (field) => `${field}, which no line defines, follows the model`,
  "skipped-events": () => "the unreadable lines that name an event of the model are no steps",
  "unassigned-lines": () => "the lines for which the mapping finds no node are no steps",
  "violated-in-order": (property) => `${property} holds in the true order of the steps`,
  liveness: (properties) => `the model's liveness holds (${properties}), which logs cannot show`,
  undecidable: (properties) => `what logs cannot decide holds (${properties})`,
  "unmapped-lines": () => "the lines for which the mapping gives no step are no steps",
  "unchecked-by-mapping": (parts) => `what the mapping does not check is right (${parts})`,
};

export const logCaveatsInWorlds = (caveats: readonly LogCaveat[]): readonly string[] =>
  caveats.flatMap(({ kind, about: [first = ""] }) => IN_WORLDS[kind]?.(first) ?? []);

/** A caveat with its class and its words, from which `refusalsOf` decides what it does to a pass. */
export const classifiedLogCaveat = (caveat: LogCaveat): Caveat => {
  const [, text, phrase = text, remedy] = wordingOf(caveat);
  return { kind: caveat.kind, class: CAVEATS[caveat.kind].class, text: phrase, remedy };
};

/** Words those caveats of a report that belong in one row of its text, except the refused ones. */
export const logCaveatPhrases = (
  report: {
    readonly assumed?: readonly LogCaveat[];
    readonly refused?: readonly Pick<Caveat, "kind">[];
  },
  row: LogCaveatRow,
): readonly string[] =>
  (report.assumed ?? [])
    .filter(({ kind }) => !report.refused?.some((refusal) => refusal.kind === kind))
    .map(wordingOf)
    .flatMap(([own, text, phrase = text]) => (own === row ? [phrase] : []));
