/** Actions encoded as integers: the kind in the low bits, the subject above them. */
import { ACTION_KINDS, type ActionKind } from "../results/trace.ts";

/**
 * `subject` depends on the kind: the envelope that is delivered, discarded, lost or copied; the
 * input of the node; the joint step or the partition. `node` is -1 where an action belongs to no
 * node.
 */
export interface Action {
  readonly kind: ActionKind;
  readonly node: number;
  readonly subject: number;
  /** Set if the node crashes during the step: a bit for each of its sends that still leaves. */
  readonly leaving?: number;
  /**
   * Set if a traitor has sent the message: whether a loyal node in its place would have, too. Such
   * a message is delivered without being in flight.
   */
  readonly said?: "truth" | "lie";
  /** Set for a failure detector that expires only if its peer, a traitor, chooses to be silent. */
  readonly isInduced?: true;
}

/**
 * All kinds of actions, plus `mid-step`: a step during which the node crashes; `lie`: the delivery
 * of a message that a traitor makes up; and `induced`: a timer that a traitor lets expire.
 */
const KINDS = [...ACTION_KINDS, "mid-step", "lie", "induced"] as const;
export type Kind = (typeof KINDS)[number];
const BITS = 5;
if (KINDS.length > 1 << BITS)
  throw new Error(`${KINDS.length} kinds of actions do not fit into ${BITS} bits: raise BITS`);

/** Kinds that are faults. Quiescence and deadlocks ignore them. */
export const FAULTS: ReadonlySet<Kind> = new Set([
  "drop",
  "duplicate",
  "suspect",
  "crash",
  "power-loss",
  "mid-step",
  "partition",
  "one-way",
  "lie",
  "induced",
]);

export const isFault = ({ kind, leaving }: Action): boolean =>
  leaving !== undefined || FAULTS.has(kind);
/**
 * Whether a run may end where an action of this kind is enabled: no fault has to happen, and in a
 * lossy network no message has to arrive.
 */
export const isOptional = (kind: Kind, isLossy: boolean): boolean =>
  FAULTS.has(kind) || (isLossy && kind === "deliver");

/** Whether traitors decide if an action happens. */
export const isUpToTraitors = ({ said, isInduced }: Action): boolean =>
  said !== undefined || isInduced === true;

/** Whether a run may end where this action is enabled. */
export const isLeftToChance = (action: Action, isLossy: boolean): boolean =>
  isUpToTraitors(action) || isFault(action) || isOptional(action.kind, isLossy);

/** Whether two actions are equal, whether they are marked as lies or not. */
export const isSameAction = (one: Action, other: Action | undefined): boolean =>
  one.kind === other?.kind &&
  one.node === other.node &&
  one.subject === other.subject &&
  one.leaving === other.leaving;

export const kindOf = (action: number): Kind => KINDS[action & ((1 << BITS) - 1)]!;
export const subjectOf = (action: number): number => action >> BITS;
export const actionOf = (kind: Kind, subject: number): number =>
  (subject << BITS) | KINDS.indexOf(kind);

/** Interns steps during which the node crashes: (action, sends that leave) -> action `mid-step`. */
export class MidSteps {
  readonly #actions: number[] = [];
  readonly #leaving: number[] = [];
  readonly #numbers = new Map<string, number>();

  /** Encodes `action` with a crash in its middle. `leaving` has a bit for each send that leaves. */
  intern(action: number, leaving: number): number {
    const key = `${action} ${leaving}`;
    const known = this.#numbers.get(key);
    if (known !== undefined) return actionOf("mid-step", known);
    this.#numbers.set(key, this.#actions.length);
    this.#actions.push(action);
    return actionOf("mid-step", this.#leaving.push(leaving) - 1);
  }

  /** Decodes an action of a node. */
  read(node: number, action: number): Action {
    const kind = kindOf(action);
    const subject = subjectOf(action);
    if (kind === "lie") return { kind: "deliver", node, subject, said: "lie" };
    if (kind === "induced") return { kind: "timer", node, subject, isInduced: true };
    if (kind !== "mid-step") return { kind, node, subject };
    return { ...this.read(node, this.#actions[subject]!), leaving: this.#leaving[subject]! };
  }
}
