/**
 * The clients and state machines of a replicated log's nodes. They check each event against the
 * contract of `ReplicatedLog`, and throw `InvariantViolation` at the first breach.
 */
import type { LogRequest, LogView } from "../../impl/consensus/replicated-log.ts";
import type { Answer, Event } from "../../impl/core.ts";
import { InvariantViolation } from "./invariant-violation.ts";

/** A state machine's state: its last index, and the number of commands up to there. */
interface State {
  readonly index: number;
  readonly commands: number;
}

const EMPTY: State = { index: 0, commands: 0 };

function check(isTrue: boolean, violation: () => string): asserts isTrue {
  if (!isTrue) throw new InvariantViolation(violation());
}

export class LogChecker {
  /** What happened, so that a test can tell that it did not pass vacuously. */
  readonly counts = { applied: 0, acknowledged: 0, reads: 0, installed: 0, terms: 0 };
  /** Each applied entry as text, and the position of each command in the sequence of all. */
  readonly #entries = new Map<number, string>();
  readonly #positions = new Map<string, number>();
  readonly #refused = new Set<string>();
  readonly #leaders = new Map<number, number>();
  /** The states that each node has passed through since its start or its last `install`. */
  readonly #states = new Map<number, State[]>();
  readonly #snapshots = new Map<string, State>();
  /** The unanswered requests, with the highest index that any node had applied before each. */
  readonly #pending = new Map<number, { self: number; request: LogRequest; before: number }>();
  #highest = 0;
  #ids = 0;

  /** The id of the oldest unanswered request, or of the next one. */
  get oldestPending(): number {
    return this.#pending.keys().next().value ?? this.nextId;
  }

  get nextId(): number {
    return this.#ids + 1;
  }

  stateOf(self: number): State {
    return this.#states.get(self)?.at(-1) ?? EMPTY;
  }

  /** Notes a request, and returns its id. */
  request(self: number, request: LogRequest): number {
    this.#pending.set(++this.#ids, { self, request, before: this.#highest });
    return this.#ids;
  }

  /** A request to compact up to `back` entries before the node's state, in one to three chunks. */
  compaction(self: number, back: number): LogRequest {
    const states = this.#states.get(self) ?? [];
    const state = states[Math.max(0, states.length - 1 - back)] ?? EMPTY;
    const { index } = state;
    const chunks = Array.from({ length: 1 + (index % 3) }, (_, at) => `${self}/${index}/${at}`);
    this.#snapshots.set(`${index}: ${chunks.join()}`, state);
    return { kind: "compact", index, chunks };
  }

  crash(self: number): void {
    this.#states.delete(self);
    for (const [id, one] of this.#pending) if (one.self === self) this.#pending.delete(id);
  }

  observe(self: number, { role, term }: LogView): void {
    if (role !== "leader") return;
    const other = this.#leaders.get(term) ?? self;
    check(other === self, () => `${other} and ${self} lead in term ${term}`);
    this.counts.terms = this.#leaders.set(term, self).size;
  }

  take(self: number, event: Event<number>): void {
    if (event.kind === "answer") return this.#answer(self, event.id, event);
    const { index } = this.stateOf(self);
    check(event.index > index, () => `${self} goes back from index ${index} to ${event.index}`);
    this.#highest = Math.max(this.#highest, event.index);
    if (event.kind === "apply") return this.#apply(self, event.index, event.commands.map(String));
    const snapshot = `${event.index}: ${event.chunks.join()}`;
    const state = this.#snapshots.get(snapshot);
    check(state !== undefined, () => `${self} installs a snapshot that nobody took, ${snapshot}`);
    this.#states.set(self, [state]);
    this.counts.installed++;
  }

  #apply(self: number, index: number, commands: readonly string[]): void {
    const entry = `${index} [${commands.join()}]`;
    const known = this.#entries.get(index) ?? entry;
    check(known === entry, () => `${self} applies ${entry}, where ${known} was applied`);
    this.#entries.set(index, entry);
    let position = this.stateOf(self).commands;
    for (const command of commands) {
      check(!this.#refused.has(command), () => `${self} applies ${command}, which was refused`);
      const expected = this.#positions.get(command) ?? this.#positions.size;
      check(expected >= position, () => `${self} applies ${command} twice`);
      check(expected === position, () => `${self} applies ${entry}, but skips what was applied`);
      this.counts.applied = this.#positions.set(command, position++).size;
    }
    const states = this.#states.get(self) ?? [];
    states.push({ index, commands: position });
    this.#states.set(self, states);
  }

  #answer(self: number, id: number, answer: Answer<number>): void {
    const pending = this.#pending.get(id);
    check(pending?.self === self, () => `${self} answers ${id}, which is not pending`);
    this.#pending.delete(id);
    const { request, before } = pending;
    const { index, commands } = this.stateOf(self);
    if (request.kind === "read" && answer.outcome === "done") {
      check(index >= before, () => `${self} serves stale read ${id}`);
      this.counts.reads++;
    }
    if (request.kind !== "propose" || answer.outcome === "unknown") return;
    const command = String(request.command);
    const position = this.#positions.get(command) ?? Infinity;
    if (answer.outcome === "done") {
      check(position < commands, () => `${self} acknowledges ${command} before it applies it`);
      const entry = this.#entries.get(answer.result) ?? "no entry";
      check(entry.split(/[[,\]]/).includes(command), () => `${self} finds ${command} in ${entry}`);
      this.counts.acknowledged++;
    } else {
      check(position === Infinity, () => `${self} refuses ${command}, which was applied`);
      this.#refused.add(command);
    }
  }
}
