/** Versions of a multi-writer register, and the linearizability check of its client history. */
import {
  int,
  linearizable,
  NodeId,
  register,
  registerOf,
  Schema as S,
} from "../../language/protocol.ts";

/** A register version. Each node writes its own id, so the version also serves as the value. */
export const Version = S.Struct({ number: int(0, 9), by: S.NullOr(NodeId) });
export type Version = typeof Version.Type;

/** The register's initial version, before the first write. */
export const nothing: Version = { number: 0, by: null };

/** Returns the newer of two versions; the higher writer id breaks a tie. */
export const newer = (one: Version, other: Version): Version => {
  if (one.number !== other.number) return one.number > other.number ? one : other;
  return (one.by ?? "") > (other.by ?? "") ? one : other;
};

/** Returns the version with which node `by` overwrites the given version. */
export const nextOf = ({ number }: Version, by: NodeId): Version => ({ number: number + 1, by });

export const clients = linearizable(register<NodeId | null>(null), registerOf(S.NullOr(NodeId)));

export const callOf = (does: "read" | "write", by: NodeId) =>
  does === "read" ? ({ do: "read" } as const) : ({ do: "write", value: by } as const);
