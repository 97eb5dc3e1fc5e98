/** Adds the faults that can occur at a running node to its memoised list of transitions. */
import { getOrCreate } from "../../base/collections.ts";
import { attempt, InvalidModel } from "../../base/errors.ts";
import type { Node } from "../../model/instance.ts";
import type { FaultKey } from "../../results/faults.ts";
import { actionOf, kindOf } from "../../semantics/actions.ts";
import { signalsOf } from "../../semantics/network/connections.ts";
import { inputEvent, NONE } from "../../semantics/network/events.ts";
import { isDeliverable } from "../../semantics/network/inbox.ts";
import { NO_GATE, type Gate } from "../memos/environment.ts";
import type { MemoSources } from "../memos/sources.ts";
import { Detector } from "./detection.ts";
import type { RuleOffer, OfferWriter } from "./offers.ts";

/**
 * The maximum number of sends in a step that may crash half-way, since all subsets are explored.
 */
const MAX_SENDS = 12;

/** A failure detector that may suspect its peer falsely. */
interface Suspecting {
  readonly number: number;
  readonly detector: Detector;
  /** The gate that charges the budget of suspicions, and the timer's limit. */
  readonly budget: number;
}

/**
 * The faults without a gate here. `node-offers.ts` writes restarts, and `environment-lists.ts` the
 * faults of several nodes.
 */
type Ungated =
  | FaultKey<"checker", "message" | "sides">
  | "suspect"
  | "restart"
  | "disconnect"
  | "drift";

export class NodeFaults {
  readonly #sources: MemoSources;
  readonly #writer: OfferWriter;
  /** The gates that charge each fault to its budget; `NO_GATE` where it cannot occur. */
  readonly #gates: Readonly<Record<Exclude<FaultKey<"checker">, Ungated>, number>>;
  /** The same for faults of messages, by message type; empty if no message can have the fault. */
  readonly #messageGates: Readonly<Record<FaultKey<"checker", "message">, readonly number[]>>;
  readonly #suspecting: readonly Suspecting[];
  /** Memo: local state -> the local state after a power loss. */
  readonly #afterLoss = new Map<number, number | InvalidModel>();

  constructor(sources: MemoSources, writer: OfferWriter) {
    const { environment } = sources;
    const { node } = writer;
    const spending = (pool: number, effect: Gate = {}): number =>
      pool < 0 ? NO_GATE : environment.gate({ spends: [pool], ...effect });
    const ofMessages = (kind: "drop" | "duplicate"): readonly number[] =>
      node.receives.some((message) => message[kind] >= 0)
        ? node.receives.map((message) => spending(message[kind]))
        : [];
    const down = { goesDown: node.index };
    this.#sources = sources;
    this.#writer = writer;
    this.#gates = {
      crash: spending(node.faults.crash, down),
      powerLoss: spending(node.faults.powerLoss, down),
      crashMidStep: spending(node.faults.crashMidStep, down),
      pause: spending(node.faults.pause, { running: [node.index], pauses: node.index }),
    };
    this.#messageGates = { drop: ofMessages("drop"), duplicate: ofMessages("duplicate") };
    this.#suspecting = node.inputs.flatMap(({ detects, budget: limit }, number) => {
      if (detects === null || detects.suspect < 0) return [];
      const budget = environment.both(spending(detects.suspect), spending(limit));
      return [{ number, detector: new Detector(sources, node, detects), budget }];
    });
  }

  /** Writes the transitions for all faults, in their fixed order, after the node's other actions. */
  all(): void {
    const { length } = this.#writer.written;
    this.ofMessages("drop");
    this.ofMessages("duplicate");
    this.#suspicions();
    this.#crashes();
    if (this.#gates.pause !== NO_GATE)
      this.#writer.list.write(actionOf("pause", 0), this.#writer.cell, NONE, this.#gates.pause);
    this.midSteps(length);
    this.fileCrashes();
  }

  /** Writes the crashes between the file calls of the actions that were written for the cell. */
  fileCrashes(): void {
    for (const offer of this.#writer.withFiles) this.#fileCrashes(offer);
  }

  /** Writes the mid-step crashes of the first `count` actions that were written for the cell. */
  midSteps(count = this.#writer.written.length): void {
    for (let at = 0; at < count; at++) this.#midStep(this.#writer.written[at]!);
  }

  ofMessages(kind: "drop" | "duplicate"): void {
    const gates = this.#messageGates[kind];
    if (gates.length === 0) return;
    const { envelopes } = this.#sources;
    const { table, list, cell, local, inbox, traitors, messages, messageCount } = this.#writer;
    for (let at = 0; at < messageCount; at++) {
      const envelope = messages[at]!;
      const gate = gates[envelopes.tag(envelope)]!;
      if (gate === NO_GATE || traitors.has(envelopes.sender(envelope))) continue;
      if (!isDeliverable(messages, at, envelopes, messageCount)) continue;
      const after =
        kind === "drop" ? table.inboxes.without(inbox, at) : table.inboxes.twice(inbox, at);
      list.write(actionOf(kind, envelope), table.next(cell, local, after), NONE, gate);
    }
  }

  /** False suspicions: a failure detector's timer expires though its peer is reachable. */
  #suspicions(): void {
    const writer = this.#writer;
    for (const { number, detector, budget } of this.#suspecting) {
      const { noReason } = detector.suspicions(writer);
      if (noReason === null) continue;
      const gate = this.#sources.environment.both(budget, noReason);
      const step = writer.run(inputEvent(number), gate);
      if (step !== NONE) writer.write(actionOf("suspect", number), step, gate);
    }
  }

  #crashes(): void {
    const { local } = this.#writer;
    const { crash, powerLoss } = this.#gates;
    if (crash !== NO_GATE) this.#crash("crash", local, crash);
    if (powerLoss === NO_GATE) return;
    const left = getOrCreate(this.#afterLoss, local, () =>
      attempt(() => this.#sources.steps.afterLoss(this.#writer.node, local)),
    );
    if (left instanceof InvalidModel)
      this.#crash("power-loss", local, this.#sources.environment.failing(powerLoss, left));
    else this.#crash("power-loss", left, powerLoss);
  }

  #crash(kind: "crash" | "power-loss", local: number, gate: number): void {
    const { node, list, inbox } = this.#writer;
    const next = this.#crashed(local, inbox);
    const signals = signalsOf(node.index, "crash", this.#sources.envelopes);
    list.write(actionOf(kind, 0), next, NONE, gate, signals);
  }

  /** Returns the node's cell after a crash, given its local state and inbox at that moment. */
  #crashed(local: number, inbox: number): number {
    const { node, table, cell } = this.#writer;
    return table.next(cell, local, table.inboxWhenDown(inbox, node.index), false);
  }

  /** The entries have no step, so that the history does not record the interrupted rule. */
  #fileCrashes({ action, step, gate, inbox }: RuleOffer): void {
    const { steps, midSteps, environment, envelopes } = this.#sources;
    const { node, list, cell } = this.#writer;
    // A node that crashes while it restarts stays down.
    const begun =
      kindOf(action) === "restart" ? environment.gate({ spends: [node.faults.restart] }) : gate;
    const gateOf = (fault: Node["interruptedBy"][number]): number =>
      environment.both(this.#gates[fault], begun);
    const use = attempt(() => steps.fileUse(step));
    if (use instanceof InvalidModel) {
      for (const fault of node.interruptedBy)
        list.write(actionOf("crash", 0), cell, NONE, environment.failing(gateOf(fault), use));
      return;
    }
    const signals = [
      ...this.#writer.connected([], action, inbox),
      ...signalsOf(node.index, "crash", envelopes),
    ];
    for (const [at, { fault, local }] of use.crashes.entries()) {
      const next = this.#crashed(local, inbox);
      list.write(midSteps.internFileCrash(action, at), next, NONE, gateOf(fault), signals);
    }
  }

  /** Writes one mid-step crash for each subset of the step's sends, in binary counting order. */
  #midStep({ action, step, gate, local, inbox }: RuleOffer): void {
    const { steps, midSteps, environment, envelopes } = this.#sources;
    const { node, list } = this.#writer;
    const sent = steps.sends(step);
    if (sent.length > MAX_SENDS)
      throw new InvalidModel(
        `one step sends ${sent.length} messages: a mid-step crash may send any subset of them, ` +
          `so at most ${MAX_SENDS} are supported`,
        { rule: steps.handler(node, steps.event(step)).name },
      );
    const crashes = environment.both(this.#gates.crashMidStep, gate);
    const next = this.#crashed(local, inbox);
    const signals = signalsOf(node.index, "crash", envelopes);
    for (let leaving = 0; leaving < 2 ** sent.length; leaving++) {
      const left = sent.filter((_, at) => (leaving & (1 << at)) !== 0);
      const { sends, learns } = this.#writer.sending(this.#writer.connected(left, action, inbox));
      const guard = environment.both(crashes, learns);
      list.write(midSteps.intern(action, leaving), next, step, guard, [...sends, ...signals]);
    }
  }
}
