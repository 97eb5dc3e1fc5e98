/** Basic types of the model language: node ids, outgoing messages and observed values. */
import { type Brand, Schema as S } from "@effect/schema";

/**
 * The schema of node ids. A branded string rather than a union of names, so that the engine can
 * find the ids in a value and permute them.
 */
export const NodeId: S.brand<typeof S.String, "NodeId"> = S.String.pipe(S.brand("NodeId"));
/** The id of a node. Branded, so that no other string is accepted. */
export type NodeId = string & Brand.Brand<"NodeId">;

/**
 * The nodes of one role. A plain list at run time; its type limits which messages they can be sent.
 */
export type NodesOf<Role extends string> = readonly NodeId[] & {
  readonly [ofRole]?: Role | undefined;
};
declare const ofRole: unique symbol;

export interface Send {
  readonly to: readonly NodeId[];
  readonly tag: string;
  readonly payload: object;
}

/** Facts about a node that properties can observe besides its state. */
export interface Standing {
  readonly up: boolean;
  readonly inboxEmpty: boolean;
}

/**
 * A value that a property observes of a node or of the history variable. Keep it small: the engine
 * interns it.
 */
export type Observed =
  | (string | number | boolean | null)
  | readonly Observed[]
  | ReadonlySet<Observed>
  | ReadonlyMap<Observed, Observed>
  | { readonly [field: string]: Observed };

export type Observation = { readonly [name: string]: ((...of: never[]) => Observed) | undefined };
