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
 * It has two kinds of graphs. *Symbolic* ones forget the votes that a Byzantine protocol stores
 * (`symbolic/check.ts`). If they leave something open, *listed* ones have every state (`listed-check.ts`).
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

  const attempt = (run: (session: LemmaSession) => Promise<void>): Promise<LemmaFindings> => {
    const session = new LemmaSession(task, request);
    return session.attempt(() => run(session));
  };
  const isFinal = (findings: LemmaFindings): boolean =>
    findings.stopped !== null ||
    (findings.violation !== null && task.options.goOn !== true) ||
    (findings.hasEndedProofs &&
      task.properties.every((property) => !isLeftOpen(findings, property)));
  const isLeftOpen = (
    findings: LemmaFindings,
    property: CheckTask["properties"][number],
  ): boolean =>
    (property.decides || task.options.goOn === true) &&
    isDecidableByLemmas(property) &&
    !findings.proved.has(property) &&
    !findings.settled.has(property);

  const attempts: LemmaFindings[] = [];
  const isSymbolic = suitsSymbolicGraphs(task);
  const mayList = !isSymbolic || !(request?.isOnlySymbolic || hasTooManyForgeries(task.instance));
  for (const keepsOwnVotes of isSymbolic ? [false, true] : []) {
    const findings = await attempt((session) =>
      new SymbolicLemmaCheck(session, { keepsOwnVotes, isBrief: mayList }).run(),
    );
    attempts.push(findings);
    if (isFinal(findings) || !findings.mayGainFromPrecision) break;
  }

  if (mayList && !attempts.some(isFinal))
    attempts.push(await attempt((session) => new ListedLemmaCheck(session).run()));

  // A later attempt that has got no further must not hide what an earlier one has found, or why it failed.
  const last = attempts.at(-1)!;
  const decided = ({ proved, settled, violation }: LemmaFindings): number =>
    proved.size + settled.size + (violation === null ? 0 : Infinity);
  const best = attempts.find((findings) =>
    attempts.every((other) => decided(findings) >= decided(other)),
  )!;
  const isLastAsGood = decided(last) === decided(best) && last.stopped === null;
  return (isLastAsGood ? last : Object.assign(best, { stopped: last.stopped })).resultOf(task);
};
