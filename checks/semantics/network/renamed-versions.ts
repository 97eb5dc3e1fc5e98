/** Renames the versions of stores throughout a global state: in nodes, messages and history. */
import type { Observed } from "../../../models/language/protocol.ts";
import { isInOrder } from "../../model/instance/network-kinds.ts";
import { textOf } from "../../model/observed.ts";
import { historyShapeOf } from "../../model/versions/calls.ts";
import {
  ranksOf,
  type Renaming,
  renameVersions,
  versionedStoresOf,
  versionsIn,
} from "../../model/versions/renaming.ts";
import type { EnvelopeTable, Interned } from "./envelopes.ts";
import type { Inbox } from "./inbox.ts";

/** The parts of a global state that can hold versions. */
interface VersionedParts {
  readonly states: readonly object[];
  readonly inboxes: readonly Inbox[];
  readonly history: object | undefined;
}

export const versionsOfMessage = (envelopes: EnvelopeTable, envelope: number): readonly number[] =>
  versionsIn(envelopes.type(envelope).shape, envelopes.event(envelope));

/**
 * Returns a string that messages share if they differ only in their ages and in the numbers of their
 * versions. Returns null for a message without versions.
 */
export const messageKeyUpToVersions = (
  { instance, envelopes }: Interned,
  envelope: number,
): string | null => {
  const stores = versionedStoresOf(instance).length;
  const ranks = ranksOf(stores === 0 ? [] : versionsOfMessage(envelopes, envelope), stores);
  if (ranks.size === 0) return null;

  const { sender, receiver, tag, type } = envelopes;
  const payload = envelopes.payload(envelope);
  const ranked = renameVersions(type(envelope).shape, payload, (version) => ranks.get(version)!);
  return textOf([sender(envelope), receiver(envelope), tag(envelope), ranked as Observed]);
};

/** @param into the table that interns the renamed message. */
export const renamedMessage = (
  envelopes: EnvelopeTable,
  envelope: number,
  rename: Renaming,
  into = envelopes,
): number => {
  const { sender, receiver, tag, round, type } = envelopes;
  const payload = renameVersions(type(envelope).shape, envelopes.payload(envelope), rename);
  return into.intern(sender(envelope), receiver(envelope), tag(envelope), payload, round(envelope));
};

/**
 * Renames the messages of an inbox. Unordered messages of one sender and type are sorted again,
 * since the order of their bytes need not be that of their versions.
 */
export const renamedInbox = (
  envelopes: EnvelopeTable,
  inbox: Inbox,
  rename: Renaming,
  into = envelopes,
): readonly number[] => {
  const { sender, tag, kind, compare } = into;
  const isAfter = (a: number, b: number): boolean =>
    sender(a) === sender(b) && tag(a) === tag(b) && !isInOrder(kind(a)) && compare(a, b) > 0;

  const renamed: number[] = [];
  for (const original of Array.from(inbox)) {
    const envelope = renamedMessage(envelopes, original, rename, into);
    const at = renamed.findLastIndex((other) => !isAfter(other, envelope)) + 1;
    renamed.splice(at, 0, envelope);
  }
  return renamed;
};

export const withRenamedVersions = <State extends VersionedParts>(
  { instance, envelopes }: Interned,
  state: State,
  rename: Renaming,
  into = envelopes,
): State => ({
  ...state,
  states: instance.nodes.map(({ shape, index }) =>
    renameVersions(shape, state.states[index], rename),
  ),
  inboxes: state.inboxes.map((inbox) => renamedInbox(envelopes, inbox, rename, into)),
  history: renameVersions(historyShapeOf(instance), state.history, rename),
});

/** Maps each version in a global state to its rank there. */
export const ranksInState = (
  { instance, envelopes }: Interned,
  { states, inboxes, history }: VersionedParts,
): ReadonlyMap<number, number> => {
  const messages = inboxes.flatMap((inbox) => Array.from(inbox));
  const versions = [
    ...instance.nodes.flatMap(({ shape, index }) => versionsIn(shape, states[index])),
    ...messages.flatMap((envelope) => versionsOfMessage(envelopes, envelope)),
    ...versionsIn(historyShapeOf(instance), history),
  ];
  return ranksOf(versions, versionedStoresOf(instance).length);
};

/** Replaces each version in a global state by its rank. */
export const withRankedVersions = <State extends VersionedParts>(
  interned: Interned,
  state: State,
  into = interned.envelopes,
): State => {
  const ranks = ranksInState(interned, state);
  return withRenamedVersions(interned, state, (version) => ranks.get(version)!, into);
};
