/** Selects the checking algorithm for a history: a fast path, or the general search. */
import { byClient, byTime, type IsOptional } from "./course.ts";
import type { Search } from "./decide.ts";
import { isOrderedByElements } from "./elements.ts";
import type { Guarantee, Operation, Question } from "./history.ts";
import { Machine } from "./machine.ts";
import { OrderSearch } from "./search.ts";
import { sessionSearch } from "./sessions.ts";
import { isOrderedByZones } from "./zones.ts";

export const isOfSession = (guarantee: Guarantee): boolean =>
  guarantee !== "linearizable" && guarantee !== "sequential";

export const searchFor = (part: readonly Operation[], question: Question): Search => {
  const { guarantee, initial } = question;
  if (isOfSession(guarantee)) return sessionSearch(part, initial, guarantee);
  const isOrdered = isOrderedAtOnce(part, question);
  return isOrdered === null ? orderSearch(part, question) : atOnce(isOrdered);
};

/** The general search, for linearizability and sequential consistency. */
export const orderSearch = (
  part: readonly Operation[],
  question: Question,
  isOptional: IsOptional = () => false,
): Search => {
  const course = (question.guarantee === "linearizable" ? byTime : byClient)(part, isOptional);
  return new OrderSearch(course, new Machine(part, question));
};

/** Decides linearizability without search; null if no fast path applies. */
export const isOrderedAtOnce = (
  part: readonly Operation[],
  { object, guarantee, initial }: Question,
): boolean | null => {
  if (guarantee !== "linearizable") return null;
  if (object === "queue") return isOrderedByElements(part);
  return object === "register" || object === "store" ? isOrderedByZones(part, initial) : null;
};

/** Wraps a known verdict as an already finished search. */
const atOnce = (isOrdered: boolean): Search => ({
  goOn: () => isOrdered,
  bytes: 0,
  steps: 0,
  reached: Infinity,
});
