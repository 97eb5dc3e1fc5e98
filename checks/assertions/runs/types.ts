/** The public types of a scripted run, which are derived from the vocabulary of its model. */
import type { NodeId } from "../../../models/language/protocol.ts";
import type { RunOrigin } from "../../results/check-options.ts";
import type { Reduction } from "../../results/constants.ts";
import type { StoreFault } from "../../results/store-faults.ts";
import type {
  Counterexample,
  InterruptedRule,
  Relaxation,
  TraceTiming,
} from "../../results/trace.ts";

type AnyFields = Readonly<Record<string, unknown>>;
type AnyTags = Readonly<Record<string, AnyFields>>;
type EventKind = "receives" | "timers" | "requests";

/** The entry `K` of a model's types, or `Default` for a model whose types are erased. */
type TypeIn<T, K extends string, Default> = K extends keyof T ? T[K] : Default;
type States<T> = TypeIn<T, "states", Record<string, readonly AnyFields[]>>;
type Events<T> = TypeIn<T, "events", Record<string, Record<EventKind, AnyTags>>>;
type JointSteps<T> = TypeIn<T, "joint", AnyTags>;
type RoleName<T> = Extract<keyof States<T>, string>;

/** The id of a node: `bank` if it is the only one of its role, else `bank1`, `bank2` and so on. */
type NodeName<T, R extends string = RoleName<T>> = R | `${R}${number}` | NodeId;
type RoleOfNode<T, N> = {
  [R in RoleName<T>]: N extends NodeName<T, R> ? R : never;
}[RoleName<T>];
type StateOfRole<T, R> = R extends keyof States<T>
  ? States<T>[R] extends readonly (infer State)[]
    ? State
    : never
  : never;

/** A value of which any fields may be left out, at any depth. A node id is a plain string. */
type Pattern<V> = unknown extends V
  ? unknown
  : V extends NodeId
    ? string
    : V extends string | number | boolean | null | undefined
      ? V
      : V extends ReadonlyMap<infer Key, infer Item>
        ? ReadonlyMap<Pattern<Key>, Pattern<Item>>
        : V extends ReadonlySet<infer Item>
          ? ReadonlySet<Pattern<Item>>
          : V extends readonly (infer Item)[]
            ? readonly Pattern<Item>[]
            : keyof V extends never
              ? Readonly<Record<string, never>>
              : { readonly [K in keyof V as K extends NodeId ? string : K]?: Pattern<V[K]> };

/** The events of one kind that the roles `R` declare, as a union of tables by tag. */
type Tables<T, R, K extends EventKind> = R extends keyof Events<T>
  ? TypeIn<Events<T>[R], K, never>
  : never;
type TagIn<Table> = Table extends unknown ? Extract<keyof Table, string> : never;
type FieldsIn<Table, Tag> = Table extends unknown
  ? Tag extends keyof Table
    ? Pattern<Table[Tag]>
    : never
  : never;

/** The messages that a store sends to itself. */
type OwnMessages<T, R> = R extends unknown
  ? StateOfRole<T, R> extends { readonly values: ReadonlyMap<unknown, unknown> }
    ? Record<`Late${TagIn<Tables<T, R, "receives">>}` | "NextPage" | "BreakWatch", AnyFields>
    : never
  : never;
type Messages<T, R = RoleName<T>> =
  | Tables<T, R, "receives">
  | OwnMessages<T, R>
  | Record<"Disconnected" | "Reconnected", object>;
type ReceiverOf<T, Tag> = {
  [R in RoleName<T>]: Tag extends TagIn<Messages<T, R>> ? R : never;
}[RoleName<T>];

/** Names a message that a step sends. */
type SentMessage<T> = {
  [Tag in TagIn<Messages<T>>]: {
    readonly tag: Tag;
    readonly to?: NodeName<T>;
    readonly fields?: FieldsIn<Messages<T>, Tag>;
  };
}[TagIn<Messages<T>>];

interface Interruption<T, R> {
  /** The node crashes between two file system calls of its rule. */
  readonly interrupted?: {
    readonly fault?: InterruptedRule["fault"];
    /** The number of calls that have returned. */
    readonly calls?: number;
    /** The state that the crash leaves. */
    readonly state?: Pattern<StateOfRole<T, R>>;
  };
}

interface RuleOptions<T, R> extends Interruption<T, R> {
  /** The label of the outcome, if the rule chooses. */
  readonly outcome?: string;
  /** The node crashes in mid-step, and only these of the step's messages leave it. */
  readonly crashAfterSending?: readonly SentMessage<T>[];
}

/** Selects one of the messages with a tag. */
interface MessageSelector<T, Tag> {
  readonly from?: NodeName<T>;
  readonly to?: NodeName<T, ReceiverOf<T, Tag>>;
  readonly fields?: FieldsIn<Messages<T>, Tag>;
  /** How long the message has been in flight, in a scenario with a `delay`. */
  readonly age?: number;
  /** The broken connection on which the message comes: 1 is the oldest, and 0 the current one. */
  readonly late?: number;
  /** How often the client of a store had restarted when it sent the request; -1 for a duplicate. */
  readonly restarts?: number;
}

interface DeliveryOptions<T, Tag>
  extends MessageSelector<T, Tag>, RuleOptions<T, ReceiverOf<T, Tag>> {
  /** The fault with which a store handles the operation. */
  readonly storeFault?: StoreFault;
}

type InputMethod<T, K extends EventKind> = <
  N extends NodeName<T>,
  Tag extends TagIn<Tables<T, RoleOfNode<T, N>, K>>,
>(
  node: N,
  tag: Tag,
  fields?: NoInfer<FieldsIn<Tables<T, RoleOfNode<T, N>, K>, Tag>>,
  options?: NoInfer<RuleOptions<T, RoleOfNode<T, N>>>,
) => void;
type DeliveryMethod<T> = <Tag extends TagIn<Messages<T>>>(
  tag: Tag,
  options?: NoInfer<DeliveryOptions<T, Tag>>,
) => void;
type MessageMethod<T> = <Tag extends TagIn<Messages<T>>>(
  tag: Tag,
  options?: NoInfer<MessageSelector<T, Tag>>,
) => void;

/**
 * The options of `startRun` and `assertFixed`: the scenario, the initial state, and the properties
 * to check after each step.
 * @category Scripted runs
 */
export interface ScriptedRunOptions<T = unknown> {
  /** The scenario to run. Default: the bug's scenario, or else the model's first. */
  readonly scenario?: string;
  /** The name of a bug to inject, from the model's `bugs`. */
  readonly bug?: string;
  /** Values that override the scenario's parameters. */
  readonly parameters?: Partial<TypeIn<T, "parameters", AnyFields>>;
  /** The properties that are checked after each step. Default: all. */
  readonly properties?: readonly string[];
  /** Whether a violation is only added to `run.violated`. By default its step throws. */
  readonly goOn?: boolean;
  /** The traitors, if the scenario has any. */
  readonly traitors?: readonly NodeName<T>[];
  /** For a node with several initial states, enough fields to select one. */
  readonly initial?: string extends RoleName<T>
    ? AnyTags
    : { readonly [R in RoleName<T> as R | `${R}${number}`]?: Pattern<StateOfRole<T, R>> };
  /** The messages that a node sends at its start, if its state does not determine them. */
  readonly initiallySent?: Readonly<Record<string, readonly SentMessage<T>[]>>;
  /** Reductions of the scenario to turn off, such as `countsVotes`. */
  readonly without?: readonly Reduction[];
  /** A finer unit of time, or looser limits of timers, than the scenario has. */
  readonly timing?: TraceTiming;
  /** Defaults of the scenario to turn off, such as `[{ kind: "no-half-open" }]`. */
  readonly relaxed?: readonly Relaxation[];
}

/**
 * A run of a model that a test takes step by step. A step names only enough to select one action.
 * It throws `StepNotEnabled` if there is none, a `UsageError` if there are several or a name is
 * unknown, `PropertyViolated` if it violates a property, and `InvalidModel` if a rule fails.
 * @category Scripted runs
 */
export interface ScriptedRun<T = unknown> {
  /** Gives a node a request of its application. */
  readonly request: InputMethod<T, "requests">;
  /** Lets a timer expire. */
  readonly expire: InputMethod<T, "timers">;
  /** Lets the timer of a failure detector expire although its peer has not failed. */
  readonly suspect: InputMethod<T, "timers">;
  /** Delivers a message in flight. */
  readonly deliver: DeliveryMethod<T>;
  /** Delivers a message that a traitor makes up. */
  readonly forge: DeliveryMethod<T>;
  /** Removes a message that its rule declines, on a network that discards such messages. */
  readonly discard: MessageMethod<T>;
  /** Loses a message in flight. */
  readonly drop: MessageMethod<T>;
  /** Adds a copy of a message in flight. */
  readonly duplicate: MessageMethod<T>;
  /** Takes a joint step that `node` initiates. */
  readonly joint: <Tag extends TagIn<JointSteps<T>>>(
    node: NodeName<T>,
    tag: Tag,
    fields?: NoInfer<FieldsIn<JointSteps<T>, Tag>>,
    options?: { readonly partners?: readonly NodeName<T>[] },
  ) => void;
  /** Crashes a node between two steps. */
  readonly crash: (node: NodeName<T>) => void;
  /** Crashes a node, and discards what it has not synced. */
  readonly losePower: (node: NodeName<T>) => void;
  /** Restarts a node. If it can restart in several ways, `state` and `sends` select the result. */
  readonly restart: <N extends NodeName<T>>(
    node: N,
    options?: NoInfer<
      Interruption<T, RoleOfNode<T, N>> & {
        readonly outcome?: string;
        readonly state?: Pattern<StateOfRole<T, RoleOfNode<T, N>>>;
        readonly sends?: readonly SentMessage<T>[];
      }
    >,
  ) => void;
  /** Stops a node from taking steps until `resume`. Its clock keeps running. */
  readonly pause: (node: NodeName<T>) => void;
  /** Lets a paused node take steps again. */
  readonly resume: (node: NodeName<T>) => void;
  /** Cuts the links between these nodes and all others. */
  readonly partition: (side: readonly NodeName<T>[]) => void;
  /** Cuts only the links from these nodes to all others. */
  readonly partitionOneWay: (side: readonly NodeName<T>[]) => void;
  /** Ends the network partition. */
  readonly heal: () => void;
  /** Breaks the connection between two nodes. */
  readonly disconnect: (node: NodeName<T>, other: NodeName<T>) => void;
  /** Lets time pass, at most up to the next deadline. */
  readonly elapse: (duration: number) => void;
  /** Lets a node's clock gain or lose one unit of time. */
  readonly drift: (node: NodeName<T>, direction: "fast" | "slow") => void;
  /** Ends the period in which messages may take longer than their `delay`. */
  readonly stabilise: () => void;

  /**
   * Ends the run with a cycle that repeats forever, and checks the liveness properties on it. The
   * steps are repeated until a state recurs, apart from the numbers of a store's versions. Without
   * steps, the run stays in its state.
   */
  readonly forever: (steps?: () => void) => void;
  /**
   * Checks that the goal of each `alwaysPossible` property can be reached from the current state.
   */
  readonly assertPossible: () => void;

  /** Returns a node's current state. */
  readonly state: <N extends NodeName<T>>(node: N) => StateOfRole<T, RoleOfNode<T, N>>;
  /** Whether a node is up: it has not crashed, or has restarted since. */
  readonly isUp: (node: NodeName<T>) => boolean;
  /** The model's history variable. */
  readonly history: TypeIn<T, "history", unknown>;
  /** The messages in flight. A `set` network also keeps those that it has delivered. */
  readonly inFlight: readonly {
    readonly tag: TagIn<Messages<T>>;
    readonly from: NodeId;
    readonly to: NodeId;
    readonly fields: object;
  }[];
  /** The enabled steps, as code. */
  readonly enabled: readonly string[];
  /** The names of the properties that the run has violated so far. */
  readonly violated: readonly string[];
  /** The steps so far, as a report shows them. */
  readonly story: string;
  /** The steps so far, in the form of a report's `counterexample`, whether or not they are one. */
  readonly counterexample: Counterexample;
  /** What a check needs in order to continue the run with the option `from`. */
  readonly origin: RunOrigin;
}
