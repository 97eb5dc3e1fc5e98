/** The JSON lines of a stepped program, as `docs/reference/stepped-protocol.md` specifies them. */
import { unknownName } from "../../../base/names.ts";
import { BOOLEAN, isListOf, isText, NATURAL, type Rule, TEXT } from "../../../base/options.ts";
import { mapNumbers, truncated } from "../../../base/text.ts";
import { type Fields, isRecord, orNull } from "../../../base/values.ts";
import { JsonText } from "../json-text.ts";
import { ProgramError } from "./blocking-process.ts";

/** The version of the protocol, which a program must name in `reset_ok`. */
export const STEPPED_VERSION = 2;
/** The simulator's address in `src` and `dest`. */
export const SIMULATOR = "sim";

const OPERATIONS = [
  "propose",
  "read",
  "compact",
  "add_member",
  "remove_member",
  "add_learner",
  "change_members",
  "transfer_leadership",
] as const;
export type ProgramOperation = (typeof OPERATIONS)[number];

export interface ProgramInput {
  readonly src: string;
  readonly dest: string;
  readonly time: number;
  readonly body: unknown;
}

/** The body of a line to the simulator, or a message to a node as the type `send`. The type `death`
 * stands for the end of the process, or for a step that does not end. */
export type ProgramOutput = Readonly<
  | { type: "send"; dest: string; body: unknown }
  | { type: "reset_ok"; version: number }
  | { type: "init_ok"; operations?: ProgramOperation[] | null; can_stall?: boolean | null }
  | { type: "stalled"; in_reply_to: number; place: string }
  | {
      type: `${ProgramOperation}_ok` | "error";
      in_reply_to: number;
      value?: string[] | string | null;
      text?: unknown;
    }
  | { type: "write"; key: string; value?: unknown }
  | { type: "begin_write"; msg_id: number; key: string; value?: unknown }
  | { type: "begin_call"; msg_id: number }
  | { type: "exit"; code?: number | null }
  | { type: "apply"; command?: string | null }
  | { type: "restore"; commands: string[] | null }
  | { type: "snapshot" | "next_command" | "verified" }
  | { type: "log" | "assume" | "exception"; text: string }
  | { type: "death"; text: string; isEndlessStep?: true }
  | {
      type: "status";
      term?: number | string | null;
      is_leader?: boolean | null;
      leader?: string | null;
      voted_for?: number | string | null;
      voters?: string[] | null;
      learners?: string[] | null;
    }
  | { type: "done"; in_reply_to: number; next_tick?: number | null }
>;

/** Go encodes an empty list as null, so null is allowed wherever a value can be empty. */
const nullable = ([expected, fits]: Rule): Rule => [
  expected,
  (value) => value === null || fits(value),
];
const optional = ([expected, fits]: Rule): Rule =>
  nullable([expected, (value) => value === undefined || fits(value)]);

const ANYTHING: Rule = ["any value", () => true];
const SCALAR: Rule = ["a number or a text", (value) => Number.isFinite(value) || isText(value)];
const NODES: Rule = ["a list of nodes", (value) => isListOf(value, isText)];
const REPLY = { in_reply_to: NATURAL };

/** The fields of each type of line to the simulator. Others are refused: a typo would drop a check. */
const FIELDS: Readonly<
  Record<Exclude<ProgramOutput["type"], "send" | "death">, Record<string, Rule>>
> = {
  reset_ok: { version: NATURAL },
  init_ok: {
    operations: optional([
      `a list with some of ${OPERATIONS.join(", ")}`,
      (value) => isListOf(value, (name) => OPERATIONS.includes(name as ProgramOperation)),
    ]),
    can_stall: optional(BOOLEAN),
  },
  stalled: {
    ...REPLY,
    place: [
      "a place such as raft.go:97",
      (value) => isText(value) && /^[^\s;]+:[\d/]+$/.test(String(value)),
    ],
  },
  propose_ok: REPLY,
  read_ok: {
    ...REPLY,
    value: nullable([
      "a list of commands, or the last one",
      (value) => isText(value) || isListOf(value, isText),
    ]),
  },
  compact_ok: REPLY,
  add_member_ok: REPLY,
  remove_member_ok: REPLY,
  add_learner_ok: REPLY,
  change_members_ok: REPLY,
  transfer_leadership_ok: REPLY,
  error: { ...REPLY, code: ANYTHING, text: ANYTHING },
  write: { key: TEXT, value: ANYTHING },
  begin_write: { msg_id: NATURAL, key: TEXT, value: ANYTHING },
  begin_call: { msg_id: NATURAL },
  exit: { code: optional(NATURAL) },
  apply: { command: optional(TEXT) },
  snapshot: {},
  restore: { commands: nullable(["a list of commands", (value) => isListOf(value, isText)]) },
  next_command: {},
  verified: {},
  log: { text: TEXT },
  assume: { text: TEXT },
  exception: { text: TEXT },
  status: {
    term: optional(SCALAR),
    is_leader: optional(BOOLEAN),
    leader: optional(TEXT),
    voted_for: optional(SCALAR),
    voters: optional(NODES),
    learners: optional(NODES),
  },
  done: { ...REPLY, next_tick: optional(["a time in ms", Number.isFinite]) },
};
/** Maelstrom's libraries may add these fields to any body. */
const COMMON_FIELDS = new Set(["type", "msg_id", "in_reply_to"]);

/** JavaScript would round a 64-bit integer, so it travels through the simulator as a tagged text. */
const tagLargeIntegers = (json: string): string =>
  /\d{16}/.test(json)
    ? mapNumbers(json, (number) => (/^-?\d{16,}$/.test(number) ? `"$int:${number}"` : number))
    : json;

export const encodeInput = (id: number, { src, dest, time, body }: ProgramInput): string => {
  const text = body instanceof JsonText ? body.text : encodeValue(body);
  return `{"id":${id},"src":"${src}","dest":"${dest}","time":${time},"body":${text}}`;
};

const encodeValue = (value: unknown): string => {
  const json = JSON.stringify(value);
  return json.includes("$int:") ? json.replaceAll(/"\$int:(-?\d+)"/g, "$1") : json;
};

/** A line with `done` or with an object for a node, if it has no spaces and has its fields in this order. */
const COMPACT_LINE =
  /^\{"src":"([\w-]+)","dest":"(\w+)","body":(?:\{"type":"done","in_reply_to":(\d+)(?:,"next_tick":(\d+))?\}|(\{.*\}))\}$/;

/** Decodes the most frequent lines without parsing a message. Returns null for any other line. */
export const decodeCompact = (line: string, id: number, host: string): ProgramOutput | null => {
  const match = COMPACT_LINE.exec(line);
  if (match === null || match[1] !== host) return null;

  const [, , dest, doneId, tick, body] = match;
  if (dest !== SIMULATOR)
    return body === undefined ? null : { type: "send", dest: dest!, body: new JsonText(body) };
  if (Number(doneId) !== id) return null;
  return { type: "done", in_reply_to: id, next_tick: tick === undefined ? null : Number(tick) };
};

export const quoteLine = (line: string): string => `\`${truncated(line.trim(), 200)}\``;

/**
 * @param id the `id` of the input that the program is answering.
 * @param host the `dest` of that input.
 * @throws ProgramError if the protocol does not allow the line.
 */
export const decodeOutput = (line: string, id: number, host: string): ProgramOutput => {
  const message: unknown = orNull(() => JSON.parse(tagLargeIntegers(line)));
  const mistake = isRecord(message)
    ? mistakeIn(message, id, host)
    : "it is no JSON object; print anything else to stderr";
  if (mistake !== null) throw new ProgramError(`printed ${quoteLine(line)} (${mistake})`);

  const { dest, body } = message as ProgramInput;
  return dest === SIMULATOR ? (body as ProgramOutput) : { type: "send", dest, body };
};

const mistakeIn = ({ src, dest, body }: Fields, id: number, host: string): string | null => {
  if (!isText(src) || !isText(dest) || body === undefined) return "a line needs src, dest and body";
  if (src !== host)
    return `src must be ${host}: only the receiver of a line acts, and only until "done"`;
  if (dest !== SIMULATOR) return null;
  if (!isRecord(body) || typeof body["type"] !== "string") return "the body needs a type";

  const { type } = body;
  if (!Object.hasOwn(FIELDS, type)) return unknownName("type", type, Object.keys(FIELDS));
  if (type === "done" && body["in_reply_to"] !== id)
    return `in_reply_to must be ${id}: each line gets one "done"`;

  const rules = FIELDS[type as keyof typeof FIELDS];
  for (const name in body)
    if (!Object.hasOwn(rules, name) && !COMMON_FIELDS.has(name))
      return unknownName("field", name, ["type", ...Object.keys(rules)]);
  for (const name in rules) {
    const [expected, fits] = rules[name]!;
    if (!fits(body[name])) return `${name} must be ${expected}`;
  }
  return null;
};
