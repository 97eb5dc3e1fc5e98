/**
 * Version 4 of the paths of `replay --path`, for asynchronous models. Earlier versions give the
 * index of each action among all enabled actions, which takes a list of all that traitors could
 * forge. This version spells a traitor's message out, and names every other action directly.
 *
 * `v4.0-t1-0.T0.L2f1m3_01.D0m2` reads:
 * - `v4`, followed by `+NAME` for each reduction that is turned off;
 * - the index of each node's initial state, with `t` before that of a traitor;
 * - the steps. Each has a letter of `KINDS`, the index of its node if it has one, and the `FIELDS`
 *   that it needs. A traitor's message adds `_` and its canonical bytes in hexadecimal, and a rule
 *   that chooses adds `=` and the label of the outcome.
 *
 * Users store paths, so no letter may change its meaning.
 */
import { equal } from "../../../models/language/protocol.ts";
import { optionError, OutsideSchema } from "../../base/errors.ts";
import { orNull } from "../../base/values.ts";
import { initialOutcomes, startFilterOf } from "../../model/initial.ts";
import type { Instance } from "../../model/instance.ts";
import { ByteReader } from "../../model/schema/bytes.ts";
import { decoderOf } from "../../model/schema/decoder.ts";
import { toJson } from "../../model/schema/to-json.ts";
import { type ActionKind, actsOnMessage } from "../../results/constants.ts";
import { isFaultOn } from "../../results/faults.ts";
import { type Action, driftingNode, withChoice } from "../actions.ts";
import { isCoalition } from "../adversary/coalitions.ts";
import { inputAction } from "../interpreter/enabled.ts";
import { Interpreter } from "../interpreter/interpreter.ts";
import { type GlobalState, Impossible } from "../interpreter/world.ts";
import type { Interned } from "../network/envelopes.ts";
import { disabledReductionsIn, type PlainPath } from "./counterexample.ts";

const KINDS: Readonly<Record<string, Pick<Action, "kind" | "said">>> = {
  A: { kind: "stabilise" },
  B: { kind: "disconnect" },
  C: { kind: "crash" },
  D: { kind: "deliver" },
  E: { kind: "elapse" },
  F: { kind: "suspect" },
  G: { kind: "resume" },
  H: { kind: "heal" },
  I: { kind: "discard" },
  J: { kind: "joint" },
  K: { kind: "discard", said: "lie" },
  L: { kind: "deliver", said: "lie" },
  M: { kind: "deliver", said: "truth" },
  N: { kind: "one-way" },
  O: { kind: "power-loss" },
  P: { kind: "partition" },
  Q: { kind: "request" },
  R: { kind: "restart" },
  S: { kind: "pause" },
  T: { kind: "timer" },
  U: { kind: "duplicate" },
  V: { kind: "drift" },
  X: { kind: "drop" },
};

/**
 * `from` is the traitor that sends a message, and `subject` is then the message's type. For any other
 * message, `subject` is its position in the inbox. It is left out if it is 0.
 */
const FIELDS = { from: "f", subject: "m", leaving: "l", fileCrash: "c", outcome: "o" } as const;

const NUMBER = String.raw`\d{1,9}`;
const HEADER = /^v4((?:\+[A-Za-z]+)*)\./;
const START = new RegExp(`^t?${NUMBER}$`);
const STEP = new RegExp(
  `^(?<letter>[A-Z])(?<node>${NUMBER})?` +
    Object.entries(FIELDS)
      .map(([name, letter]) => `(?:${letter}(?<${name}>${NUMBER}))?`)
      .join("") +
    "(?:_(?<bytes>(?:[0-9a-f]{2})*))?(?:=(?<label>.*))?$",
);

export const isPathText = (text: string): boolean => HEADER.test(text);

/** Returns the names of the reductions that a path turns off. They may be invalid. */
export const reductionsOffIn = (text: string): readonly string[] =>
  HEADER.exec(text)![1]!.split("+").slice(1);

/** Writes a run as a path. Its last action may be one whose rule fails. */
export const pathTextOf = (interned: Interned, run: PlainPath): string => {
  const { instance, envelopes } = interned;
  const { outcomes, traitors, actions } = run;
  const start = initialOutcomes(instance).map((choices, node) => {
    const wanted = toJson(outcomes[node]);
    const index = choices.findIndex((outcome) => equal(toJson(outcome), wanted));
    return `${traitors.includes(node) ? "t" : ""}${index}`;
  });

  const interpreter = new Interpreter(instance, false, envelopes);
  let world = interpreter.start(outcomes, traitors);
  const steps = actions.map((action, at) => {
    if (at > 0) ({ world } = interpreter.take(world, actions[at - 1]!));
    return stepTextOf(interned, world, action);
  });
  const header = ["v4", ...(disabledReductionsIn(instance).without ?? [])].join("+");
  return [header, start.join("-"), ...steps].join(".");
};

const stepTextOf = ({ envelopes }: Interned, world: GlobalState, action: Action): string => {
  const { kind, node, subject, choice } = action;
  const isForged = actsOnMessage(kind) && world.traitors.includes(envelopes.sender(subject));
  const said = isForged ? (kind === "deliver" && action.said) || "lie" : undefined;
  const [letter] = Object.entries(KINDS).find(([, row]) => row.kind === kind && row.said === said)!;

  const position = actsOnMessage(kind) ? world.inboxes[node]!.indexOf(subject) : subject;
  const numbers = {
    ...action,
    from: isForged ? envelopes.sender(subject) : undefined,
    subject: (isForged ? envelopes.tag(subject) : position) || undefined,
  };
  const fields = Object.entries(FIELDS).map(([name, mark]) => {
    const number = numbers[name as keyof typeof FIELDS];
    return number === undefined ? "" : `${mark}${number}`;
  });

  const bytes = isForged && envelopes.type(subject).payload.encode(envelopes.payload(subject));
  const label = choice === undefined ? "" : `=${encodeURIComponent(choice).replaceAll(".", "%2E")}`;
  return [letter, node < 0 ? "" : node, ...fields, bytes ? `_${bytes.toHex()}` : "", label].join(
    "",
  );
};

/**
 * Reads a path, and verifies each step but the last, whose rule may fail.
 * @throws UsageError if the model has no such run.
 */
export const runOfPathText = (interned: Interned, text: string): PlainPath => {
  const { start, steps } = parsePathText(interned.instance, text);
  const interpreter = new Interpreter(interned.instance, false, interned.envelopes);
  let world = interpreter.start(start.outcomes, start.traitors);
  const actions = steps.map((step, at) =>
    atPathStep(at + 1, () => {
      const action = actionOfPathStep(interned, world, step);
      if (at < steps.length - 1) ({ world } = interpreter.take(world, action));
      return action;
    }),
  );
  return { ...start, actions };
};

/** Splits a path into its initial state and the texts of its steps. @throws UsageError */
export const parsePathText = (instance: Instance, text: string) => {
  const [first = "", ...steps] = text.replace(HEADER, "").split(".");
  const parts = first.split("-");
  const choices = initialOutcomes(instance);
  const outcomes = parts.flatMap((part, node) =>
    START.test(part) ? (choices[node]?.[Number(part.replace("t", ""))] ?? []) : [],
  );
  const traitors = parts.flatMap((part, node) => (part.startsWith("t") ? [node] : []));

  const isStart =
    !instance.inRounds &&
    parts.length === choices.length &&
    outcomes.length === choices.length &&
    isCoalition(instance, traitors) &&
    startFilterOf(instance)(outcomes);
  if (!isStart) throw pathError(`"${first}" is no initial state`);
  return { start: { outcomes, traitors }, steps };
};

const pathError = (problem: string) =>
  optionError("path", `${problem}; is it from another version of the model?`);

/** Runs `take`, and reports an impossible action as an error in a step of the path. */
export const atPathStep = <T>(number: number, take: () => T): T => {
  try {
    return take();
  } catch (error) {
    if (!(error instanceof Impossible || error instanceof OutsideSchema)) throw error;
    throw pathError(`step ${number} cannot happen: ${error.message}`);
  }
};

/** Reads one step, without checking that it is enabled. @throws Impossible if there is none such. */
export const actionOfPathStep = (interned: Interned, world: GlobalState, text: string): Action => {
  const parts: Partial<Record<string, string>> = STEP.exec(text)?.groups ?? {};
  const { letter = "", bytes, label } = parts;
  const row = KINDS[letter];
  const choice = label === undefined ? undefined : orNull(() => decodeURIComponent(label));
  const isForged = row?.said !== undefined;
  if (row === undefined || choice === null || isForged !== (bytes !== undefined))
    throw new Impossible(`"${text}" is no step`);

  const numbers: Partial<Record<keyof typeof FIELDS | "node", number>> = Object.fromEntries(
    ["node", ...Object.keys(FIELDS)].flatMap((name) =>
      parts[name] === undefined ? [] : [[name, Number(parts[name])]],
    ),
  );
  const { node = -1, from = -1, subject: index = 0, ...ending } = numbers;
  const subject = isForged
    ? forgedEnvelopeOf(interned, world, { from, node, tag: index, hex: bytes! })
    : actsOnMessage(row.kind)
      ? world.inboxes[node]?.[index]
      : index;
  const action = withChoice({ ...row, node, subject: subject ?? -1, ...ending }, choice);
  if (subject === undefined || !exists(interned, world, action))
    throw new Impossible(`the scenario has no action "${text}" here`);

  const { instance } = interned;
  if (row.kind !== "timer") return action;
  return { ...inputAction(world, instance, instance.nodes[node]!, subject), ...action };
};

/** Whether an action refers only to what the instance has, as `Interpreter.take` assumes. */
const exists = ({ instance, envelopes }: Interned, world: GlobalState, action: Action): boolean => {
  const { kind, node, subject, outcome, leaving, fileCrash, said } = action;
  const runsRule = RULE_KINDS.has(kind);
  if (!runsRule && (leaving ?? fileCrash ?? action.choice) !== undefined) return false;
  if (outcome !== undefined && (kind !== "deliver" || !envelopes.type(subject).outcomes[outcome]))
    return false;

  if (actsOnMessage(kind))
    return (said !== undefined) === world.traitors.includes(envelopes.sender(subject));
  if (runsRule)
    return instance.nodes[node]?.inputs[subject]?.kind === (kind === "suspect" ? "timer" : kind);
  if (isFaultOn(kind, "sides")) return node < 0 && instance.partitions[subject]?.kind === kind;
  if (kind === "joint") return instance.joint[subject]?.node === node;
  if (kind === "disconnect") return instance.connections[subject]?.ends[0] === node;
  if (kind === "drift") return node < instance.nodes.length && driftingNode(subject) === node;
  if (kind === "elapse" || kind === "heal" || kind === "stabilise") return node < 0;
  return instance.nodes[node] !== undefined;
};

const RULE_KINDS = new Set<ActionKind>(["deliver", "timer", "request", "restart", "suspect"]);

const forgedEnvelopeOf = (
  { instance, envelopes }: Interned,
  { traitors }: GlobalState,
  { from, node, tag, hex }: Record<"from" | "node" | "tag", number> & { readonly hex: string },
): number | undefined => {
  const type = instance.nodes[node]?.receives[tag];
  if (type === undefined || !traitors.includes(from)) return undefined;

  const input = new BoundedReader();
  input.bytes = orNull(() => Uint8Array.fromHex(hex)) ?? new Uint8Array();
  // The decoder does not validate, so accept only the bytes that encode its result.
  const payload = orNull(() => decoderOf(type.payload.shape, type.payload.nodes)(input));
  if (payload === null || type.payload.encode(payload).toHex() !== hex)
    throw new Impossible(`its bytes are no ${type.tag}`);
  return envelopes.intern(from, node, tag, payload);
};

/** The longest collection that a path may spell out. Its items may take no bytes at all. */
const MAX_ITEMS = 1 << 16;

/** Keeps arbitrary bytes from making the decoder build a huge value. */
class BoundedReader extends ByteReader {
  override byte(): number {
    if (this.at >= this.bytes.length) throw new RangeError("the bytes end too early");
    return super.byte();
  }

  override length(): number {
    return Math.min(super.length(), MAX_ITEMS);
  }
}
