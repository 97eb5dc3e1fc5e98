/** The events for which an extraction runs the rules. Each list grows as more messages are sent. */
import type { Input } from "../../../../model/instance/inputs.ts";
import type { FlowMessage, FlowSend, MessageEvent, Party } from "../automaton.ts";
import { mayBetray } from "../parties.ts";
import type { Alphabet } from "./alphabet.ts";
import type { RuleEvent } from "./step-finder.ts";

export class OfferedEvents {
  readonly #parties: readonly Party[];
  readonly #alphabet: Alphabet;
  readonly #events: ReadonlyMap<Party, RuleEvent[]>;
  readonly #senders = new Map<FlowMessage, Set<Party | "self">>();

  constructor(
    parties: readonly Party[],
    alphabet: Alphabet,
    inputsOf: (party: Party) => readonly Input[],
  ) {
    this.#parties = parties;
    this.#alphabet = alphabet;
    this.#events = new Map(
      parties.map((party) => [party, inputsOf(party).map((input) => ({ kind: "input", input }))]),
    );
  }

  of(party: Party): readonly RuleEvent[] {
    return this.#events.get(party)!;
  }

  offerLies(receiver: Party): void {
    for (const message of this.#alphabet.messagesTo(receiver).values())
      for (const sender of this.#parties.filter(mayBetray)) this.#offer(message, sender);
  }

  offerSends(sender: Party, sends: readonly FlowSend[]): void {
    for (const { message, to } of sends)
      for (const recipient of to) this.#offer(message, recipient === "self" ? "self" : sender);
  }

  /** Adds the events in which a message arrives from a sender, with each possible signer. */
  #offer(message: FlowMessage, sender: Party | "self"): void {
    const { receiver, signed } = message;
    const senders = this.#senders.getOrInsertComputed(message, () => new Set());
    if (senders.has(sender) || (sender === receiver && receiver.id !== null)) return;
    senders.add(sender);

    const self = { node: "self", party: receiver } as const;
    const from = sender === "self" ? self : ({ node: "sender", party: sender } as const);
    const third = this.#parties
      .filter((party) => party.id === null || (party !== receiver && party !== sender))
      .map((party) => ({ node: "signer", party }) as const);
    const signers: Iterable<MessageEvent["by"]> = signed ? new Set([from, self, ...third]) : [null];
    const canSign = signed && this.#alphabet.signedKinds.has(signed.statement.kind);
    for (const by of signers)
      if (by !== self || canSign)
        this.#events.get(receiver)!.push({ kind: "message", message, from, by });
  }
}
