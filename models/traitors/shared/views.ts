/** Helpers shared by the BFT models: round-robin leaders, Byzantine quorums and agreement. */
export { leaderOf } from "../../language/protocol.ts";

/**
 * The Byzantine quorum size: 2f + 1 of 3f + 1 replicas. For any number of replicas, two quorums of
 * this size share a loyal replica.
 */
export const BYZANTINE_QUORUM = "> (n + t) / 2";

/** The value that a loyal leader proposes when no lock constrains its choice. */
export const valueOf = (view: number): "a" | "b" => (view % 2 === 0 ? "a" : "b");

/** The decision of each loyal replica; null if it has not decided yet. */
interface Decisions {
  readonly replica: readonly (string | null)[];
}

/** Agreement: no two loyal replicas have decided different values. */
export const agree = ({ replica }: Decisions): boolean =>
  new Set(replica.filter((decision) => decision !== null)).size <= 1;

export const allDecide = ({ replica }: Decisions): boolean => !replica.includes(null);
