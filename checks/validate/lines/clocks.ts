/**
 * Reads and checks the optional logical clocks of log lines: sequence numbers, Lamport clocks and
 * vector clocks. They order a node's lines, reveal missing lines, and restrict which send a receive
 * can match.
 */
import { UsageError } from "../../base/errors.ts";
import type { Node } from "../../model/instance.ts";
import { isPlainObject } from "../../model/schema/shape.ts";
import { isRestart, isStart, type Line, type LogicalClocks } from "./line.ts";
import { linePartOf, type LogSetup } from "./setup.ts";
import { nodeOf, wrongValue } from "./values.ts";

const expectInteger = (path: string, value: unknown): number => {
  if (typeof value === "number" && Number.isSafeInteger(value)) return value;
  throw wrongValue(path, "a whole number", value);
};

/**
 * Reads the logical clocks of a line. Returns null if it has none.
 * @param node the node that wrote the line; null if the line does not name it.
 * @throws UsageError for a malformed clock.
 */
export const logicalClocksOf = (
  setup: LogSetup,
  node: Node | null,
  line: unknown,
): LogicalClocks | null => {
  const seq = linePartOf(setup, "seq", line);
  const lamport = linePartOf(setup, "lamport", line);
  const given = linePartOf(setup, "vector", line);
  if (seq === undefined && lamport === undefined && given === undefined) return null;

  if (given !== undefined && node === null) throw new UsageError("vector: the line has no node");
  const vector = given === undefined ? undefined : vectorOf(setup, given);
  const writerEntry = vector?.[node!.index];
  if (writerEntry === undefined && vector !== undefined)
    throw new UsageError(`vector: it has no entry for ${node!.id}, whose line this is`);
  return {
    seq: seq === undefined ? seq : expectInteger("seq", seq),
    lamport: lamport === undefined ? lamport : expectInteger("lamport", lamport),
    vector,
    writerEntry,
  };
};

/**
 * Converts a logged vector clock to a list by node index. Names that are not nodes of the model are
 * ignored.
 */
const vectorOf = ({ instance, names }: LogSetup, given: unknown): LogicalClocks["vector"] => {
  if (Array.isArray(given)) return given.map((count) => expectInteger("vector", count ?? 0));
  if (!isPlainObject(given) && !(given instanceof Map))
    throw wrongValue("vector", "an object or a list of whole numbers", given);

  const vector: number[] = [];
  for (const [name, count] of given instanceof Map ? given : Object.entries(given)) {
    const index = instance.indexOf.get(nodeOf(name, names) ?? "");
    if (index !== undefined && count !== undefined) vector[index] = expectInteger("vector", count);
  }
  return vector;
};

/**
 * Whether the logical clocks allow the line with clocks `receive` to come after the line with
 * clocks `send`, which node `sender` wrote.
 */
export const mayFollow = (receive: LogicalClocks, send: LogicalClocks, sender: number): boolean =>
  (send.lamport ?? -Infinity) < (receive.lamport ?? Infinity) &&
  (receive.vector === undefined || (send.writerEntry ?? 0) <= (receive.vector[sender] ?? 0));

/**
 * Checks that the logical clocks in one node's or process's log increase from line to line, and
 * have no gap that would indicate a missing line.
 */
export class ClockSequence {
  readonly #writer: string;
  readonly #last: { -readonly [Name in keyof LogicalClocks]?: LogicalClocks[Name] } = {};
  #hasRestarted = false;

  constructor(writer: string) {
    this.#writer = writer;
  }

  /**
   * Checks the writer's next line.
   * @throws UsageError if its clocks show a gap or do not rise.
   */
  add(line: Line): void {
    const last = this.#last;
    if (isRestart(line)) {
      this.#hasRestarted = true;
      last.lamport = undefined;
    }
    if (line.clocks === null) return;

    const { seq, lamport, writerEntry } = line.clocks;
    if (seq !== undefined) {
      this.#expectNext("seq", last.seq, seq, line, this.#hasRestarted);
      last.seq = seq;
      this.#hasRestarted = false;
    }
    // In node A's log, `vector[A]` must grow by exactly 1 per line, so that a gap reveals a missing
    // line. If the lines have sequence numbers, those reveal gaps instead. `vector[A]` then only
    // has to increase, and may also count unlogged events, such as sends.
    if (writerEntry !== undefined && (seq === undefined || writerEntry <= (last.writerEntry ?? -1)))
      this.#expectNext("vector", last.writerEntry, writerEntry, line, false);
    if (lamport !== undefined && lamport <= (last.lamport ?? -Infinity))
      throw this.#error("lamport", last.lamport, lamport, "it must rise with every line");

    last.writerEntry = writerEntry ?? last.writerEntry;
    last.lamport = lamport ?? last.lamport;
  }

  #expectNext(name: string, last: number | undefined, next: number, line: Line, mayReset: boolean) {
    if (next - 1 === last || ((mayReset || last === undefined) && (next === 0 || next === 1)))
      return;
    if (last === undefined && isStart(line)) return;

    const isGap = next > (last ?? 0);
    const fault = isGap ? "lines are missing" : "a line is repeated or out of order";
    const gapHint = "; if it also counts other events, give seq";
    const hint = isGap ? gapHint : isRestart(line) ? "; it must survive a restart" : "";
    throw this.#error(name, last, next, fault + (name === "vector" ? hint : ""));
  }

  #error(name: string, last: number | undefined, next: number, fault: string): UsageError {
    const place = last === undefined ? "begins with" : `goes from ${last} to`;
    return new UsageError(`the ${name} of ${this.#writer} ${place} ${next}: ${fault}`);
  }
}

interface NodeLine {
  readonly node: Node;
  readonly line: Line;
}

/**
 * Checks that vector clocks are consistent across nodes: a line's clock must dominate the clock of
 * every line that it claims to follow.
 */
export class VectorClocks {
  readonly #setup: LogSetup;
  /**
   * Finds log lines by vector clock. In `#entries[a].get(5)`, `source` is node a's own line with
   * `vector[a] = 5`, once it has been read. `later` has other nodes' lines with `vector[a] = 5`,
   * which claim to follow `source` and wait to be checked against it.
   */
  readonly #entries: readonly Map<number, { source?: NodeLine; readonly later: NodeLine[] }>[];
  readonly #latest: (NodeLine | undefined)[] = [];

  constructor(setup: LogSetup) {
    this.#setup = setup;
    this.#entries = setup.instance.nodes.map(() => new Map());
  }

  /**
   * Checks a node's next line.
   * @throws UsageError if its vector clock contradicts another line's.
   */
  add(node: Node, line: Line): void {
    const vector = line.clocks?.vector;
    if (vector === undefined) return;

    const next = { node, line };
    const previous = this.#latest[node.index];
    this.#latest[node.index] = next;
    if (previous !== undefined) this.#expectOrder(previous, next);

    for (const [index, entries] of this.#entries.entries()) {
      const count = vector[index] ?? 0;
      if (count <= (previous?.line.clocks!.vector![index] ?? 0)) continue;
      const entry = entries.getOrInsertComputed(count, () => ({ later: [] }));
      if (index === node.index) entry.source = next;
      else entry.later.push(next);
      if (entry.source !== undefined)
        for (const later of entry.later.splice(0)) this.#expectOrder(entry.source, later);
      if (entries.size > this.#setup.bounds.window) entries.delete(entries.keys().next().value!);
    }
  }

  #expectOrder(earlier: NodeLine, later: NodeLine): void {
    const countOf = ({ line }: NodeLine, { index }: Node) => line.clocks!.vector![index] ?? 0;
    const wrong = this.#setup.instance.nodes.find(
      (node) => countOf(earlier, node) + Number(node === later.node) > countOf(later, node),
    );
    if (wrong === undefined) return;

    const [first, second] = [earlier, later].map(({ line }) => `${line.file}:${line.number}`);
    throw new UsageError(
      `the vector clocks contradict each other: ${second} follows ${first}, but the entry of ` +
        `${wrong.id} goes from ${countOf(earlier, wrong)} to ${countOf(later, wrong)}`,
    );
  }
}
