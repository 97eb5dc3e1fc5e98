/**
 * Lists a node's enabled actions in a random run: the same set that the interpreter accepts, but
 * computed from memoised steps. For a mid-step crash, the caller chooses which messages are still
 * sent.
 */
import type { Loss } from "../../../impl/adapter.ts";
import { forgeriesBy } from "../../semantics/adversary/signing.ts";
import type { Interpreter } from "../../semantics/interpreter/interpreter.ts";
import type { World } from "../../semantics/interpreter/world.ts";
import type { Action } from "../../semantics/actions.ts";
import { inputEvent, messageEvent, NONE } from "../../semantics/network/events.ts";
import type { Instance, Node } from "../../model/instance.ts";
import { deliverable } from "../../semantics/network/inbox.ts";
import type { Cores } from "./cores.ts";

/** The enabled actions and disabled events of a node in one global state. */
export interface NodeActions {
  readonly actions: readonly Action[];
  /**
   * Events whose rule is disabled, except messages that a FIFO link discards, since a discard is an
   * action.
   */
  readonly declined: readonly number[];
}

/** Access to the model's transitions from the nodes' current states. */
export interface Rules extends Pick<Cores, "sources" | "step"> {
  readonly interpreter: Pick<Interpreter, "mayFire">;
}

/** The actions that stop a node, and the data lost in each. */
export const LOSSES: Readonly<Partial<Record<Action["kind"], Loss>>> = {
  crash: "nothing",
  "power-loss": "unsynced",
};

/** Whether a budget exists and is not used up. */
const hasBudget = ({ left }: World, pool: number): boolean => pool >= 0 && left[pool]! > 0;

export const enabledActions = (rules: Rules, world: World, node: Node): NodeActions => {
  if (world.traitors.includes(node.index)) return { actions: [], declined: [] };
  if (!world.up[node.index]) return { actions: restarts(rules, world, node), declined: [] };
  const declined: number[] = [];
  const own = [
    ...received(rules, world, node, declined),
    ...forged(rules, world, node, declined),
    ...inputs(rules, world, node, declined),
  ];
  const mayStop = hasBudget(world, node.faults.crashMidStep);
  const stopping = own.filter(({ kind }) => mayStop && kind !== "discard" && kind !== "suspect");
  const actions = [
    ...own,
    ...messageFaults(rules, world, node),
    ...(["crash", "power-loss"] as const).flatMap((kind): readonly Action[] => {
      const pool = node.faults[kind === "crash" ? "crash" : "powerLoss"];
      return hasBudget(world, pool) ? [{ kind, node: node.index, subject: 0 }] : [];
    }),
    ...stopping.map((action) => ({ ...action, leaving: 0 })),
  ];
  return { actions, declined };
};

/**
 * Returns the deliver and discard actions of a node. Messages whose rule is disabled stay in
 * flight, and are appended to `declined`.
 */
const received = (
  rules: Rules,
  { inboxes, cut }: World,
  node: Node,
  declined: number[],
): readonly Action[] => {
  const { envelopes, instance } = rules.sources;
  const { index } = node;
  const inbox = inboxes[index]!;
  return deliverable(inbox, envelopes).flatMap((place): readonly Action[] => {
    const subject = inbox[place]!;
    if (cut.has(envelopes.sender(subject) * instance.nodes.length + index)) return [];
    const event = messageEvent(subject);
    if (rules.step(node, event) !== NONE) return [{ kind: "deliver", node: index, subject }];
    if (envelopes.kind(subject) === "fifo") return [{ kind: "discard", node: index, subject }];
    declined.push(event);
    return [];
  });
};

/**
 * Returns the deliveries of messages that traitors can forge for a node at any time. Messages whose
 * rule is disabled are appended to `declined` instead.
 */
const forged = (
  { sources: { envelopes, instance }, step }: Rules,
  { traitors, cut, known }: World,
  node: Node,
  declined: number[],
): readonly Action[] => {
  const { index } = node;
  const connected = traitors.filter((from) => !cut.has(from * instance.nodes.length + index));
  // Return early: without traitors, message schemas may be too large to enumerate.
  if (connected.length === 0) return [];
  const forgeries = forgeriesBy(new Set(traitors), [...known.values()], instance, node);
  return connected.flatMap((from) =>
    forgeries.flatMap(({ tag, payload }): readonly Action[] => {
      const subject = envelopes.intern(from, index, tag, payload, 0);
      const event = messageEvent(subject);
      if (step(node, event) !== NONE) return [{ kind: "deliver", node: index, subject }];
      declined.push(event);
      return [];
    }),
  );
};

/** Returns a node's enabled timers (including false suspicions) and client requests. */
const inputs = (rules: Rules, world: World, node: Node, declined: number[]): readonly Action[] =>
  node.inputs.flatMap(({ kind, budget, detects }, subject): readonly Action[] => {
    if (kind === "restart") return [];
    const event = inputEvent(subject);
    if (rules.step(node, event) === NONE) {
      declined.push(event);
      return [];
    }
    if (budget >= 0 && !hasBudget(world, budget)) return [];
    if (rules.interpreter.mayFire(world, node, subject))
      return [{ kind, node: node.index, subject }];
    return hasBudget(world, detects?.suspect ?? -1)
      ? [{ kind: "suspect", node: node.index, subject }]
      : [];
  });

const messageFaults = ({ sources }: Rules, world: World, node: Node): readonly Action[] => {
  if (node.receives.every(({ drop, duplicate }) => drop < 0 && duplicate < 0)) return [];
  const inbox = world.inboxes[node.index]!;
  return (["drop", "duplicate"] as const).flatMap((kind) =>
    deliverable(inbox, sources.envelopes).flatMap((place): readonly Action[] => {
      const subject = inbox[place]!;
      const pool = node.receives[sources.envelopes.tag(subject)]![kind];
      return hasBudget(world, pool) ? [{ kind, node: node.index, subject }] : [];
    }),
  );
};

const restarts = (rules: Rules, world: World, node: Node): readonly Action[] => {
  if (!hasBudget(world, node.faults.restart)) return [];
  return node.inputs.flatMap(({ kind }, subject): readonly Action[] => {
    const mayRestart = kind === "restart" && rules.step(node, inputEvent(subject)) !== NONE;
    return mayRestart ? [{ kind, node: node.index, subject }] : [];
  });
};

/** Returns the enabled actions of the network: partitions and healing. */
export const linkActions = ({ partitions }: Instance, world: World): readonly Action[] => {
  if (partitions.length === 0) return [];
  const heal: Action = { kind: "heal", node: -1, subject: 0 };
  const splits = partitions.flatMap(({ kind, links, budget }, subject): readonly Action[] => {
    const isNew = links.some((link) => !world.cut.has(link));
    return isNew && hasBudget(world, budget) ? [{ kind, node: -1, subject }] : [];
  });
  return world.cut.size > 0 ? [...splits, heal] : splits;
};
