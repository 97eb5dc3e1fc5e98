/**
 * Whether each state-space reduction preserves verdicts under each fault. Every pair is written out,
 * so that a new fault does not compile until each reduction has been thought through for it.
 */
import { UsageError } from "../../base/errors.ts";
import { type FaultKey, faultKeys, faultNames, FAULTS } from "../../results/faults.ts";
import type { PartialOrder, Reduction } from "../../results/constants.ts";
import { SCENARIO_FAULTS, type Budgets } from "./budgets.ts";

type Fault = FaultKey<"checker">;

/** The reductions that a scenario or its model declares. */
type Declared = Reduction | "obsolete";

/** The reductions that `check` can do without where a fault strikes. */
type Optional = PartialOrder | "countsVotes";

/** Why a reduction is switched off at a node of this role, or for one of its messages. */
type Reason = (role: string) => string;

/** `refused`: a scenario cannot have both. */
type Soundness<R> =
  | "sound"
  | (R extends Declared ? "refused" : never)
  | (R extends Optional ? Reason : never);

const canCrash: Reason = (role) => `a ${role} can crash`;
const canGoAstray: Reason = () => "messages can be lost or duplicated";
const canSuspect: Reason = () => "failure detectors wait for the messages in flight";
const canBreak: Reason = () => "a connection that breaks loses the messages in flight";
const needsTime: Reason = () => "time waits for the messages and timers that are due";

const SOUNDNESS: { readonly [R in Declared | Optional]: Readonly<Record<Fault, Soundness<R>>> } = {
  // Budgets are by role or by message type. `expectSymmetric` refuses sides that name their nodes.
  symmetric: {
    drop: "sound",
    duplicate: "sound",
    crash: "sound",
    crashMidStep: "sound",
    powerLoss: "sound",
    restart: "sound",
    suspect: "sound",
    partition: "sound",
    oneWay: "sound",
    disconnect: "sound",
    drift: "sound",
    pause: "sound",
  },
  // A lost message stays in flight, so no fault may depend on what is in flight.
  lossy: {
    drop: "refused",
    duplicate: "sound",
    crash: "sound",
    crashMidStep: "sound",
    powerLoss: "sound",
    restart: "sound",
    suspect: "refused",
    partition: "sound",
    oneWay: "sound",
    disconnect: "refused",
    drift: "sound",
    pause: "sound",
  },
  // `ObsoleteMessages.verify` must see every way in which a fault changes a node's state.
  obsolete: {
    drop: "sound",
    duplicate: "sound",
    crash: "sound",
    crashMidStep: "sound",
    powerLoss: "sound",
    restart: "sound",
    suspect: "sound",
    partition: "sound",
    oneWay: "sound",
    disconnect: "sound",
    drift: "sound",
    pause: "sound",
  },
  // Every vote must reach all nodes. `VoteSimulation` and `exclusionIn` follow a power loss.
  countsVotes: {
    drop: "refused",
    duplicate: "refused",
    crash: "sound",
    crashMidStep: (role) => `a ${role} may crash at any single vote`,
    powerLoss: "sound",
    restart: "sound",
    suspect: canSuspect,
    partition: "refused",
    oneWay: "refused",
    disconnect: "refused",
    drift: "refused",
    pause: "refused",
  },
  // `DeadMessages` follows a node's steps and power losses, and no other change of its state.
  deadMessages: {
    drop: "sound",
    duplicate: "sound",
    crash: "sound",
    crashMidStep: (role) => `a ${role} can crash in mid-step`,
    powerLoss: "sound",
    restart: "sound",
    suspect: canSuspect,
    partition: "sound",
    oneWay: "sound",
    disconnect: canBreak,
    drift: needsTime,
    pause: needsTime,
  },
  // No fault may prevent a delivery for good, or repeat it.
  commutingDeliveries: {
    drop: canGoAstray,
    duplicate: canGoAstray,
    crash: canCrash,
    crashMidStep: canCrash,
    powerLoss: canCrash,
    restart: "sound",
    suspect: canSuspect,
    partition: "sound",
    oneWay: "sound",
    disconnect: canBreak,
    drift: needsTime,
    pause: needsTime,
  },
  // A further message in a `set` network must disable nothing.
  eagerSends: {
    drop: "sound",
    duplicate: "sound",
    crash: "sound",
    crashMidStep: "sound",
    powerLoss: "sound",
    restart: "sound",
    suspect: canSuspect,
    partition: "sound",
    oneWay: "sound",
    disconnect: canBreak,
    drift: needsTime,
    pause: needsTime,
  },
};

export const isRefused = (reduction: Declared, fault: Fault): boolean =>
  SOUNDNESS[reduction][fault] === "refused";

/** @throws UsageError if a fault has a budget although one of the reductions refuses it. */
export const refuseUnsoundFaults = (reductions: readonly Declared[], { pools }: Budgets): void => {
  for (const reduction of reductions)
    for (const fault of SCENARIO_FAULTS.filter((one) => isRefused(reduction, one)))
      if (pools.some(({ unusedName, isLimit }) => unusedName === fault && !isLimit))
        throw new UsageError(`${reduction}: leave out faults.${fault}`);
};

interface StruckNode {
  readonly role: string;
  readonly inputs: readonly { readonly tag: string }[];
}

/** Why a fault of a node, or of its timers, links or clock, makes a reduction unsound; else null. */
export const nodeFaultObstacle = (
  reduction: Optional,
  budgets: Budgets,
  { role, inputs }: StruckNode,
): string | null => {
  const possible = faultNames("checker")
    .map((name) => FAULTS[name])
    .filter(({ key, target }) => {
      const names = target === "timer" ? inputs.map(({ tag }) => tag) : [role];
      return target !== "message" && names.some((name) => budgets.ofFault(key, name) >= 0);
    });
  return firstReason(
    reduction,
    possible.map(({ key }) => key),
    role,
  );
};

/** Why a fault of a message to a node makes a reduction unsound; else null. */
export const messageFaultObstacle = (
  reduction: Optional,
  budgets: Budgets,
  { role }: StruckNode,
  tag: string,
): string | null => {
  const possible = faultKeys("checker", "message").filter(
    (fault) => budgets.ofFault(fault, tag) >= 0,
  );
  return firstReason(reduction, possible, role);
};

const firstReason = (reduction: Optional, faults: readonly Fault[], role: string): string | null =>
  faults.map((fault) => SOUNDNESS[reduction][fault]).find((one) => typeof one === "function")?.(
    role,
  ) ?? null;
