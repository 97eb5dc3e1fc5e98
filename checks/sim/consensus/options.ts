/** The public types of `consensus`: what a user writes to connect a Raft, Paxos or PBFT. */
import type { LastingFault } from "../../results/constants.ts";
import type { Host, HostOptions, WorldBuilder, WorldDefaults } from "../world/world.ts";

/**
 * The implementation under test, and what it assumes. Give one of `start`, `program` and `go`.
 * @category Testing consensus
 */
export interface ConsensusOptions extends WorldDefaults {
  /** Starts one node of the implementation. It is called again after each restart. */
  readonly start?: (node: ConsensusNode) => Replica | Promise<Replica>;
  /**
   * The command of a process that runs the nodes, such as `["python3", "node.py"]`. It starts in
   * the folder of the world's file, and is stepped by JSON lines.
   */
  readonly program?: readonly string[];
  /**
   * The main package of a Go program that calls `stepped.Run`, such as `"."`, or a `_test.go` file
   * whose `TestStepped` calls `stepped.RunTest`. Each search builds it, in the world's folder.
   */
  readonly go?: string;
  /**
   * Whether the Go program is built with a deterministic runtime, which controls its goroutines,
   * timers, `select` and the order of maps, and can stall a goroutine. It needs Go 1.25 or later.
   * Default: false.
   */
  readonly goroutines?: boolean;
  /** `log` tests a replicated log, and `election` a leader election alone. Default: `log`. */
  readonly contract?: "log" | "election";
  /**
   * The number of nodes in the initial configuration. A single node needs `spares`. Default: 3, or
   * 4 with `twins` or `liars`.
   */
  readonly nodes?: number;
  /** How many further nodes run outside the configuration, for `addMember`. Default: 0. */
  readonly spares?: number;
  /** The fewest voters that removals leave. Default: 2, or 1 with fewer than three `nodes`. */
  readonly minVoters?: number;
  /**
   * How many nodes are Byzantine, from `n1` on, and send changed copies of their messages. The code
   * must use `node.sign` and `node.verify` for its signatures. Default: 0.
   */
  readonly liars?: number;
  /**
   * How many nodes are Byzantine, from `n1` on, and run twice under one identity. Default: as many
   * as `liars`.
   */
  readonly twins?: number;
  /**
   * The implementation's election or view-change timeout, in ms. The lengths of runs, delays and
   * outages are multiples of it.
   */
  readonly electionTimeout: number;
  /**
   * Where clients send a request: to a node that claims to be the `leader`, to `any` one node, or
   * each command to `all` nodes. Default: `leader`, or `any` if `status` has no `isLeader`.
   */
  readonly clients?: "leader" | "any" | "all";
  /**
   * `unreliable` links lose, duplicate and reorder messages. `ordered` links may lose messages, as
   * TCP does when it reconnects. `reliable` links keep the order, and deliver each message once
   * unless its receiver crashes. `tcp` is for code that opens its own connections, which may be
   * reset. Default: `unreliable`.
   */
  readonly links?: "unreliable" | "ordered" | "reliable" | "tcp";
  /**
   * What survives a crash. With `log`, a restarted node applies its commands again or restores a
   * snapshot. With `state`, the applied commands survive too. With `none`, at most one node crashes,
   * and stays down. Default: `log`.
   */
  readonly storage?: "log" | "state" | "none";
  /**
   * Which nodes must apply a new command after the faults end: `all`, `some` if a node that lags
   * does not catch up, or `none`. Default: `all`.
   */
  readonly progress?: "all" | "some" | "none";
  /**
   * How many of the initial `nodes` may be lost for good, Byzantine ones included, while the others
   * still serve. Default: fewer than half, or with Byzantine nodes fewer than a third.
   */
  readonly tolerance?: number;
  /**
   * How those nodes are lost: by a `crash`, by a `partition` from all others, by a `oneWay`
   * partition, or by a `partial` one. Default: `["crash", "partition"]`.
   */
  readonly lastingFaults?: readonly LastingFault[];
  /** Whether a node whose process exits is restarted, as by a supervisor. Default: false. */
  readonly supervised?: boolean;
  /** Whether a command that enters the log twice is a violation. Default: false. */
  readonly atMostOnce?: boolean;
  /** Whether a client that gets no answer sends its command again, to any node. Default: false. */
  readonly retries?: boolean;
  /** Whether two simultaneous leaders are a violation, whatever their terms. Default: false. */
  readonly exclusiveLeader?: boolean;
  /** Options for the host of each node. */
  readonly host?: Omit<HostOptions, "disk" | "start">;
  /** Adds hosts and properties to the world, such as `w.logs`. It runs at the start of each run. */
  readonly setup?: (w: WorldBuilder) => void;
}

/**
 * What the test gives to one node of the implementation: an identity, a transport, storage and a
 * state machine. Code with its own sockets and files needs neither the transport nor the storage.
 * @category Testing consensus
 */
export interface ConsensusNode {
  /** The node's identity, such as `n1`. It is also its host name. */
  readonly id: string;
  /** The identities in the initial configuration. A spare node is not among them. */
  readonly members: readonly string[];
  /** The `members` other than this node. */
  readonly peers: readonly string[];
  /** The option `electionTimeout`, in ms. */
  readonly electionTimeout: number;
  /** The node's simulated host. Load the implementation with `host.import`. */
  readonly host: Host;
  /** Sends a copy of a message to the `receive` of another node, or of this node. */
  readonly send: (to: string, message: unknown) => void;
  /**
   * Sends a message, and resolves to the result of the other node's `receive`. It rejects if that
   * throws, or after `timeout` ms without a reply (default: two election timeouts).
   */
  // oxlint-disable-next-line no-explicit-any
  readonly call: <Reply = any>(to: string, message: unknown, timeout?: number) => Promise<Reply>;
  /** Values that survive a crash, for code whose writes are synchronous. They take no time. */
  readonly storage: NodeStorage;
  /** The same values, for code that awaits its store. The search chooses how long each call takes. */
  readonly asyncStorage: AsyncNodeStorage;
  /**
   * Marks a callback as slow. The returned function calls it after a latency that the search
   * chooses, and resolves to its result.
   */
  readonly slow: <Args extends unknown[], Result>(
    callback: (...args: Args) => Result,
  ) => (...args: Args) => Promise<Awaited<Result>>;
  /** Applies a committed command. Null and undefined stand for a no-op, and are ignored. */
  readonly apply: (command: string | null | undefined) => void;
  /** Returns the commands that the node has applied, in order: the result of a read. */
  readonly applied: () => string[];
  /** Returns the same as `applied`, and counts as a snapshot. */
  readonly snapshot: () => string[];
  /** Replaces the applied commands with the result of `snapshot` on any node. */
  readonly restore: (snapshot: readonly string[]) => void;
  /** Returns a new command, for an implementation that asks for work and has no `propose`. */
  readonly nextCommand: () => string;
  /** Returns this node's ideal signature of some content: its `id`, a colon, and 16 hex digits. */
  readonly sign: (content: string | Uint8Array) => string;
  /**
   * Whether the node `signer` has signed the content. The signature may be given as a text or as its
   * bytes. A liar's signatures are valid for any content, since it could sign anything.
   */
  readonly verify: (
    signer: string,
    content: string | Uint8Array,
    signature: string | Uint8Array,
  ) => boolean;
  /**
   * Declares something that your glue keeps from happening, as in `"no snapshot arrives during a
   * write"`. A pass prints the text among its assumptions.
   */
  readonly assume: (text: string) => void;
}

/**
 * A node's stable storage. It keeps copies of the values. Each write is atomic and durable, and the
 * node may crash just before it.
 * @category Testing consensus
 */
export interface NodeStorage {
  /** Returns the value that was last stored under a key, or undefined. */
  // oxlint-disable-next-line no-explicit-any, no-unnecessary-type-parameters
  readonly get: <Value = any>(key: string) => Value | undefined;
  /** Stores a value. Storing undefined deletes the key. */
  readonly set: (key: string, value: unknown) => void;
  /** Returns the keys that have a value, sorted. */
  readonly keys: () => string[];
}

/**
 * A node's stable storage with promises. Each write is atomic, and is durable once its promise
 * resolves. Calls for one key complete in their order, and other calls may overtake them.
 * @category Testing consensus
 */
export interface AsyncNodeStorage {
  /** Resolves to the value that was last stored under a key, or undefined. */
  // oxlint-disable-next-line no-explicit-any
  readonly get: <Value = any>(key: string) => Promise<Value | undefined>;
  /** Stores the value that it has at the call. Storing undefined deletes the key. */
  readonly set: (key: string, value: unknown) => Promise<void>;
  /** Resolves to the keys that have a value, sorted. */
  readonly keys: () => Promise<string[]>;
}

/**
 * The operations of a running node. All are optional. A request may be refused by throwing or
 * rejecting, and need never be answered.
 * @category Testing consensus
 */
export interface Replica {
  /** Handles a message of `send` or `call`. Its result, or promised result, answers a `call`. */
  // oxlint-disable-next-line no-explicit-any
  readonly receive?: (from: string, message: any) => unknown;
  /**
   * Proposes a command. A promise that resolves to `true` acknowledges that it is committed. A node
   * also acknowledges a command that was proposed to it by applying it.
   */
  readonly propose?: (command: string) => unknown;
  /**
   * Performs a linearizable read. The result is the list of applied commands, or only the last
   * command (null if there is none). Undefined refuses the read.
   */
  readonly read?: () => ReadResult | Promise<ReadResult>;
  /** Returns the node's view of the election. It is called after each step, and only reads. */
  readonly status?: () => ReplicaStatus;
  /** Takes a snapshot, and discards the log up to it. */
  readonly compact?: () => unknown;
  /** Adds a voter, or promotes a learner. A promise that resolves to `true` confirms the change. */
  readonly addMember?: (id: string) => unknown;
  /** Removes a node from the configuration. It may be the leader. `true` confirms as above. */
  readonly removeMember?: (id: string) => unknown;
  /** Adds a node that receives the log, but does not vote. `true` confirms as above. */
  readonly addLearner?: (id: string) => unknown;
  /** Adds and removes voters in one joint change. `true` confirms as above. */
  readonly changeMembers?: (added: string[], removed: string[]) => unknown;
  /** Hands the leadership to another node, which may lag, or be no voter. */
  readonly transferLeadership?: (id: string) => unknown;
}

type ReadResult = readonly string[] | string | null | undefined;

/**
 * A node's view of the election. The search aims its faults at changes of these fields.
 * @category Testing consensus
 */
export interface ReplicaStatus {
  /** The node's current term, ballot, epoch or view. No two nodes may lead the same term. */
  readonly term?: number | bigint | string | null | undefined;
  /** Whether the node considers itself the leader. */
  readonly isLeader?: boolean | undefined;
  /** The identity of the leader that the node follows; null if it knows none. */
  readonly leader?: string | null | undefined;
  /** The candidate for which the node has voted in this term; null if it has not voted. */
  readonly votedFor?: string | number | null | undefined;
  /**
   * The voters of the node's configuration; of both halves, if it is joint. After the faults, all members
   * must agree on them.
   */
  readonly voters?: readonly string[] | null | undefined;
  /** The learners of that configuration. After the faults, those of the leader must catch up. */
  readonly learners?: readonly string[] | null | undefined;
}
