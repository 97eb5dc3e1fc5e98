/** A node of an instance, and the types of messages that it receives. */
import type { Context, NetworkKind, NodeId } from "../../../models/language/protocol.ts";
import type { FaultKey, FaultTarget } from "../../results/faults.ts";
import type { STORE_FAULTS, StoreFault } from "../../results/store-faults.ts";
import type { InterruptedRule } from "../../results/trace.ts";
import type { Handler } from "../apply.ts";
import type { Slot } from "../byzantine/slot.ts";
import type { Codec } from "../schema/codec.ts";
import type { Shape } from "../schema/shape.ts";
import type { Input } from "./inputs.ts";
import type { Notice } from "./network-kinds.ts";
import type { Obsolete } from "./obsolete.ts";
import type { Votes } from "./votes.ts";
import type { DeclaredStore } from "../../../models/language/store-names.ts";

export interface Node {
  readonly index: number;
  readonly id: NodeId;
  readonly role: string;
  readonly context: Context;
  readonly state: Codec;
  readonly shape: Shape;
  /**
   * The message types that the node handles, in declaration order. A type's index is its numeric
   * id.
   */
  readonly receives: readonly MessageType[];
  /** Maps the name of each message type that can be sent to the node to its index in `receives`. */
  readonly tagNumber: ReadonlyMap<string, number>;
  /**
   * The events that can happen at this node without a message: timers, then requests, then
   * restarts. A timer or request has an entry for each possible payload, in canonical order. There
   * is one restart for each distinct state in which the node may restart.
   */
  readonly inputs: readonly Input[];
  /** The rule that the node runs at the end of each round; null in asynchronous models. */
  readonly roundEnd: Handler | null;
  readonly faults: FaultBudgets<"node" | "connection" | "clock" | "disk">;
  /** The kinds of crash that can interrupt the node's rules between two file system calls. */
  readonly interruptedBy: readonly InterruptedRule["fault"][];
  /** The fields of the state that survive a crash. */
  readonly durable: readonly string[];
  /** Whether the node is down in the initial state. */
  readonly startsDown: boolean;
  /** Maps the node's state to its state after a power loss, which discards unsynced writes. */
  readonly afterPowerLoss: (state: object) => object;
}

/**
 * Maps each fault with the given kind of target to the index of the budget counter that limits the
 * fault, or to -1 if the scenario does not allow the fault.
 */
type FaultBudgets<Of extends FaultTarget> = Readonly<Record<FaultKey<"checker", Of>, number>>;

export interface MessageType extends Handler, FaultBudgets<"message"> {
  /**
   * Tests whether the message can never again affect a node in a given state; null if undeclared.
   */
  readonly obsolete: Obsolete | null;
  /**
   * Set if the vote-counting reduction (`countsVotes`) delivers a whole quorum of these messages in
   * one step instead of singly.
   */
  readonly votes: Votes | null;
  readonly payload: Codec;
  readonly shape: Shape;
  readonly slot: Slot;
  readonly network: NetworkKind;
  /** The longest time that the message may stay in flight; `Infinity` if there is no bound. */
  readonly delay: number;
  /**
   * `Disconnected` or `Reconnected` if this type is a connection event, which the checker
   * generates; null for a message that nodes send.
   */
  readonly notice: Notice | null;
  /**
   * For a request to the shared store, the faulty ways to handle it, such as losing the reply. The
   * list is empty for all other messages.
   */
  readonly outcomes: readonly DeliveryOutcome[];
  /**
   * Set for the message that stands for a store's open watch. Its rule declines it, and only a
   * fault delivers it. It does not count for `inboxEmpty` or `caps`.
   */
  readonly isFaultOnly?: true;
  /** Set for the event of a watch, which counts for `caps.events`. */
  readonly isWatchEvent?: true;
  /** Set for a request to a store that has a reply, and for such a reply. */
  readonly call?: {
    readonly store: DeclaredStore;
    readonly isRequest: boolean;
    /** For a reply, the faults of the scenario after which its receiver gets `Failed`. */
    readonly reportedLosses: readonly CallLoss[];
  };
}

/** A fault of the network that can lose the request or the reply of a call. */
export type CallLoss = "drop" | "disconnect";

/** A faulty way in which the shared store may handle a request, such as losing the reply. */
interface DeliveryOutcome {
  readonly fault: StoreFault;
  readonly kind: (typeof STORE_FAULTS)[number]["kind"];
  /** The index of the budget counter that this fault decrements. */
  readonly budget: number;
  /**
   * The store has an extra copy of the request's message type, whose rule injects this fault. This
   * is the index of that copy in the store's `receives`.
   */
  readonly type: number;
}
