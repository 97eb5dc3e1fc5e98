/**
 * Two-phase commit: all participants commit or none does, but those that voted yes block if the
 * coordinator crashes before announcing its decision. The coordinator collects a vote from every
 * participant, and commits if all are yes. The scenario `coordinator-crashes` reaches a blocked
 * state in five steps.
 *
 * Source    Bernstein, Hadzilacos & Goodman, "Concurrency Control and Recovery in Database Systems"
 *           (1987), section 7.4; conditions AC1 to AC5 are from section 7.3.
 * Network   delivers every message once, in any order, with any delay; nodes may crash permanently.
 *           A timer may expire at any time, whether or not the awaited peer is alive.
 * Left out  Message loss, and crashes in the middle of a broadcast: for agreement, an unsent
 *           message is equivalent to one that is delayed forever. Recovery and the cooperative
 *           termination protocol: an uncertain participant blocks. The coordinator's own vote. An
 *           abort goes to all participants, not only to those whose yes vote has arrived, since
 *           another yes vote may be in flight.
 */
import {
  add,
  always,
  atQuiescence,
  become,
  cite,
  empty,
  int,
  leadsTo,
  NodeId,
  Schema as S,
  sometimes,
  vocabulary,
} from "../language/protocol.ts";

const Coordinator = S.Struct({
  phase: S.Literal("idle", "collecting", "committed", "aborted"),
  yes: S.ReadonlySet(NodeId),
  acknowledged: S.ReadonlySet(NodeId),
});

const Participant = S.Struct({
  /**
   * `prepared` is the uncertainty period: the participant has voted yes and awaits the decision.
   */
  phase: S.Literal("working", "asked", "prepared", "committed", "aborted"),
  vote: S.Literal("none", "yes", "no"),
});

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({ participants: int(1, 20) }),
  roles: {
    coordinator: {
      state: Coordinator,
      durable: ["phase"],
      receives: { Yes: {}, No: {}, Ack: {} },
      timers: { VoteTimeout: {} },
      requests: { Begin: {} },
    },
    participant: {
      state: Participant,
      durable: ["phase", "vote"],
      receives: { Prepare: {}, Commit: {}, Abort: {} },
      timers: { CoordinatorTimeout: {} },
      requests: { VoteYes: {}, VoteNo: {} },
    },
  },
});

// ── Rules ───────────────────────────────────────────────────────────────────────────────────────

const coordinator = rules.coordinator({
  Begin: cite("7.4, step 1", (node, _, { nodes }) =>
    node.phase === "idle"
      ? become({ ...node, phase: "collecting" }, to(nodes.participant, "Prepare"))
      : null,
  ),
  Yes: cite("7.4, step 3", (node, { from }, { nodes, quorum }) => {
    if (node.phase !== "collecting") return null;
    const yes = add(node.yes, from);
    // A participant that has not voted yes may have aborted, so a commit needs every vote.
    if (!quorum(yes, nodes.participant)) return become({ ...node, yes });
    return become({ ...node, yes, phase: "committed" }, to(nodes.participant, "Commit"));
  }),
  No: cite("7.4, step 3", (node, _, { nodes }) =>
    node.phase === "collecting"
      ? become({ ...node, phase: "aborted" }, to(nodes.participant, "Abort"))
      : null,
  ),
  // Nobody has committed before the coordinator decides, so it may abort without the missing votes.
  VoteTimeout: cite("7.4, timeout in step 3", (node, _, { nodes }) =>
    node.phase === "collecting"
      ? become({ ...node, phase: "aborted" }, to(nodes.participant, "Abort"))
      : null,
  ),
  // Once all have acknowledged the decision, a real coordinator deletes it from its log.
  Ack: cite("7.4, garbage collection", (node, { from }) =>
    become({ ...node, acknowledged: add(node.acknowledged, from) }),
  ),
});

const participant = rules.participant({
  Prepare: cite("7.4, step 2", (node) =>
    node.phase === "working" ? become({ ...node, phase: "asked" }) : null,
  ),
  // With its yes, a participant gives up the right to abort on its own.
  VoteYes: cite("7.4, step 2", (node, _, { nodes }) =>
    node.phase === "asked"
      ? become({ phase: "prepared", vote: "yes" }, to(nodes.coordinator, "Yes"))
      : null,
  ),
  // One no decides the transaction, so this participant need not wait for the coordinator.
  VoteNo: cite("7.4, step 2", (node, _, { nodes }) =>
    node.phase === "asked"
      ? become({ phase: "aborted", vote: "no" }, to(nodes.coordinator, "No"))
      : null,
  ),
  Commit: cite("7.4, step 4", (node, { from }) =>
    node.phase === "prepared" ? become({ ...node, phase: "committed" }, to(from, "Ack")) : null,
  ),
  Abort: cite("7.4, step 4", (node, { from }) =>
    node.phase === "committed" ? null : become({ ...node, phase: "aborted" }, to(from, "Ack")),
  ),
  // A prepared participant cannot abort on a timeout: the others may have committed.
  CoordinatorTimeout: cite("7.4, timeout in step 2", (node) =>
    node.phase === "working" ? become({ ...node, phase: "aborted" }) : null,
  ),
});

// ── Properties ──────────────────────────────────────────────────────────────────────────────────

export const phases = observe({
  coordinator: ({ phase }) => phase,
  participant: ({ phase }) => phase,
});

const reasons = observe({
  coordinator: ({ phase, yes }, { nodes }) => ({
    phase,
    gaveUp: phase === "aborted" && yes.size < nodes.participant.length,
  }),
  participant: ({ phase, vote }) => ({ phase, vote }),
});

const waiting = observe({ participant: ({ phase }, { up }) => ({ phase, up }) });

export default model({
  name: "two-phase-commit",
  source: "Bernstein, Hadzilacos & Goodman 1987",
  population: ({ participants }) => ({ coordinator: 1, participant: participants }),
  initial: {
    coordinator: () => [become({ phase: "idle", yes: empty, acknowledged: empty })],
    participant: () => [become({ phase: "working", vote: "none" })],
  },
  rules: { coordinator, participant },
  quorum: (yes, participants) => yes.size === participants.length,
  properties: {
    /** AC1: all nodes that decide reach the same decision, including nodes that crash later. */
    atomicity: always(phases, ({ coordinator, participant }) => {
      const reached = new Set([...coordinator, ...participant]);
      return !(reached.has("committed") && reached.has("aborted"));
    }),
    /** AC3: no node commits unless all have voted yes. */
    "validity-commit": always(reasons, ({ coordinator, participant }) => {
      const committed = [...coordinator, ...participant].some(({ phase }) => phase === "committed");
      return !committed || participant.every(({ vote }) => vote === "yes");
    }),
    /** AC4: no node aborts unless a vote was no, or was missing when the timer expired. */
    "validity-abort": always(reasons, ({ coordinator, participant }) => {
      const aborted = [...coordinator, ...participant].some(({ phase }) => phase === "aborted");
      const refused = participant.some(({ vote }) => vote !== "yes");
      return !aborted || refused || coordinator.some(({ gaveUp }) => gaveUp);
    }),
    /** A participant that votes no aborts, and one that votes yes follows the coordinator. */
    "votes-bind": always(reasons, ({ coordinator, participant }) =>
      participant.every(({ phase, vote }) => {
        if (vote === "no") return phase === "aborted";
        const follows = coordinator.some((decided) => decided.phase === phase);
        return vote === "none" || phase === "prepared" || follows;
      }),
    ),
    commits: sometimes(phases, ({ coordinator, participant }) =>
      [...coordinator, ...participant].every((phase) => phase === "committed"),
    ),
    aborts: sometimes(phases, ({ coordinator, participant }) =>
      [...coordinator, ...participant].every((phase) => phase === "aborted"),
    ),
    /** At quiescence, no live participant is still uncertain (AC5 without recovery). */
    "nobody-blocked": atQuiescence(waiting, ({ participant }) =>
      participant.every(({ phase, up }) => phase !== "prepared" || !up),
    ),
    /** A participant that has voted yes eventually learns the decision, unless it crashes. */
    "learns-the-decision": leadsTo(
      waiting,
      ({ participant }) => participant.some(({ phase, up }) => phase === "prepared" && up),
      ({ participant }) => participant.every(({ phase, up }) => phase !== "prepared" || !up),
    ),
  },
  scenarios: {
    "nobody-crashes": {
      parameters: { participants: 3 },
      expect: { verdict: "holds-within-bounds", states: 6_623, generated: 18_260, depth: 17 },
    },
    "participants-crash": {
      parameters: { participants: 2 },
      faults: { crash: { participant: 2 } },
      expect: { verdict: "holds-within-bounds", states: 1_564, generated: 3_633, depth: 14 },
    },
    "coordinator-crashes": {
      parameters: { participants: 2 },
      faults: { crash: { coordinator: 1 } },
      expect: { verdict: "violated", property: "nobody-blocked", length: 5 },
    },
    /** Messages may be duplicated, so the coordinator must not count a vote twice. */
    "messages-repeat": {
      parameters: { participants: 2 },
      network: "set",
      expect: { verdict: "holds-within-bounds", states: 235, generated: 842, depth: 12 },
    },
  },
  bugs: {
    "decides-on-first-vote": {
      breaks: "atomicity",
      in: "nobody-crashes",
      length: 5,
      quorum: (yes) => yes.size > 0,
    },
    "decides-by-majority": {
      breaks: "validity-commit",
      in: "nobody-crashes",
      length: 7,
      quorum: (yes, participants) => 2 * yes.size > participants.length,
    },
    "times-out-after-yes": {
      breaks: "atomicity",
      in: "coordinator-crashes",
      length: 8,
      rules: {
        participant: {
          CoordinatorTimeout: (node) =>
            node.phase === "working" || node.phase === "prepared"
              ? become({ ...node, phase: "aborted" })
              : null,
        },
      },
    },
    "waits-for-every-vote": {
      breaks: "nobody-blocked",
      in: "participants-crash",
      length: 5,
      rules: { coordinator: { VoteTimeout: () => null } },
    },
  },
});
