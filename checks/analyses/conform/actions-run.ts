/** Runs a model without rounds and, beside it, all nodes of its implementation. */
import type { Adapter } from "../../../impl/adapter.ts";
import type { Outcome } from "../../../models/language/protocol.ts";
import { traceOf } from "../../semantics/traces/counterexample.ts";
import { Interpreter } from "../../semantics/interpreter/interpreter.ts";
import type { World } from "../../semantics/interpreter/world.ts";
import type { Action } from "../../semantics/actions.ts";
import { NONE } from "../../semantics/network/events.ts";
import type { Instance, Node } from "../../model/instance.ts";
import type { Counterexample } from "../../results/report.ts";
import { eventOfAction } from "./actions-walk.ts";
import {
  enabledActions,
  linkActions,
  LOSSES,
  type NodeActions,
  type Rules,
} from "./enabled-actions.ts";
import { Cores } from "./cores.ts";
import type { Divergence } from "./examiner.ts";
import type { Sources } from "./sources.ts";

/**
 * An event that the model declines. The implementation is told of it, but it is no step of the
 * path.
 */
interface OffPathEvent {
  readonly kind: "aside";
  readonly node: number;
  readonly event: number;
}

export type Step = Action | OffPathEvent;

/** The choices that are made before the first action. */
export interface RunStart {
  readonly outcomes: readonly Outcome<object>[];
  readonly traitors: readonly number[];
}

/** The enabled actions of a node, and the world for which they were derived. */
interface CachedActions extends NodeActions {
  readonly world: World;
}

export class ActionsRun {
  readonly cores: Cores;
  /** All steps so far, up to a difference if one was found. */
  readonly steps: Step[] = [];
  readonly #instance: Instance;
  readonly #interpreter: Interpreter;
  readonly #rules: Rules;
  readonly #start: RunStart;
  readonly #cached: (CachedActions | undefined)[] = [];
  readonly #actions: Action[] = [];
  #world: World;

  constructor(sources: Sources, adapter: Adapter, start: RunStart) {
    const { outcomes, traitors } = start;
    this.#instance = sources.instance;
    this.#start = start;
    const states = outcomes.map(({ state }) => state);
    this.cores = new Cores(sources, adapter, states);
    this.#interpreter = new Interpreter(sources.instance, false, sources.envelopes);
    this.#rules = {
      sources,
      interpreter: this.#interpreter,
      step: (node, event) => this.cores.step(node, event),
    };
    this.#world = this.#interpreter.start(outcomes, traitors);
  }

  /** Returns the first `count` actions of the run as a trace. */
  trace(count: number): Counterexample {
    const actions = this.#actions.slice(0, count);
    return traceOf(this.#interpreter, { ...this.#start, actions });
  }

  /** Returns all enabled actions of a node in their order; for null, those of the network. */
  enabledAt(node: Node | null): readonly Action[] {
    return node === null
      ? linkActions(this.#instance, this.#world)
      : this.#enabledActions(node).actions;
  }

  take(action: Action): void {
    const event = eventOfAction(action);
    const node = this.#instance.nodes[action.node];
    if (event !== null) this.cores.tell(node!, event, this.#actions.length);
    if (this.cores.found !== null) return;
    const loss = action.leaving === undefined ? LOSSES[action.kind] : "nothing";
    if (loss !== undefined) this.cores.stop(node!, loss);
    this.steps.push(action);
    this.#actions.push(action);
    this.#world = this.#interpreter.take(this.#world, action).world;
  }

  /**
   * Tells a node every event that its model declines now. Calling it before each action of the node
   * is enough: no event is declined between two of its actions that is not declined just before the
   * second.
   */
  decline(node: Node): void {
    if (this.cores.found !== null) return;
    const { declined } = this.#enabledActions(node);
    for (const event of declined) this.steps.push({ kind: "aside", node: node.index, event });
    this.cores.tellDeclined(node, declined, this.#actions.length);
  }

  /** Takes a step of another run if it is possible in this one. Used to shrink runs. */
  follow(step: Step): void {
    const node = this.#instance.nodes[step.node] ?? null;
    if (step.kind !== "aside") {
      const action = this.enabledAt(node).find((one) => isSame(one, step));
      if (action !== undefined) this.take({ ...action, ...leavingOf(step) });
    } else if (this.#enabledActions(node!).declined.includes(step.event)) {
      this.cores.tell(node!, step.event, this.#actions.length, true);
      if (this.cores.found === null) this.steps.push(step);
    }
  }

  #enabledActions(node: Node): NodeActions {
    const known = this.#cached[node.index];
    if (known !== undefined && isAlike(known.world, this.#world, node)) return known;
    const enabled = enabledActions(this.#rules, this.#world, node);
    this.#cached[node.index] = { ...enabled, world: this.#world };
    return enabled;
  }
}

/** Whether two worlds of one run agree on everything that decides what a node can do. */
const isAlike = (a: World, b: World, { index }: Node): boolean =>
  a.states[index] === b.states[index] &&
  a.inboxes[index] === b.inboxes[index] &&
  a.left === b.left &&
  a.up === b.up &&
  a.cut === b.cut &&
  a.known === b.known;

/**
 * Whether two actions are the same for shrinking: a timer matches with or without a false
 * suspicion, and a crash whatever messages leave before it.
 */
const isSame = (a: Action, b: Action): boolean =>
  bare(a.kind) === bare(b.kind) &&
  a.subject === b.subject &&
  (a.leaving === undefined) === (b.leaving === undefined);

const bare = (kind: Action["kind"]): Action["kind"] => (kind === "suspect" ? "timer" : kind);

const leavingOf = ({ leaving }: Action): Pick<Action, "leaving"> =>
  leaving === undefined ? {} : { leaving };

/** Returns the step in which a difference was found. */
export const stepOf = (
  { envelopes }: Sources,
  { traitors }: RunStart,
  { node, event, step }: Divergence,
): Step => {
  const [index, subject] = [node.index, (event ?? 0) >> 1];
  const isMessage = ((event ?? 0) & 1) === 0;
  const isQueued = (): boolean =>
    envelopes.kind(subject) === "fifo" && !traitors.includes(envelopes.sender(subject));
  if (step === NONE && isMessage && isQueued()) return { kind: "discard", node: index, subject };
  if (step === NONE) return { kind: "aside", node: index, event: event ?? 0 };
  return { kind: isMessage ? "deliver" : node.inputs[subject]!.kind, node: index, subject };
};
