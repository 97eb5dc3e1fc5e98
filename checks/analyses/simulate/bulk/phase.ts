/**
 * A phase of a bulk run, which is roughly one view of a protocol: the timers fire, and then messages
 * flow until nothing moves. Each kind of message reaches all, most, some, one or no nodes. So a few
 * draws decide what takes a hundred choices if messages are picked one at a time.
 */
import { getOrCreate, groupedBy } from "../../../base/collections.ts";
import type { Node } from "../../../model/instance.ts";
import { isInOrder } from "../../../model/instance/network-kinds.ts";
import { drawRate, drawSpeed } from "../guided/phase.ts";
import type { Dice } from "./dice.ts";
import type { Environment } from "./environment.ts";
import { Post } from "./post.ts";
import { rewind } from "./rewind.ts";
import {
  type Actor,
  type BulkRun,
  copiesOf,
  type Letter,
  LIE,
  type Listener,
  type Point,
  type Step,
} from "./run.ts";
import type { Style } from "./style.ts";

export interface PhaseSetting {
  readonly run: BulkRun;
  readonly dice: Dice;
  readonly style: Style;
  readonly environment: Environment;
  /** The number of phases just before this one in which no loyal node has moved. */
  readonly idle: number;
  /** The indices of the actors on one side of a partition; null without one. */
  readonly side: ReadonlySet<number> | null;
  /** Is called for each step of the global state, when `run.point` is just after it. */
  readonly onStep: (step: Step) => void;
}

/** The payloads of one timer or request, as indices into a node's `inputs`. */
interface InputGroup {
  readonly tag: string;
  readonly inputs: readonly number[];
  readonly isLimited: boolean;
  /** Whether it is a timer without a limit, which fires at all nodes together. */
  readonly isPeriodic: boolean;
}

/** After this many idle phases, one phase delivers everything, so that the run can become quiescent. */
export const FINAL_IDLE = 3;
/** The most steps of all actors in a phase, since nodes may answer each other forever. */
const MAX_STEPS = 600;
const LAST_RANK = 8;
const SINGLE_STEPS = 50;

export class BulkPhase implements Listener {
  /** Whether a step of a loyal node has had an effect. */
  hasMoved = false;
  /** Whether the phase has ended at a step that changes the run's target. */
  hasHit = false;
  readonly #setting: PhaseSetting;
  readonly #run: BulkRun;
  readonly #dice: Dice;
  readonly #style: Style;
  readonly #post: Post;
  readonly #isFinal: boolean;
  /** Whether every message reaches every loyal node. */
  readonly #isCalm: boolean;
  readonly #steps: Step[] = [];
  readonly #hearers = new Map<string, readonly boolean[]>();
  /** Whether each request, or timer with a limit, is still to happen in this phase. */
  readonly #wanted = new Map<string, boolean>();
  /** For each traitor and each timer or request, the order in which its first twin tries payloads. */
  readonly #payloads = new Map<string, readonly number[]>();
  /** For each actor, the twin of each traitor that it hears first; null if all hear the same first. */
  readonly #camps: readonly number[] | null;
  #maxSteps = MAX_STEPS;

  constructor(setting: PhaseSetting) {
    const { run, dice, style, idle, side } = setting;
    this.#setting = setting;
    this.#run = run;
    this.#dice = dice;
    this.#style = style;
    this.#isFinal = idle >= FINAL_IDLE;
    this.#isCalm = dice.chance(idle / FINAL_IDLE);
    this.#post = new Post(run, dice, this.#isFinal ? 0 : style.lies, side !== null);
    this.#camps = dice.chance(style.camps) ? run.actors.map(({ twin }) => twin || 1 + dice.below(2)) : null;
  }

  /** @param firstSends the messages that each actor sends in its initial state, in the first phase. */
  play(firstSends: readonly (readonly number[])[] = []): void {
    const run = this.#run;
    const dice = this.#dice;
    const { environment, idle } = this.#setting;
    for (const [index, sends] of firstSends.entries()) this.#send(sends, index, null);
    this.#post.twist();
    this.#release();

    const before = { point: run.point, actors: copiesOf(run.actors) };
    environment.doChores(idle > 0 ? 1 : 0.4, this);
    if (idle === 0 && dice.chance(this.#style.singleSteps)) return this.#takeSingleSteps();

    if (idle > 0 || dice.chance(run.point.length > 0 ? this.#style.timers : 0.3)) this.#fireTimers();
    const fixed = this.#steps.length;
    if (!this.#isCalm && dice.chance(0.1)) this.#maxSteps = fixed + 1 + dice.below(40);
    this.#flow();

    if (this.hasHit && !run.isOver) {
      rewind(run, { ...before, steps: this.#steps, letters: this.#post.letters, fixed });
      this.#cutOff(this.#steps.at(-1)!);
    } else environment.passTime(this);
    if ((idle === 0 || this.hasMoved) && dice.chance(this.hasHit ? 0.9 : this.#style.loss))
      this.#holdBack();
  }

  allows({ node }: Actor, { status }: Point): boolean {
    const { target, dissents } = this.#style;
    const values = status.sights[target]?.values;
    const earlier = this.#run.point.status.sights[target]?.values;
    if (!dissents || this.#isFinal || values === earlier || status.violated !== null) return true;
    const value = values![node.index]!;
    return value === earlier![node.index] || !earlier!.includes(value);
  }

  onStep(step: Step, before: Point): void {
    const { point } = this.#run;
    this.#steps.push(step);
    this.#send(step.sends, step.actor, step);
    if (step.actor === null) this.#wakeAll();
    else this.#post.awake.add(step.actor);
    if (point === before) return;

    this.#setting.onStep(step);
    this.hasMoved ||= step.hasEffect;
    const { target, aims } = this.#style;
    const isSeen = point.status.sights[target] !== before.status.sights[target];
    this.hasHit ||= isSeen && step.actor !== null && !this.#isFinal && this.#dice.chance(aims);
  }

  get #isOver(): boolean {
    return this.hasHit || this.#steps.length >= this.#maxSteps || this.#run.isOver;
  }

  #send(sends: readonly number[], actor: number | null, cause: Step | null): void {
    const sender = this.#run.actors[actor ?? -1];
    this.#post.send(sends, sender?.twin ? sender : null, cause);
  }

  #wakeAll(): void {
    for (const { index } of this.#run.actors) this.#post.awake.add(index);
  }

  /** Views are bounded, so a run that is stuck gets the messages that were held back. */
  #release(): void {
    const { actors, loyal, point, memos } = this.#run;
    const { idle } = this.#setting;
    const releases = this.#dice.chance(idle / 2);
    for (const actor of actors) {
      if (this.#isFinal || this.#dice.chance(idle / 4)) actor.isCutOff = false;
      if (!releases) continue;
      actor.inbox = [...actor.held, ...actor.inbox];
      actor.held = [];
    }
    if (this.#isFinal)
      for (const actor of loyal)
        actor.inbox = Array.from(point.position.world.inboxes[actor.node.index]!, (envelope) => {
          const sender = memos.machine.envelopes.sender(envelope);
          const from = loyal.findIndex(({ node }) => node.index === sender);
          return { envelope, to: actor.index, from, cause: null };
        });
    this.#wakeAll();
  }

  /** Sets aside what has not arrived. A reliable queue cannot skip a message, so it keeps its own. */
  #holdBack(): void {
    const { envelopes } = this.#run.memos.machine;
    const isQueued = ({ envelope }: Letter): boolean =>
      !envelopes.isLossy && isInOrder(envelopes.kind(envelope));
    for (const actor of this.#run.actors) {
      actor.held = actor.inbox.filter((letter) => !isQueued(letter));
      actor.inbox = actor.inbox.filter(isQueued);
    }
  }

  /** Often isolates the node that has just decided, which would otherwise tell the others. */
  #cutOff({ actor }: Step): void {
    const { actors } = this.#run;
    if (actor === null || this.#dice.chance(0.4) || actors.some(({ isCutOff }) => isCutOff)) return;
    actors[actor]!.isCutOff = true;
  }

  #fireTimers(): void {
    const dice = this.#dice;
    const ragged = this.#isFinal ? 0 : this.#style.ragged;
    const share = dice.chance(ragged) ? 0.6 : 1;
    const skipped = new Map<string, boolean>();
    for (const actor of this.#run.actors.filter(() => dice.chance(share)))
      for (const group of inputGroupsOf(actor.node))
        if (group.isPeriodic && !getOrCreate(skipped, group.tag, () => dice.chance(ragged)))
          this.#fire(actor, group);
  }

  /** Fires a timer or request with a random payload that has an effect, if there is one. */
  #fire(actor: Actor, { tag, inputs }: InputGroup): boolean {
    if (this.#isOver) return false;
    if (inputs.length === 1) return this.#run.fire(actor, inputs[0]!, this);

    // The twins of a traitor try the payloads in opposite orders, so that they equivocate.
    const { node, twin } = actor;
    const shuffle = () => this.#dice.shuffled(inputs);
    const order = twin === 0 ? shuffle() : getOrCreate(this.#payloads, `${tag} ${node.index}`, shuffle);
    return (twin === 2 ? order.toReversed() : order).some((input) => this.#run.fire(actor, input, this));
  }

  #flow(): void {
    const run = this.#run;
    const dice = this.#dice;
    const post = this.#post;
    const ranks = dice.chance(0.85) ? this.#drawRanks() : null;
    const mayInvent = run.traitors.size > 0 && !this.#isFinal;
    let inventions = mayInvent && dice.chance(this.#style.inventions) ? 2 : 0;
    while (!this.#isOver) {
      if (!this.#isCalm && dice.chance(this.#style.faults)) this.#setting.environment.injectFault(this);
      const actors = dice.shuffled(run.actors);
      for (const actor of actors) this.#request(actor);
      if (post.awake.size === 0 && !post.awaitsLies && !(inventions-- > 0 && post.invent())) return;

      for (const actor of actors) {
        if (this.#isOver) return;
        post.twist();
        if (post.awake.delete(actor.index)) this.#drain(actor, ranks);
      }
    }
  }

  /** A node makes each request once in a phase. An event with a limit happens at a single node. */
  #request(actor: Actor): void {
    for (const group of inputGroupsOf(actor.node)) {
      if (group.isPeriodic) continue;
      const name = group.isLimited ? group.tag : `${group.tag} ${actor.index}`;
      const chance = this.#isFinal ? 1 : group.isLimited ? 0.6 : this.#style.requests;
      if (getOrCreate(this.#wanted, name, () => this.#dice.chance(chance)) && this.#fire(actor, group))
        this.#wanted.set(name, false);
    }
  }

  /**
   * Draws the order in which all nodes hear the actors, with that of lies last in the list. Traitors
   * and lagging nodes often come first, so that quorums hold as little knowledge as they can.
   */
  #drawRanks(): readonly number[] {
    const dice = this.#dice;
    const prefersLaggards = dice.chance(0.6);
    const leads = [0, dice.pick([-2, -1, -1, 1]), dice.pick([-2, -1, -1, 1])];
    const rankOf = ({ twin, steps }: Actor): number =>
      prefersLaggards ? (twin > 0 ? -1 : 0) + steps / (steps + MAX_STEPS) : leads[twin]!;
    const ranks = this.#run.actors.map((actor) => rankOf(actor) + dice.next() / MAX_STEPS ** 2);
    return [...ranks, dice.pick([-3, -3, 0])];
  }

  /** Delivers to an actor all that the phase lets through. */
  #drain(actor: Actor, ranks: readonly number[] | null): void {
    const open = actor.inbox.filter((letter) => this.#passes(letter));
    if (open.length === 0) return;
    const order = ranks ?? [...this.#run.actors, LIE].map(() => this.#dice.next());
    const { actors } = this.#run;
    const otherCamp = this.#camps === null ? -1 : 3 - this.#camps[actor.index]!;
    const rankOf = ({ from }: Letter): number =>
      order.at(from)! + (from !== LIE && actors[from]!.twin === otherCamp ? LAST_RANK : 0);
    if (open.length > 1) open.sort((a, b) => rankOf(a) - rankOf(b));
    for (const letter of open) if (!this.#isOver) this.#receive(actor, letter);
  }

  #receive(actor: Actor, letter: Letter): boolean {
    const isDone = this.#run.receive(actor, letter, this);
    if (isDone) actor.inbox.splice(actor.inbox.indexOf(letter), 1);
    return isDone;
  }

  #passes({ envelope, from, to }: Letter): boolean {
    const { actors, memos } = this.#run;
    const { side } = this.#setting;
    if (from !== LIE && from !== to)
      if (actors[from]!.isCutOff || (side !== null && side.has(from) !== side.has(to))) return false;
    const { tag } = memos.machine.envelopes.type(envelope);
    return (this.#hearers.get(tag) ?? this.#drawHearers(tag))[to]!;
  }

  /** Draws which actors hear a kind of message in this phase. */
  #drawHearers(tag: string): readonly boolean[] {
    const dice = this.#dice;
    const { actors, loyal } = this.#run;
    const { deafness, trouble } = this.#style;
    const twinHears = [true, !dice.chance(deafness / 2), !dice.chance(deafness)];
    const hears = actors.map(({ twin }) => twinHears[twin]!);

    if (!this.#isCalm && dice.chance(trouble)) {
      const receivers = loyal.filter(({ node }) => node.tagNumber.has(tag));
      const { length } = receivers;
      const some = 2 + dice.below(Math.max(0, length - 3));
      const count = Math.min(length - 1, dice.pick([0, 1, length - 1, some, some]));
      for (const { index } of dice.shuffled(receivers).slice(count)) hears[index] = false;
    }
    this.#hearers.set(tag, hears);
    return hears;
  }

  /**
   * Takes single steps with the weights of a guided search, for the interleavings that bulk deliveries
   * miss: some actors almost stand still, and each timer and request has a random rate.
   */
  #takeSingleSteps(): void {
    const run = this.#run;
    const dice = this.#dice;
    const { environment } = this.#setting;
    const speeds = run.actors.map(() => drawSpeed(dice));
    const rates = new Map<string, number>();
    for (let taken = 0; taken < SINGLE_STEPS && !this.#isOver; taken++) {
      this.#post.twist();
      if (run.traitors.size > 0 && dice.chance(this.#style.inventions / 10)) this.#post.invent();
      if (dice.chance(this.#style.faults / 4)) environment.injectFault(this);

      const weights = speeds.map((speed, index) => (this.#post.awake.has(index) ? speed : 0));
      if (this.#post.awake.size === 0) break;
      const actor = run.actors[dice.weighted(weights)]!;
      if (!this.#takeSingleStep(actor, rates)) this.#post.awake.delete(actor.index);
    }
    this.#post.twist();
    environment.passTime(this);
  }

  /** Returns false if the actor can do nothing. */
  #takeSingleStep(actor: Actor, rates: Map<string, number>): boolean {
    const dice = this.#dice;
    const groups = inputGroupsOf(actor.node);
    const letters = [...actor.inbox];
    const weights = [
      ...letters.map(() => 1),
      ...groups.map(({ tag }) => getOrCreate(rates, tag, () => drawRate(dice))),
    ];
    for (let left = weights.length; left > 0; left--) {
      const at = dice.weighted(weights);
      const letter = letters[at];
      if (letter ? this.#receive(actor, letter) : this.#fire(actor, groups[at - letters.length]!)) return true;
      weights[at] = 0;
    }
    return false;
  }
}

const INPUT_GROUPS = new WeakMap<Node, readonly InputGroup[]>();

/** Lists a node's timers and requests. Restarts and failure detectors belong to the environment. */
const inputGroupsOf = (node: Node): readonly InputGroup[] =>
  getOrCreate(INPUT_GROUPS, node, () => {
    const plain = [...node.inputs.entries()].filter(
      ([, { kind, detects }]) => kind !== "restart" && detects === null,
    );
    return Array.from(groupedBy(plain, ([, { tag }]) => tag), ([tag, entries]) => {
      const { kind, budget } = entries[0]![1];
      const inputs = entries.map(([input]) => input);
      return { tag, inputs, isLimited: budget >= 0, isPeriodic: kind === "timer" && budget < 0 };
    });
  });
