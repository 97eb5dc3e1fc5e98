/** The log of Multi-Paxos: a proposal for each slot, and the commands that were chosen. */
import { int, Schema as S } from "../../language/protocol.ts";

export const Ballot = int(0, 9);
export const Slot = int(1, 9);
/** A client command, identified by a number; 0 is the no-op. */
export const Command = int(0, "commands");
export const NO_OP = 0;

const Proposal = S.Struct({ ballot: Ballot, command: Command });
type Proposal = typeof Proposal.Type;
/** The last proposal that was accepted for each slot. */
export const Proposals = S.ReadonlyMap({ key: Slot, value: Proposal });
export type Proposals = typeof Proposals.Type;
export const Commands = S.ReadonlyMap({ key: Slot, value: Command });
type Commands = typeof Commands.Type;

export const slotsUpTo = (last: number): readonly number[] =>
  Array.from({ length: last }, (_, at) => at + 1);

/** The first slot for which a server has not learned the chosen command. */
export const firstUnknown = (chosen: Commands): number =>
  slotsUpTo(chosen.size + 1).find((slot) => !chosen.has(slot))!;

/** The chosen client commands up to the first gap in the log, without no-ops. */
export const inOrder = (chosen: Commands): readonly number[] =>
  slotsUpTo(firstUnknown(chosen) - 1)
    .map((slot) => chosen.get(slot)!)
    .filter((command) => command !== NO_OP);

export const tail = (log: Proposals, first: number): Proposals =>
  new Map([...log].filter(([slot]) => slot >= first));

/** Whether a server has already accepted this proposal. */
export const isKnown = (
  { accepted }: { readonly accepted: Proposals },
  { slot, ballot, command }: Proposal & { readonly slot: number },
): boolean => accepted.get(slot)?.ballot === ballot && accepted.get(slot)?.command === command;

/** Merges two sets of accepted proposals, keeping the higher ballot for each slot. */
export const latest = (one: Proposals, other: Proposals): Proposals => {
  const isLater = ([slot, { ballot }]: readonly [number, { readonly ballot: number }]) =>
    ballot > (one.get(slot)?.ballot ?? 0);
  return new Map([...one, ...[...other].filter(isLater)]);
};

/** The client commands that servers have accepted in ballots lower than `ballot`. */
export const proposedBefore = (
  ballot: number,
  servers: readonly { readonly accepted: Proposals }[],
): readonly { readonly slot: number; readonly command: number }[] =>
  servers
    .flatMap(({ accepted }) => [...accepted])
    .filter(([, one]) => one.ballot < ballot && one.command !== NO_OP)
    .map(([slot, { command }]) => ({ slot, command }));

interface Seen {
  /** The ballot in which the server is leader; 0 if it is not a leader. */
  readonly leads: number;
  readonly accepted: Proposals;
  readonly chosen: Commands;
}

/** Whether some leader lacks a command of an earlier ballot that another server still stores. */
export const drop = (servers: readonly Seen[]): boolean =>
  servers.some(({ leads, accepted, chosen }) =>
    proposedBefore(leads, servers).some(
      ({ slot, command }) => (chosen.get(slot) ?? accepted.get(slot)?.command) !== command,
    ),
  );
