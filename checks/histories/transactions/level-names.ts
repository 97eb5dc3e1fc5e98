/** Resolves the names that users type for isolation levels, Elle's spellings included. */
import { UsageError } from "../../base/errors.ts";
import { unknownName } from "../../base/names.ts";
import { type Level, LEVELS } from "./levels.ts";

const SYNONYMS: ReadonlyMap<string, Level> = new Map([
  ["pl-1", "read-uncommitted"],
  ["strong-session-pl-1", "strong-session-read-uncommitted"],
  ["strong-pl-1", "strong-read-uncommitted"],
  ["pl-2", "read-committed"],
  ["strong-session-pl-2", "strong-session-read-committed"],
  ["strong-pl-2", "strong-read-committed"],
  ["pl-si", "snapshot-isolation"],
  ["pl-2.99", "repeatable-read"],
  ["pl-3", "serializable"],
  ["conflict-serializable", "serializable"],
  ["pl-ss", "strict-serializable"],
  ["strong-serializable", "strict-serializable"],
]);

/** Consistency models that Elle knows, and that have no check here. */
const UNSUPPORTED = `
  1sr causal causal-cerone consistent-view cursor-stability forward-consistent-view linearizable
  monotonic-atomic-view monotonic-reads monotonic-snapshot-read monotonic-view monotonic-writes
  parallel-snapshot-isolation pl-2+ pl-2l pl-3u pl-cs pl-fcv pl-msr pram prefix read-atomic
  read-your-writes sequential session-serializable update-atomic update-serializable
  view-serializable writes-follow-reads
`
  .trim()
  .split(/\s+/);

/**
 * The level that a name stands for. Case and the colon of a keyword do not matter.
 * @throws UsageError if the name is unknown, or its level unsupported
 */
export const levelNamed = (typed: string): Level => {
  const name = typed.trim().replace(/^:/, "").toLowerCase();
  const level = LEVELS.find((one) => one === name) ?? SYNONYMS.get(name);
  if (level !== undefined) return level;
  throw new UsageError(
    UNSUPPORTED.includes(name)
      ? `the level "${typed}" is not supported (supported: ${LEVELS.join(", ")})`
      : unknownName("level", typed, LEVELS),
  );
};
