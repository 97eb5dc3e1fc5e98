/** Compares what two steps send by its effect on the inboxes. */
import type { EnvelopeTable } from "./envelopes.ts";
import { enter, type Inbox } from "./inbox.ts";

/** Whether two lists of sends differ at most in an order that no network keeps. */
export const areSameSends = (
  some: readonly number[],
  others: readonly number[],
  envelopes: EnvelopeTable,
): boolean => {
  if (some.length !== others.length) return false;
  if (some.every((envelope, at) => envelope === others[at])) return true;
  return effectOf(some, envelopes) === effectOf(others, envelopes);
};

const effectOf = (sends: readonly number[], envelopes: EnvelopeTable): string => {
  const inboxes: Inbox[] = [];
  for (const envelope of sends) {
    const to = envelopes.receiver(envelope);
    inboxes[to] = enter(inboxes[to] ?? [], envelope, envelopes);
  }
  // A crash in mid-step lets any of them leave, also one that a later one would replace.
  return `${inboxes.join(";")} ${sends.toSorted((a, b) => a - b).join()}`;
};
