/**
 * Checks a synchronous model on an over-approximation of its runs. That can prove a pass, but a
 * violation in it may be spurious, so in that case the check falls back to a search.
 */
import { host } from "../../base/host/host.ts";
import { proveByAbstraction } from "../../engine/abstraction/abstraction.ts";
import { memoryLimitOf } from "../../engine/search/limits.ts";
import { tablesOf } from "../../engine/states/tables.ts";
import { sampledPurity, confirmFaults } from "./caveats.ts";
import { openLedger, NO_EVIDENCE } from "./evidence/ledger.ts";
import { openObligations } from "./evidence/verdict.ts";
import { needsGlobalStates } from "./options.ts";
import { type InstanceResult, resultOfLedger } from "./result.ts";
import { atEndOfRun } from "./rounds/end-of-run.ts";
import { verifyRounds } from "./rounds/verify-rounds.ts";
import { type CheckTask, searchSettingsOf, runOptionsOf } from "./task.ts";
import { withUnexercised } from "./unexercised/unexercised.ts";

const PROVED_KINDS = new Set(["validity", "invariant", "terminal", "liveness", "truncation"]);

/**
 * Checks a synchronous model on an over-approximation of its runs. Returns null if that is
 * inconclusive, so that the caller must search the exact states.
 */
export const checkByAbstraction = async (task: CheckTask): Promise<InstanceResult | null> => {
  const { instance, properties, options, limits, deadline } = task;
  if (needsGlobalStates({ ...options, ...task.observers })) return null;

  const tables = tablesOf(instance, false);
  const proof = await proveByAbstraction(
    tables,
    properties.map(atEndOfRun),
    searchSettingsOf(task),
    host,
    runOptionsOf(task),
  );
  if (proof === null) return null;

  const fields = {
    ...proof,
    rules: [],
    seconds: deadline.elapsedSeconds,
    memoryLimit: memoryLimitOf(limits, proof.stopped),
  };
  if (proof.stopped !== null) return resultOfLedger(openLedger(task), task, fields);

  // A proof succeeds only if no abstract run fails, and the interpreter has met every witness.
  const ledger = openLedger(task)
    .record(["abstraction"], ({ kind }) => {
      if (kind === "witness" || kind === "quiescence")
        return { answer: "run", details: { depth: proof.depth } };
      // Every run triggers the kinds of `atEndOfRun`, and no bound ends a run early.
      if (kind === "trigger") return { answer: "run" };
      return PROVED_KINDS.has(kind) ? { answer: "no-run" } : NO_EVIDENCE;
    })
    .confirm(
      { technique: "abstraction", answer: "run", covers: ({ kind }) => kind === "witness" },
      confirmFaults(tables),
    );
  if (openObligations(ledger).length > 0) return null;

  const result = resultOfLedger(ledger, task, { ...fields, ...sampledPurity(tables) });
  const annotated = {
    ...withUnexercised(result, task, tables, null),
    method: "abstraction" as const,
  };
  return verifyRounds(annotated, task, tables);
};
