/** Runs the rules of one node's candidate actions (offers), and writes their transition entries. */
import { InvalidModel } from "../../base/errors.ts";
import { PairMap } from "../../base/memory/pair-map.ts";
import { isInterruptible } from "../../model/faults/file-crashes.ts";
import type { Node } from "../../model/instance.ts";
import { kindOf, subjectOf } from "../../semantics/actions.ts";
import { causeOfSends, connectedSends, signalsOf } from "../../semantics/network/connections.ts";
import { NONE } from "../../semantics/network/events.ts";
import type { CellTable } from "../memos/cells.ts";
import { NO_GATE } from "../memos/environment.ts";
import type { MemoSources } from "../memos/sources.ts";
import type { ListWriter } from "./list-writer.ts";

/** Stands for the step of a guarded rule that has thrown. */
const FAILED = -2;

/** An action in which a rule runs. */
export interface RuleOffer {
  readonly action: number;
  readonly step: number;
  readonly gate: number;
  /** The ids of the node's local state and inbox after the action. */
  readonly local: number;
  readonly inbox: number;
}

/** The messages that an action sends, and the gate by which traitors learn their signatures. */
interface Sending {
  readonly sends: readonly number[];
  readonly learns: number;
}

export class OfferWriter {
  readonly node: Node;
  readonly table: CellTable;
  readonly list: ListWriter;
  /** The cell whose list is being written, and its parts. */
  cell = 0;
  local = 0;
  inbox = 0;
  isLoyal = true;
  traitors: ReadonlySet<number> = new Set();
  /** The cell's messages: the first `messageCount` items. */
  messages = new Int32Array(16);
  messageCount = 0;
  /** The offers written for the cell; collected only if the node may crash in mid-step. */
  written: RuleOffer[] = [];
  /** The same, but for counted votes; collected only if the node has files and may crash. */
  withFiles: RuleOffer[] = [];
  readonly #sources: MemoSources;
  readonly #hasLearners: boolean;
  /** The gate that is shut while the node is paused. */
  readonly #running: number;
  /** The error behind the latest `FAILED`. */
  #error: InvalidModel | null = null;
  /** Memo: (step, set of traitors) -> index into `#sendings`. */
  readonly #sendingNumbers = new PairMap();
  readonly #sendings: Sending[] = [];

  constructor(sources: MemoSources, list: ListWriter, node: Node) {
    this.#sources = sources;
    this.list = list;
    this.node = node;
    this.table = sources.cells[node.index]!;
    this.#running =
      node.faults.pause < 0 ? NO_GATE : sources.environment.gate({ running: [node.index] });
    this.#hasLearners = sources.instance.traitors > 0 && !sources.instance.signatures.isEmpty;
  }

  begin(cell: number): void {
    const { table } = this;
    this.cell = cell;
    this.local = table.local(cell);
    this.inbox = table.inbox(cell);
    this.isLoyal = table.isLoyal(cell);
    this.traitors = this.#sources.coalitions[table.coalition(cell)]!;
    this.messages = table.inboxes.copy(this.inbox, this.messages);
    this.messageCount = table.inboxes.lengthOf(this.inbox);
    if (this.written.length > 0) this.written = [];
    if (this.withFiles.length > 0) this.withFiles = [];
  }

  /**
   * Runs the node's rule for an event. Returns a step to pass to `write`, or `NONE` if the rule
   * declines. If the action has a gate, a rule's error is deferred, since the guard may never hold.
   * Errors of the loyal copy that runs in a traitor's place are ignored: it has no action limits,
   * and can reach states that no real node does.
   * @throws InvalidModel if an unguarded rule of a loyal node fails.
   */
  run(event: number, gate: number): number {
    try {
      return this.#sources.steps.step(this.node.index, this.local, event);
    } catch (error) {
      if (!(error instanceof InvalidModel)) throw error;
      if (gate === NO_GATE && this.isLoyal) throw error;
      this.#error = error;
      return this.isLoyal ? FAILED : NONE;
    }
  }

  /**
   * Writes an action's entry.
   * @param step the result of the latest `run`; `NONE` for a message discarded from a queue.
   * @param inbox the id of the node's inbox after the action.
   */
  write(action: number, step: number, gate: number, inbox = this.inbox): void {
    const { steps, environment } = this.#sources;
    if (step >= 0 && isInterruptible(this.node)) {
      const guard = environment.both(gate, this.#running);
      this.withFiles.push({ action, step, gate: guard, local: this.local, inbox });
    }
    if (step >= 0) return this.writeStep(action, step, gate, steps.after(step), inbox);
    const running = environment.both(gate, this.#running);
    const guard = step === FAILED ? environment.failing(running, this.#error!) : running;
    this.list.write(action, this.table.next(this.cell, this.local, inbox), NONE, guard);
  }

  /** Like `write`, with a next local state that may differ from the step's. */
  writeStep(action: number, step: number, guard: number, local: number, inbox: number): void {
    const { steps, environment } = this.#sources;
    const gate = environment.both(guard, this.#running);
    const next = this.table.next(this.cell, local, inbox);
    if (this.node.faults.crashMidStep >= 0) this.written.push({ action, step, gate, local, inbox });
    if (!this.#hasLearners) {
      const sends = this.connected(steps.sends(step), action, inbox);
      return this.list.write(action, next, step, gate, sends);
    }
    const { sends, learns } = this.#sendingOf(step);
    this.list.write(action, next, step, environment.both(gate, learns), sends);
  }

  /**
   * Returns the sends of an action that are not lost on a broken connection, given the node's inbox.
   * A restart also tells the node's peers.
   */
  connected(sends: readonly number[], action: number, inbox: number): readonly number[] {
    const { envelopes } = this.#sources;
    if (!envelopes.hasNotices) return sends;
    const cause = causeOfSends(kindOf(action), subjectOf(action));
    return [
      ...(cause === "restart" ? signalsOf(this.node.index, cause, envelopes) : []),
      ...connectedSends(sends, this.table.inboxes.messages(inbox), cause, envelopes),
    ];
  }

  /** Adds to a node's sends the copies that traitors may forward, and what they learn from them. */
  sending(sent: readonly number[]): Sending {
    const { environment, learning, forwarding } = this.#sources;
    const sends = forwarding.with(this.traitors, sent);
    const learns = learning.from(this.traitors, sent);
    return { sends, learns: learns.length === 0 ? NO_GATE : environment.gate({ learns }) };
  }

  #sendingOf(step: number): Sending {
    const coalition = this.table.coalition(this.cell);
    const known = this.#sendingNumbers.get(step, coalition);
    if (known >= 0) return this.#sendings[known]!;
    const sending = this.sending(this.#sources.steps.sends(step));
    this.#sendingNumbers.set(step, coalition, this.#sendings.push(sending) - 1);
    return sending;
  }
}
