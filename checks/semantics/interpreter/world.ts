/** A global state as plain values, and the effects of actions that run no rule. */
import { callModel } from "../../model/apply.ts";
import { type Knowledge, learntFrom, missingFor } from "../adversary/knowledge.ts";
import type { EnvelopeTable } from "../network/envelopes.ts";
import { enter, without, twice, type Envelopes, type Inbox } from "../network/inbox.ts";
import type { Instance, Node } from "../../model/instance.ts";

export interface World {
  readonly states: readonly object[];
  readonly up: readonly boolean[];
  /** Intern ids of envelopes, from the interpreter's table. */
  readonly inboxes: readonly Inbox[];
  /** Remaining amounts of the budgets. */
  readonly left: readonly number[];
  /** Cut links, as `from * nodes + to`. */
  readonly cut: ReadonlySet<number>;
  readonly history: object | undefined;
  /** Traitors take no steps, and say what they like. They are the same in all worlds of a run. */
  readonly traitors: readonly number[];
  /** The signatures that they can pass on. */
  readonly known: Knowledge;
}

export interface ActionResult {
  readonly world: World;
  /** Intern ids of the envelopes that were sent. */
  readonly sends: readonly number[];
  /** Envelopes that were not sent any more, since the node crashed in mid-step. */
  readonly unsent: readonly number[];
}

/** The result of an action that sends nothing. */
export const still = (world: World): ActionResult => ({ world, sends: [], unsent: [] });

/**
 * Thrown for an action that is not enabled. Its message says why. It has no stack, which would take
 * longer to collect than most actions: callers try all of them, to see which are enabled.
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

/** Thrown if it is the rule that does not enable the action. */
export class NotEnabled extends Impossible {
  override readonly name = "NotEnabled";
  readonly rule: string;
  constructor(rule: string, answer: string) {
    super(`${rule} is ${answer}`);
    this.rule = rule;
  }
}

/**
 * Takes one from a budget.
 * @param pool the number of the budget, or -1 if the scenario has none.
 * @throws Impossible if there is none, or if it is used up.
 */
export const spend = (world: World, pool: number, what: string): World => {
  const left = world.left[pool];
  if (left === undefined) throw new Impossible(`the scenario has no budget for ${what}`);
  if (left === 0) throw new Impossible(`the budget of ${what} is used up`);
  return { ...world, left: world.left.with(pool, left - 1) };
};

/** Takes a node down. With `resetsLinks`, the messages in flight to it are lost. */
export const withNodeDown = (world: World, { scenario }: Instance, node: number): World => ({
  ...world,
  up: world.up.with(node, false),
  inboxes: scenario.resetsLinks === true ? world.inboxes.with(node, []) : world.inboxes,
});

/** Puts envelopes into the inboxes of their receivers. */
export const deliverAll = (
  world: World,
  instance: Instance,
  sends: readonly number[],
  envelopes: EnvelopeTable,
): World => {
  const { scenario, signatures } = instance;
  const inboxes = [...world.inboxes];
  const traitors = new Set(world.traitors);
  const learnt = signatures.isEmpty
    ? []
    : sends.flatMap((sent) => learntFrom({ instance, envelopes }, traitors, sent));
  const entries = learnt.map((signed) => [signatures.keyOf(signed), signed] as const);
  const known = learnt.length === 0 ? world.known : new Map([...world.known, ...entries]);
  for (const envelope of sends) {
    const to = envelopes.receiver(envelope);
    if (world.traitors.includes(to)) continue;
    if (scenario.resetsLinks === true && !world.up[to]) continue;
    inboxes[to] = enter(inboxes[to]!, envelope, envelopes);
  }
  return { ...world, inboxes, known };
};

/** The messages of loyal nodes in all inboxes, which may hold forwarded votes too. */
export const inFlight = ({ inboxes, traitors }: World, { sender }: Envelopes): readonly number[] =>
  inboxes.flatMap((inbox) => [...inbox].filter((envelope) => !traitors.includes(sender(envelope))));

/** @throws Impossible if traitors would need a signature that they do not have. */
export const needSignatures = (
  { traitors, known }: World,
  instance: Instance,
  sent: number,
  envelopes: EnvelopeTable,
): void => {
  const has = (key: string): boolean => known.has(key);
  const missing = missingFor({ instance, envelopes }, new Set(traitors), sent, has);
  if (missing !== null) throw new Impossible(`no traitor has the ${missing}`);
};

/** Removes the messages that can never matter again, as the model claims them. */
export const withoutObsolete = (
  world: World,
  { nodes }: Instance,
  envelopes: EnvelopeTable,
): World => {
  const inboxes = nodes.map(({ index, receives, context }) => {
    const inbox = world.inboxes[index]!;
    if (receives.every(({ obsolete }) => obsolete === null)) return inbox;
    return [...inbox].filter((envelope) => {
      const { obsolete, name } = receives[envelopes.tag(envelope)]!;
      const [state, event] = [world.states[index]!, envelopes.event(envelope)];
      return !callModel(() => obsolete?.(state, event, context), { rule: `obsolete.${name}` });
    });
  });
  return { ...world, inboxes };
};

/** Drops or duplicates one message of an inbox. */
export const withMessageFault = (
  world: World,
  kind: "drop" | "duplicate",
  { index, receives }: Node,
  place: number,
  tag: number,
): World => {
  const inbox = world.inboxes[index]!;
  const changed = kind === "drop" ? without(inbox, place) : twice(inbox, place);
  const spent = spend(world, receives[tag]![kind], `${kind} of ${receives[tag]!.tag}`);
  return { ...spent, inboxes: world.inboxes.with(index, changed) };
};

/** @throws Impossible if one of the nodes is down, or a traitor. */
export const needActing = ({ up, traitors }: World, nodes: readonly Node[]): void => {
  for (const { id, index } of nodes)
    if (!up[index] || traitors.includes(index))
      throw new Impossible(`${id} is ${up[index] ? "a traitor" : "down"}`);
};

/**
 * Whether a peer is down, with no message from it in flight to the node. For a timer that takes a
 * cut for a crash, a cut link is enough. A traitor may be silent at any time.
 */
export const isSilent = (
  { up, inboxes, cut, traitors }: World,
  { indexOf, nodes }: Instance,
  { index }: Node,
  { peer: id, seesCuts }: NonNullable<Node["inputs"][number]["detects"]>,
  { sender }: Envelopes,
): boolean => {
  const peer = indexOf.get(id)!;
  if (traitors.includes(peer)) return true;
  if (seesCuts && cut.has(peer * nodes.length + index)) return true;
  return !up[peer] && ![...inboxes[index]!].some((envelope) => sender(envelope) === peer);
};

/** Whether a peer is a traitor, and nothing but its own choice lets a timer about it expire. */
export const isSilentByChoice = (
  { cut, traitors }: World,
  { indexOf, nodes }: Instance,
  { index }: Node,
  { peer: id, seesCuts }: NonNullable<Node["inputs"][number]["detects"]>,
): boolean => {
  const peer = indexOf.get(id)!;
  return traitors.includes(peer) && !(seesCuts && cut.has(peer * nodes.length + index));
};

/** @throws Impossible if one of the links is cut. */
export const needLinks = ({ cut }: World, { nodes }: Instance, links: readonly number[]): void => {
  const missing = links.find((link) => cut.has(link));
  if (missing === undefined) return;
  const [from, to] = [Math.floor(missing / nodes.length), missing % nodes.length];
  throw new Impossible(`nothing passes from ${nodes[from]!.id} to ${nodes[to]!.id}`);
};

/** Cuts the links of a partition. */
export const partitioned = (world: World, { partitions }: Instance, number: number): World => {
  const partition = partitions[number];
  if (partition === undefined) throw new Impossible("the scenario has no such partition");
  const { links, budget, kind } = partition;
  if (links.every((link) => world.cut.has(link))) throw new Impossible("it is cut already");
  return { ...spend(world, budget, kind), cut: new Set([...world.cut, ...links]) };
};

export const healed = (world: World, { partitions }: Instance): World => {
  if (partitions.length === 0) throw new Impossible("no link heals without a budget of partitions");
  if (world.cut.size === 0) throw new Impossible("no link is cut");
  return { ...world, cut: new Set() };
};

export const isSameWorld = (instance: Instance, a: World, b: World): boolean =>
  keyOf(instance, a) === keyOf(instance, b);

/** A text that equal worlds have in common. */
export const keyOf = (
  { nodes, history: codec }: Instance,
  { states, up, inboxes, left, cut, history, known }: World,
): string => {
  const bytes = states.map((state, at) => nodes[at]!.state.encode(state).join());
  const inside = inboxes.map((inbox) => [...inbox].join());
  const links = [...cut].toSorted((a, b) => a - b);
  const remembered = history === undefined ? null : codec!.encode(history).join();
  const learnt = [...known.keys()].toSorted();
  return JSON.stringify([bytes, up, inside, left, links, remembered, learnt]);
};
