/**
 * Enumerates the results of all sequences in which a node can read some messages: any messages of
 * traitors, any number of times, between the messages that loyal nodes have sent.
 *
 * This is a search for cheapest paths. A vertex is a *reading*: a draft, with the messages that are
 * still due, and the slots in which a traitor has lied. A traitor's true messages are due like a
 * loyal node's. A lie in a slot cancels those of that slot, and makes its further messages free.
 *
 * For example, a node counts the messages `Yes`, and a loyal sender would send one. Reading it gives
 * the count 1 with no lie. Withholding it gives 0, and each repetition a higher count, with one lie.
 */
import type { Node } from "../../model/instance.ts";
import { isCheaper } from "../../semantics/adversary/lie-counter.ts";
import type { Menu } from "../../semantics/adversary/menus.ts";
import { messageEvent, NONE } from "../../semantics/network/events.ts";
import type { MemoSources } from "../memos/sources.ts";
import { charge } from "../memos/work-meter.ts";
import type { Copies } from "./copies.ts";
import { afterStep, type Draft, sendsKey, withLies } from "./drafts.ts";
import type { MenuEffects } from "./menu-effects.ts";

/** What one traitor can send to one node in one round. */
export interface TraitorLink {
  readonly menu: Menu;
  /** What a loyal node would send, in the fixed order. Empty unless lies are counted. */
  readonly truths: readonly number[];
}

interface Inbox {
  readonly node: Node;
  readonly traitors: ReadonlySet<number>;
  readonly loyal: readonly number[];
  readonly links: readonly TraitorLink[];
}

/** A message that is due. */
interface Due {
  readonly envelope: number;
  /** For a traitor's true message, its place on a menu. */
  readonly offer?: { readonly menu: Menu; readonly index: number };
}

interface Reading {
  readonly draft: Draft;
  readonly due: readonly Due[];
  /** The slots that have a lie, each with whether the traitor has sent nothing in it. */
  readonly lied: ReadonlyMap<string, { readonly isSilent: boolean }>;
}

/** Thrown if the turns of a search have more readings than its instance's `turnLimits` allow. */
export class TooManyReadings extends Error {}

type Sources = MemoSources & {
  readonly effects: MenuEffects;
  readonly copies: Copies;
  readonly counting: boolean;
};

export class SequenceReader {
  readonly #sources: Sources;
  readonly #isAnyOrder: boolean;
  #readingsLeft: number;

  constructor(sources: Sources) {
    this.#sources = sources;
    this.#isAnyOrder = sources.instance.scenario.inboxOrder === "any";
    // Lies are counted only once a violation is found, which the limit must not discard.
    const limit = sources.counting ? undefined : sources.instance.turnLimits?.readings;
    this.#readingsLeft = limit ?? Infinity;
  }

  /** Returns the drafts that follow from those in `before` once all messages are read. */
  read(inbox: Inbox, before: readonly Draft[]): readonly Draft[] {
    const due = [...inbox.loyal.map((envelope) => ({ envelope })), ...inbox.links.flatMap(dueOf)];
    const cheapest = new Map<string, Reading>();
    const queue: (readonly [key: string, Reading])[] = [];
    const add = (reading: Reading): void => {
      const key = this.#keyOf(reading);
      const known = cheapest.get(key)?.draft;
      if (known !== undefined) this.#noteMerge(inbox, known, reading.draft);
      if (known !== undefined && !isCheaper(reading.draft.lieCount, known.lieCount)) return;
      cheapest.set(key, reading);
      queue.push([key, reading]);
    };

    for (const draft of before) add({ draft, due, lied: new Map() });
    for (const [key, reading] of queue) {
      if (cheapest.get(key) !== reading) continue;
      if (--this.#readingsLeft < 0) throw new TooManyReadings();
      for (const next of this.#afterDueMessages(inbox, due, reading)) add(next);
      for (const next of this.#afterForgeries(inbox, reading)) add(next);
    }
    return [...cheapest.values()].filter((reading) => reading.due.length === 0).map(withSilences);
  }

  #keyOf({ draft: { local, sends, anyRuleFired }, due, lied }: Reading): string {
    charge(1 + due.length + sends.length);
    const sent = sendsKey(this.#sources.copies.capped(sends));
    const slots = Array.from(lied, ([slot, { isSilent }]) => `${slot}${isSilent ? "!" : ""}`);
    const messages = due.map(({ envelope }) => envelope);
    return `${local}|${sent}|${anyRuleFired}|${messages.join()}|${slots.toSorted().join(";")}`;
  }

  /** Notes if two drafts count as one although a loyal node gets other numbers of copies. */
  #noteMerge({ traitors }: Inbox, left: Draft, right: Draft): void {
    const { envelopes, copies } = this.#sources;
    if (left.sends.length <= copies.max && right.sends.length <= copies.max) return;
    const toLoyal = ({ sends }: Draft): string =>
      sendsKey(sends.filter((envelope) => !traitors.has(envelopes.receiver(envelope))));
    if (toLoyal(left) !== toLoyal(right)) copies.findings.add("merged");
  }

  /** Yields the readings after each message that may come next is read or, by a traitor, withheld. */
  *#afterDueMessages({ node }: Inbox, all: readonly Due[], reading: Reading): Generator<Reading> {
    const { steps, effects, copies } = this.#sources;
    const { draft, due, lied } = reading;

    for (const [at, { envelope, offer }] of due.entries()) {
      if (at > 0 && !this.#isAnyOrder) return;
      if (due[at - 1]?.envelope === envelope) continue;

      if (offer === undefined) {
        const isCopy = (other: Due): boolean => other.envelope === envelope;
        const earlierCopies = all.filter(isCopy).length - due.filter(isCopy).length;
        copies.noteRead(node, draft.local, envelope, earlierCopies);
      }
      const step =
        offer === undefined
          ? steps.step(node.index, draft.local, messageEvent(envelope))
          : effects.of(node, draft.local, offer.menu)[offer.index]!;
      yield { draft: this.#afterRead(draft, envelope, step), due: due.toSpliced(at, 1), lied };

      if (offer === undefined) continue;
      const slot = slotOf(offer);
      const isInSlot = (other: Due): boolean => slotOfDue(other) === slot;
      const isSilent = due.filter(isInSlot).length === all.filter(isInSlot).length;
      yield withLieIn(slot, isSilent, reading);
    }
  }

  /** Yields the readings after each message of a traitor that has an effect. */
  *#afterForgeries({ node, links }: Inbox, reading: Reading): Generator<Reading> {
    const { effects, copies, counting } = this.#sources;
    for (const { menu } of links) {
      const steps = effects.of(node, reading.draft.local, menu);
      for (let index = 0; index < steps.length; index++) {
        const { envelope } = menu.offers[index]!;
        const step = steps[index]!;
        if (step === NONE || copies.cuts(node, reading.draft.said, envelope, step)) continue;
        const draft = this.#afterRead(reading.draft, envelope, step);
        const next = { ...reading, draft };
        yield counting ? withLieIn(slotOf({ menu, index }), false, next) : next;
      }
    }
  }

  #afterRead(draft: Draft, envelope: number, step: number): Draft {
    const { lies, events, open } = draft.lieCount;
    const next = step === NONE ? draft : afterStep(this.#sources, draft, step);
    return withLies(next, [...draft.said, envelope], { lies, events: events + 1, open });
  }
}

const dueOf = ({ menu, truths }: TraitorLink): readonly Due[] =>
  truths.flatMap((envelope) => {
    const index = menu.offers.findIndex((offer) => offer.envelope === envelope);
    return index < 0 ? [] : [{ envelope, offer: { menu, index } }];
  });

/** Each traitor has its own menu, so the menu's key tells the slots of different traitors apart. */
const slotOf = ({ menu, index }: NonNullable<Due["offer"]>): string =>
  `${menu.key} ${menu.offers[index]!.slot}`;

const slotOfDue = ({ offer }: Due): string | undefined => offer && slotOf(offer);

const withLieIn = (slot: string, isSilent: boolean, { draft, due, lied }: Reading): Reading => {
  const lies = draft.lieCount.lies + (lied.has(slot) ? 0 : 1);
  return {
    draft: withLies(draft, draft.said, { ...draft.lieCount, lies }),
    due: due.filter((message) => slotOfDue(message) !== slot),
    lied: new Map(lied).set(slot, { isSilent }),
  };
};

/** Each slot in which a traitor is wrongly silent adds one to the length of a trace. */
const withSilences = ({ draft, lied }: Reading): Draft => {
  const events = draft.lieCount.events + [...lied.values()].filter((slot) => slot.isSilent).length;
  return withLies(draft, draft.said, { ...draft.lieCount, events });
};
