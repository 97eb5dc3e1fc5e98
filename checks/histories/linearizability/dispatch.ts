/** Selects the checking algorithm for a history: a fast path, or the general search. */
import { programOrder, realTimeOrder, type IsOptional } from "./precedence.ts";
import type { ResumableSearch } from "./decide.ts";
import { isQueueLinearizable } from "./queue-fast-path.ts";
import type { Guarantee, Operation, HistorySpec } from "./history.ts";
import { Machine } from "./machine.ts";
import { OrderSearch } from "./search.ts";
import { sessionSearch } from "./sessions.ts";
import { isRegisterLinearizable } from "./zones.ts";

export const isSessionGuarantee = (guarantee: Guarantee): boolean =>
  guarantee !== "linearizable" && guarantee !== "sequential";

export const searchFor = (part: readonly Operation[], spec: HistorySpec): ResumableSearch => {
  const { guarantee, initial } = spec;
  if (isSessionGuarantee(guarantee)) return sessionSearch(part, initial, guarantee);
  const isOrdered = fastPathVerdict(part, spec);
  return isOrdered === null ? orderSearch(part, spec) : finishedSearch(isOrdered);
};

/** The general search, for linearizability and sequential consistency. */
export const orderSearch = (
  part: readonly Operation[],
  spec: HistorySpec,
  isOptional: IsOptional = () => false,
): ResumableSearch => {
  const precedence = (spec.guarantee === "linearizable" ? realTimeOrder : programOrder)(
    part,
    isOptional,
  );
  return new OrderSearch(precedence, new Machine(part, spec));
};

/** Decides linearizability without search; null if no fast path applies. */
export const fastPathVerdict = (
  part: readonly Operation[],
  { object, guarantee, initial }: HistorySpec,
): boolean | null => {
  if (guarantee !== "linearizable") return null;
  if (object === "queue") return isQueueLinearizable(part);
  return object === "register" || object === "store" ? isRegisterLinearizable(part, initial) : null;
};

/** Wraps a known verdict as an already finished search. */
const finishedSearch = (isOrdered: boolean): ResumableSearch => ({
  advance: () => isOrdered,
  bytes: 0,
  steps: 0,
  reached: Infinity,
});
