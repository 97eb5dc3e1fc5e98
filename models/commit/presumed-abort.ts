/**
 * Presumed abort: two-phase commit as databases implement it, with crash recovery, cooperative
 * termination, and a coordinator that logs only commits. A transaction of which the coordinator has
 * no record is presumed aborted. A coordinator that forgets a commit after the first
 * acknowledgement therefore lets another participant abort.
 *
 * Source    Bernstein, Hadzilacos & Goodman, "Concurrency Control and Recovery in Database Systems"
 *           (1987), section 7.4: logging, recovery, and the cooperative termination protocol;
 *           conditions AC1 to AC5 are from section 7.3. Presumed abort is from Mohan, Lindsay &
 *           Obermarck, "Transaction Management in the R* Distributed Database Management System"
 *           (1986), cited as "R*".
 * Network   may delay, reorder and duplicate messages, which also covers retransmission. A node may
 *           crash between two steps or in the middle of a broadcast, and restarts with only its
 *           log. A timer may expire at any time.
 * Left out  Message loss, which is equivalent to unbounded delay. The reply of a peer that is
 *           itself uncertain, since it has no effect. Asynchronous log writes: every record is
 *           synced in the step that needs it, before any message is sent. The paper's unforced
 *           writes save time and change no outcome.
 *
 * It is often said that a coordinator that crashes between two of its commit messages leaves the
 * data inconsistent. It does not: all nodes that decide agree, and uncertain participants block
 * until the coordinator recovers or a peer knows the decision. Nor does every failure abort the
 * transaction: once the commit record is in the log, the transaction will commit.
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
} from "../language/protocol.ts";

const Coordinator = S.Struct({
  /** A coordinator that restarts without a log record is also in `forgotten`: it presumes abort. */
  phase: S.Literal("idle", "collecting", "committed", "aborted", "forgotten"),
  log: S.Literal("empty", "commit"),
  yes: S.ReadonlySet(NodeId),
  acknowledged: S.ReadonlySet(NodeId),
});

const Participant = S.Struct({
  /**
   * `ready` is the uncertainty period: the participant has logged its yes vote, but no decision.
   */
  phase: S.Literal("working", "ready", "committed", "aborted"),
  log: S.Literal("empty", "yes", "commit", "abort"),
});

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({ participants: int(1, 9) }),
  history: S.Struct({ yes: S.ReadonlySet(NodeId), excused: S.Boolean }),
  roles: {
    coordinator: {
      state: Coordinator,
      durable: ["log"],
      receives: { Yes: {}, No: {}, Ack: {}, DecisionRequest: {} },
      timers: { VoteTimeout: {} },
      requests: { Begin: {} },
    },
    participant: {
      state: Participant,
      durable: ["log"],
      receives: { Prepare: {}, Commit: {}, Abort: {}, DecisionRequest: {} },
      timers: { DecisionTimeout: {} },
      requests: { GiveUp: {} },
    },
  },
});

// ── Rules ───────────────────────────────────────────────────────────────────────────────────────

const blank = { log: "empty", yes: empty, acknowledged: empty } as const;

const coordinator = rules.coordinator({
  Begin: cite("7.4, step 1", (node, _, { nodes }) =>
    node.phase === "idle"
      ? become({ ...node, phase: "collecting" }, to(nodes.participant, "Prepare"))
      : null,
  ),
  // The commit point: the commit record is synced before the first `Commit` is sent.
  Yes: cite("7.4, step 3", (node, { from }, { nodes, quorum }) => {
    if (node.phase !== "collecting") return null;
    const yes = add(node.yes, from);
    return quorum(yes, nodes.participant)
      ? become({ ...blank, phase: "committed", log: "commit" }, to(nodes.participant, "Commit"))
      : become({ ...node, yes });
  }),
  No: cite("R*, presumed abort", (node, _, { nodes }) =>
    node.phase === "collecting"
      ? become({ ...blank, phase: "aborted" }, to(nodes.participant, "Abort"))
      : null,
  ),
  VoteTimeout: cite("7.4, timeout in step 3", (node, _, { nodes }) =>
    node.phase === "collecting"
      ? become({ ...blank, phase: "aborted" }, to(nodes.participant, "Abort"))
      : null,
  ),
  // The coordinator may forget the transaction once all participants have logged the commit.
  Ack: cite("R*, presumed abort", (node, { from }, { nodes }) => {
    if (node.phase !== "committed") return null;
    const acknowledged = add(node.acknowledged, from);
    return acknowledged.size === nodes.participant.length
      ? become({ ...blank, phase: "forgotten" })
      : become({ ...node, acknowledged });
  }),
  DecisionRequest: cite("R*, presumed abort", (node, { from }) =>
    match(node.phase)
      .with("idle", "collecting", () => null)
      .with("committed", () => become(node, to(from, "Commit")))
      .with("aborted", "forgotten", () => become(node, to(from, "Abort")))
      .exhaustive(),
  ),
  Restart: cite("7.4, recovery", (node, _, { nodes }) =>
    node.log === "commit"
      ? become({ ...node, phase: "committed" }, to(nodes.participant, "Commit"))
      : become({ ...node, phase: "forgotten" }),
  ),
});

const participant = rules.participant({
  // A yes vote is logged before it is sent. A participant that has aborted votes no.
  Prepare: cite("7.4, step 2", (node, { from }) =>
    match(node.phase)
      .with("working", () => become({ phase: "ready", log: "yes" }, to(from, "Yes")))
      .with("aborted", () => become(node, to(from, "No")))
      .with("ready", "committed", () => null)
      .exhaustive(),
  ),
  Commit: cite("7.4, step 4", (node, _, { nodes }) =>
    node.phase === "ready" || node.phase === "committed"
      ? become({ phase: "committed", log: "commit" }, to(nodes.coordinator, "Ack"))
      : null,
  ),
  // An abort is not acknowledged. A committed participant ignores a presumed abort.
  Abort: cite("R*, presumed abort", (node) =>
    match(node.phase)
      .with("working", () => become({ ...node, phase: "aborted" }))
      .with("ready", () => become({ phase: "aborted", log: "abort" }))
      .with("committed", "aborted", () => null)
      .exhaustive(),
  ),
  // An uncertain peer does not reply. A peer that has not voted aborts, and never votes yes.
  DecisionRequest: cite("7.4, cooperative termination", (node, { from }) =>
    match(node.phase)
      .with("ready", () => null)
      .with("committed", () => become(node, to(from, "Commit")))
      .with("working", "aborted", () => become({ ...node, phase: "aborted" }, to(from, "Abort")))
      .exhaustive(),
  ),
  DecisionTimeout: cite("7.4, cooperative termination", (node, _, { nodes, peers }) =>
    node.phase === "ready"
      ? become(node, to([...nodes.coordinator, ...peers], "DecisionRequest"))
      : null,
  ),
  GiveUp: cite("7.4, timeout in step 2", (node) =>
    node.phase === "working" ? become({ ...node, phase: "aborted" }) : null,
  ),
  // Recovery: a participant that has logged neither a yes vote nor a commit aborts.
  Restart: cite("7.4, recovery", ({ log }, _, { nodes, peers }) =>
    match(log)
      .with("yes", () =>
        become({ phase: "ready", log }, to([...nodes.coordinator, ...peers], "DecisionRequest")),
      )
      .with("commit", () => become({ phase: "committed", log }))
      .with("empty", "abort", () => become({ phase: "aborted", log }))
      .exhaustive(),
  ),
});

// ── Properties ──────────────────────────────────────────────────────────────────────────────────

const phases = observe({
  coordinator: ({ phase }) => phase,
  participant: ({ phase }) => phase,
});

const reasons = observe({
  ...phases,
  history: ({ yes, excused }, { nodes }) => ({
    unanimous: yes.size === nodes.participant.length,
    excused,
  }),
});

const livePhases = observe({ participant: ({ phase }, { up }) => (up ? phase : "down") });

const isFinal = (phase: string): boolean => phase === "committed" || phase === "aborted";

export default model({
  name: "presumed-abort",
  source: "Bernstein, Hadzilacos & Goodman 1987; Mohan, Lindsay & Obermarck 1986",
  population: ({ participants }) => ({ coordinator: 1, participant: participants }),
  initial: {
    coordinator: () => [become({ ...blank, phase: "idle" })],
    participant: () => [become({ phase: "working", log: "empty" })],
  },
  rules: { coordinator, participant },
  quorum: (yes, participants) => yes.size === participants.length,
  history: {
    initial: { yes: empty, excused: false },
    record: {
      coordinator: {
        VoteTimeout: (history) => ({ ...history, excused: true }),
        Restart: (history) => ({ ...history, excused: true }),
      },
      participant: {
        Prepare: (history, _, { self, after }) =>
          after.phase === "ready" ? { ...history, yes: add(history.yes, self) } : history,
      },
    },
  },
  properties: {
    /** AC1: all nodes that decide reach the same decision, including nodes that crash later. */
    atomicity: always(phases, ({ coordinator, participant }) => {
      const reached = new Set([...coordinator, ...participant]);
      return !(reached.has("committed") && reached.has("aborted"));
    }),
    /** AC2: a decision never changes. Only the coordinator may forget it. */
    "decision-stands": alwaysStep(phases, (before, after) => {
      const later = [...after.coordinator, ...after.participant];
      return [...before.coordinator, ...before.participant].every(
        (phase, at) => !isFinal(phase) || [phase, "forgotten"].includes(later[at] ?? phase),
      );
    }),
    /** AC3: no node commits unless all have voted yes. */
    "validity-commit": always(
      reasons,
      ({ coordinator, participant, history }) =>
        history.unanimous || ![...coordinator, ...participant].includes("committed"),
    ),
    /** AC4: if all vote yes, no node aborts unless the coordinator timed out or lost its state. */
    "validity-abort": always(
      reasons,
      ({ coordinator, participant, history: { unanimous, excused } }) =>
        !unanimous || excused || ![...coordinator, ...participant].includes("aborted"),
    ),
    /** AC5: at quiescence, no live participant is still uncertain. */
    "nobody-blocked": atQuiescence(livePhases, ({ participant }) => !participant.includes("ready")),
    /**
     * Cooperative termination: a participant blocks only if all live participants are uncertain.
     */
    "blocked-together": atQuiescence(
      livePhases,
      ({ participant }) =>
        !participant.includes("ready") ||
        participant.every((phase) => phase === "ready" || phase === "down"),
    ),
    commits: sometimes(phases, ({ coordinator, participant }) =>
      [...coordinator, ...participant].every((phase) => phase === "committed"),
    ),
    aborts: sometimes(phases, ({ participant }) =>
      participant.every((phase) => phase === "aborted"),
    ),
    "forgets-a-commit": sometimes(
      phases,
      ({ coordinator, participant }) =>
        coordinator.includes("forgotten") && participant.every((phase) => phase === "committed"),
    ),
  },
  scenarios: {
    "nobody-crashes": {
      parameters: { participants: 3 },
      network: "set",
      expect: { verdict: "holds-within-bounds", states: 8_334, generated: 86_930, depth: 26 },
    },
    "everybody-restarts": {
      parameters: { participants: 2 },
      network: "set",
      faults: { crash: 2, crashMidStep: 1, restart: 3 },
      expect: { verdict: "holds-within-bounds", states: 23_857, generated: 159_499, depth: 19 },
    },
    /** With three participants, the coordinator can crash after one or two `Commit` messages. */
    "coordinator-restarts": {
      parameters: { participants: 3 },
      network: "set",
      faults: { crashMidStep: { coordinator: 1 }, restart: { coordinator: 1 } },
      expect: { verdict: "holds-within-bounds", states: 52_285, generated: 525_033, depth: 27 },
    },
    "coordinator-stays-down": {
      parameters: { participants: 2 },
      network: "set",
      faults: { crashMidStep: { coordinator: 1 } },
      expect: { verdict: "violated", property: "nobody-blocked", length: 5 },
    },
  },
  bugs: {
    "aborts-when-uncertain": {
      breaks: "atomicity",
      in: "everybody-restarts",
      length: 6,
      rules: {
        participant: {
          DecisionTimeout: (node) =>
            node.phase === "ready" ? become({ phase: "aborted", log: "abort" }) : null,
        },
      },
    },
    "commits-when-uncertain": {
      breaks: "validity-commit",
      in: "everybody-restarts",
      length: 3,
      rules: {
        participant: {
          DecisionTimeout: (node) =>
            node.phase === "ready" ? become({ phase: "committed", log: "commit" }) : null,
        },
      },
    },
    "coordinator-loses-its-log": {
      breaks: "atomicity",
      in: "everybody-restarts",
      length: 10,
      durable: { coordinator: [] },
    },
    "participant-loses-its-log": {
      breaks: "atomicity",
      in: "everybody-restarts",
      length: 6,
      durable: { participant: [] },
    },
    "tells-before-it-logs": {
      breaks: "atomicity",
      in: "everybody-restarts",
      length: 10,
      rules: {
        coordinator: {
          Yes: (node, { from }, { nodes, quorum }) => {
            if (node.phase !== "collecting") return null;
            const yes = add(node.yes, from);
            return quorum(yes, nodes.participant)
              ? become({ ...blank, phase: "committed" }, to(nodes.participant, "Commit"))
              : become({ ...node, yes });
          },
          Ack: (node) => (node.phase === "committed" ? become({ ...node, log: "commit" }) : null),
        },
      },
    },
    "forgets-at-the-first-ack": {
      breaks: "atomicity",
      in: "everybody-restarts",
      length: 10,
      rules: {
        coordinator: {
          Ack: (node) =>
            node.phase === "committed" ? become({ ...blank, phase: "forgotten" }) : null,
        },
      },
    },
    "obeys-every-abort": {
      breaks: "decision-stands",
      in: "everybody-restarts",
      length: 12,
      rules: { participant: { Abort: () => become({ phase: "aborted", log: "abort" }) } },
    },
    "asks-the-coordinator-only": {
      breaks: "blocked-together",
      in: "coordinator-stays-down",
      length: 4,
      rules: {
        participant: {
          DecisionTimeout: (node, _, { nodes }) =>
            node.phase === "ready" ? become(node, to(nodes.coordinator, "DecisionRequest")) : null,
        },
      },
    },
  },
});
