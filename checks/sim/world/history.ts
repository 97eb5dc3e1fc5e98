/**
 * Records the calls that clients make through `w.record`, and checks after the run that their
 * history is linearizable, or meets the guarantee that the world asks for.
 */
import { types } from "node:util";
import { faultyLineOf, UsageError } from "../../base/errors.ts";
import { checkHistory } from "../../histories/linearizability/check-history.ts";
import type { CheckHistoryResult, Operation } from "../../histories/linearizability/history.ts";
import { sortedJson } from "../../histories/linearizability/values.ts";
import type { Json } from "../../results/trace.ts";
import type { Incarnation, Run } from "../kernel/interfaces.ts";
import { failDespiteCatch, isEvidentBug } from "../kernel/late-failures.ts";
import { isObjectPrototype } from "../realms.ts";
import type { HistoryOptions, KeyedCall } from "./world.ts";

/** The operations that always return a value. */
const RETURNS_VALUE = new Set(["read", "get", "dequeue", "compare-and-set", "increment", "txn"]);

/** The results by which clients say that a call had no effect, although it would count as done. */
const REFUSALS = new Map<string, readonly unknown[]>([
  ["acquire", [false, null, 0]],
  ...["release", "write", "put", "append", "enqueue"].map((name) => [name, [false]] as const),
]);

/** Whether a call has succeeded in putting something into the object, or in taking a lock. */
const hasWritten = ({ call, answer, end }: Operation): boolean => {
  if (call.do === "compare-and-set") return answer === true;
  return end !== null && !["read", "get", "dequeue"].includes(call.do);
};

export class RunHistory {
  /** The property that checks this history; null if it is not declared, or not selected. */
  property: { readonly name: string; readonly options: HistoryOptions } | null = null;
  isDeclared = false;
  /** Null until the history is checked. The check is skipped if the run has already failed. */
  result: CheckHistoryResult | null = null;
  readonly operations: Operation[] = [];
  /**
   * The number of client calls that returned a value or acquired a lock. Without any, checking the
   * history proves nothing, since writes alone always have a valid order.
   */
  checkableResponses = 0;
  /** The number of invocations and responses so far. */
  length = 0;

  /** Why the checked history could not have revealed an inconsistency; null if it could. */
  get vacuity(): string | null {
    if (this.checkableResponses === 0) return "no recorded call returned a value or a lock";
    // A consensus test declares no history, and checks its reads itself.
    if (!this.isDeclared) return null;
    if (!this.operations.some(hasWritten)) return "no recorded write succeeded";
    return this.#vacuityOfResult;
  }

  get #vacuityOfResult(): string | null {
    const { verdict, reason = null, refused = [] } = this.result ?? {};
    if (verdict === "vacuous") return reason;
    return refused.find(({ conclusion }) => conclusion === "vacuous")?.text ?? null;
  }

  /**
   * Implements `w.record`: adds an invocation to the history, runs `perform`, and adds its
   * response. If `perform` throws or the calling process has ended, the operation keeps
   * `end: null`, which means that it may or may not have taken effect.
   */
  async record<T>(
    incarnation: Incarnation,
    client: string,
    { key, ...call }: KeyedCall,
    perform: () => T,
  ): Promise<Awaited<T>> {
    if (!this.isDeclared)
      incarnation.refuse(
        'w.record needs a property, such as w.linearizable("name", { object: "store" })',
      );
    const texts = [client, call.do, key ?? ""];
    if (texts.some((text) => typeof text !== "string") || typeof perform !== "function")
      incarnation.refuse(
        'w.record: expected arguments like "client", { do: "get", key: "x" }, () => ...',
      );

    const { operations } = this;
    const index = operations.length;
    const invoked = {
      client,
      key: key ?? null,
      call: jsonOf(incarnation, call) as Operation["call"],
      start: this.length++,
      line: index + 1,
    };
    operations.push({ ...invoked, answer: undefined, end: null });
    incarnation.run.log?.note(`${client} invokes ${JSON.stringify({ key, ...invoked.call })}`);

    let result: Awaited<T>;
    try {
      result = await perform();
    } catch (error) {
      if (isEvidentBug(error)) failDespiteCatch(incarnation, error);
      throw error;
    }
    if (!incarnation.isAlive) return result;
    if (REFUSALS.get(call.do)?.includes(result))
      incarnation.refuse(
        `w.record: ${call.do} returned ${String(result)}; throw if it failed, or return nothing if it is done`,
      );

    const isNewCount = call.do === "add" && "amount" in call && isNumeric(result);
    const hasAnswer = RETURNS_VALUE.has(call.do) || isNewCount;
    if (hasAnswer || call.do === "acquire") this.checkableResponses++;
    const answer = hasAnswer ? jsonOf(incarnation, result) : null;
    operations[index] = { ...invoked, answer, end: this.length++ };
    incarnation.run.mixData(JSON.stringify(answer));
    incarnation.note(
      `${client}'s ${call.do} returns${answer === null ? "" : ` ${JSON.stringify(answer)}`}`,
    );
    return result;
  }

  /** Checks the history of the finished run. Returns the name of the violated property, or null. */
  async check(run: Run, signal: AbortSignal): Promise<string | null> {
    if (this.property === null) return null;

    const { name, options } = this.property;
    try {
      this.result = await checkHistory(this.operations, { ...options, signal });
    } catch (error) {
      if (!(error instanceof UsageError)) throw error;
      const faulty = faultyLineOf(error);
      const message = faulty ? `call ${faulty.line}: ${faulty.problem}` : error.message;
      run.report(`the history of "${name}": ${message}`, null, null);
    }

    if (this.#vacuityOfResult !== null) return null;
    for (const text of this.result?.assumptions ?? [])
      run.assume({ kind: "external", text }, "pass");
    return this.result?.verdict === "no" ? name : null;
  }
}

/** Clients of databases return large numbers as text, which the checker then refuses by name. */
const isNumeric = (value: unknown): boolean =>
  /^(?:number|bigint)$/.test(typeof value) || (typeof value === "string" && /^-?\d+$/.test(value));

/** Converts a value to JSON, such that different values stay different. */
const jsonOf = (incarnation: Incarnation, value: unknown): Json => {
  const convert = (_: string, part: unknown): unknown => {
    if (types.isSet(part) || types.isMap(part)) {
      const members = [...part].map((member) => sortedJson(jsonOf(incarnation, member)));
      return members.toSorted().map((text): Json => JSON.parse(text));
    }
    if (typeof part === "bigint")
      return Number.isSafeInteger(Number(part)) ? Number(part) : `${part}`;
    if (typeof part === "number" && !Number.isFinite(part)) return `${part}`;
    if (isOpaque(part))
      incarnation.refuse(
        `w.record: an instance of ${part.constructor.name} has no fields to compare: use plain data`,
      );
    return part;
  };
  return JSON.parse(JSON.stringify(value, convert) ?? "null");
};

/** Whether JSON would turn an instance into `{}`, whatever it holds. */
const isOpaque = (value: unknown): value is object => {
  if (typeof value !== "object" || value === null || "length" in value) return false;
  const prototype: object | null = Object.getPrototypeOf(value);
  return prototype !== null && !isObjectPrototype(prototype) && Object.keys(value).length === 0;
};
