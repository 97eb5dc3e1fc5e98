/** State, messages and votes of a PBFT replica. */
import {
  add,
  become,
  certificate,
  dropVotes,
  empty,
  hasVoted as hasVoteOf,
  int,
  leaderOf,
  list,
  mixedCertificate,
  NodeId,
  Schema as S,
  type Send,
  signed,
  vocabulary,
} from "../../language/protocol.ts";

const View = int(0, "views - 1");
const Slot = int(1, "slots");
const ClientRequest = S.Literal("a", "b");
/** A request. After a view change, the null request fills each slot with no prepared request. */
const Request = S.Literal("a", "b", "null");

const order = { view: View, slot: Slot, request: Request };
const Prepare = signed(order);
export type Order = Omit<typeof Prepare.Type, "by">;
/**
 * A signed checkpoint. The service state is represented by the requests executed up to its slot.
 */
const Checkpoint = signed({ slot: Slot, state: list(Request, "slots") });
const Proof = certificate(Checkpoint, "quorum");
const Stable = S.NullOr(Proof);
export type Stable = typeof Stable.Type;
const Certificates = S.ReadonlyMap({ key: Slot, value: certificate(Prepare, "proof") });
const ViewChange = signed({ view: View, stable: Stable, prepared: Certificates });
export type Change = Omit<typeof ViewChange.Type, "by">;

const Replica = S.Struct({
  view: View,
  phase: S.Literal("normal", "changing"),
  executed: list(Request, "slots"),
  /** The stable checkpoint: the latest one that a quorum of replicas has signed. */
  stable: Stable,
  /**
   * The request accepted for each slot in this view; `committed` has the slots with a commit sent.
   */
  accepted: S.ReadonlyMap({ key: Slot, value: Request }),
  committed: S.ReadonlySet(Slot),
  /** For each slot after the stable checkpoint, the prepared certificate with the highest view. */
  prepared: Certificates,
  prepares: S.ReadonlySet(Prepare),
  commits: S.ReadonlySet(S.Struct({ by: NodeId, ...order })),
  checkpoints: S.ReadonlySet(Checkpoint),
  changes: S.ReadonlySet(ViewChange),
});
export type Replica = typeof Replica.Type;

const ofView = {
  accepted: new Map<number, Order["request"]>(),
  committed: empty,
  prepares: empty,
  commits: empty,
  changes: empty,
};
export const start: Replica = {
  view: 0,
  phase: "normal",
  executed: [],
  stable: null,
  prepared: new Map(),
  checkpoints: empty,
  ...ofView,
};

/** Moves a replica to the given view, and clears its per-view state. */
export const inView = (node: Replica, view: number, phase: Replica["phase"]): Replica => ({
  ...node,
  view,
  phase,
  ...ofView,
});

export const isStable = ({ stable }: Pick<Replica, "stable">, slot: number): boolean =>
  slot <= (stable?.slot ?? 0);

const reply = { slot: Slot, request: Request };
const Client = S.Struct({
  told: S.ReadonlyMap({ key: Slot, value: Request }),
  replies: S.ReadonlySet(S.Struct({ by: NodeId, ...reply })),
});

/** Only a log reaches more than a few views or slots. */
const Count = int(1, 1_000_000_000);

const Parameters = S.Struct({
  nodes: int(2, 32),
  traitors: int(0, "nodes"),
  clients: int(0, 1),
  /** The number of distinct requests that loyal primaries can propose. */
  requests: int(1, 2),
  views: Count,
  slots: Count,
  /** The watermark window: the number of usable slots after the stable checkpoint. */
  window: Count,
  /** The checkpoint interval, in slots. */
  interval: Count,
  /** The quorum size. `prepare`, `commit` and `change` override it for one phase each. */
  quorum: int(1, "nodes"),
  prepare: int(1, "nodes"),
  commit: int(1, "nodes"),
  change: int(1, "nodes"),
  /** The number of signatures in a prepared certificate. */
  proof: int(1, "nodes"),
  /** The number of matching replies that a client waits for. */
  replies: int(1, "nodes"),
});

// ── Messages ────────────────────────────────────────────────────────────────────────────────────

export const { model, observe, rules, to } = vocabulary({
  parameters: Parameters,
  roles: {
    replica: {
      state: Replica,
      ordered: "replicas are primary in turn",
      requests: { Request: { request: ClientRequest } },
      timers: { Timeout: {} },
      receives: {
        PrePrepare: { ...order, request: ClientRequest },
        Prepare: { vote: Prepare },
        Commit: order,
        Checkpoint: { vote: Checkpoint },
        Stable: { stable: Proof },
        ViewChange: { vote: ViewChange },
        NewView: { view: View, changes: mixedCertificate(ViewChange, "change") },
      },
    },
    client: { state: Client, receives: { Reply: reply } },
  },
});

export type Rules = ReturnType<typeof rules.replica>;
export interface Place {
  readonly self: NodeId;
  readonly peers: readonly NodeId[];
  readonly nodes: Readonly<Record<"replica" | "client", readonly NodeId[]>>;
  readonly parameters: typeof Parameters.Type;
}

export const primaryOf = (view: number, { nodes: { replica } }: Place): NodeId =>
  leaderOf(view, replica);

export const isInWindow = (
  node: Pick<Replica, "stable">,
  slot: number,
  { parameters }: Place,
): boolean => !isStable(node, slot) && slot <= (node.stable?.slot ?? 0) + parameters.window;

// ── Votes ───────────────────────────────────────────────────────────────────────────────────────

export interface Vote {
  readonly by: NodeId;
  readonly slot: number;
}
type Result = Omit<Order, "view">;

export const hasVoted = (votes: ReadonlySet<Vote>, { by, slot }: Vote): boolean =>
  hasVoteOf(votes, by, { slot });

/** Counts the votes for a request in a slot. A rule that is to be proved uses `atLeast` instead. */
export const countOf = (votes: ReadonlySet<Result>, { slot, request }: Result): number =>
  [...votes].filter((vote) => vote.slot === slot && vote.request === request).length;

/** Removes the votes for the given slot. */
export const without = <T extends Vote>(votes: ReadonlySet<T>, slot: number): ReadonlySet<T> =>
  dropVotes<Vote>(votes, { slot }) as ReadonlySet<T>;

/** Accepts the primary's assignments of requests to slots, and broadcasts a prepare for each. */
export const accept = (
  node: Replica,
  orders: readonly Order[],
  context: Place,
  ...sends: Send[]
) => {
  const votes = orders.map((unsigned) => ({ ...unsigned, by: context.self }));
  const accepted = orders.map(({ slot, request }) => [slot, request] as const);
  return become(
    {
      ...node,
      accepted: new Map([...node.accepted, ...accepted]),
      prepares: votes.reduce((all, vote) => add(all, vote), node.prepares),
    },
    ...sends,
    ...votes.map((vote) => to(context.peers, "Prepare", { vote })),
  );
};
