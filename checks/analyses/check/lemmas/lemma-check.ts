/**
 * The method `lemmas`, which stores no global states:
 *
 *     take random runs, to meet the witnesses and use the budgets
 *     for each coalition of traitors:
 *       build the nodes' local graphs                                 engine/lemmas/graphs, symbolic
 *       turn the open properties into goals                           engine/lemmas/goals
 *       while the prover proposes the messages of a run to a goal:    engine/lemmas/prover
 *         look for such a run; after a few failures, give the goal up
 *       check the proof that refutes the other goals                  engine/lemmas/checker
 *     list what a pass has not exercised
 *
 * It has two kinds of graphs. *Listed* ones have every state of a node (`listed-check.ts`). *Symbolic* ones
 * forget the votes that a Byzantine protocol stores (`symbolic/check.ts`). Each may decide what the other cannot.
 *
 * Invariant: a property holds only if the checker has accepted a proof for every coalition, which
 * also shows that no rule fails. It is violated or met only by a run of the real scenario.
 */
import { hasTooManyForgeries } from "../../simulate/forgery-estimate.ts";
import type { LemmaRequest } from "../method-request.ts";
import type { InstanceResult } from "../result.ts";
import type { CheckTask } from "../task.ts";
import { isDecidableByLemmas, obstacleToLemmas, suitsSymbolicGraphs } from "./applicability.ts";
import { LemmaFindings } from "./findings.ts";
import { ListedLemmaCheck } from "./listed-check.ts";
import { LemmaSession } from "./session.ts";
import { SymbolicLemmaCheck } from "./symbolic/check.ts";

/** Listed graphs give a pass more notes, so they get this much work first, which suffices for a small model. */
const HEAD_START = 300;

/**
 * Checks a scenario by lemmas alone. What they do not decide is reported as unknown.
 * @param request absent if the user has chosen the method.
 */
export const decideByLemmas = async (
  task: CheckTask,
  request?: LemmaRequest,
): Promise<InstanceResult> => {
  const obstacle = obstacleToLemmas(task);
  if (obstacle !== null) return Object.assign(new LemmaFindings(), { obstacle }).resultOf(task);

  const byListing = async (maxWork?: number) => {
    const session = new LemmaSession(task, request, maxWork);
    const findings = await session.attempt(() => new ListedLemmaCheck(session).run());
    return maxWork !== undefined && findings.stopped === "states" ? null : findings;
  };
  if (!suitsSymbolicGraphs(task)) return (await byListing())!.resultOf(task);

  // Unless forgeries are too many to list, another method is waiting, and a rule's call cannot pause for it.
  const isBrief = !hasTooManyForgeries(task.instance);
  const mayList = isBrief && request?.isOnlySymbolic !== true;
  const early = mayList ? await byListing(HEAD_START) : null;
  const attempts = early === null ? [] : [early];
  const isDone = (): boolean => attempts.some((findings) => isFinal(task, findings));
  for (const keepsOwnVotes of [false, true]) {
    if (isDone() || (keepsOwnVotes && !attempts.at(-1)!.mayGainFromPrecision)) break;
    const session = new LemmaSession(task, request);
    const check = () => new SymbolicLemmaCheck(session, { keepsOwnVotes, isBrief }).run();
    attempts.push(await session.attempt(check));
  }
  if (mayList && early === null && !isDone()) attempts.push((await byListing())!);

  // A later attempt that has got no further must not hide what an earlier one has found, or why it failed.
  const last = attempts.at(-1)!;
  const preferred = early === null && last.stopped === null ? attempts.toReversed() : attempts;
  const best = preferred.find((attempt) =>
    attempts.every((other) => decidedBy(attempt) >= decidedBy(other)),
  )!;
  return Object.assign(isFinal(task, last) && last.stopped === null ? last : best, {
    stopped: last.stopped,
  }).resultOf(task);
};

const decidedBy = ({ proved, settled, violation }: LemmaFindings): number =>
  violation === null ? proved.size + settled.size : Infinity;

/** Whether no further attempt is needed, or allowed. */
const isFinal = (
  { properties, options: { goOn } }: CheckTask,
  findings: LemmaFindings,
): boolean => {
  if (findings.stopped !== null || (findings.violation !== null && goOn !== true)) return true;
  const wanted = properties.filter(
    (property) => (property.decides || goOn) && isDecidableByLemmas(property),
  );
  return (
    findings.hasEndedProofs &&
    wanted.every((property) => findings.proved.has(property) || findings.settled.has(property))
  );
};
