/** Records the calls of clients in a run, for the checker of histories. */
import type { Operation } from "../../histories/linearizability/history.ts";
import type { Json } from "../../results/trace.ts";
import type { Incarnation } from "../kernel/run.ts";
import type { HistoryOptions, KeyedCall } from "./world.ts";

/** The calls whose response has a value. That of any other call is ignored. */
const ANSWERING = new Set(["read", "get", "dequeue", "compare-and-set", "increment", "txn"]);

export class RunHistory {
  /** The property that checks this history; null if it is not declared, or not selected. */
  property: { readonly name: string; readonly options: HistoryOptions } | null = null;
  isDeclared = false;
  readonly operations: Operation[] = [];
  /** The number of responses that could have been wrong. Writes alone always have a valid order. */
  telling = 0;
  /** The number of invocations and responses so far. */
  length = 0;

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
      call: jsonOf(call) as Operation["call"],
      start: this.length++,
      line: index + 1,
    };
    operations.push({ ...invoked, answer: undefined, end: null });
    incarnation.run.log?.note(`${client} invokes ${JSON.stringify({ key, ...call })}`);
    const result = await perform();
    if (!incarnation.isAlive) return result;
    if (call.do === "acquire" && (result === false || result === null))
      incarnation.refuse(
        `w.record: acquire returned ${String(result)}; throw if the lock was not acquired`,
      );
    if (ANSWERING.has(call.do) || call.do === "acquire") this.telling++;
    const answer = ANSWERING.has(call.do) ? jsonOf(result) : null;
    operations[index] = { ...invoked, answer, end: this.length++ };
    incarnation.run.mixData(JSON.stringify(answer));
    incarnation.note(
      `${client}'s ${call.do} returns${answer === null ? "" : ` ${JSON.stringify(answer)}`}`,
    );
    return result;
  }
}

const jsonOf = (value: unknown): Json => JSON.parse(JSON.stringify(value) ?? "null");
