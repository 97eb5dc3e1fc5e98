/**
 * The global state of the reference interpreter, as plain immutable values, with the guards and
 * effects of the actions that run no rule. A variable named `world` holds such a state; it is
 * unrelated to the worlds of the simulator.
 */
import type { Detection } from "../../model/instance/inputs.ts";
import type { InterruptedRule } from "../../results/trace.ts";
import type { Action } from "../actions.ts";
import type { Knowledge } from "../adversary/knowledge.ts";
import type { EnvelopeTable } from "../network/envelopes.ts";
import type { Envelopes, Inbox } from "../network/inbox.ts";
import type { Instance, Node } from "../../model/instance.ts";

export interface GlobalState {
  readonly states: readonly object[];
  readonly up: readonly boolean[];
  /** Each node's inbox, as message ids interned in the interpreter's table. */
  readonly inboxes: readonly Inbox[];
  /** The remaining amount of each budget (for faults, timers and requests). */
  readonly left: readonly number[];
  /** The partitioned links, encoded as `from * nodes + to`. */
  readonly cut: ReadonlySet<number>;
  readonly paused: ReadonlySet<number>;
  readonly history: object | undefined;
  /**
   * The Byzantine nodes, fixed for the whole run. They take no steps and can send arbitrary
   * messages.
   */
  readonly traitors: readonly number[];
  /** The signatures that traitors have collected and can relay. */
  readonly known: Knowledge;
}

export interface ActionResult {
  readonly world: GlobalState;
  /** The interned ids of the messages that were sent. */
  readonly sends: readonly number[];
  /** The messages that were not sent because the node crashed mid-step. */
  readonly unsent: readonly number[];
  /** Set if the node crashed between two file system calls of its rule; says between which. */
  readonly interrupted?: InterruptedRule;
  /** The members of `sends` that were lost because their connection is broken. */
  readonly cutOff?: readonly number[];
  /** The messages that a fault adds for calls of a store: failures, or a surplus duplicate. */
  readonly added?: readonly number[];
}

/** Whether a node's rule is enabled for an event: a message, or a timer, request or restart. */
export type Guard = (world: GlobalState, node: Node, event: number) => boolean;

/** The result of an action that sends nothing. */
export const withoutSends = (world: GlobalState): ActionResult => ({
  world,
  sends: [],
  unsent: [],
});

/**
 * Thrown for an action that is not enabled, with the reason as its message. It has no stack trace,
 * which would cost more than most actions: callers often try actions that are disabled.
 */
export class Impossible extends Error {
  override readonly name: string = "Impossible";
  constructor(message: string) {
    const { stackTraceLimit } = Error;
    Error.stackTraceLimit = 0;
    super(message);
    Error.stackTraceLimit = stackTraceLimit;
  }
}

/** Thrown if an action is disabled by its rule's guard. */
export class NotEnabled extends Impossible {
  override readonly name = "NotEnabled";
  readonly rule: string;
  /** Whether the rule has returned null, as opposed to, say, lacking the requested outcome. */
  readonly isDeclined: boolean;
  constructor(rule: string, reason: string) {
    super(`${rule} is ${reason}`);
    this.rule = rule;
    this.isDeclined = reason === "not enabled";
  }
}

/**
 * Decrements a budget.
 * @param pool the index of the budget, or -1 if the scenario has none.
 * @throws Impossible if the budget is missing or exhausted.
 */
export const spend = (world: GlobalState, pool: number, what: string): GlobalState => {
  const left = world.left[pool];
  if (left === undefined) throw new Impossible(`the scenario has no budget for ${what}`);
  if (left === 0) throw new Impossible(`the budget of ${what} is used up`);
  return { ...world, left: world.left.with(pool, left - 1) };
};

/** Whether a fault's budget exists and is not used up. */
export const hasBudget = ({ left }: GlobalState, pool: number): boolean =>
  pool >= 0 && left[pool]! > 0;

export const withoutMember = (set: ReadonlySet<number>, member: number): ReadonlySet<number> =>
  set.has(member) ? new Set([...set].filter((other) => other !== member)) : set;

/** Pauses a running node, or resumes a paused node. */
export const withPause = (
  world: GlobalState,
  kind: "pause" | "resume",
  node: Node,
): GlobalState => {
  const { index, id, faults } = node;
  if (kind === "pause") {
    requireRunning(world, [node]);
    const spent = spend(world, faults.pause, `pause of ${id}`);
    return { ...spent, paused: new Set([...world.paused, index]) };
  }

  if (!world.paused.has(index)) throw new Impossible(`${id} is not paused`);
  return { ...world, paused: withoutMember(world.paused, index) };
};

/** @throws Impossible if one of the nodes is paused. */
export const requireRunning = ({ paused }: GlobalState, nodes: readonly Node[]): void => {
  for (const { id, index } of nodes) if (paused.has(index)) throw new Impossible(`${id} is paused`);
};

/** Whether a node can crash in the middle of an action. */
export const mayCrashDuring = ({ kind }: Action): boolean =>
  kind === "deliver" || kind === "timer" || kind === "request";

/** Returns the messages in flight from loyal nodes, excluding votes forwarded by traitors. */
export const inFlight = (
  { inboxes, traitors }: GlobalState,
  { sender, isAwaited }: Envelopes,
): readonly number[] =>
  inboxes.flatMap((inbox) =>
    [...inbox].filter((envelope) => !traitors.includes(sender(envelope)) && !isAwaited(envelope)),
  );

/** @throws Impossible if one of the nodes is down, or a traitor. */
export const requireActive = ({ up, traitors }: GlobalState, nodes: readonly Node[]): void => {
  for (const { id, index } of nodes)
    if (!up[index] || traitors.includes(index))
      throw new Impossible(`${id} is ${up[index] ? "a traitor" : "down"}`);
};

/**
 * Whether a node's failure detector would be right to report its peer as failed. It would if:
 * - the peer is a traitor; or
 * - a partition cuts the peer off, and the detector has `detectsPartitions`; or
 * - the peer is down, and has no message in flight to the node.
 * Messages on a broken connection do not count, since they may never arrive.
 */
export const isSilent = (
  { up, inboxes, cut, traitors }: GlobalState,
  { indexOf, nodes }: Instance,
  { index }: Node,
  { peer: id, detectsPartitions }: Detection,
  { sender, isOrdinary }: EnvelopeTable,
): boolean => {
  const peer = indexOf.get(id)!;
  if (traitors.includes(peer)) return true;
  if (detectsPartitions && cut.has(peer * nodes.length + index)) return true;
  return (
    !up[peer] &&
    !inboxes[index]!.some((envelope) => sender(envelope) === peer && isOrdinary(envelope))
  );
};

/** Whether a failure detector can fire only because its peer, a traitor, chooses to stay silent. */
export const isSilentByChoice = (
  { cut, traitors }: GlobalState,
  { indexOf, nodes }: Instance,
  { index }: Node,
  { peer: id, detectsPartitions }: Detection,
): boolean => {
  const peer = indexOf.get(id)!;
  return traitors.includes(peer) && !(detectsPartitions && cut.has(peer * nodes.length + index));
};

/** @throws Impossible if one of the links is partitioned. */
export const requireLinks = (
  { cut }: GlobalState,
  { nodes }: Instance,
  links: readonly number[],
): void => {
  const missing = links.find((link) => cut.has(link));
  if (missing === undefined) return;

  const from = Math.floor(missing / nodes.length);
  const to = missing % nodes.length;
  throw new Impossible(`the link from ${nodes[from]!.id} to ${nodes[to]!.id} is cut`);
};

/** Cuts the links of a partition. */
export const applyPartition = (
  world: GlobalState,
  { partitions }: Instance,
  index: number,
): GlobalState => {
  const partition = partitions[index];
  if (partition === undefined) throw new Impossible("the scenario has no such partition");
  const { links, budget, kind } = partition;
  if (links.every((link) => world.cut.has(link)))
    throw new Impossible("the partition is already in effect");
  return { ...spend(world, budget, kind), cut: new Set([...world.cut, ...links]) };
};

export const healPartitions = (world: GlobalState, { partitions }: Instance): GlobalState => {
  if (partitions.length === 0) throw new Impossible("links cannot heal without a partition budget");
  if (world.cut.size === 0) throw new Impossible("no link is cut");
  return { ...world, cut: new Set() };
};

export const isSameGlobalState = (instance: Instance, a: GlobalState, b: GlobalState): boolean =>
  globalStateKey(instance, a) === globalStateKey(instance, b);

/** Copies an inbox to an array. For a long typed array, a loop is much faster than iterating. */
const plainListOf = (inbox: ArrayLike<number>): readonly number[] => {
  const list: number[] = [];
  for (let at = 0; at < inbox.length; at++) list.push(inbox[at]!);
  return list;
};

/** Returns a canonical key for a global state. */
export const globalStateKey = (
  { nodes, history: codec }: Instance,
  { states, up, inboxes, left, cut, paused, history, known }: GlobalState,
): string => {
  const bytes = states.map((state, at) => nodes[at]!.state.encode(state).join());
  const inboxLists = inboxes.map(plainListOf);
  const links = [...cut].toSorted((a, b) => a - b);
  const historyKey = history === undefined ? null : codec!.encode(history).join();
  const learnt = [...known.keys()].toSorted();
  const pausedNodes = [...paused].toSorted((a, b) => a - b);
  return JSON.stringify([bytes, up, inboxLists, left, links, pausedNodes, historyKey, learnt]);
};

/**
 * Returns the label of each outcome that a node's rule offers for an event: `[]` if the rule is not
 * enabled, and `[undefined]` if it does not choose.
 */
export type OfferedLabels = (
  world: GlobalState,
  node: Node,
  event: number,
) => readonly (string | undefined)[];
