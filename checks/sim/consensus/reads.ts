/**
 * Turns the reads of a replicated log into a history for the linearizability checker.
 *
 * The order of the commands is known, so the log acts as a register that holds its length. The
 * write of a length is placed as late as it can be: just before the first acknowledgement or read
 * that shows it to a client. A history of the clients' own writes would let the checker reorder
 * concurrent commands, and so accept some stale reads.
 */
import type { Operation } from "../../histories/linearizability/history.ts";
import { mark } from "../kernel/marks.ts";
import type { ObservedNode } from "../world/consensus-state.ts";
import type { AgreedLog, ClientCommand } from "./agreed-log.ts";
import { AGREEMENT, LINEARIZABLE_READS, type Violations } from "./violations.ts";

/** A response which shows a client that the log has reached `length`, with `command` there. */
interface Response {
  readonly node: string;
  /** The position of the request, for a read; null for an acknowledgement. */
  readonly start: number | null;
  readonly at: number;
  readonly length: number;
  readonly command: string | undefined;
}

export class LogReads {
  /** Whether a read was answered that began after the faults, and after any `awaitNewRead`. */
  hasNewRead = false;
  #awaitedFrom = 0;
  readonly #log: AgreedLog;
  readonly #violations: Violations;
  readonly #reads: Response[] = [];
  /** The reads that showed a longer log than all earlier reads. */
  readonly #longestReads: Response[] = [];

  constructor(log: AgreedLog, violations: Violations) {
    this.#log = log;
    this.#violations = violations;
  }

  get count(): number {
    return this.#reads.length;
  }

  awaitNewRead(): void {
    this.#awaitedFrom = this.#log.tick();
    this.hasNewRead = false;
  }

  /** Records the result of a read: all commands, the last command, or null for an empty log. */
  add(
    node: ObservedNode,
    { start, isAfterFaults }: Pick<ClientCommand, "start" | "isAfterFaults">,
    result: readonly string[] | string | null,
  ): void {
    this.hasNewRead ||= isAfterFaults && start >= this.#awaitedFrom;
    const readLength = this.#longestReads.findLast(({ at }) => at < start)?.length ?? 0;
    const required = this.#log.acknowledgedLength(start, readLength);
    const length =
      typeof result === "string"
        ? this.#indexOf(node, result, required)
        : this.#check(node, result ?? []);
    if (length === null) return;

    const command = this.#log.entries[length - 1]?.command;
    const seen = length === 0 ? "an empty log" : `the log up to ${command} at index ${length}`;
    mark(node.machine.incarnation!, "read", `reads ${seen}`);
    const read = { node: node.name, start, at: this.#log.tick(), length, command };
    this.#reads.push(read);
    if (length > (this.#longestReads.at(-1)?.length ?? 0)) this.#longestReads.push(read);
    if (length >= required) return;

    const missed = this.#responses().find((other) => other.at < start && other.length > length)!;
    const earlier = `${missed.node} ${missed.start === null ? "acknowledged" : "read"} ${missed.command}`;
    const later = `a read that began later at ${node.name} missed it, and returned ${seen}`;
    this.#violations.add(LINEARIZABLE_READS, `${earlier}, but ${later}`);
  }

  #check(node: ObservedNode, commands: readonly string[]): number {
    for (const [at, command] of commands.entries()) this.#log.check(node, "read", command, at + 1);
    return commands.length;
  }

  /**
   * The index of a command that a read returned; null if it is not in the log. Of several indices,
   * it takes the lowest at which the read is not stale, since that demands least of later reads.
   */
  #indexOf({ name }: ObservedNode, command: string, required: number): number | null {
    const indices = this.#log.proposals.get(command)?.indices ?? [];
    if (indices.length === 0)
      this.#violations.add(AGREEMENT, `${name} read ${command}, which no node has applied`);
    const fresh = indices.find((index) => index >= required);
    return fresh ?? indices.at(-1) ?? null;
  }

  #responses(): Response[] {
    const { proposals, entries } = this.#log;
    const responses: Response[] = [];
    for (const { command, indices, acknowledged } of proposals.values()) {
      if (acknowledged === undefined) continue;
      const length = indices[0] ?? entries.length + 1;
      responses.push({
        node: acknowledged.node,
        start: null,
        at: acknowledged.at,
        length,
        command,
      });
    }
    return responses.concat(this.#reads);
  }

  /** The operations on a register that starts at 0. */
  history(): Operation[] {
    // Positions are spread out, to leave room before each response for the writes of a whole log.
    const gap = 2 * this.#log.entries.length + 4;
    const operations: Omit<Operation, "key" | "line">[] = [];
    let written = 0;

    for (const { node, start, at, length } of this.#responses().toSorted((a, b) => a.at - b.at)) {
      for (; written < length; written++) {
        const end = at * gap - 2 * (length - written);
        const call = { do: "write", value: written + 1 } as const;
        operations.push({ client: "log", call, answer: null, start: end - 1, end });
      }
      if (start === null) continue;
      const call = { do: "read" } as const;
      operations.push({ client: node, call, answer: length, start: start * gap, end: at * gap });
    }
    return operations.map((operation, at) => ({ ...operation, key: null, line: at + 1 }));
  }
}
