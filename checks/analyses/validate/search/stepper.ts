/** Finds the ways in which one node can take the steps of a line, or unlogged steps. */
import { equal, type Outcome } from "../../../../models/language/protocol.ts";
import { distinctBy } from "../../../base/collections.ts";
import { Interrupted, InvalidModel } from "../../../base/errors.ts";
import { applyRule } from "../../../model/apply.ts";
import { deepFreeze } from "../../../model/freeze.ts";
import type { Node } from "../../../model/instance.ts";
import { toJson } from "../../../model/schema/to-json.ts";
import type { LogHandler } from "../lines/handlers.ts";
import { type ExpectedSend, isReceive, type LineStep } from "../lines/line.ts";
import { callMapping, type LogSetup } from "../lines/setup.ts";
import { areAmong, hashMessage, describesValue, type LogFields } from "../lines/values.ts";
import { type SentMessage, type SentMessages, type Receipt, revertAll } from "./network.ts";

/** A step that a node has taken. */
export interface Taken {
  /** Null for an initial state, and for a step that only compares. */
  readonly handler: LogHandler | null;
  /** Null if it is not logged. */
  readonly step: LineStep | null;
  readonly event: object;
  readonly received: SentMessage | null;
  /** False for a message that was ignored, since its rule is not enabled. */
  readonly isEnabled: boolean;
  readonly before: object;
  readonly after: object;
  readonly sends: readonly SentMessage[];
}

/** Whether no restart can undo a step: the start of its node, a synced step, or a restart. */
export const isIrrevocable = ({ handler, step }: Taken): boolean =>
  (handler === null && step === null) || step?.isSynced === true || handler?.kind === "restart";

export const changesDurable = ({ durable }: Node, { before, after }: Taken): boolean =>
  durable.some((name) => (before as LogFields)[name] !== (after as LogFields)[name]);

/** Consecutive steps of one node, and the state after them. */
export interface StepChain {
  readonly taken: readonly Taken[];
  readonly state: object;
}

const NONE: readonly never[] = [];
/** A rule's first calls get frozen input, to detect mutation. Frozen objects are slow to copy. */
const FROZEN_CALLS = 100;

/** Equal values with fields in the same order have equal texts. */
export const valueKeyOf = (value: unknown): string => JSON.stringify(toJson(value));

export class LineStepper {
  /** The number of rule calls so far, and the number at which to throw `Interrupted`. */
  calls = 0;
  maxCalls = Infinity;
  readonly setup: LogSetup;
  readonly #network: SentMessages;
  readonly #frozenCalls = new Map<string, number>();

  constructor(setup: LogSetup, network: SentMessages) {
    [this.setup, this.#network] = [setup, network];
  }

  /**
   * All continuations of a path that take the steps and agree with what they log.
   * @param isLocal takes the steps' own `events`, whether or not they have been sent.
   */
  follow(
    node: Node,
    path: StepChain,
    steps: readonly LineStep[],
    isLocal = false,
  ): readonly StepChain[] {
    let paths: readonly StepChain[] = [path];
    for (const step of steps) {
      const next: StepChain[] = [];
      for (const { taken, state } of paths) {
        const receipts = isLocal || !isReceive(step) ? NONE : this.#receive(taken);
        try {
          for (const one of this.attempts(node, state, step, isLocal ? null : this.#network))
            if (this.agrees(node, step, one))
              next.push({ taken: taken.length === 0 ? [one] : [...taken, one], state: one.after });
        } finally {
          revertAll(receipts);
        }
      }
      paths = next.length > 1 ? distinctBy(next, keyOf) : next;
    }
    return paths;
  }

  /** The nonempty paths of at most `count` unlogged steps that have an effect, shortest first. */
  *unlogged(node: Node, state: object, count: number): Generator<StepChain> {
    const handlers = this.setup.unlogged[node.index]!;
    let level: readonly StepChain[] = [{ taken: NONE, state }];
    const seen = new Set(level.map(keyOf));
    for (let length = 1; length <= count && level.length > 0; length++) {
      const next: StepChain[] = [];
      for (const path of level)
        for (const handler of handlers)
          for (const one of this.#unloggedSteps(node, path, handler)) {
            const longer = { taken: [...path.taken, one], state: one.after };
            const hasEffect = one.sends.length > 0 || !equal(one.before, one.after);
            if (!hasEffect || seen.size === seen.add(keyOf(longer)).size) continue;
            next.push(longer);
            yield longer;
          }
      level = next;
    }
  }

  /** The results of a step for each event that it may stand for, whether or not they agree with it. */
  attempts(node: Node, state: object, step: LineStep, network: SentMessages | null): Taken[] {
    const { handler } = step;
    if (handler === null) return [withoutRule(step, state, NONE)];
    const all: Taken[] = [];
    if (handler.kind !== "message" || network === null) {
      for (const event of step.events!) this.#fire(node, state, handler, step, event, null, all);
      return all;
    }
    for (const envelope of network.matching(node.index, step))
      this.#fire(node, state, handler, step, this.#eventOf(envelope), envelope, all);
    if (step.events === null && all.length > 0 && network.identifies(node.index, step))
      step.events = all.map(({ event }) => event);
    return all;
  }

  /** Whether a step's result is what the log says. A message may be ignored, but no other event. */
  agrees(node: Node, step: LineStep, { handler, isEnabled, after, sends }: Taken): boolean {
    if (!isEnabled && handler?.kind !== "message") return false;
    if (step.sends.length > 0 && !areAmong(step.sends, sends, this.isSent)) return false;
    return (
      step.state === undefined ||
      describesValue(step.state, this.view(node, after), this.setup.names)
    );
  }

  readonly isSent = (expected: ExpectedSend, { to, tag, shown }: SentMessage): boolean =>
    expected.to === to &&
    expected.tag === tag &&
    describesValue(expected.fields, shown, this.setup.names);

  /** Whether a message fits a step in which node `to` receives one, whoever has sent it. */
  isAwaited(to: number, { handler, fields }: LineStep, sent: SentMessage): boolean {
    return this.isSent({ to, tag: handler!.tag, fields }, sent);
  }

  view({ id }: Node, state: object): object {
    const { mapping } = this.setup;
    return mapping.view === undefined ? state : callMapping("view", () => mapping.view!(state, id));
  }

  initial(node: Node, outcome: Outcome<object>): Taken {
    return withoutRule(null, outcome.state, this.#envelopesOf(node, outcome, "initial"));
  }

  #unloggedSteps(node: Node, { taken, state }: StepChain, handler: LogHandler): readonly Taken[] {
    const all: Taken[] = [];
    for (const event of handler.payloads) this.#fire(node, state, handler, null, event, null, all);
    if (handler.kind !== "message") return all;
    const receipts = this.#receive(taken);
    const deliverable = this.#network.deliverable(node.index, handler.tag);
    revertAll(receipts);
    for (const envelope of deliverable)
      this.#fire(node, state, handler, null, this.#eventOf(envelope), envelope, all);
    return all;
  }

  /** Receives the messages of a path's steps for a moment, so that its next step cannot take them. */
  #receive(taken: readonly Taken[]): readonly Receipt[] {
    const receipts: Receipt[] = [];
    for (const { received } of taken)
      if (received !== null) receipts.push(this.#network.receive(received));
    return receipts;
  }

  #eventOf({ payload, from }: SentMessage): object {
    return { from: this.setup.instance.nodes[from]!.id, ...payload };
  }

  #fire(
    node: Node,
    before: object,
    handler: LogHandler,
    step: LineStep | null,
    event: object,
    received: SentMessage | null,
    results: Taken[],
  ): void {
    const { name } = handler;
    const frozen = this.#frozenCalls.get(name) ?? 0;
    if (frozen < FROZEN_CALLS) {
      deepFreeze([before, event]);
      this.#frozenCalls.set(name, frozen + 1);
    }
    for (const rule of handler.rules) {
      if (++this.calls > this.maxCalls) throw new Interrupted();
      const outcome =
        handler.kind === "start"
          ? rule(before, event, node.context)
          : applyRule(rule, before, event, node.context, { rule: name });
      const isEnabled = outcome !== null;
      const after = isEnabled ? outcome.state : before;
      const sends = isEnabled ? this.#envelopesOf(node, outcome, name) : NONE;
      results.push({ handler, step, event, received, isEnabled, before, after, sends });
    }
  }

  #envelopesOf(
    { index: from }: Node,
    { sends }: Outcome<object>,
    rule: string,
  ): readonly SentMessage[] {
    if (sends.length === 0) return NONE;
    const { instance, mapping } = this.setup;
    const envelopes: SentMessage[] = [];
    for (const { to: receivers, tag, payload } of sends) {
      const shown =
        mapping.shown === undefined
          ? payload
          : callMapping("shown", () => mapping.shown!(payload as never, tag));
      const hash = hashMessage(tag, shown, mapping.shown && this.setup.names);
      for (const id of receivers) {
        const to = instance.indexOf.get(id);
        if (to === undefined || !instance.nodes[to]!.tagNumber.has(tag))
          throw new InvalidModel(`it sends ${tag} to ${id}, who does not receive it`, { rule });
        envelopes.push({ from, to, tag, payload, shown, hash });
      }
    }
    return envelopes;
  }
}

const withoutRule = (
  step: LineStep | null,
  state: object,
  sends: readonly SentMessage[],
): Taken => ({
  handler: null,
  step,
  event: NONE,
  received: null,
  isEnabled: true,
  before: state,
  after: state,
  sends,
});

/** Paths with equal keys leave their node and the network in the same state. */
const keyOf = ({ taken, state }: StepChain): string => {
  const named = ({ from, to, tag, payload }: SentMessage) => [from, to, tag, payload];
  const receives = taken.flatMap(({ received }) => (received === null ? [] : [named(received)]));
  return valueKeyOf([state, receives, taken.flatMap(({ sends }) => sends.map(named))]);
};
