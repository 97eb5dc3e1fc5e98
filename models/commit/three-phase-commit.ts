/**
 * Three-phase commit: a pre-commit phase informs all participants that all have voted yes, so the
 * survivors can terminate the transaction if the coordinator crashes. This needs a perfect failure
 * detector: in a network partition, one side commits and the other aborts.
 *
 * Source    Skeen, "Nonblocking Commit Protocols" (1981): central-site three-phase commit, cited as
 *           "3PC", and the termination protocol with a backup coordinator.
 * Network   delivers every message once, in any order; nodes may crash permanently. Each message of
 *           a broadcast is sent in a separate step, so the sender may crash between any two. As in
 *           the paper, failure detection is perfect: a timeout means that the peer has crashed and
 *           that no message from it is in flight. Three scenarios drop this assumption.
 * Left out  Message loss. Recovery, in which a restarted site must query the others and cannot
 *           decide alone. The election of the backup: survivors take over in a fixed order, and
 *           each monitors the current leader.
 *
 * It is often said that a participant that times out commits if it is prepared and otherwise
 * aborts, and that this fails only if an abort is lost. It also fails with perfect failure
 * detectors and no loss, if the coordinator crashes in the middle of its PreCommit broadcast. That
 * takes 12 steps, counting the start, each send, each receipt, the crash and both timeouts; or 8,
 * if a broadcast counts as one step, including a crash during it.
 */
import { match } from "ts-pattern";
import {
  add,
  always,
  alwaysStep,
  atQuiescence,
  become,
  cite,
  empty,
  int,
  NodeId,
  Schema as S,
  sometimes,
  vocabulary,
  type Context,
  type Outcome,
} from "../language/protocol.ts";

/** The site states that Skeen calls q, w, p, c and a. */
const Phase = S.Literal("initial", "waiting", "prepared", "committed", "aborted");

const Coordinator = S.Struct({
  phase: Phase,
  /** Participants to which the message of this phase has not been sent yet. */
  untold: S.ReadonlySet(NodeId),
  /**
   * Participants that have voted yes (in `waiting`), or acknowledged or crashed (in `prepared`).
   */
  heard: S.ReadonlySet(NodeId),
});

const Participant = S.Struct({
  phase: Phase,
  /** The node that this participant follows and monitors: the coordinator, then each backup. */
  leader: NodeId,
  /**
   * Backup coordinator only: sites still to be notified, and sites that have replied or crashed.
   */
  untold: S.ReadonlySet(NodeId),
  heard: S.ReadonlySet(NodeId),
});

type Phase = typeof Phase.Type;
type Coordinator = typeof Coordinator.Type;
type Participant = typeof Participant.Type;

const Move = { phase: S.Literal("waiting", "prepared") };

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({ participants: int(1, 6) }),
  history: S.Struct({ yes: S.ReadonlySet(NodeId) }),
  roles: {
    coordinator: {
      state: Coordinator,
      receives: { Yes: {}, No: {}, Ack: {} },
      timers: { ParticipantTimeout: { peer: NodeId } },
      requests: { Begin: {}, Tell: { receiver: NodeId } },
    },
    participant: {
      state: Participant,
      ordered: "participants become backup coordinator in a fixed order",
      receives: { CanCommit: {}, PreCommit: {}, Commit: {}, Abort: {}, Move, Moved: {} },
      timers: { PeerTimeout: { peer: NodeId } },
      requests: { Refuse: {}, Tell: { receiver: NodeId } },
    },
  },
});

// ── Rules ───────────────────────────────────────────────────────────────────────────────────────

const without = (nodes: ReadonlySet<NodeId>, one: NodeId) =>
  new Set([...nodes].filter((node) => node !== one));

const MESSAGE_OF = {
  waiting: "CanCommit",
  prepared: "PreCommit",
  committed: "Commit",
  aborted: "Abort",
} as const;

const isFinal = (phase: Phase): phase is "committed" | "aborted" =>
  phase === "committed" || phase === "aborted";

type Site = Context<"coordinator" | "participant">;

const enter = (phase: Phase, { nodes }: Site) =>
  become({ phase, untold: new Set(nodes.participant), heard: empty });

/** Records a participant's reply, and enters the next phase once all have replied. */
const recordReply = (node: Coordinator, from: NodeId, context: Site): Outcome<Coordinator> => {
  const heard = add(node.heard, from);
  return heard.size < context.nodes.participant.length
    ? become({ ...node, heard })
    : enter(node.phase === "waiting" ? "prepared" : "committed", context);
};

const coordinator = rules.coordinator({
  Begin: cite("3PC, phase 1", (node, _, context) =>
    node.phase === "initial" ? enter("waiting", context) : null,
  ),
  Tell: cite("3PC", (node, { receiver }) =>
    node.phase !== "initial" && node.untold.has(receiver)
      ? become(
          { ...node, untold: without(node.untold, receiver) },
          to(receiver, MESSAGE_OF[node.phase]),
        )
      : null,
  ),
  Yes: cite("3PC, phase 2", (node, { from }, context) =>
    node.phase === "waiting" ? recordReply(node, from, context) : become(node),
  ),
  No: cite("3PC, phase 2", (node, _, context) =>
    node.phase === "waiting" ? enter("aborted", context) : become(node),
  ),
  Ack: cite("3PC, phase 3", (node, { from }, context) =>
    node.phase === "prepared" ? recordReply(node, from, context) : become(node),
  ),
  // A crashed participant counts as a no vote; its acknowledgement of PreCommit is not needed.
  ParticipantTimeout: cite("3PC, failures", (node, { peer }, context) => {
    if (!context.nodes.participant.includes(peer) || node.heard.has(peer)) return null;
    return match(node.phase)
      .with("waiting", () => enter("aborted", context))
      .with("prepared", () => recordReply(node, peer, context))
      .with("initial", "committed", "aborted", () => null)
      .exhaustive();
  }),
});

/** The sites that follow a site in the order of succession of backup coordinators. */
const after = (one: NodeId, { nodes }: Site): readonly NodeId[] => {
  const line = [...nodes.coordinator, ...nodes.participant];
  return line.slice(line.indexOf(one) + 1);
};

const successors = (site: Site): ReadonlySet<NodeId> => new Set(after(site.self, site));

/** Adopts a decision. A backup coordinator also schedules its broadcast to its successors. */
const decide = (node: Participant, phase: "committed" | "aborted", site: Site) => {
  const untold = node.leader === site.self ? successors(site) : empty;
  return become({ ...node, phase, untold, heard: empty });
};

/** Phase 2 of the backup coordinator: decides once all survivors have moved to its state. */
const conclude = (node: Participant, site: Site): Outcome<Participant> => {
  const allMoved = after(site.self, site).every((id) => node.heard.has(id));
  return match(node.phase)
    .with("committed", "aborted", (phase) => decide(node, phase, site))
    .with("prepared", () => (allMoved ? decide(node, "committed", site) : become(node)))
    .with("initial", "waiting", () => (allMoved ? decide(node, "aborted", site) : become(node)))
    .exhaustive();
};

/** Phase 1 of the backup coordinator: requests that all its successors move to its state. */
const lead = (node: Participant, site: Site): Outcome<Participant> =>
  conclude({ ...node, leader: site.self, untold: successors(site), heard: empty }, site);

const participant = rules.participant({
  // A participant votes no if it has aborted or already follows a backup coordinator.
  CanCommit: cite("3PC, phase 1", (node, { from }) =>
    node.phase === "initial" && node.leader === from
      ? become({ ...node, phase: "waiting" }, to(from, "Yes"))
      : become(node, to(from, "No")),
  ),
  PreCommit: cite("3PC, phase 2", (node, { from }) =>
    node.phase === "waiting" && node.leader === from
      ? become({ ...node, phase: "prepared" }, to(from, "Ack"))
      : become(node),
  ),
  Commit: cite("3PC, phase 3", (node, _, context) =>
    isFinal(node.phase) ? become(node) : decide(node, "committed", context),
  ),
  Abort: cite("3PC, phase 3", (node, _, context) =>
    isFinal(node.phase) ? become(node) : decide(node, "aborted", context),
  ),
  Refuse: cite("3PC, phase 1", (node) =>
    node.phase === "initial" ? become({ ...node, phase: "aborted" }) : null,
  ),
  // A backup coordinator sends a successor either its state to move to, or its decision.
  Tell: cite("termination, phase 1", (node, { receiver }) => {
    if (!node.untold.has(receiver)) return null;
    const next = { ...node, untold: without(node.untold, receiver) };
    return match(node.phase)
      .with("initial", () => null)
      .with("waiting", "prepared", (phase) => become(next, to(receiver, "Move", { phase })))
      .with("committed", "aborted", (phase) => become(next, to(receiver, MESSAGE_OF[phase])))
      .exhaustive();
  }),
  // A site that has decided replies with its decision. A former backup coordinator is ignored.
  Move: cite("termination, phase 1", (node, { from, phase }, context) => {
    if (isFinal(node.phase)) return become(node, to(from, MESSAGE_OF[node.phase]));
    if (after(from, context).includes(node.leader)) return become(node);
    return become({ phase, leader: from, untold: empty, heard: empty }, to(from, "Moved"));
  }),
  Moved: cite("termination, phase 2", (node, { from }, context) =>
    node.leader === context.self && !isFinal(node.phase)
      ? conclude({ ...node, heard: add(node.heard, from) }, context)
      : become(node),
  ),
  PeerTimeout: cite("termination, election", (node, { peer }, context) => {
    if (node.leader === context.self) {
      const awaited = after(context.self, context).includes(peer) && !node.heard.has(peer);
      return awaited && !isFinal(node.phase)
        ? conclude({ ...node, heard: add(node.heard, peer) }, context)
        : null;
    }
    if (peer !== node.leader) return null;
    const phase = node.phase === "initial" ? "aborted" : node.phase;
    const [next = context.self] = after(peer, context);
    if (next === context.self) return lead({ ...node, phase }, context);
    return become({ ...node, phase, leader: next });
  }),
});

// ── Properties ──────────────────────────────────────────────────────────────────────────────────

const phases = observe({
  coordinator: ({ phase }) => phase,
  participant: ({ phase }) => phase,
  history: ({ yes }, { nodes }) => yes.size === nodes.participant.length,
});

const statuses = observe({
  coordinator: ({ phase }, { up }) => ({ phase, up }),
  participant: ({ phase }, { up }) => ({ phase, up }),
});

const everyone = <T>(all: Readonly<Record<"coordinator" | "participant", readonly T[]>>) => [
  ...all.coordinator,
  ...all.participant,
];

const start = { phase: "initial", untold: empty, heard: empty } as const;
const perfect = ["ParticipantTimeout", "PeerTimeout"] as const;

/** The folklore timeout rule of three-phase commit: commit if prepared, otherwise abort. */
const bareTimeouts = {
  breaks: "atomicity",
  rules: {
    coordinator: {
      ParticipantTimeout: ((node, { peer }, context) =>
        node.phase !== "initial" && !isFinal(node.phase) && context.nodes.participant.includes(peer)
          ? enter("aborted", context)
          : null) satisfies typeof coordinator.ParticipantTimeout,
    },
    participant: {
      PeerTimeout: ((node, { peer }, context) =>
        peer === node.leader && !isFinal(node.phase)
          ? decide(node, node.phase === "prepared" ? "committed" : "aborted", context)
          : null) satisfies typeof participant.PeerTimeout,
    },
  },
} as const;

export default model({
  name: "three-phase-commit",
  source: "Skeen 1981",
  population: ({ participants }) => ({ coordinator: 1, participant: participants }),
  initial: {
    coordinator: () => [become(start)],
    participant: ({ nodes }) => nodes.coordinator.map((leader) => become({ ...start, leader })),
  },
  rules: { coordinator, participant },
  history: {
    initial: { yes: empty },
    record: {
      participant: {
        CanCommit: ({ yes }, _, { self, before, after }) =>
          after.phase === before.phase ? { yes } : { yes: add(yes, self) },
      },
    },
  },
  properties: {
    /** All nodes that decide reach the same decision, including nodes that crash later. */
    atomicity: always(phases, (seen) => {
      const reached = new Set(everyone(seen));
      return !(reached.has("committed") && reached.has("aborted"));
    }),
    /** A decision never changes. */
    "decision-stands": alwaysStep(phases, (before, next) => {
      const later = everyone(next);
      return everyone(before).every((phase, at) => !isFinal(phase) || later[at] === phase);
    }),
    /** No node commits unless all have voted yes. */
    "validity-commit": always(phases, (all) => all.history || !everyone(all).includes("committed")),
    /** Nonblocking: at quiescence, every live node has decided. */
    "nobody-blocked": atQuiescence(statuses, (seen) =>
      everyone(seen).every(({ phase, up }) => isFinal(phase) || !up),
    ),
    commits: sometimes(phases, (seen) => everyone(seen).every((phase) => phase === "committed")),
    aborts: sometimes(phases, (seen) => everyone(seen).every((phase) => phase === "aborted")),
    /** The participants commit after the coordinator crashed undecided. 2PC would block here. */
    "survivors-commit": sometimes(statuses, ({ coordinator, participant }) => {
      const stopped = coordinator.some(({ phase, up }) => phase === "prepared" && !up);
      return stopped && participant.every(({ phase }) => phase === "committed");
    }),
  },
  scenarios: {
    "coordinator-crashes": {
      parameters: { participants: 2 },
      perfect,
      faults: { crash: { coordinator: 1 } },
      expect: { verdict: "holds-within-bounds", states: 1_056, generated: 1_967, depth: 23 },
    },
    "two-of-three-crash": {
      parameters: { participants: 2 },
      perfect,
      faults: { crash: 2 },
      expect: { verdict: "holds-within-bounds", states: 4_729, generated: 9_272, depth: 25 },
    },
    "two-of-four-crash": {
      parameters: { participants: 3 },
      perfect,
      faults: { crash: 2 },
      expect: { verdict: "holds-within-bounds", states: 472_903, generated: 1_376_776, depth: 42 },
    },
    /** A perfect failure detector does not fire in a partition, so sites wait until it heals. */
    "network-is-cut": {
      parameters: { participants: 2 },
      perfect,
      faults: { crash: { coordinator: 1 }, partition: 1 },
      expect: { verdict: "holds-within-bounds", states: 5_280, generated: 14_549, depth: 25 },
    },
    /** Timeouts mistake a partition for a crash: the prepared side commits, the other aborts. */
    "network-falls-apart": {
      parameters: { participants: 2 },
      silence: perfect,
      faults: { partition: 1 },
      expect: { verdict: "violated", property: "atomicity", length: 14 },
    },
    /**
     * No crashes. False suspicions by participants alone preserve atomicity, but cause blocking.
     */
    "participants-suspect": {
      parameters: { participants: 2 },
      perfect,
      faults: { suspect: { PeerTimeout: 2 } },
      expect: { verdict: "violated", property: "nobody-blocked", length: 13 },
    },
    /** No crashes. Coordinator and participants falsely suspect each other, as in a partition. */
    "both-sides-suspect": {
      parameters: { participants: 2 },
      perfect,
      faults: { suspect: 3 },
      expect: { verdict: "violated", property: "atomicity", length: 13 },
    },
  },
  bugs: {
    "bare-timeouts": { ...bareTimeouts, in: "coordinator-crashes", length: 12 },
    "bare-timeouts-too-early": { ...bareTimeouts, in: "participants-suspect", length: 11 },
    "commits-on-votes": {
      breaks: "atomicity",
      in: "coordinator-crashes",
      length: 12,
      rules: {
        coordinator: {
          Yes: (node, event, context) => {
            const outcome = coordinator.Yes(node, event, context);
            return outcome?.state.phase === "prepared" ? enter("committed", context) : outcome;
          },
        },
      },
    },
    "moves-nobody": {
      breaks: "atomicity",
      in: "two-of-three-crash",
      length: 14,
      rules: {
        participant: {
          PeerTimeout: (node, event, context) => {
            const outcome = participant.PeerTimeout(node, event, context);
            return outcome?.state.leader === context.self
              ? conclude({ ...outcome.state, heard: successors(context) }, context)
              : outcome;
          },
        },
      },
    },
    "heeds-a-former-leader": {
      breaks: "atomicity",
      in: "two-of-three-crash",
      length: 16,
      rules: {
        participant: {
          PreCommit: (node, { from }) =>
            node.phase === "waiting"
              ? become({ ...node, phase: "prepared" }, to(from, "Ack"))
              : become(node),
        },
      },
    },
    "nobody-takes-over": {
      breaks: "nobody-blocked",
      in: "coordinator-crashes",
      length: 5,
      rules: { participant: { PeerTimeout: () => null } },
    },
  },
});
