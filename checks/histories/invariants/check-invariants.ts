/**
 * Checks histories of sets, banks, logs, echo servers, id generators and eventually consistent
 * counters. These need no search for an order of operations, and take about linear time.
 */
import { UsageError } from "../../base/errors.ts";
import type {
  CheckHistoryOptions,
  Guarantee,
  ObjectKind,
  Operation,
  QualifiedResult,
} from "../linearizability/history.ts";
import { byKey, mapKey } from "../linearizability/values.ts";
import { bankChecker } from "./bank.ts";
import { counterChecker } from "./counter.ts";
import { type InvariantChecker, CheckerFindings, valueExcerpt } from "./findings.ts";
import { logChecker } from "./log/log.ts";
import { setChecker } from "./set.ts";

const echoChecker: InvariantChecker<"wrong-echo"> = {
  anomalies: ["wrong-echo"],
  vacuity: "no call succeeded",
  check(operations, findings) {
    for (const operation of operations) {
      const value = operation.call["value"]!;
      const answer = operation.answer;
      if (answer === undefined) continue;
      findings.hasChecked = true;
      if (mapKey(answer) !== mapKey(value))
        findings.report("wrong-echo", () => [
          `${valueExcerpt(value)} came back as ${valueExcerpt(answer)}`,
          [operation],
        ]);
    }
  },
};

/** Checks that an id generator never returns the same id twice. */
const uniqueIdsChecker: InvariantChecker<"duplicate"> = {
  anomalies: ["duplicate"],
  vacuity: "fewer than two calls succeeded",
  check(operations, findings) {
    for (const part of byKey(operations)) {
      const owners = new Map<unknown, Operation>();
      for (const operation of part) {
        const { answer } = operation;
        if (answer === undefined) continue;
        if (owners.size > 0) findings.hasChecked = true;
        const owner = owners.get(mapKey(answer));
        if (owner === undefined) owners.set(mapKey(answer), operation);
        else
          findings.report("duplicate", () => [
            `the id ${valueExcerpt(answer)} was generated twice`,
            [owner, operation],
          ]);
      }
    }
  },
};

type AnyObject = CheckHistoryOptions["object"];
type Checkers = Partial<Record<Guarantee, InvariantChecker>>;

/**
 * The history checkers by data type and guarantee, for the types that need no search for an order
 * of operations. The first guarantee listed for a type is its default, such as `eventual` for
 * `set`.
 */
const CHECKERS: Partial<Record<ObjectKind, Checkers>> = {
  set: { eventual: setChecker, linearizable: setChecker },
  bank: { invariants: bankChecker },
  log: { invariants: logChecker },
  echo: { invariants: echoChecker },
  ids: { invariants: uniqueIdsChecker },
};

const guaranteesOf = (object: AnyObject): readonly Guarantee[] =>
  typeof object === "string" ? (Object.keys(CHECKERS[object] ?? {}) as Guarantee[]) : [];

export const defaultGuarantee = (object: AnyObject): Guarantee =>
  guaranteesOf(object)[0] ?? "linearizable";

/**
 * Returns the checker that is specific to a data type and guarantee, such as an eventually
 * consistent counter. Returns null if the history needs the general search for an order of its
 * operations.
 * @throws UsageError if the object cannot have the guarantee.
 */
const checkerOf = (object: AnyObject, guarantee: Guarantee): InvariantChecker | null => {
  if (object === "counter" && guarantee === "eventual") return counterChecker;
  const known = guaranteesOf(object);
  if (known.includes(guarantee)) return CHECKERS[object as ObjectKind]![guarantee]!;
  if (known.length > 0)
    throw new UsageError(
      `${guarantee} is not supported for the object ${object as string}: expected ${known.join(" or ")}`,
    );
  if (guarantee === "eventual")
    throw new UsageError("eventual is supported only for the objects set and counter");
  if (guarantee === "invariants")
    throw new UsageError("invariants is supported only for the objects bank, log, echo and ids");
  return null;
};

/**
 * Checks a history with its object's dedicated checker. Returns null if there is none for this
 * object and guarantee, so that the caller must search for an order of the operations.
 */
export const checkInvariants = (
  operations: readonly Operation[],
  options: CheckHistoryOptions & { readonly guarantee: Guarantee },
): QualifiedResult | null => {
  const checker = checkerOf(options.object, options.guarantee);
  if (checker === null) return null;

  const findings = new CheckerFindings();
  checker.check(operations, findings, options);
  const { object, initial } = options;
  return {
    ...findings.result(checker),
    ...(object === "bank" && initial !== undefined && { initial }),
  };
};
