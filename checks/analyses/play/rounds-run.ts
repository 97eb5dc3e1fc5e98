/**
 * A run of a synchronous model that a user steps through in the playground. Each move is one loyal
 * node's turn in a round, and the user chooses the messages that the traitors send to that node.
 * Turns in which nothing can happen are taken automatically.
 */
import { equal } from "../../../models/language/protocol.ts";
import { areEqual, distinctBy } from "../../base/collections.ts";
import { subsetsOf } from "../../base/combinatorics.ts";
import { isRecord } from "../../base/values.ts";
import { applyRule } from "../../model/apply.ts";
import { deepFreeze } from "../../model/freeze.ts";
import { checkedState, type Instance, type Node } from "../../model/instance.ts";
import {
  type CheckedProperty,
  isTerminal,
  propertyScope,
} from "../../model/properties/checked-property.ts";
import { settles, type Snapshot } from "../../model/properties/evaluate.ts";
import { sameJson } from "../../model/schema/to-json.ts";
import type { Counterexample, Message } from "../../results/trace.ts";
import { forgeriesBy } from "../../semantics/adversary/signing.ts";
import {
  type StrategyMessage,
  type Strategy,
  strategyMessageOf,
} from "../../semantics/adversary/strategy.ts";
import { MAX_ROUNDS, RoundRun } from "../../semantics/rounds/run.ts";
import { messageOf } from "../../semantics/traces/counterexample.ts";
import { counterexampleOf } from "../../semantics/traces/replayer.ts";
import { strategyReplayer } from "../../semantics/traces/round-counterexample.ts";
import { roundLivenessTrace } from "../../semantics/traces/round-liveness.ts";
import {
  byName,
  type MoveChoice,
  lookUpEnabled,
  joinNameParts,
  messageName,
  type PlayMove,
  escapedNamePart,
  nameParts,
  type PlayedRun,
} from "./moves.ts";

/**
 * After this part of a move's name, the messages are read as they are listed, with repetitions.
 * Without it, they are a set, and are read in the fixed order.
 */
const IN_THIS_ORDER = "in-order";

export class RoundsRun implements PlayedRun {
  readonly isOutside: boolean;
  /**
   * The underlying run, positioned at the node's turn that the player's next move takes. Turns in
   * which nothing can happen have already been skipped, and so have the rounds through which the
   * traitors can wait.
   */
  readonly run: RoundRun;
  /** The run on which properties are evaluated: as `run`, but it ends where the traitors could wait. */
  readonly #withoutWaiting: RoundRun;
  readonly #properties: readonly CheckedProperty[];
  /**
   * The number of turns (steps of one node in one round) up to the player's last move. The later
   * turns that were skipped, because nothing could happen in them, do not count.
   */
  readonly #played: number;
  readonly #offers: ReadonlyMap<string, Offer>;

  constructor(
    instance: Instance,
    properties: readonly CheckedProperty[],
    strategy: Strategy,
    played: number,
  ) {
    this.#properties = properties;
    this.#played = played;

    const advance = (chosen: Strategy, turns: number) =>
      skipIdleTurns(new RoundRun(instance, chosen).run(turns));
    const first = advance(strategy, played);
    const waitsUntil = first.run.awaitableRound;
    const { run, offers } =
      waitsUntil === null
        ? first
        : advance({ ...first.run.strategy, waitsUntil }, first.run.turns.length);
    this.#withoutWaiting = first.run;
    this.run = run;
    this.#offers = offers;
    this.isOutside = isOutside(run.snapshot);
  }

  get moves(): readonly PlayMove[] {
    const { next, instance } = this.run;
    if (next === null || this.isOutside) return [];
    const node = instance.nodes[next.node]!.id;
    return [
      { head: escapedNamePart("turn", node), kind: "turn", node, choices: choicesOf(this.#offers) },
    ];
  }

  get trace(): Counterexample {
    const { instance, strategy } = this.run;
    return strategyReplayer(instance).traceOf({ strategy, turns: this.#played });
  }

  after(name: string): PlayedRun {
    const [head, ...parts] = nameParts(name);
    lookUpEnabled(new Map(this.moves.map((move) => [move.head, move])), head);
    const { instance, turns } = this.run;
    const strategy = withSaid(this.run, this.#messagesNamed(parts));
    return new RoundsRun(instance, this.#properties, strategy, turns.length + 1);
  }

  #messagesNamed([first, ...rest]: readonly string[]): readonly StrategyMessage[] {
    if (first !== IN_THIS_ORDER) {
      const names = new Set(first === undefined ? [] : [first, ...rest]);
      const offers = Array.from(names, (name) => lookUpEnabled(this.#offers, name));
      return inFixedOrder(this.run, offers);
    }
    const readable = new Map([...this.#offers, ...loyalMessagesIn(this.run)]);
    return rest.map((name) => lookUpEnabled(readable, name).said);
  }

  checkProperty(property: CheckedProperty): Counterexample | null | undefined {
    const { instance, strategy, snapshot, turns } = this.#withoutWaiting;
    if (propertyScope(property) === "run") {
      const selection = { property, properties: this.#properties };
      return roundLivenessTrace(instance, { strategy, turns: turns.length }, selection);
    }

    const before = propertyScope(property) === "step" ? this.#stateBeforeMove() : undefined;
    if (!settles(snapshot, property, before)) return null;
    // After the player's last move, the playground has automatically taken the steps in which
    // nothing can happen. Include these steps in the counterexample only if the property is about
    // the run's final state.
    const isFinal = isTerminal(property);
    return counterexampleOf(
      strategyReplayer(instance),
      { strategy, turns: isFinal ? turns.length : this.#played },
      { property, properties: this.#properties, minimal: false },
    );
  }

  nextMoveIn({ steps, traitors }: Counterexample): string | null {
    const step = steps[this.run.turns.length];
    if (step === undefined) return null;
    const isAnyOrder = this.run.instance.scenario.inboxOrder === "any";
    const said = step.reads.flatMap(({ from, message }) =>
      message !== null && (isAnyOrder || traitors.includes(from))
        ? [sayName({ ...message, from })]
        : [],
    );
    const isSet = areEqual(
      said,
      [...this.#offers.keys()].filter((name) => said.includes(name)),
    );
    const parts = isSet ? said : [IN_THIS_ORDER, ...said];
    return joinNameParts([escapedNamePart("turn", step.node!), ...parts]);
  }

  #stateBeforeMove(): Snapshot | undefined {
    const { instance, strategy } = this.run;
    if (this.#played === 0) return undefined;
    return new RoundRun(instance, strategy).run(this.#played - 1).snapshot;
  }
}

/**
 * Advances a run past the turns in which nothing can happen: the node accepts no forged message,
 * hears from no loyal node, sends nothing and keeps its state. Traitors tell the truth in these
 * turns. Also returns the messages that they can forge for the next turn.
 */
const skipIdleTurns = (start: RoundRun) => {
  const { instance } = start;
  let run = start;
  let offers = offersIn(run);
  for (let left = MAX_ROUNDS * instance.nodes.length; left > 0 && !run.hasEnded; left--) {
    const forgeable = [...offers.values()];
    if (forgeable.some(({ isAccepted }) => isAccepted)) break;

    const truths = inFixedOrder(
      run,
      forgeable.filter(({ isTrue }) => isTrue),
    );
    const next = new RoundRun(instance, withSaid(run, truths)).run(run.turns.length + 1);
    const { heard, sends, before, after } = next.turns.at(-1)!;
    if (heard.length > truths.length || sends.length > 0 || !equal(before, after)) break;

    run = next;
    offers = offersIn(next);
  }
  return { run, offers };
};

const withSaid = ({ strategy }: RoundRun, said: readonly StrategyMessage[]): Strategy => ({
  ...strategy,
  said: [...strategy.said, ...said],
  isInOrder: true,
});

/** Sorts the traitors' messages, and those of `loyalMessagesIn`, as the fixed order delivers them. */
const inFixedOrder = (run: RoundRun, offers: readonly Offer[]): readonly StrategyMessage[] =>
  [...offers, ...loyalMessagesIn(run).values()]
    .toSorted((a, b) => run.envelopes.compare(a.envelope, b.envelope))
    .map(({ said }) => said);

/** The messages of loyal nodes to the next node, by name, if the scenario lets them be reordered. */
const loyalMessagesIn = (run: RoundRun): ReadonlyMap<string, Readable> => {
  const { next, instance, envelopes, strategy } = run;
  if (next === null || instance.scenario.inboxOrder !== "any") return new Map();

  const loyal = next.inbox.filter(
    (envelope) => !strategy.traitors.includes(envelopes.sender(envelope)),
  );
  return new Map(
    loyal.map((envelope) => [
      sayName(messageOf(run, envelope)),
      { envelope, said: strategyMessageOf(envelopes, envelope) },
    ]),
  );
};

const isOutside = (snapshot: Snapshot): boolean => {
  const { within } = snapshot.instance.scenario;
  if (within === undefined) return false;
  const definition = { ...within, kind: "always" } as const;
  return settles(snapshot, { name: "within", definition, outOfReach: false, decides: true });
};

/** A message that the node whose turn is next can read. */
interface Readable {
  readonly envelope: number;
  readonly said: StrategyMessage;
}

/** A message that a traitor can forge for the node whose turn is next. */
interface Offer extends Readable {
  readonly message: Message;
  /**
   * Groups forged messages that are alternative versions of one message, such as "attack" and
   * "retreat" as one traitor's order. The player gets one choice for each group.
   */
  readonly slot: string;
  /** Whether a loyal node in the traitor's place would send this message. */
  readonly isTrue: boolean;
  /**
   * Whether the receiver's rule is enabled for this message, either at the start of its turn or
   * after other messages of the turn.
   */
  readonly isAccepted: boolean;
}

const sayName = (message: Omit<Message, "to">): string =>
  escapedNamePart("say", messageName(message), "from", message.from);

/**
 * Returns all messages that traitors can forge for the node whose turn is next, by name. The map is
 * empty if the run has ended.
 */
const offersIn = (run: RoundRun): ReadonlyMap<string, Offer> => {
  const { next, instance, envelopes, strategy } = run;
  if (next === null || strategy.traitors.length === 0) return new Map();

  const { round, node: to, inbox, known } = next;
  const node = instance.nodes[to]!;
  const forgeries = forgeriesBy(new Set(strategy.traitors), known, instance, node);
  const candidates = strategy.traitors.flatMap((from) =>
    forgeries.map(({ tag, payload, slot }) => ({
      said: { round, from, to, tag, payload },
      slot: `${from} ${slot}`,
      envelope: envelopes.intern(from, to, tag, payload, round),
    })),
  );

  const readable = new Set([...inbox, ...candidates.map(({ envelope }) => envelope)]);
  const accepted = acceptedOf(run, node, [...readable].toSorted(envelopes.compare));
  const offers = candidates.map(({ said, slot, envelope }) => ({
    envelope,
    said,
    slot,
    message: messageOf(run, envelope),
    isTrue: inbox.includes(envelope),
    isAccepted: accepted.has(envelope),
  }));
  return byName(offers, ({ message }) => sayName(message));
};

/**
 * Whether a node accepts a forged message may depend on what it received earlier in the round. So
 * the message is tried in several states of the node, but in at most this many.
 */
const MAX_STATES = 16;

/**
 * Returns the ids of the messages that a node could accept in this round, meaning that its rule for
 * the message is enabled. Each message is tried in the node's current state, and in states that
 * earlier messages of `readable` lead to.
 * @param readable the ids of all messages that the node could receive, in the order of delivery.
 */
const acceptedOf = ({ envelopes, states }: RoundRun, node: Node, readable: readonly number[]) => {
  const reached = [states[node.index]!];
  const accepted = new Set<number>();
  for (const envelope of readable) {
    const { rule, name } = envelopes.type(envelope);
    const event = deepFreeze(envelopes.event(envelope));
    const place = { rule: name };
    for (const state of reached.toReversed()) {
      const outcome = applyRule(rule, state, event, node.context, place);
      if (outcome === null) continue;
      accepted.add(envelope);
      reached.push(checkedState(node, outcome.state, place));
    }
    // Drop the oldest states beyond `MAX_STATES`, but keep `reached[0]`, the node's state before it
    // receives anything. Without that state, the node might seem to accept no forged message, and
    // the playground would wrongly skip its turn.
    reached.splice(1, Math.max(0, reached.length - MAX_STATES));
  }
  return accepted;
};

/**
 * If a forged message has up to this many possible contents, the player can send any subset of
 * them. With more, the playground offers only each single content, or all together.
 */
const MAX_COMBINED = 4;

const combinationsOf = (names: readonly string[]): readonly (readonly string[])[] =>
  names.length > MAX_COMBINED ? [...names.map((name) => [name]), names] : subsetsOf(names).slice(1);

/**
 * Builds the menus from which the player picks what the traitors send to a node. There is one menu
 * for each message, with options such as "attack (the truth)", "retreat", "both of these" and
 * "nothing". Lies that the node would not accept are left out.
 */
const choicesOf = (offers: ReadonlyMap<string, Offer>): readonly MoveChoice[] => {
  const useful = [...offers].filter(([, { isTrue, isAccepted }]) => isTrue || isAccepted);
  return Array.from(Map.groupBy(useful, ([, { slot }]) => slot).values(), (slot) => {
    const messages = slot.map(([, { message }]) => message);
    const { from, to, tag } = messages[0]!;
    const truths = slot.filter(([, { isTrue }]) => isTrue).map(([name]) => name);
    const sets = [truths, ...combinationsOf(slot.map(([name]) => name)), []];
    const labelOf = (name: string): string => contentOf(offers.get(name)!.message, messages);
    const options = distinctBy(sets, (parts) => parts.join()).map((parts, at) => {
      const isAll = at > 0 && parts.length > 1 && parts.length === slot.length;
      const text = isAll
        ? `${parts.length > 2 ? "all" : "both"} of these`
        : parts.map(labelOf).join(" and ") || "nothing";
      return { label: at === 0 ? `${text} (the truth)` : text, parts };
    });
    return { label: `${from} sends ${tag} to ${to}`, options };
  });
};

/**
 * Returns a short label for a message, with only the fields that distinguish it from `others`. If
 * there is no such field, the label is the whole message.
 */
const contentOf = ({ tag, payload }: Message, others: readonly Message[]): string => {
  const fields = Object.entries(isRecord(payload) ? payload : {}).filter(([name, value]) =>
    others.some(
      (other) => !isRecord(other.payload) || !sameJson(other.payload[name] ?? null, value),
    ),
  );
  return fields.length === 0
    ? messageName({ tag, payload })
    : messageName({ tag: "", payload: Object.fromEntries(fields) }).slice(2, -1);
};
