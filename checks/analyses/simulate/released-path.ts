/**
 * Keeps printed paths from earlier releases working, for models with a shared store. In those
 * releases a store fault was announced by a separate action, numbered after the store's deliveries,
 * and applied to the next operation. In the current numbering, a fault is a variant of the
 * delivery. The migration replays the path, and reconstructs the old numbering in each state.
 */
import { equal } from "../../../models/language/protocol.ts";
import { STORE } from "../../../models/language/store-names.ts";
import type { StoreState } from "../../../models/language/store-state.ts";
import { range } from "../../base/collections.ts";
import { optionError } from "../../base/errors.ts";
import { hasStoreFaults, storePoolOf } from "../../model/faults/store.ts";
import { isFaultOn } from "../../results/faults.ts";
import type { StoreFault } from "../../results/store-faults.ts";
import { type Action, isSameAction } from "../../semantics/actions.ts";
import { storeFaultOf } from "../../semantics/traces/counterexample.ts";
import { faultOfOperation } from "../../semantics/traces/store-migration.ts";
import { PathWalker, type PickMove } from "./walker.ts";
import { mayDifferFromRevision1 } from "../../model/faults/store-revision.ts";
import { instanceWithout } from "../../model/instance.ts";
import type { CheckedProperty } from "../../model/properties/checked-property.ts";
import { Interpreter } from "../../semantics/interpreter/interpreter.ts";
import { endOf } from "../../semantics/traces/replay.ts";

/**
 * Represents the action `EndFaults` in a path that an earlier release printed. After that action,
 * the model's shared store had no more faults.
 */
const NO_FAULT: StoreFault = {};

/**
 * Converts a path of any version to the current numbering of actions.
 * @throws UsageError if its run is not possible.
 */
export const migratePath = (
  walker: PathWalker,
  properties: readonly CheckedProperty[],
  { version, initial, numbers }: { version: number; initial: number; numbers: readonly number[] },
): readonly number[] => {
  const { instance, tables } = walker;
  const old =
    version < 3 && mayDifferFromRevision1(instance)
      ? new PathWalker(instanceWithout({ ...instance, storeRevision: 1 }, []), properties)
      : walker;
  const announces =
    version < 2 && hasStoreFaults(instance.budgets) && !instance.model.vocabulary.stores;
  const oldNumbers = announces ? withoutAnnouncements(old, initial, numbers) : numbers;
  if (old === walker) return oldNumbers;

  const oldPicks = oldNumbers.map(
    (number, at): PickMove =>
      (possible) =>
        possible[number] ?? refuseStep(at),
  );
  const trace = old.traceOf(old.walk(initial, oldPicks, () => false));
  if (trace.steps.length < oldNumbers.length) refuseStep(trace.steps.length);
  const { actions } = endOf(new Interpreter(instance, false, tables.envelopes), trace);
  const picks = actions.map(
    (wanted, at): PickMove =>
      (possible) =>
        possible.find(({ action }) => isSameAction(action, wanted)) ?? refuseStep(at),
  );
  return walker.walk(initial, picks, () => false).moves.map(({ number }) => number);
};

const refuseStep = (at: number): never => {
  throw optionError(
    "path",
    `step ${at + 1} is not enabled; is it from another version of the model?`,
  );
};

/**
 * Converts a path such as `0.2.1` (the index of the action taken in each state) from an earlier
 * release to the current numbering. In those releases a fault of the shared store took two steps:
 * one announced the fault, and one delivered the affected request. The two become one delivery.
 * @throws UsageError for an index that no action has.
 */
const withoutAnnouncements = (
  walker: PathWalker,
  initial: number,
  numbers: readonly number[],
): readonly number[] => {
  const { instance, tables } = walker;
  const store = instance.indexOf.get(STORE)!;
  let announced: StoreFault | null = null;

  const picks = numbers.map((number, at): PickMove => (possible, columns) => {
    const withoutStoreFault = possible.filter(({ action }) => action.outcome === undefined);
    const announcements = announced === null ? announcementsIn(walker, columns) : [];
    const before = withoutStoreFault.filter(({ action }) =>
      precedesAnnouncements(action, store),
    ).length;
    if (number >= before && number < before + announcements.length) {
      announced = announcements[number - before]!;
      return null;
    }

    const move = withoutStoreFault[number < before ? number : number - announcements.length];
    if (move === undefined) return refuseStep(at);
    const { kind, node, subject } = move.action;
    if (kind !== "deliver" || node !== store || announced === NO_FAULT) return move;

    const fault = faultOfOperation(instance, announced, tables.envelopes.type(subject).tag);
    const faulty = possible.find(
      ({ action }) => action.subject === subject && equal(storeFaultOf(tables, action), fault),
    );
    if (faulty !== undefined) announced = null;
    return faulty ?? move;
  });
  return walker.walk(initial, picks, () => false).moves.map(({ number }) => number);
};

/**
 * In earlier releases, a separate action announced each fault of the shared store. Returns whether
 * the given action came before these announcements in the list of enabled actions. That list is
 * ordered by node, and the store is the last node. So only two kinds of action came later: faults
 * of messages to the store, and actions that belong to no single node.
 */
const precedesAnnouncements = ({ kind, node }: Action, store: number): boolean =>
  node >= 0 &&
  !(node === store && isFaultOn(kind, "message")) &&
  !["joint", "disconnect", "drift"].includes(kind);

/**
 * In earlier releases, a separate action announced each fault of the shared store, such as a lost
 * reply. Returns the faults that could be announced in the state `columns`, in their old order.
 */
const announcementsIn = ({ instance, tables }: PathWalker, columns: readonly number[]) => {
  const { budgets, indexOf, nodes, model } = instance;
  const store = indexOf.get(STORE)!;
  const { left } = tables.environment.value(columns[nodes.length]!);
  const hasBudget = (key: "lostReply" | "staleRead"): boolean =>
    (left[storePoolOf(budgets, key)] ?? 0) > 0;
  const state = tables.steps.state(
    store,
    tables.cells[store]!.local(columns[store]!),
  ) as StoreState;
  const behind = Math.max(0, ...Array.from(state["~older"] ?? [], ([, older]) => older.length));
  const mayEnd = Object.values(model.properties).some(({ kind }) => kind === "alwaysPossible");

  const effects = hasBudget("lostReply") ? (["now", "later", "never"] as const) : [];
  return [
    ...effects.map((lostReply) => ({ lostReply })),
    ...range(hasBudget("staleRead") ? behind : 0).map((at) => ({ staleRead: at + 1 })),
    ...(mayEnd ? [NO_FAULT] : []),
  ];
};
