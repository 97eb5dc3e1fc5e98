/** Votes for one thing, where a scenario counts them: they are heard in a fixed order. */
import { InvalidModel } from "../../base/errors.ts";
import type { Instance, Message } from "../../model/instance.ts";
import { castBy, type Vote } from "../../model/votes.ts";
import type { EnvelopeTable } from "./envelopes.ts";
import type { Inbox } from "./inbox.ts";

/** A loyal node sends a vote that another has signed. Only single deliveries can follow that. */
export class RelayedVote extends InvalidModel {}

export class Ballots {
  readonly #instance: Instance;
  readonly #envelopes: EnvelopeTable;
  /** For each vote, the one with which its receiver would say the same. */
  readonly #alike: number[] = [];
  readonly #direct: number[] = [];
  /** By traitor and vote. */
  readonly #forwarded: number[][] = [];
  /** For each vote, those with which others say the same, by sender. */
  readonly #casts = new Map<number, number[]>();

  constructor(instance: Instance, envelopes: EnvelopeTable) {
    this.#instance = instance;
    this.#envelopes = envelopes;
  }

  /**
   * A number that votes of one receiver have in common if they are for the same; null for other
   * messages.
   */
  of(envelope: number): number | null {
    const known = this.#alike[envelope];
    if (known !== undefined) return known;
    if (this.#messageOf(envelope).votes === null) return null;
    return (this.#alike[envelope] = this.#castBy(this.#envelopes.receiver(envelope), envelope));
  }

  /** The envelope in which the signer of a vote sends it; that of an unsigned vote is its own. */
  direct(vote: number): number {
    return (this.#direct[vote] ??= this.#castBy(this.#signerOf(vote), vote));
  }

  #signerOf(vote: number): number {
    const { has } = this.#messageOf(vote).votes!;
    if (typeof has === "string") return this.#envelopes.sender(vote);
    const payload = this.#envelopes.payload(vote) as Record<string, { readonly by: string }>;
    return this.#instance.indexOf.get(payload[has.signed]!.by)!;
  }

  /** The envelope in which a traitor passes on a signed vote; null if it is not signed. */
  forwardedBy(traitor: number, vote: number): number | null {
    if (typeof this.#messageOf(vote).votes!.has === "string") return null;
    const { receiver, tag, intern } = this.#envelopes;
    const known = (this.#forwarded[traitor] ??= []);
    return (known[vote] ??= intern(
      traitor,
      receiver(vote),
      tag(vote),
      this.#envelopes.payload(vote),
    ));
  }

  /** Whether it is a vote that its sender has signed, if anybody has. */
  isCast = (envelope: number): boolean =>
    this.#messageOf(envelope).votes !== null && this.direct(envelope) === envelope;

  /** The votes of an inbox, those for one thing together, each in the order of `like`. */
  sorted(inbox: Inbox, traitors: readonly number[]): readonly (readonly number[])[] {
    const [sent, forwarded] = this.#split(inbox, traitors);
    const ballots = new Set([...sent, ...forwarded].map((vote) => this.of(vote)!));
    return [...ballots].map((ballot) => this.#inOrder(ballot, sent, forwarded, traitors));
  }

  /**
   * The votes for the same as this one, in the order in which they are counted: those that loyal
   * nodes have sent, by sender; those of traitors, who vote for everything; and those that they
   * forward.
   */
  like(vote: number, inbox: Inbox, traitors: readonly number[]): readonly number[] {
    return this.#inOrder(this.of(vote)!, ...this.#split(inbox, traitors), traitors);
  }

  #inOrder(
    ballot: number,
    sent: readonly number[],
    forwarded: readonly number[],
    traitors: readonly number[],
  ): readonly number[] {
    const isFor = (vote: number): boolean => this.of(vote) === ballot;
    const votes = [...sent.filter(isFor), ...this.castByAll(traitors, ballot)];
    for (const copy of forwarded.filter(isFor))
      if (votes.every((vote) => this.direct(vote) !== this.direct(copy))) votes.push(copy);
    return votes;
  }

  /** The votes that loyal nodes have sent, and those of loyal nodes that traitors forward. */
  #split(inbox: Inbox, traitors: readonly number[]): readonly [number[], number[]] {
    const [sent, forwarded]: [number[], number[]] = [[], []];
    for (const vote of inbox) {
      if (this.of(vote) === null) continue;
      const isOfTraitor = traitors.includes(this.#envelopes.sender(vote));
      // What the shadow of a traitor has sent does not count.
      if (this.isCast(vote)) {
        if (!isOfTraitor) sent.push(vote);
      } else if (isOfTraitor) forwarded.push(vote);
      else
        throw new RelayedVote("a vote that is counted has to be signed by its sender", {
          rule: this.#messageOf(vote).name,
        });
    }
    return [sent, forwarded];
  }

  /** The votes that count before one of them. */
  before(votes: readonly number[], last: number): readonly Vote[] {
    return votes.slice(0, votes.indexOf(last)).map((vote) => ({
      by: this.#instance.nodes[this.#envelopes.sender(this.direct(vote))]!.id,
      payload: this.#envelopes.payload(vote) as object,
    }));
  }

  /** The votes with which these nodes say the same as one vote. */
  castByAll(traitors: readonly number[], vote: number): readonly number[] {
    return traitors.map((from) => this.#castBy(from, vote));
  }

  #castBy(sender: number, vote: number): number {
    const casts = this.#casts.get(vote) ?? [];
    this.#casts.set(vote, casts);
    return (casts[sender] ??= this.#derive(sender, vote));
  }

  #derive(sender: number, vote: number): number {
    const envelopes = this.#envelopes;
    const { votes } = this.#messageOf(vote);
    const by = this.#instance.nodes[sender]!.id;
    const cast = castBy(envelopes.payload(vote) as object, by, votes!);
    return envelopes.intern(sender, envelopes.receiver(vote), envelopes.tag(vote), cast);
  }

  #messageOf(envelope: number): Message {
    const { receiver, tag } = this.#envelopes;
    return this.#instance.nodes[receiver(envelope)]!.receives[tag(envelope)]!;
  }
}
