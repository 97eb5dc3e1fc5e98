/**
 * Actions: the choices that lead from one global state to the next, such as a delivery, a timer or
 * a fault. The interpreter uses `Action` records. The engine encodes an action as an integer, with
 * its kind in the low bits, and above them the id of the message, timer or other object that it
 * acts on.
 */
import { PairMap } from "../base/memory/pair-map.ts";
import type { Instance } from "../model/instance.ts";
import { FAULT_ACTIONS, faultRow } from "../results/faults.ts";
import { ACTION_KINDS, type ActionKind } from "../results/constants.ts";
import { STORE_FAULTS } from "../results/store-faults.ts";

/** One choice of the scheduler, which leads from a global state to a successor. */
export interface Action {
  readonly kind: ActionKind;
  /** The index of the node at which the action happens; -1 if it belongs to no node. */
  readonly node: number;
  /**
   * What the action acts on, depending on its kind:
   * - for a delivery, discard, drop or duplication, the interned id of the message;
   * - for a timer, request, restart or false suspicion, an index into the node's `inputs`;
   * - for a joint step, partition or disconnect, an index into the instance's list of these;
   * - for `elapse`, the duration;
   * - for `drift`, the node and whether its clock is slow or fast, as encoded by `driftOf`.
   */
  readonly subject: number;
  /** Set if the action's rule returns `oneOf`: the label of the outcome that is taken. */
  readonly choice?: string;
  /** Set if the node crashes mid-step: a bit set of the step's messages that are still sent. */
  readonly leaving?: number;
  /**
   * Set if the node crashes between two file system calls of the step's rule, and so sends nothing.
   * It is the index of that crash in `FileUse.crashes`.
   */
  readonly fileCrash?: number;
  /**
   * Set if the shared store handles the delivered request with a fault, such as a lost reply. It is
   * the index of that fault in the message type's `outcomes`.
   */
  readonly outcome?: number;
  /**
   * Set if the sender is a traitor: whether an honest node would have sent the same message. Such
   * messages are delivered without ever being in flight.
   */
  readonly said?: "truth" | "lie";
  /**
   * Set if a node's failure detector suspects a traitor that has not crashed. A traitor can provoke
   * this timeout by staying silent, so the action is the traitor's choice.
   */
  readonly isInduced?: true;
}

const OUTCOME_KINDS = STORE_FAULTS.map(({ kind }) => kind);
const isOutcomeKind = (kind: string): kind is (typeof OUTCOME_KINDS)[number] =>
  OUTCOME_KINDS.some((outcomeKind) => outcomeKind === kind);

/**
 * The kinds of integer-encoded actions: the kinds that traces show, plus `mid-step` (the node
 * crashes during a step), `lie` (the delivery of a forged message), `induced` (a timeout that a
 * traitor provokes), and one kind for each fault of the shared store.
 */
export const ALL_KINDS = [...ACTION_KINDS, "mid-step", "lie", "induced", ...OUTCOME_KINDS] as const;
export type EncodedKind = (typeof ALL_KINDS)[number];
const BITS = 5;
if (ALL_KINDS.length > 1 << BITS)
  throw new Error(`${ALL_KINDS.length} kinds of actions do not fit into ${BITS} bits: raise BITS`);

/** The action kinds that are faults. Quiescence and deadlock checks ignore them. */
export const FAULT_KINDS: ReadonlySet<EncodedKind> = new Set([
  ...FAULT_ACTIONS.filter((name) => faultRow(name).isRecovery !== true),
  "mid-step",
  "lie",
  "induced",
  ...OUTCOME_KINDS,
] as const);

export const isFault = ({ kind, leaving, outcome }: Action): boolean =>
  leaving !== undefined || outcome !== undefined || FAULT_KINDS.has(kind);

/**
 * Describes which messages a network may leave undelivered forever: all messages if `isLossy`,
 * otherwise only those that `mayNeverArrive` selects.
 */
interface Losses {
  readonly isLossy: boolean;
  readonly mayNeverArrive?: (envelope: number) => boolean;
}

/**
 * Whether a run may end while an action is enabled: faults are never required, and neither are
 * deliveries of messages that may be lost.
 */
export const isOptional = (kind: EncodedKind, subject: number, network: Losses): boolean =>
  FAULT_KINDS.has(kind) ||
  (network.isLossy && kind === "deliver") ||
  ((kind === "deliver" || kind === "discard") && network.mayNeverArrive?.(subject) === true);

/** Whether Byzantine nodes control whether an action happens. */
export const isTraitorControlled = ({ said, isInduced }: Action): boolean =>
  said !== undefined || isInduced === true;

/**
 * Whether an enabled action need never happen, so that a run may end without it. That is true of
 * faults, of actions that traitors control, and of deliveries of messages that the network may
 * lose.
 */
export const isOptionalAction = (action: Action, network: Losses): boolean =>
  isTraitorControlled(action) ||
  isFault(action) ||
  isOptional(action.kind, action.subject, network);

/** Returns an action with the outcome that it takes; unchanged if its rule does not choose. */
export const withChoice = (action: Action, choice: string | undefined): Action =>
  choice === undefined ? action : { ...action, choice };

/** Whether two actions are equal, ignoring whether they are marked as Byzantine lies. */
export const isSameAction = (action: Action, other: Action | undefined): boolean =>
  action.kind === other?.kind &&
  action.node === other.node &&
  action.subject === other.subject &&
  action.choice === other.choice &&
  action.leaving === other.leaving &&
  action.fileCrash === other.fileCrash &&
  action.outcome === other.outcome;

/**
 * Returns the name under which random runs group an action, to weight or disable the whole group:
 * the rule's name for timers, requests and joint steps, and otherwise the kind of action.
 */
export const actionClassOf = ({ nodes, joint }: Instance, action: Action): string => {
  const { kind, node, subject, leaving } = action;
  if (leaving !== undefined) return "mid-step";
  if (action.outcome !== undefined) return "store-fault";
  if (kind === "joint") return joint[subject]!.name;
  return kind === "timer" || kind === "request" ? nodes[node]!.inputs[subject]!.name : kind;
};

/** Returns the index of an action's kind in `ALL_KINDS`. */
export const kindIndexOf = (action: number): number => action & ((1 << BITS) - 1);
export const kindOf = (action: number): EncodedKind => ALL_KINDS[kindIndexOf(action)]!;
export const subjectOf = (action: number): number => action >> BITS;
export const actionOf = (kind: EncodedKind, subject: number): number =>
  (subject << BITS) | ALL_KINDS.indexOf(kind);

/**
 * Encodes a clock drift as one integer, for `Action.subject`: the node, and whether its clock loses
 * (`isSlow`) or gains a unit of time.
 */
export const driftOf = (node: number, isSlow: boolean): number => 2 * node + Number(isSlow);
export const isSlowDrift = (subject: number): boolean => subject % 2 === 1;
export const driftingNode = (subject: number): number => subject >> 1;

type Ending = Pick<Action, "leaving" | "fileCrash" | "outcome" | "choice">;

/**
 * Encodes as integers the steps that include a fault: a crash in mid-step, a crash between file
 * calls, or a fault of the shared store. Each pair of a plain action and a fault is interned, and
 * its id becomes the subject of the encoded action.
 */
export class MidSteps {
  readonly #actions: number[] = [];
  readonly #endings: Ending[] = [];
  readonly #ids = new PairMap();
  readonly #labels = new Map<string, number>();

  /**
   * Encodes `action` interrupted by a crash. `leaving` is a bit set of the messages that are still
   * sent.
   */
  intern(action: number, leaving: number): number {
    return this.#intern("mid-step", action, 3 * leaving, { leaving });
  }

  /**
   * Returns the integer code for "the node starts `action`, but crashes between two file system
   * calls of its rule".
   * @param fileCrash the index of the crash in `FileUse.crashes`.
   * @param choice the label of the interrupted outcome, if the rule chooses. Other transitions get
   * their label from their step, but this one has no step.
   */
  internFileCrash(action: number, fileCrash: number, choice: string | undefined): number {
    const crash = this.#intern("mid-step", action, 3 * fileCrash + 1, { leaving: 0, fileCrash });
    if (choice === undefined) return crash;
    const label = this.#labels.getOrInsertComputed(choice, () => this.#labels.size);
    return this.#intern("mid-step", crash, label, { choice });
  }

  /**
   * Encodes the delivery `action` to the shared store together with a fault, given as an index into
   * the message type's `outcomes`.
   */
  internOutcome(kind: EncodedKind, action: number, outcome: number): number {
    return this.#intern(kind, action, 3 * outcome + 2, { outcome });
  }

  /**
   * Interns a pair of an action and a fault during that action, and encodes it as an action.
   * @param key identifies the fault. Its remainder modulo 3 is 0 for a crash while sending, 1 for a
   * crash between file calls, and 2 for a fault of the shared store.
   */
  #intern(kind: EncodedKind, action: number, key: number, ending: Ending): number {
    const id = this.#ids.intern(action, key, this.#actions.length);
    this.#actions[id] = action;
    this.#endings[id] = ending;
    return actionOf(kind, id);
  }

  /** Decodes an action of a node. */
  read(node: number, action: number): Action {
    const kind = kindOf(action);
    const subject = subjectOf(action);
    if (kind === "lie") return { kind: "deliver", node, subject, said: "lie" };
    if (kind === "induced") return { kind: "timer", node, subject, isInduced: true };
    if (kind !== "mid-step" && !isOutcomeKind(kind)) return { kind, node, subject };
    return { ...this.read(node, this.#actions[subject]!), ...this.#endings[subject]! };
  }
}
