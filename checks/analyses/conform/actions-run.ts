/** Runs an asynchronous model and all nodes of its implementation in lockstep. */
import type { Adapter, Loss } from "../../../impl/adapter.ts";
import type { Outcome } from "../../../models/language/protocol.ts";
import type { Instance, Node } from "../../model/instance.ts";
import { type FaultWith, stopsNode } from "../../results/faults.ts";
import type { Counterexample } from "../../results/report.ts";
import type { Action } from "../../semantics/actions.ts";
import { EnabledActions } from "../../semantics/interpreter/enabled.ts";
import { Interpreter } from "../../semantics/interpreter/interpreter.ts";
import type { GlobalState } from "../../semantics/interpreter/world.ts";
import { NONE } from "../../semantics/network/events.ts";
import { discardsDeclined } from "../../semantics/network/inbox.ts";
import { traceOf } from "../../semantics/traces/counterexample.ts";
import { eventOfAction } from "./actions-walk.ts";
import { Cores } from "./cores.ts";
import { type ArrivingEvents, type Interruption, interruptionsOf } from "./interruptions.ts";
import type { ModelMemos } from "./sources.ts";
import type { Situation } from "./test-case-runner.ts";

/**
 * An event whose rule is disabled in the model. It is delivered to the implementation, which must
 * ignore it, but is not a step of the path.
 */
interface OffPathEvent {
  readonly kind: "aside";
  readonly node: number;
  readonly event: number;
}

/** An interrupted event of an asynchronous node. It can only be the last step. */
interface InterruptedEvent extends Pick<Interruption, "first" | "second"> {
  readonly kind: "interrupted";
  readonly node: number;
}

export type LockstepStep = Action | OffPathEvent | InterruptedEvent;

/** A node just before an event, from where the event can be interrupted later. */
export interface Checkpoint {
  readonly situation: Situation;
  readonly interruptions: readonly Interruption[];
  /** The number of steps before it. */
  readonly steps: number;
}

/** The initial configuration of a run: each node's initial state, and the set of traitors. */
export interface RunStart {
  readonly outcomes: readonly Outcome<object>[];
  readonly traitors: readonly number[];
}

/**
 * Cache entry: a global state, a node's enabled actions in it, and the events whose rules are
 * disabled.
 */
interface CachedActions {
  readonly world: GlobalState;
  readonly actions: readonly Action[];
  readonly declined: readonly number[];
}

/** The faults that stop a node, and what each loses: nothing (crash) or unsynced writes. */
const LOSSES: Readonly<Record<FaultWith<{ step: object; stopsNode: true }>, Loss>> = {
  crash: "nothing",
  "power-loss": "unsynced",
};

export class LockstepActions {
  readonly cores: Cores;
  /** All steps so far, up to the first difference between model and implementation. */
  readonly taken: LockstepStep[] = [];
  readonly #instance: Instance;
  readonly #interpreter: Interpreter;
  readonly #enabled: EnabledActions;
  readonly #start: RunStart;
  readonly #cached: (CachedActions | undefined)[] = [];
  readonly #actions: Action[] = [];
  #world: GlobalState;

  constructor(sources: ModelMemos, adapter: Adapter, start: RunStart) {
    const { outcomes, traitors } = start;
    this.#instance = sources.instance;
    this.#start = start;
    const states = outcomes.map(({ state }) => state);
    this.cores = new Cores(sources, adapter, states);
    this.#interpreter = new Interpreter(sources.instance, false, sources.envelopes);
    this.#enabled = new EnabledActions(
      sources.instance,
      sources.envelopes,
      (_, node, event) => this.cores.step(node, event) !== NONE,
    );
    this.#world = this.#interpreter.start(outcomes, traitors);
  }

  /** Returns the first `count` actions of the run as a trace. */
  trace(count: number): Counterexample {
    const actions = this.#actions.slice(0, count).map(unmarked);
    return traceOf(this.#interpreter, { ...this.#start, actions });
  }

  /** Returns a node's enabled actions in canonical order; for null, partitions and heals. */
  enabledAt(node: Node | null): readonly Action[] {
    return node === null ? this.#enabled.global(this.#world) : this.#enabledActions(node).actions;
  }

  take(action: Action): void {
    const event = eventOfAction(action);
    const node = this.#instance.nodes[action.node];
    if (event !== null) this.cores.deliver(node!, event, this.#actions.length);
    if (this.cores.found !== null) return;
    if (action.leaving !== undefined) this.cores.stop(node!, "nothing");
    else if (stopsNode(action.kind)) this.cores.stop(node!, LOSSES[action.kind]);
    this.taken.push(action);
    this.#actions.push(action);
    this.#world = this.#interpreter.take(this.#world, action).world;
  }

  /**
   * Delivers to a node every event that is currently disabled in the model. Calling this before
   * each action of the node suffices: an event that is disabled between two of its actions is also
   * disabled just before the second.
   */
  deliverDeclined(node: Node): void {
    if (this.cores.found !== null) return;
    const { declined } = this.#enabledActions(node);
    for (const event of declined) this.taken.push({ kind: "aside", node: node.index, event });
    this.cores.deliverDeclined(node, declined, this.#actions.length);
  }

  /** Lists what may interrupt an event that a running node is about to get. */
  checkpoint(node: Node, event: number, overlaps: boolean): Checkpoint {
    const { cores } = this;
    const situation = cores.situation(node, this.#actions.length);
    const arrivals = this.#arrivals(node);
    const isPossible = cores.comparer.isCompared(node) && arrivals.events.includes(event);
    const interruptions = isPossible
      ? interruptionsOf(cores.sources, arrivals, event, overlaps)
      : [];
    return { situation, interruptions, steps: this.taken.length };
  }

  /** Compares an interruption. If it differs, the steps after its checkpoint are removed. */
  interrupt({ situation, steps }: Checkpoint, interruption: Interruption): void {
    this.cores.interrupt(situation, interruption);
    if (this.cores.found !== null) this.taken.length = steps;
  }

  #arrivals(node: Node): ArrivingEvents {
    const { actions, declined } = this.#enabledActions(node);
    const enabled = actions.flatMap((one) =>
      one.kind === "restart" ? [] : (eventOfAction(one) ?? []),
    );
    const events = [...new Set([...enabled, ...declined])];
    const inbox = this.#world.inboxes[node.index]!;
    return { node, local: this.cores.locals[node.index]!, inbox, events };
  }

  /** Replays a step of another run if it is enabled in this run. Used for shrinking. */
  follow(step: LockstepStep): void {
    const node = this.#instance.nodes[step.node] ?? null;
    if (step.kind === "interrupted") {
      const checkpoint = this.checkpoint(node!, step.first, true);
      const interruption = checkpoint.interruptions.find(({ second }) => second === step.second);
      if (interruption !== undefined) this.interrupt(checkpoint, interruption);
    } else if (step.kind !== "aside") {
      const action = this.enabledAt(node).find((one) => isSimilar(one, step));
      if (action !== undefined) this.take({ ...action, ...leavingOf(step) });
    } else if (this.#enabledActions(node!).declined.includes(step.event)) {
      this.cores.deliver(node!, step.event, this.#actions.length, true);
      if (this.cores.found === null) this.taken.push(step);
    }
  }

  #enabledActions(node: Node): CachedActions {
    const known = this.#cached[node.index];
    if (known !== undefined && hasSameEnabledActions(known.world, this.#world, node)) return known;
    const world = this.#world;
    const actions = this.#enabled.at(world, node);
    const declined = this.#enabled.declined(world, node);
    return (this.#cached[node.index] = { world, actions, declined });
  }
}

/**
 * Whether two global states of one run agree on everything that determines a node's enabled
 * actions.
 */
const hasSameEnabledActions = (a: GlobalState, b: GlobalState, { index }: Node): boolean =>
  a.states[index] === b.states[index] &&
  a.inboxes[index] === b.inboxes[index] &&
  a.left === b.left &&
  a.up === b.up &&
  a.cut === b.cut &&
  a.known === b.known;

/**
 * Action equality for shrinking: ignores whether a timer fires by false suspicion, and which
 * messages are sent before a mid-step crash.
 */
const isSimilar = (a: Action, b: Action): boolean =>
  baseKind(a.kind) === baseKind(b.kind) &&
  a.subject === b.subject &&
  (a.leaving === undefined) === (b.leaving === undefined);

const baseKind = (kind: Action["kind"]): Action["kind"] => (kind === "suspect" ? "timer" : kind);

const leavingOf = ({ leaving }: Action): Pick<Action, "leaving"> =>
  leaving === undefined ? {} : { leaving };

/**
 * Strips the flag that marks a traitor's message as a lie: a conformance run does not track what
 * the traitor would have sent if honest.
 */
const unmarked = (action: Action): Action => {
  const { said: _, ...rest } = action;
  return rest;
};

/** Returns the step at which the implementation diverged from the model. */
export const divergingStepOf = (
  { sources, found, interrupted }: Cores,
  { traitors }: RunStart,
): LockstepStep => {
  const { envelopes } = sources;
  const { node, event, step } = found!;
  const [interruption] = interrupted.at(-1) ?? [];
  if (interruption !== undefined) return { kind: "interrupted", node: node.index, ...interruption };
  const [index, subject] = [node.index, (event ?? 0) >> 1];
  const isMessage = ((event ?? 0) & 1) === 0;
  const isDiscarded = (): boolean =>
    discardsDeclined(envelopes.kind(subject)) && !traitors.includes(envelopes.sender(subject));
  if (step === NONE && isMessage && isDiscarded()) return { kind: "discard", node: index, subject };
  if (step === NONE) return { kind: "aside", node: index, event: event ?? 0 };
  return { kind: isMessage ? "deliver" : node.inputs[subject]!.kind, node: index, subject };
};
