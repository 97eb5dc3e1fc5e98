/** Compares the messages that two steps send, by their effect on the inboxes. */
import type { EnvelopeTable } from "./envelopes.ts";
import { enter, type Inbox } from "./inbox.ts";

/**
 * Whether two lists of sent messages are equal up to reorderings that the network does not
 * preserve.
 */
export const areSameSends = (
  some: readonly number[],
  others: readonly number[],
  envelopes: EnvelopeTable,
): boolean => {
  if (some.length !== others.length) return false;
  if (isEqual(some, others)) return true;
  const byReceiver = (a: number, b: number): number =>
    envelopes.receiver(a) - envelopes.receiver(b);
  if (isEqual(some.toSorted(byReceiver), others.toSorted(byReceiver))) return true;
  return effectOf(some, envelopes) === effectOf(others, envelopes);
};

const isEqual = (some: readonly number[], others: readonly number[]): boolean =>
  some.every((envelope, at) => envelope === others[at]);

const effectOf = (sends: readonly number[], envelopes: EnvelopeTable): string => {
  const inboxes: Inbox[] = [];
  for (const envelope of sends) {
    const to = envelopes.receiver(envelope);
    inboxes[to] = enter(inboxes[to] ?? [], envelope, envelopes);
  }
  // Compare all sent messages, even one that a later message would overwrite: if the node crashes
  // mid-step, any subset may be sent.
  return `${inboxes.join(";")} ${sends.toSorted((a, b) => a - b).join()}`;
};
