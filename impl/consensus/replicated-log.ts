/**
 * What Raft, Multi-Paxos and ZAB have in common: a replicated log, whose committed entries are the
 * `install` and `apply` events of every node. `services/replicated.ts` puts a state machine on it.
 */
import { codecOf, Natural, Schema as S, TextOrBytes, variant } from "../codec.ts";
import type { Codec, Core, Protocol, Types } from "../core.ts";

/** A longer command is refused as `too-large`. */
export const COMMAND_LENGTH_MAX = 2 ** 20;

/** Requests that only a leader takes. A protocol that lacks one refuses it as `unsupported`. */
export const AdminRequest = S.Union(
  /** Done once the new membership is committed. */
  variant("change-members", { voters: S.NonEmptyArray(Natural), learners: S.Array(Natural) }),
  /** Done once this node knows that the other one leads. */
  variant("transfer-leadership", { to: Natural }),
);

const LogRequest = S.Union(
  /**
   * Appends a command on the leader, at most once. The answer `done` follows its `apply`. It is
   * refused as `not-leader`, as `busy` while too much is uncommitted, or as `too-large`. The
   * `origin` is a node that forwarded the command, and should learn at once that it is committed.
   */
  variant("propose", { command: TextOrBytes, origin: S.optional(Natural) }),
  /** On any node. Done once everything that was committed before the request has been applied. */
  variant("read", {}),
  /** Replaces the log up to the applied `index` with a snapshot of the state machine. */
  variant("compact", { index: Natural, chunks: S.Array(S.String) }),
  ...AdminRequest.members,
);

export type LogRequest = typeof LogRequest.Type;

export const logRequests: Codec<LogRequest> = codecOf(LogRequest);

export interface LogTypes extends Types {
  readonly message: { readonly kind: string };
  readonly request: LogRequest;
  /** The index of a proposal's entry, or the last one that is applied. */
  readonly result: number;
}

/** It answers every request in time, even if messages are lost, so that none is kept for ever. */
export interface LogCore<T extends LogTypes = LogTypes> extends Core<T> {
  /** The node that takes proposals, as far as this one knows. */
  readonly leader: number | null;
  view(): LogView;
}

export type ReplicatedLog<
  T extends LogTypes = LogTypes,
  C extends LogCore<T> = LogCore<T>,
> = Protocol<T, C>;

/** The state of a replica in terms that all protocols have. Each may add its own. */
export interface LogView {
  /** `leader`, `follower`, `candidate`, `learner`, `removed`, or a phase of the protocol's own. */
  readonly role: string;
  readonly leader: number | null;
  /** The term, ballot, epoch or view. */
  readonly term: number;
  /** The indexes of the snapshot, of the last committed entry and of the last entry. */
  readonly snapshot: number;
  readonly commit: number;
  readonly last: number;
  readonly voters: readonly number[];
}

/** The timers of a protocol with a leader, in milliseconds. */
export interface Timing {
  readonly heartbeat: number;
  /** A follower suspects a silent leader after this time, or up to twice as long. */
  readonly electionTimeout: number;
}

export const DEFAULT_TIMING: Timing = { heartbeat: 50, electionTimeout: 500 };
