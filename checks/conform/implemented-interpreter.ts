/**
 * An interpreter in which an implementation's nodes take the place of the model's rules. The
 * network, faults, time and properties remain the model's, so the code that evaluates properties
 * and builds traces works on an implementation unchanged.
 *
 * The interpreter expects pure rules, but an implementation's nodes are mutable and cannot be
 * copied. So each local state is associated with the events that led to it, and a rule is evaluated
 * by replaying these events on a fresh node.
 */
import type { Loss } from "../../impl/adapter.ts";
import { type Alternative, choiceOf } from "../../models/language/one-of.ts";
import { equal, type Outcome } from "../../models/language/protocol.ts";
import { InvalidModel, unlessThrows } from "../base/errors.ts";
import { type AnyRule, callRule, outcomesOfRule } from "../model/apply.ts";
import { enterModel, leaveModel } from "../model/determinism.ts";
import {
  checkedInitialState,
  type Instance,
  type MessageType,
  type Node,
} from "../model/instance.ts";
import type { Input } from "../model/instance/inputs.ts";
import type { Action } from "../semantics/actions.ts";
import { Interpreter } from "../semantics/interpreter/interpreter.ts";
import {
  type ActionResult,
  type GlobalState,
  withoutSends,
} from "../semantics/interpreter/world.ts";
import { inputEvent, messageEvent } from "../semantics/network/events.ts";
import { eventOfAction, lossAfter } from "./action-events.ts";
import { withoutAge, elapseEventOfAction, isElapse } from "./clocks.ts";
import type { Comparer, Core, Stimulus } from "./comparer.ts";

/**
 * A node of the implementation, represented by the events that it has received. Its reaction to a
 * further event is found by replaying all events on a fresh node.
 */
interface ReplayedNode {
  /** The events received so far, each with the id of the local state in which it arrived. */
  readonly past: readonly (readonly [local: number, stimulus: Stimulus])[];
  readonly initial: number;
  /** Which disk writes the node lost when it stopped; null while the node is up. */
  readonly loss: Loss | null;
  /**
   * The node's state and sent messages after its last event. Null if the node is down, has failed,
   * or has not been simulated that far.
   */
  readonly outcome: Outcome<object> | null;
  /** Memoises what this node becomes after one more event, by event id and requested outcome. */
  readonly next: Map<string, ReplayedNode>;
}

/** An error that a node of the implementation threw, or that its invalid result caused. */
interface Failure {
  readonly node: Node;
  readonly error: unknown;
}

/**
 * Lets the interpreter call an implementation's mutable nodes as if they were pure rules. To
 * evaluate a rule, it replays the node's earlier events and the new event on a fresh node, and
 * memoises the result.
 */
class ReplayedNodes {
  /**
   * The implementation's first error. It is stored instead of thrown, since the interpreter would
   * report an error from a rule as a defect of the model.
   */
  failure: Failure | null = null;
  /** The action that the interpreter is taking. */
  currentAction: Action | null = null;
  /**
   * True if the implementation ignored the event of the current action although the model reacts to
   * that event. The model's history variable must then not record the action.
   */
  isEventIgnored = false;
  /**
   * Maps each local state to the implementation node that it was read from. The key is the state
   * object's identity, since nodes that show equal states may differ in what their adapter hides.
   */
  readonly byState = new WeakMap<object, ReplayedNode>();
  readonly #comparer: Comparer;

  constructor(comparer: Comparer) {
    this.#comparer = comparer;
  }

  start(node: Node, state: object): ReplayedNode {
    const initial = this.#comparer.memos.steps.internState(node.index, state);
    const loss = node.startsDown ? "nothing" : null;
    return this.#replay(node, { initial, past: [], loss });
  }

  after(node: Node, state: object, event: number, choice?: string): ReplayedNode {
    const replayed = this.byState.get(state)!;
    const { memos } = this.#comparer;
    return replayed.next.getOrInsertComputed(`${withoutAge(memos, event)} ${choice ?? ""}`, () => {
      const stimulus = { event, choice, ...(replayed.loss !== null && { loss: replayed.loss }) };
      const local = memos.steps.internState(node.index, state);
      const past = [...replayed.past, [local, stimulus] as const];
      return this.#replay(node, {
        ...replayed,
        past,
        loss: isElapse(event) ? replayed.loss : null,
      });
    });
  }

  /**
   * Returns a rule that runs the implementation in place of the model's rule for `handler`. The
   * interpreter also tries states that the implementation has never been in, for example to find
   * the next deadline. For those states, the model's rule is used.
   */
  ruleOf(node: Node, handler: Input | MessageType, eventOf: (event: object) => number): AnyRule {
    const { rule, name } = handler;
    const isRestart = "kind" in handler && handler.kind === "restart";
    const implementedRule: AnyRule = (state, event, context) => {
      const replayed = this.byState.get(state);
      if (replayed === undefined || (replayed.loss !== null) !== isRestart)
        return rule(state, event, context);

      const reactionTo = (choice?: string) =>
        outsideModel(() => this.after(node, state, eventOf(event), choice)).outcome;
      const offered = unlessThrows(InvalidModel, () =>
        outcomesOfRule(rule, state, event, context, { rule: name }),
      );
      if (offered?.[0]?.label !== undefined) return implementedChoice(offered, reactionTo);
      // Code cannot refuse a restart, so the model decides whether a restart is enabled. A recorded
      // restart is played regardless, since the counterexample's bug may have enabled it.
      if (isRestart && offered?.length === 0 && this.currentAction?.kind !== "restart") return null;

      const outcome = reactionTo();
      if (outcome !== null && (isRestart || !isNoOpOutcome(state, outcome))) return outcome;

      // The implementation shows no reaction to the event. That could mean a disabled rule, or an
      // enabled rule without effect. Run the model's rule to decide.
      const modelOutcome = unlessThrows(InvalidModel, () =>
        callRule(rule, state, event, context, { rule: name }),
      );
      if (outcome === null || modelOutcome === null || isNoOpOutcome(state, modelOutcome))
        return modelOutcome;

      // The implementation ignores an event to which the model reacts. If the interpreter only asks
      // whether the rule is enabled, answer no (null). If it is really delivering the event, return
      // the unchanged state, so that the message still leaves the network.
      if (this.currentAction?.node !== node.index || this.currentAction.kind === "discard")
        return null;
      if (eventOfAction(this.currentAction) === null) return null;
      this.isEventIgnored = true;
      return outcome;
    };
    return Object.assign(implementedRule, rule);
  }

  #replay(node: Node, replayed: Pick<ReplayedNode, "initial" | "past" | "loss">): ReplayedNode {
    const comparer = this.#comparer;
    let outcome: ReplayedNode["outcome"] = null;
    try {
      const core: Core = comparer.start(node, replayed.initial);
      let sent = comparer.sentAtStart(core);
      for (const [local, stimulus] of replayed.past) {
        core.local = local;
        sent = comparer.deliver(core, node, stimulus);
      }
      if (replayed.loss === null) outcome = comparer.outcomeOf(core, node, sent);
    } catch (error) {
      this.failure ??= { node, error };
    }
    return { ...replayed, outcome, next: new Map() };
  }
}

/**
 * Calls the implementation from within a rule, with the checker's patches of globals suspended.
 * These patches make sets compare by value and detect reads of the clock, which real code does not
 * expect.
 */
const outsideModel = <T>(call: () => T): T => {
  leaveModel();
  try {
    return call();
  } finally {
    enterModel();
  }
};

/**
 * Returns the implementation's reactions to an event whose rule chooses, one for each outcome that
 * it is asked to take. If it takes another outcome of the model instead, that label is not offered.
 */
const implementedChoice = (
  offered: readonly Alternative[],
  reactionTo: (choice?: string) => Outcome<object> | null,
): Outcome<object> => {
  const reactions = offered.map(({ label, outcome }) => ({
    label,
    outcome: reactionTo(label) ?? outcome,
  }));
  const taken = reactions.filter(
    ({ outcome }, at) =>
      isSameOutcome(outcome, offered[at]!.outcome) ||
      !offered.some((other) => isSameOutcome(outcome, other.outcome)),
  );
  return choiceOf(taken.length > 0 ? taken : reactions);
};

const isSameOutcome = (a: Outcome<object>, b: Outcome<object>): boolean => {
  const messagesOf = ({ sends }: Outcome<object>) =>
    new Set(sends.flatMap(({ to, tag, payload }) => to.map((id) => ({ id, tag, payload }))));
  return equal(a.state, b.state) && equal(messagesOf(a), messagesOf(b));
};

/** Whether an outcome is known, leaves the state unchanged and sends nothing. */
export const isNoOpOutcome = (state: object, outcome: Outcome<object> | null): boolean =>
  outcome !== null &&
  outcome.sends.every(({ to }) => to.length === 0) &&
  equal(state, outcome.state);

const withImplementedRules = (comparer: Comparer, replayedNodes: ReplayedNodes): Instance => {
  const { instance, envelopes } = comparer.memos;
  const nodes = instance.nodes.map((node): Node => {
    if (!comparer.isCompared(node)) return node;
    const receives = node.receives.map((message, tag) => ({
      ...message,
      rule: replayedNodes.ruleOf(node, message, (event) => {
        const { from, ...fields } = event as { readonly from: string };
        return messageEvent(envelopes.intern(instance.indexOf.get(from)!, node.index, tag, fields));
      }),
    }));
    const inputs = node.inputs.map((input, at) => ({
      ...input,
      rule: replayedNodes.ruleOf(node, input, () => inputEvent(at)),
    }));
    return { ...node, receives, inputs };
  });
  return { ...instance, nodes };
};

export class ImplementedInterpreter extends Interpreter {
  readonly #comparer: Comparer;
  readonly #replayedNodes: ReplayedNodes;
  readonly #ignored = new WeakSet<Action>();

  constructor(comparer: Comparer, keepsHistory: boolean) {
    const replayedNodes = new ReplayedNodes(comparer);
    super(withImplementedRules(comparer, replayedNodes), keepsHistory, comparer.memos.envelopes);
    this.#comparer = comparer;
    this.#replayedNodes = replayedNodes;
  }

  get failure(): Failure | null {
    return this.#replayedNodes.failure;
  }

  /**
   * Starts the implementation's nodes, and returns the initial global state.
   * @param outcomes each node's initial state in the model, which its implementation is given.
   */
  override start(outcomes: readonly Outcome<object>[], traitors: readonly number[] = []) {
    const replayedNodes = this.instance.nodes.map((node) =>
      this.#comparer.isCompared(node) && !traitors.includes(node.index)
        ? this.#replayedNodes.start(node, checkedInitialState(node, outcomes[node.index]!.state))
        : undefined,
    );
    const actualOutcomes = outcomes.map((outcome, at) => replayedNodes[at]?.outcome ?? outcome);
    return this.#withStates(super.start(actualOutcomes, traitors), replayedNodes);
  }

  override take(world: GlobalState, action: Action): ActionResult {
    const { instance } = this;
    // Let the interpreter take the action before the implementation's nodes are advanced. If the
    // action is impossible, this throws, and no node receives its event.
    const result = this.#ignored.has(action) ? withoutSends(world) : this.#interpret(world, action);
    const replayedNodes = instance.nodes.map((node) => {
      const state = world.states[node.index]!;
      const replayed = this.#replayedNodes.byState.get(state);
      if (replayed === undefined) return replayed;
      const isActor = action.node === node.index;
      const event =
        elapseEventOfAction(instance, node, action) ?? (isActor ? eventOfAction(action) : null);
      const next =
        event === null
          ? replayed
          : this.#replayedNodes.after(node, state, event, isActor ? action.choice : undefined);
      const loss = isActor ? lossAfter(action, next.loss) : next.loss;
      return loss === next.loss ? next : { ...next, loss, outcome: null, next: new Map() };
    });
    return { ...result, world: this.#withStates(result.world, replayedNodes) };
  }

  /**
   * Returns a copy of a disabled action that `take` accepts all the same. `take` then leaves the
   * network unchanged, but delivers the event to the implementation. That matters because an event
   * that seems to be ignored may still change state that the adapter does not show.
   */
  markIgnored(action: Action): Action {
    const copy = { ...action };
    this.#ignored.add(copy);
    return copy;
  }

  #interpret(world: GlobalState, action: Action): ActionResult {
    this.#replayedNodes.currentAction = action;
    try {
      const result = super.take(world, action);
      const { history } = this.#replayedNodes.isEventIgnored ? world : result.world;
      return { ...result, world: { ...result.world, history } };
    } finally {
      this.#replayedNodes.currentAction = null;
      this.#replayedNodes.isEventIgnored = false;
    }
  }

  /**
   * Returns the implementation's reaction to an event, without taking a step. Returns null if the
   * node has no implementation and follows the model's rules, or if the reaction is unknown.
   */
  reactionTo(
    world: GlobalState,
    node: Node,
    event: number,
    choice?: string,
  ): Outcome<object> | null {
    const state = world.states[node.index]!;
    return this.#replayedNodes.byState.has(state)
      ? this.#replayedNodes.after(node, state, event, choice).outcome
      : null;
  }

  /**
   * Returns `world` with the node states that the implementation reports, and records which
   * implementation node each state came from. The states that rules return are not enough, since
   * the passing of time also changes a node.
   * @param replayedNodes the implementation's nodes by index; undefined where the model plays the node.
   */
  #withStates(
    world: GlobalState,
    replayedNodes: readonly (ReplayedNode | undefined)[],
  ): GlobalState {
    const states = world.states.map((state, at) => {
      const replayed = replayedNodes[at];
      if (replayed === undefined || this.#replayedNodes.byState.get(state) === replayed)
        return state;
      const shownState = Object.freeze({ ...(replayed.outcome?.state ?? state) });
      this.#replayedNodes.byState.set(shownState, replayed);
      return shownState;
    });
    return { ...world, states };
  }
}
