/**
 * Runs the rule of a node's candidate action (an *offer*), and writes the resulting transition into
 * the node's memoised transition list. It adds what all actions have in common: the node must not
 * be paused, sends on a broken connection are lost, and traitors learn the signatures that they are
 * sent.
 */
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
import { failuresOnBrokenConnections } from "../../semantics/network/store-calls.ts";

/**
 * Replaces a step's id if the rule has thrown in an action that may never be enabled, for example
 * because it needs a fault budget. The error is reported only if the search reaches a state that
 * enables the action.
 */
const FAILED = -2;

/**
 * An action in which a rule fires. It is kept so that further transitions can be derived from it,
 * in which the node crashes partway through the action.
 */
export interface RuleOffer {
  readonly action: number;
  readonly step: number;
  readonly gate: number;
  /** The ids of the node's local state and inbox after the action. */
  readonly local: number;
  readonly inbox: number;
}

/** The messages that an action sends, and what traitors learn from them. */
interface Sending {
  readonly sends: readonly number[];
  /**
   * The id of the update that adds the sent signatures to the traitors' knowledge, or `NO_GATE`.
   */
  readonly learns: number;
}

export class OfferWriter {
  readonly node: Node;
  readonly table: CellTable;
  readonly list: ListWriter;
  /** The id of the node's (state, inbox) pair whose transitions are being written. */
  cell = 0;
  local = 0;
  inbox = 0;
  isLoyal = true;
  traitors: ReadonlySet<number> = new Set();
  /** A reused buffer whose first `messageCount` items are the messages in the node's inbox. */
  messages = new Int32Array(16);
  messageCount = 0;
  /**
   * The rule firings in the current transition list. They are collected only if the node may crash
   * in the middle of a step.
   */
  midStepOffers: RuleOffer[] = [];
  /**
   * The node's actions that run a rule in its current state. Variants in which the node crashes
   * between two file system calls are derived from them. Empty if the node cannot crash that way.
   * Deliveries of several votes at once are left out.
   */
  fileOffers: RuleOffer[] = [];
  readonly #sources: MemoSources;
  readonly #traitorsLearnSignatures: boolean;
  /**
   * The id of the precondition "this node is not paused", which is attached to the node's
   * transitions. `NO_GATE` if the scenario never pauses the node.
   */
  readonly #notPausedGate: number;
  /**
   * The last error that a rule has thrown in `run`. Rules run before it is known whether, say, a
   * fault budget allows their action. So `write` stores the error with the transition, and it is
   * reported only if a state enables that transition.
   */
  #deferredError: InvalidModel | null = null;
  /**
   * The index of the cache `#sendings`, by the ids of a step and of a set of traitors. A cache
   * entry holds the messages that the step sends, and the signatures that the traitors learn from
   * them.
   */
  readonly #sendingIndices = new PairMap();
  readonly #sendings: Sending[] = [];

  constructor(sources: MemoSources, list: ListWriter, node: Node) {
    this.#sources = sources;
    this.list = list;
    this.node = node;
    this.table = sources.cells[node.index]!;
    this.#notPausedGate =
      node.faults.pause < 0 ? NO_GATE : sources.environment.gate({ running: [node.index] });
    this.#traitorsLearnSignatures =
      sources.instance.traitors > 0 && !sources.instance.signatures.isEmpty;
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
    if (this.midStepOffers.length > 0) this.midStepOffers = [];
    if (this.fileOffers.length > 0) this.fileOffers = [];
  }

  /**
   * Runs the node's rule for an event. Returns a step to pass to `write`, which stands for all
   * outcomes of the rule, or `NONE` if the rule is not enabled.
   *
   * For a traitor, the rule runs only to show what a loyal node would send. Its errors are ignored,
   * since that simulated node has no action limits, and can reach states that no real node does.
   * @param gate the id of the action's precondition, such as a remaining budget, or `NO_GATE`. With
   * a precondition, an error is reported only once a state satisfies it.
   * @throws InvalidModel if a loyal node's rule fails in an action without a precondition.
   */
  run(event: number, gate: number): number {
    try {
      return this.#sources.steps.firstStep(this.node.index, this.local, event);
    } catch (error) {
      if (!(error instanceof InvalidModel)) throw error;
      if (gate === NO_GATE && this.isLoyal) throw error;
      this.#deferredError = error;
      return this.isLoyal ? FAILED : NONE;
    }
  }

  /**
   * Memoises one action of the node, and its effect, as a transition from the node's current state
   * and inbox.
   * @param step what the latest call of this object's method `run` returned for the action; `NONE`
   * for a message discarded from a queue.
   * @param inbox the id of the node's inbox after the action.
   */
  write(action: number, step: number, gate: number, inbox = this.inbox): void {
    const { steps } = this.#sources;
    if (steps.choice(step) === undefined) return this.writeOutcome(action, step, gate, inbox);
    for (const sibling of steps.siblings(step)) this.writeOutcome(action, sibling, gate, inbox);
  }

  /** Like `write`, but for only the given outcome of a rule that chooses. */
  writeOutcome(action: number, step: number, gate: number, inbox = this.inbox): void {
    const { steps, environment } = this.#sources;
    if (step >= 0 && isInterruptible(this.node)) {
      const guard = environment.combineGates(gate, this.#notPausedGate);
      this.fileOffers.push({ action, step, gate: guard, local: this.local, inbox });
    }
    if (step >= 0) return this.writeStep(action, step, gate, steps.after(step), inbox);

    const running = environment.combineGates(gate, this.#notPausedGate);
    const guard =
      step === FAILED ? environment.failingGate(running, this.#deferredError!) : running;
    this.list.write(action, this.table.next(this.cell, this.local, inbox), NONE, guard);
  }

  /**
   * Memoises an action that runs a rule, as a transition from the node's current state and inbox.
   * @param local the id of the node's next state. That is the rule's result, except that the
   * `countsVotes` reduction first removes other nodes' votes from it.
   */
  writeStep(action: number, step: number, guard: number, local: number, inbox: number): void {
    const { steps, environment } = this.#sources;
    const gate = environment.combineGates(guard, this.#notPausedGate);
    const next = this.table.next(this.cell, local, inbox);
    if (this.node.faults.crashMidStep >= 0)
      this.midStepOffers.push({ action, step, gate, local, inbox });

    if (!this.#traitorsLearnSignatures) {
      const sends = this.sendsOverConnections(steps.sends(step), action, inbox);
      return this.list.write(action, next, step, gate, sends);
    }
    const { sends, learns } = this.#sendingOf(step);
    this.list.write(action, next, step, environment.combineGates(gate, learns), sends);
  }

  /**
   * Removes from `sends` the messages that are lost because their connection is broken. If the
   * action is a restart, adds the internal messages that tell the node's peers about it. Adds
   * `Failed` for each call of a store that is lost.
   * @param inbox the id of the sender's inbox. Its pending connection events, such as
   * `Disconnected`, show which connections are broken.
   */
  sendsOverConnections(sends: readonly number[], action: number, inbox: number): readonly number[] {
    const { envelopes } = this.#sources;
    if (!envelopes.hasNotices) return sends;

    const cause = causeOfSends(kindOf(action), subjectOf(action));
    const after = this.table.inboxes.messages(inbox);
    const connected = connectedSends(sends, after, cause, envelopes);
    const cutOff = sends.filter((sent) => !connected.includes(sent));
    const before = this.table.inboxes.messages(this.inbox);
    return [
      ...(cause === "restart" ? signalsOf(this.node.index, cause, envelopes) : []),
      ...connected,
      ...failuresOnBrokenConnections({ cutOff, cause, before, after }, this.#sources),
    ];
  }

  /**
   * Computes what traitors gain from the messages that a node sends. Returns the messages plus the
   * copies that traitors may forward (`sends`), and an update that adds the messages' signatures to
   * those that traitors know (`learns`).
   */
  exposeToTraitors(sent: readonly number[]): Sending {
    const { environment, learning, forwarding } = this.#sources;
    const sends = forwarding.with(this.traitors, sent);
    const learns = learning.from(this.traitors, sent);
    return { sends, learns: learns.length === 0 ? NO_GATE : environment.gate({ learns }) };
  }

  #sendingOf(step: number): Sending {
    const coalition = this.table.coalition(this.cell);
    const known = this.#sendingIndices.get(step, coalition);
    if (known >= 0) return this.#sendings[known]!;

    const sending = this.exposeToTraitors(this.#sources.steps.sends(step));
    this.#sendingIndices.set(step, coalition, this.#sendings.push(sending) - 1);
    return sending;
  }
}
