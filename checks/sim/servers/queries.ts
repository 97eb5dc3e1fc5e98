/**
 * Lets properties read a real server synchronously, although its I/O is asynchronous. A query whose
 * result is not cached throws, which stops the property's predicate. The run is suspended while the
 * server answers, and the predicate is then called again, and finds the result in the cache.
 */
import { isCompound } from "../../base/values.ts";
import type { WorldAssumption } from "../kernel/caveats.ts";
import { Refusal } from "../kernel/incarnation.ts";
import type { QueryResult, RealHost } from "./host.ts";

/**
 * Thrown to stop a property's predicate whose query to a real server has no result yet. If the
 * predicate catches this error, whatever it returns is ignored.
 */
const NO_ANSWER = new Refusal("the server has not answered yet");

/**
 * The most uncached queries in one state. Without a limit, a predicate whose query differs in each
 * call would be retried forever.
 */
const MAX_QUERIES = 500;

/** Collects what one call of a property's predicate has read from real servers. */
export interface QueryReading {
  /** Cleared if a query had no answer, so that the predicate's result means nothing. */
  isComplete: boolean;
  /** In a traced run, maps the text of each query to its result, to explain a violation. */
  readonly answers: Map<string, unknown>;
  /**
   * The caveats that servers' drivers added with `assume` while they answered this property's
   * queries.
   */
  readonly assumptions: WorldAssumption[];
}

interface Answer extends QueryResult {
  readonly version: number | string;
}

const textOf = (query: readonly unknown[]): string =>
  query
    .map((part) => (typeof part === "string" ? part : JSON.stringify(part, bigintAsString)))
    .join(" ");

const bigintAsString = (_: string, value: unknown): unknown =>
  typeof value === "bigint" ? String(value) : value;

/**
 * Copies a cached result, since a predicate may change it, as by sorting rows. `structuredClone`
 * would take longer than the rest of a step.
 */
const copyOf = (value: unknown): unknown => {
  if (Array.isArray(value)) return value.map(copyOf);
  if (!isCompound(value) || Object.getPrototypeOf(value) !== Object.prototype) return value;
  return Object.fromEntries(Object.entries(value).map(([key, field]) => [key, copyOf(field)]));
};

/** Caches the results of properties' queries to one server, until its data may have changed. */
export class Queries {
  readonly #host: RealHost;
  readonly #answers = new Map<string, Answer>();
  #misses = { step: 0, count: 0 };

  constructor(host: RealHost) {
    this.#host = host;
  }

  /**
   * Lets a property query a real server synchronously, by returning a cached result. On a cache
   * miss it marks `reading` as incomplete and throws; the property is called again once the server
   * has answered.
   * @param isNamed whether a trace must say which server has answered.
   */
  read(query: unknown[], reading: QueryReading, isNamed: boolean): unknown {
    const host = this.#host;
    const { server, machine, name, activations } = host;
    const { run } = machine;
    if (server.query === undefined) throw new Error(`the driver of ${name} has no \`query\``);

    const key =
      query.length === 1 && typeof query[0] === "string"
        ? `'${query[0]}`
        : JSON.stringify(query, bigintAsString);
    const version =
      server.version?.(...query) ?? `${activations} ${run.now} ${machine.clockOffset}`;
    const cached = this.#answers.get(key);
    const current = cached?.version === version ? cached : undefined;

    if (current?.error !== undefined) throw new Error(current.error.message);
    if (current?.value !== undefined) {
      if (run.log !== null)
        reading.answers.set(textOf(isNamed ? [`${name}:`, ...query] : query), current.value);
      reading.assumptions.push(...current.assumptions);
      return copyOf(current.value);
    }

    if (this.#misses.step !== run.steps) this.#misses = { step: run.steps, count: 0 };
    if (++this.#misses.count > MAX_QUERIES)
      throw new Error(`more than ${MAX_QUERIES} different queries in one state`);

    reading.isComplete = false;
    if (current !== undefined) host.assume({ kind: "blocked-invariants", server: name }, "pass");
    else
      host.observe(async () => {
        this.#answers.set(key, { ...(await host.query(query)), version });
      });
    throw NO_ANSWER;
  }
}
