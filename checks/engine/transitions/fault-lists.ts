/** Adds the faults that can occur at a running node to its memoised list of transitions. */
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
import { failuresAfter } from "../../semantics/network/store-calls.ts";

/**
 * The most messages that a step may send if the node can crash in the middle of it. Each subset of
 * the messages may have left before the crash, and gets its own transition.
 */
const MAX_SENDS = 12;

/** A failure detector that may suspect its peer falsely. */
interface FallibleDetector {
  /** The index of the detector's timer in `node.inputs`. */
  readonly number: number;
  readonly detector: Detector;
  /**
   * The id of the guarded update that decrements both the budget of false suspicions and the number
   * of times that the timer may still fire.
   */
  readonly budget: number;
}

/**
 * The faults whose budget checks are not in `NodeFaults.#gates`, which has one check per kind of
 * fault for a node:
 * - Message faults need a check per message type, and false suspicions one per failure detector.
 * - `node-offers.ts` handles restarts.
 * - `environment-lists.ts` handles partitions, disconnections and clock drift.
 */
type FaultGatedElsewhere =
  | FaultKey<"checker", "message" | "sides">
  | "suspect"
  | "restart"
  | "disconnect"
  | "drift";

export class NodeFaults {
  readonly #sources: MemoSources;
  readonly #writer: OfferWriter;
  /**
   * For each fault of this node, such as `crash`, the id of its gate: the operation that checks and
   * decrements the fault's budget. `NO_GATE` if the scenario does not allow the fault.
   */
  readonly #gates: Readonly<Record<Exclude<FaultKey<"checker">, FaultGatedElsewhere>, number>>;
  /**
   * For the faults `drop` and `duplicate`, a gate id per message type. A gate is the operation that
   * checks and decrements the fault's budget. A list is empty if no message can have the fault.
   */
  readonly #messageGates: Readonly<Record<FaultKey<"checker", "message">, readonly number[]>>;
  readonly #fallibleDetectors: readonly FallibleDetector[];
  /** Memo: local state -> the local state after a power loss. */
  readonly #afterLoss = new Map<number, number | InvalidModel>();

  constructor(sources: MemoSources, writer: OfferWriter) {
    const { environment } = sources;
    const { node } = writer;
    const budgetGate = (pool: number, effect: Gate = {}): number =>
      pool < 0 ? NO_GATE : environment.gate({ spends: [pool], ...effect });
    const messageGatesOf = (kind: "drop" | "duplicate"): readonly number[] =>
      node.receives.some((message) => message[kind] >= 0)
        ? node.receives.map((message) => budgetGate(message[kind]))
        : [];
    const down = { goesDown: node.index };

    this.#sources = sources;
    this.#writer = writer;
    this.#gates = {
      crash: budgetGate(node.faults.crash, down),
      powerLoss: budgetGate(node.faults.powerLoss, down),
      crashMidStep: budgetGate(node.faults.crashMidStep, down),
      pause: budgetGate(node.faults.pause, { running: [node.index], pauses: node.index }),
    };
    this.#messageGates = { drop: messageGatesOf("drop"), duplicate: messageGatesOf("duplicate") };
    this.#fallibleDetectors = node.inputs.flatMap(({ detects, budget: limit }, number) => {
      if (detects === null || detects.suspect < 0) return [];
      const budget = environment.combineGates(budgetGate(detects.suspect), budgetGate(limit));
      return [{ number, detector: new Detector(sources, node, detects), budget }];
    });
  }

  /**
   * Appends a transition for each possible fault to the node's transition list, in a fixed order.
   * The list must already hold the node's other actions.
   */
  writeAll(): void {
    const { length: actionCount } = this.#writer.midStepOffers;
    this.writeMessageFaults("drop");
    this.writeMessageFaults("duplicate");
    this.#writeFalseSuspicions();
    this.#writeCrashes();
    if (this.#gates.pause !== NO_GATE)
      this.#writer.list.write(actionOf("pause", 0), this.#writer.cell, NONE, this.#gates.pause);
    this.writeMidStepCrashes(actionCount);
    this.writeFileCrashes();
  }

  /**
   * For each action in the transition list that is being built, adds the variants in which the node
   * crashes between two of the action's file system calls.
   */
  writeFileCrashes(): void {
    for (const offer of this.#writer.fileOffers) this.#writeFileCrashesOf(offer);
  }

  /**
   * Adds to the node's transition list the crashes in the middle of a step, after which only some
   * of the step's messages have been sent. It covers the first `count` rule firings in that list.
   */
  writeMidStepCrashes(count = this.#writer.midStepOffers.length): void {
    for (let at = 0; at < count; at++) this.#writeMidStepCrashesOf(this.#writer.midStepOffers[at]!);
  }

  writeMessageFaults(kind: "drop" | "duplicate"): void {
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
        kind === "drop"
          ? table.inboxes.afterDrop(inbox, at)
          : table.inboxes.afterDuplication(inbox, at);
      const failures = kind === "drop" ? failuresAfter(kind, envelope, this.#sources) : [];
      list.write(actionOf(kind, envelope), table.next(cell, local, after), NONE, gate, failures);
    }
  }

  /** False suspicions: a failure detector's timer expires though its peer is reachable. */
  #writeFalseSuspicions(): void {
    const writer = this.#writer;
    for (const { number, detector, budget } of this.#fallibleDetectors) {
      const { falseSuspicionGate } = detector.suspicions(writer);
      if (falseSuspicionGate === null) continue;
      const gate = this.#sources.environment.combineGates(budget, falseSuspicionGate);
      const step = writer.run(inputEvent(number), gate);
      if (step !== NONE) writer.write(actionOf("suspect", number), step, gate);
    }
  }

  #writeCrashes(): void {
    const { local } = this.#writer;
    const { crash, powerLoss } = this.#gates;
    if (crash !== NO_GATE) this.#writeCrash("crash", local, crash);

    if (powerLoss === NO_GATE) return;
    const afterLoss = this.#afterLoss.getOrInsertComputed(local, () =>
      attempt(() => this.#sources.steps.afterPowerLoss(this.#writer.node, local)),
    );
    if (afterLoss instanceof InvalidModel)
      this.#writeCrash(
        "power-loss",
        local,
        this.#sources.environment.failingGate(powerLoss, afterLoss),
      );
    else this.#writeCrash("power-loss", afterLoss, powerLoss);
  }

  #writeCrash(kind: "crash" | "power-loss", local: number, gate: number): void {
    const { node, list, inbox } = this.#writer;
    const next = this.#cellAfterCrash(local, inbox);
    const signals = signalsOf(node.index, "crash", this.#sources.envelopes);
    list.write(actionOf(kind, 0), next, NONE, gate, signals);
  }

  /**
   * Crashes the node while it has the state `local` and the inbox `inbox`. Returns the interned id
   * of the result: that state, what remains of the inbox, and the mark that the node is down.
   */
  #cellAfterCrash(local: number, inbox: number): number {
    const { node, table, cell } = this.#writer;
    return table.next(cell, local, table.inboxWhenDown(inbox, node.index), false);
  }

  /**
   * Adds a transition for each way in which the node can crash between two file system calls of one
   * rule. The rule never completes, so the history variable must not record it; the transitions
   * therefore omit the id of the rule call.
   */
  #writeFileCrashesOf({ action, step, gate, inbox }: RuleOffer): void {
    const { steps, midSteps, environment, envelopes } = this.#sources;
    const { node, list, cell } = this.#writer;
    // A node that crashes while it restarts stays down. So an interrupted restart uses up the
    // restart budget, but does not mark the node as up.
    const actionGate =
      kindOf(action) === "restart" ? environment.gate({ spends: [node.faults.restart] }) : gate;
    const gateOf = (fault: Node["interruptedBy"][number]): number =>
      environment.combineGates(this.#gates[fault], actionGate);

    const use = attempt(() => steps.fileUse(step));
    if (use instanceof InvalidModel) {
      for (const fault of node.interruptedBy)
        list.write(actionOf("crash", 0), cell, NONE, environment.failingGate(gateOf(fault), use));
      return;
    }

    const signals = [
      ...this.#writer.sendsOverConnections([], action, inbox),
      ...signalsOf(node.index, "crash", envelopes),
    ];
    for (const [at, { fault, local }] of use.crashes.entries()) {
      const next = this.#cellAfterCrash(local, inbox);
      const crash = midSteps.internFileCrash(action, at, steps.choice(step));
      list.write(crash, next, NONE, gateOf(fault), signals);
    }
  }

  /**
   * Adds to the node's transition list one mid-step crash for each subset of the step's messages
   * that may have been sent before the crash, in the order of the subsets' bit masks.
   */
  #writeMidStepCrashesOf({ action, step, gate, local, inbox }: RuleOffer): void {
    const { steps, midSteps, environment, envelopes } = this.#sources;
    const { node, list } = this.#writer;
    const sent = steps.sends(step);
    if (sent.length > MAX_SENDS)
      throw new InvalidModel(
        `one step sends ${sent.length} messages: a mid-step crash may send any subset of them, ` +
          `so at most ${MAX_SENDS} are supported`,
        { rule: steps.handler(node, steps.event(step)).name },
      );

    const crashGate = environment.combineGates(this.#gates.crashMidStep, gate);
    const next = this.#cellAfterCrash(local, inbox);
    const signals = signalsOf(node.index, "crash", envelopes);
    for (let subset = 0; subset < 2 ** sent.length; subset++) {
      const sentBeforeCrash = sent.filter((_, at) => (subset & (1 << at)) !== 0);
      const { sends, learns } = this.#writer.exposeToTraitors(
        this.#writer.sendsOverConnections(sentBeforeCrash, action, inbox),
      );
      const guard = environment.combineGates(crashGate, learns);
      list.write(midSteps.intern(action, subset), next, step, guard, [...sends, ...signals]);
    }
  }
}
