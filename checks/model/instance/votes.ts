/**
 * Votes: messages that the model declares a node only counts. With the `countsVotes` reduction, a
 * node receives all the votes it needs in one step, and stores only its own.
 */
import { equal, type Model, type NodeId } from "../../../models/language/protocol.ts";
import { UsageError } from "../../base/errors.ts";
import type { Fields } from "../../base/values.ts";
import { hasSignatures, isSigned, type Shape, structFields } from "../schema/shape.ts";

/** The set-valued state field in which a node collects the votes of one message type. */
export interface Votes {
  readonly field: string;
  /**
   * The type of the vote set's members: node ids, records of the message's fields plus `by`, or
   * signed votes, in which case `signed` names the message field that carries them.
   */
  readonly has: "nodes" | "records" | { readonly signed: string };
}

/** A vote and its sender. */
export interface CastVote {
  readonly by: NodeId;
  readonly payload: object;
}

/** The payload of the same vote as cast by another node. */
export const castBy = (payload: object, by: NodeId, { has }: Votes): object => {
  if (typeof has === "string") return payload;
  const { signed } = has;
  return { ...payload, [signed]: { ...((payload as Fields)[signed] as object), by } };
};

/** A node's id and, per message type, the state field that collects its votes. */
interface Counting {
  readonly id: NodeId;
  readonly receives: readonly { readonly votes: Votes | null }[];
}

/** Converts a vote to the form in which the node's vote set stores it. */
const memberOf = ({ has }: Votes, { by, payload }: CastVote): unknown => {
  if (has === "nodes") return by;
  return has === "records" ? { by, ...payload } : (payload as Fields)[has.signed];
};

const setOf = (state: object, { field }: Votes): ReadonlySet<unknown> =>
  (state as Fields)[field] as ReadonlySet<unknown>;

/** Adds received votes to a node's state. */
export const withVotes = (state: object, votes: Votes, received: readonly CastVote[]): object => ({
  ...state,
  [votes.field]: new Set([
    ...setOf(state, votes),
    ...received.map((vote) => memberOf(votes, vote)),
  ]),
});

export const holdsVote = (state: object, votes: Votes, vote: CastVote): boolean => {
  const member = memberOf(votes, vote);
  return [...setOf(state, votes)].some((held) => equal(held, member));
};

/** Removes other nodes' votes from a node's state. */
export const withoutVotes = ({ id, receives }: Counting, state: object): object => {
  const own: Record<string, unknown> = { ...state };
  for (const { votes } of receives) {
    if (votes === null) continue;
    const kept = new Set();
    for (const vote of setOf(state, votes))
      if ((votes.has === "nodes" ? vote : (vote as CastVote).by) === id) kept.add(vote);
    own[votes.field] = kept;
  }
  return own;
};

/** Resolves a message's `votes` declaration; null if the message is delivered normally. */
export const votesOf = (
  { name: of, votes }: Model,
  role: string,
  tag: string,
  { state, message }: { readonly state: Shape; readonly message: Shape },
): Votes | null => {
  const field = votes?.[role]?.[tag];
  if (field === undefined) return null;
  const place = `${of}: votes.${role}.${tag}`;
  const set = structFields(state).find(({ name }) => name === field)?.shape;
  if (set?.kind !== "set") throw new UsageError(`${place}: ${field} is not a set in the state`);
  const { item } = set;
  if (!isSigned(message)) return { field, has: item.kind === "node" ? "nodes" : "records" };
  const [vote, another] = structFields(message);
  const isVote =
    vote !== undefined && another === undefined && hasSameSignedSchema(vote.shape, item);
  if (!isVote)
    throw new UsageError(
      `${place}: the message needs one field, signed by its sender, and ${field} a set of these`,
    );
  return { field, has: { signed: vote.name } };
};

const hasSameSignedSchema = (vote: Shape, item: Shape): boolean =>
  hasSignatures(vote) &&
  hasSignatures(item) &&
  vote.signed === item.signed &&
  [vote, item].every((one) =>
    structFields(one).some(({ name, shape }) => name === "by" && shape.kind === "node"),
  );
