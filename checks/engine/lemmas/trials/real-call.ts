/** Calls the real rule of a symbolic step, with all the checks that a search applies to its result. */
import type { Outcome } from "../../../../models/language/protocol.ts";
import { InvalidModel } from "../../../base/errors.ts";
import type { Fields } from "../../../base/values.ts";
import { type AnyRule, callModel, outcomesOfRule } from "../../../model/apply.ts";
import { withDurable } from "../../../model/faults/restarts.ts";
import { canonicalCopy, deepFreeze } from "../../../model/freeze.ts";
import { checkedInitialState, checkedState } from "../../../model/instance.ts";
import { envelopesOf, type InternEnvelope } from "../../../model/sends.ts";
import type { Digit } from "../symbolic/digits.ts";
import type { CallSetting, RuleTrigger } from "../symbolic/rule-calls.ts";

export interface RealCall {
  readonly rule: AnyRule;
  readonly state: object;
  readonly event: object;
}

export interface RealOutcome extends Outcome<object> {
  /** The state as the node stores it. */
  readonly stored: object;
}

/** What triggers a call of a rule: anything but a node's start. */
export type EventTrigger = Exclude<RuleTrigger, { kind: "start" }>;

/** Decodes the state and the event of a call. @throws OutsideSchema if a filter of a schema rejects them. */
export const decodeCall = (
  setting: CallSetting,
  trigger: EventTrigger,
  read: (digit: Digit) => number,
): RealCall => {
  const { node, layout } = setting;
  const state = canonicalCopy(node.state, layout.state.encoding.decode(read) as object);
  if (trigger.kind === "message") {
    const type = node.receives[layout.messages.indexOf(trigger.message)]!;
    const { from, payload } = trigger.message.decode(read);
    const event = deepFreeze({ ...canonicalCopy(type.payload, payload), from });
    return { rule: type.rule, state, event };
  }

  const { rule, payload } =
    trigger.kind === "input"
      ? node.inputs[trigger.inputs[read(layout.payloads.get(trigger.tag)!)]!]!
      : restartInto(setting, trigger.start);
  return { rule, state, event: payload };
};

/** A node has one restart for each distinct value that its initial states give its volatile fields. */
const restartInto = ({ node, starts }: CallSetting, start: object) => {
  const states = starts.map(({ state }) => checkedInitialState(node, state));
  const keyOf = (state: object): string =>
    node.state.encode(withDurable(state as Fields, states[0] as Fields, node.durable)).join();
  const at = [...new Set(states.map(keyOf))].indexOf(keyOf(start));
  return node.inputs.filter(({ kind }) => kind === "restart")[at]!;
};

/** Lists the outcomes of a call. @throws InvalidModel where a search would. */
export const realOutcomesOf = (
  { instance, node, layout }: CallSetting,
  { name, trigger }: { readonly name: string; readonly trigger: RuleTrigger },
  { rule, state, event }: RealCall,
): readonly RealOutcome[] => {
  const place = { rule: name };
  const outcomes = outcomesOfRule(rule, state, event, node.context, place);
  if (outcomes.length === 0) return [];

  const type =
    trigger.kind === "message" ? node.receives[layout.messages.indexOf(trigger.message)] : null;
  if (type?.obsolete && callModel(() => type.obsolete!(state, event, node.context), place))
    throw new InvalidModel("it accepts a message that is declared obsolete", place);

  // A broadcast is validated once.
  let last: readonly unknown[] = [];
  const validate: InternEnvelope = (_, receiver, tag, payload) => {
    const codec = instance.nodes[receiver]!.receives[tag]!.payload;
    if (last[0] !== codec || last[1] !== payload) codec.encode(payload);
    last = [codec, payload];
    return 0;
  };
  return outcomes.map(({ outcome }) => {
    envelopesOf(instance, validate, node.index, outcome, place);
    const stored = checkedState(node, outcome.state, place);
    return { state: outcome.state, sends: outcome.sends, stored };
  });
};
