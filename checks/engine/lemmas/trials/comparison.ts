/** Compares what a symbolic step predicts for one input with what the real rule has returned. */
import { equal } from "../../../../models/language/protocol.ts";
import { InvalidModel } from "../../../base/errors.ts";
import type { Fields } from "../../../base/values.ts";
import type { SignedValue } from "../../../model/byzantine/signatures.ts";
import { ALWAYS, type Bdd, NEVER } from "../guarded/bdd.ts";
import type { Wire } from "../symbolic/circuit.ts";
import type { Digit } from "../symbolic/digits.ts";
import { headKeyOf } from "../symbolic/event-layout.ts";
import { signsName } from "../symbolic/signing.ts";
import type { StepSetting, SymbolicStep } from "../symbolic/steps.ts";
import type { Prediction } from "./prediction.ts";
import type { RealCall, RealOutcome } from "./real-call.ts";

/** One input of a step, both as real values and as the step sees it. */
export interface Trial {
  readonly setting: StepSetting;
  readonly step: SymbolicStep;
  readonly real: RealCall;
  readonly prediction: Prediction;
}

/** Names what no choice of the interpreter predicts, as in "the next state"; null if some choice predicts all. */
export const mispredictionOf = (
  trial: Trial,
  outcomes: readonly RealOutcome[] | InvalidModel,
): string | null => {
  const { setting, step, real, prediction } = trial;
  // A proof shows that no run has an input on which the rule or an observation may fail.
  if (prediction.where(step.failing) !== NEVER) return null;
  const before = summariesIn(setting, real.state);
  if (before.includes(undefined)) return null;

  if (outcomes instanceof InvalidModel) return `whether the rule fails (${outcomes.message})`;
  if (outcomes.length === 0)
    return prediction.whereIs(step.call.result, null) === NEVER ? "whether the rule fires" : null;

  for (const outcome of outcomes) {
    let choices = ALWAYS;
    for (const [subject, whereRight] of aspectsOf(trial, outcome, before)) {
      choices = prediction.bdd.and(choices, whereRight(choices));
      if (choices === NEVER) return subject;
    }
  }
  return null;
};

/** Each part of a prediction, with a function from the choices that are left to those that get it right. */
const aspectsOf = (
  trial: Trial,
  outcome: RealOutcome,
  summaries: readonly (number | undefined)[],
): readonly (readonly [subject: string, whereRight: (choices: Bdd) => Bdd])[] => {
  const { step, prediction } = trial;
  const { bdd } = prediction;
  const whereFieldIs = (name: "state" | "sends"): Bdd =>
    bdd.any(
      step.call.outcomes.map(([guard, record]) => {
        const choices = prediction.where(guard);
        if (choices === NEVER) return NEVER;
        return bdd.and(choices, prediction.whereIs(record.fieldOf(name), outcome[name], false));
      }),
    );
  return [
    ["whether the rule fires", () => prediction.where(step.enabled)],
    ["the next state", () => whereFieldIs("state")],
    ["the messages", () => whereFieldIs("sends")],
    ["an observation", () => whereSummariesAre(trial, summaries, outcome.stored)],
    ["what the node signs or sends", () => whereEmits(trial, outcome)],
    ["the stored state", (choices) => whereKeeps(trial, outcome.stored, choices)],
  ];
};

/** The index of each summary's value in a state; undefined if its observation fails. */
const summariesIn = ({ summaries, node }: StepSetting, state: object) =>
  summaries.map((summary) =>
    summary.indexOf(() =>
      summary.observe(state, { ...node.context, up: true, inboxEmpty: true, timely: false }),
    ),
  );

const whereSummariesAre = (
  { setting, step, prediction }: Trial,
  before: readonly (number | undefined)[],
  stored: object,
): Bdd => {
  const after = summariesIn(setting, stored);
  const first = setting.layout.state.kept.length;
  return prediction.bdd.all(
    after.flatMap((index, at) => {
      const condition = step.conditions.find(({ part }) => part === first + at);
      const move = step.moves.find(({ part }) => part === first + at);
      if (condition === undefined || move === undefined)
        return index === before[at] ? ALWAYS : NEVER;
      return [
        prediction.whereSelected(condition.values, (value) => value === before[at]),
        prediction.whereSelected(move.values, (value) => value === index),
      ];
    }),
  );
};

/** Some of `choices` for which the kept digits after the step decode to the fields of a real state. */
const whereKeeps = ({ setting, step, prediction }: Trial, stored: object, choices: Bdd): Bdd => {
  const { bdd, keptBits } = prediction;
  const { kept, encoding, forgottenFields } = setting.layout.state;
  const moves = step.moves.filter(({ part }) => part < kept.length);
  const moved = new Map<Digit, number>();
  const read = (digit: Digit): number => {
    let old = 0;
    for (let at = 0; at < digit.width; at++) old |= (keptBits[digit.level + at] ?? 0) << at;
    return moved.get(digit) ?? old;
  };
  const isStored = (): boolean => {
    const decoded = encoding.decode(read) as Fields;
    return Object.keys({ ...decoded, ...stored }).every(
      (name) => forgottenFields.includes(name) || equal(decoded[name], (stored as Fields)[name]),
    );
  };

  const search = (at: number, left: Bdd): Bdd => {
    const move = moves[at];
    if (move === undefined) return isStored() ? left : NEVER;
    for (const [guard, value] of move.values.casesIn(keptBits)) {
      const fewer = bdd.and(left, prediction.where(guard));
      if (fewer === NEVER) continue;
      moved.set(kept[move.part]!, value);
      const found = search(at + 1, fewer);
      if (found !== NEVER) return found;
    }
    return NEVER;
  };
  return search(0, choices);
};

const whereEmits = (trial: Trial, outcome: RealOutcome): Bdd => {
  const { step, prediction } = trial;
  const { bdd } = prediction;
  const whereAnyOf = (wires: readonly Wire[]): Bdd =>
    bdd.any(
      step.emissions.map((selector) =>
        prediction.whereSelected(selector, (emitted) =>
          emitted.some((wire) => wires.includes(wire)),
        ),
      ),
    );
  return bdd.all(atomsShownBy(trial, outcome).map(whereAnyOf));
};

/** For each envelope and each new signature of a real step, the atoms of which it must emit one. */
const atomsShownBy = (
  { setting, step: { trigger }, real }: Trial,
  { stored, sends }: RealOutcome,
): readonly (readonly Wire[])[] => {
  const { instance, node, circuit, audiences, messageAt } = setting;
  const { signatures, nodes, indexOf } = instance;
  const needed: (readonly Wire[])[] = [];
  const signed = [...signatures.within(node.shape, stored)];
  for (const { to, tag, payload } of sends)
    for (const [role, receivers] of Map.groupBy(to, (id) => nodes[indexOf.get(id)!]!.role)) {
      const message = messageAt(role, tag);
      if (message === undefined) continue;
      signed.push(...signatures.within(message.type.shape, payload));
      if (!message.needsSender()) continue;

      const groups = audiences.of(node.index, message, headKeyOf(message, payload));
      for (const id of receivers)
        needed.push(
          groups
            .filter(([, members]) => members.includes(indexOf.get(id)!))
            .map(([name]) => circuit.find(node.index, name)),
        );
    }

  const ownKeysIn = (values: readonly SignedValue[]): ReadonlySet<string> =>
    new Set(
      values.filter(({ value }) => (value as Fields)["by"] === node.id).map(signatures.keyOf),
    );
  const own = ownKeysIn(signed);
  if (own.size === 0) return needed;

  const held = ownKeysIn([
    ...signatures.within(node.shape, real.state),
    ...(trigger.kind === "message"
      ? signatures.within(trigger.message.type.shape, real.event)
      : []),
  ]);
  for (const key of own.difference(held)) needed.push([circuit.find(node.index, signsName(key))]);
  return needed;
};
