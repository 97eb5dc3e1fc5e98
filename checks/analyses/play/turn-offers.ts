/** What traitors can tell the node whose turn is next in a synchronous round. */
import { groupedBy, isRecord } from "../../base/values.ts";
import { applyRule, insideSchema } from "../../model/apply.ts";
import { deepFreeze } from "../../model/freeze.ts";
import { canonicalState, type Node } from "../../model/instance.ts";
import { subsetsOf } from "../../model/schema/domain.ts";
import { sameJson } from "../../model/schema/to-json.ts";
import type { Message } from "../../results/trace.ts";
import { forgeriesBy } from "../../semantics/adversary/signing.ts";
import type { Said } from "../../semantics/adversary/strategy.ts";
import type { RoundRun } from "../../semantics/rounds/run.ts";
import { messageOf } from "../../semantics/traces/counterexample.ts";
import { byName, messageName, part, type Choice } from "./moves.ts";

export interface Offer {
  readonly said: Said;
  readonly message: Message;
  /** Offers with the same slot are alternative contents of one message. */
  readonly slot: string;
  /** Whether a loyal node would send it. */
  readonly isTrue: boolean;
  /** Whether the receiver's rule is enabled for it, at once or after other messages of the turn. */
  readonly isAccepted: boolean;
}

export const sayName = (message: Omit<Message, "to">): string =>
  part("say", messageName(message), "from", message.from);

/** All messages that traitors can forge, by name; none if the run has ended. */
export const offersIn = (run: RoundRun): ReadonlyMap<string, Offer> => {
  const { next, instance, envelopes, strategy } = run;
  if (next === null || strategy.traitors.length === 0) return new Map();
  const { round, node: to, inbox, known } = next;
  const node = instance.nodes[to]!;
  const forgeries = forgeriesBy(new Set(strategy.traitors), known, instance, node);
  const all = strategy.traitors.flatMap((from) =>
    forgeries.map(({ tag, payload, slot }) => ({
      said: { round, from, to, tag, payload },
      slot: `${from} ${slot}`,
      envelope: envelopes.intern(from, to, tag, payload, round),
    })),
  );
  const readable = new Set([...inbox, ...all.map(({ envelope }) => envelope)]);
  const accepted = acceptedOf(run, node, [...readable].toSorted(envelopes.compare));
  const offers = all.map(({ said, slot, envelope }) => ({
    said,
    slot,
    message: messageOf(run, envelope),
    isTrue: inbox.includes(envelope),
    isAccepted: accepted.has(envelope),
  }));
  return byName(offers, ({ message }) => sayName(message));
};

/** The most states of the receiver in which a message is tried. */
const MAX_STATES = 16;

/** @param readable in the order of delivery. */
const acceptedOf = (
  { envelopes, states }: RoundRun,
  node: Node,
  readable: readonly number[],
): ReadonlySet<number> => {
  const reached = [states[node.index]!];
  const accepted = new Set<number>();
  for (const envelope of readable) {
    const { rule, name } = envelopes.type(envelope);
    const [event, place] = [deepFreeze(envelopes.event(envelope)), { rule: name }];
    for (const state of reached.toReversed()) {
      const outcome = applyRule(rule, state, event, node.context, place);
      if (outcome === null) continue;
      accepted.add(envelope);
      reached.push(insideSchema("state", place, () => canonicalState(node, outcome.state)));
    }
    // The state before the turn is always kept: a turn is skipped if nothing is accepted in it.
    reached.splice(1, Math.max(0, reached.length - MAX_STATES));
  }
  return accepted;
};

/** Of more alternatives than this, a form offers only one at a time, or all. */
const MAX_COMBINED = 4;

const combinationsOf = (names: readonly string[]): readonly (readonly string[])[] =>
  names.length > MAX_COMBINED ? [...names.map((name) => [name]), names] : subsetsOf(names).slice(1);

/** One choice for each message that a loyal node would send or the receiver would accept. */
export const choicesOf = (offers: ReadonlyMap<string, Offer>): readonly Choice[] => {
  const useful = [...offers].filter(([, { isTrue, isAccepted }]) => isTrue || isAccepted);
  return Array.from(groupedBy(useful, ([, { slot }]) => slot).values(), (slot) => {
    const messages = slot.map(([, { message }]) => message);
    const { from, to, tag } = messages[0]!;
    const truths = slot.filter(([, { isTrue }]) => isTrue).map(([name]) => name);
    const sets = [truths, ...combinationsOf(slot.map(([name]) => name)), []];
    const labelOf = (name: string): string => contentOf(offers.get(name)!.message, messages);
    return {
      label: `${from} sends ${tag} to ${to}`,
      options: [...new Map(sets.map((parts) => [parts.join(), parts])).values()].map(
        (parts, at) => {
          const isAll = at > 0 && parts.length > 1 && parts.length === slot.length;
          const text = isAll
            ? `${parts.length > 2 ? "all" : "both"} of these`
            : parts.map(labelOf).join(" and ") || "nothing";
          return { label: at === 0 ? `${text} (the truth)` : text, parts };
        },
      ),
    };
  });
};

/** Prints a message without its tag, and without the fields in which its alternatives agree. */
const contentOf = ({ tag, payload }: Message, others: readonly Message[]): string => {
  const fields = Object.entries(isRecord(payload) ? payload : {}).filter(([name, value]) =>
    others.some((one) => !isRecord(one.payload) || !sameJson(one.payload[name] ?? null, value)),
  );
  return fields.length === 0
    ? messageName({ tag, payload })
    : messageName({ tag: "", payload: Object.fromEntries(fields) }).slice(2, -1);
};
