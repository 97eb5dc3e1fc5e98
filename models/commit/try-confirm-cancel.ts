/**
 * Try, confirm, cancel: services that share no database all pay, or none does. Each first reserves
 * its part, and commits that at once. Then a manager has all of them spend what they have reserved,
 * or give it back. A row in each database, the fence, keeps out calls that come late or twice. An
 * account begins with money for one payment, or without any: then its service refuses. Choose it
 * if any service may refuse, and all can reserve their part and give it back. Where others only
 * have to follow, a message is enough: `message-table` or `transactional-messages`.
 *
 * Source    Zhu Jinjun, "Alibaba Seata Resolves Idempotence, Dangling, and Empty Rollback Issues in
 *           TCC Mode" (2022), and SpringFenceHandler.java of Apache Seata. Rules cite a section of
 *           the article, or a method of the code.
 * Network   delivers every call in any order, after any time, any number of times. One scenario
 *           loses calls instead, so that the manager has to repeat them.
 * Left out  Other transactions on the same accounts. Branches that crash: all they know is in their
 *           database, so that a crash only delays them. The deletion of old rows of the fence: it
 *           is safe once no try can be on its way any more.
 * Claims    The article says that the fence solves its three problems "perfectly". But Seata
 *           deletes the row after it has refused a try. If a try arrives twice, nobody gives back
 *           what it has reserved: `refused-try-deletes-the-row`. The article also says that nobody
 *           is blocked, since there are no locks. But what is reserved stays so until the manager
 *           is back: `manager-stays-down`. Another article calls this a two-phase commit of
 *           applications. It decides like one, but a payment that is half done can be seen:
 *           `half-paid`.
 * Figures   A search written for this protocol alone found 85 states with one branch and one copy
 *           of a call, and 307 with two copies; test/reference/try-confirm-cancel.ts has them, too.
 *           It numbers copies, so that what is left of a call and its copy are two states. Here
 *           equal calls are one, and `one-branch` has 21 states with any number of copies.
 */
import { Schema as S } from "@effect/schema";
import { match } from "ts-pattern";
import {
  add,
  always,
  alwaysStep,
  become,
  cite,
  empty,
  infinitelyOften,
  int,
  leadsTo,
  NodeId,
  sometimes,
  vocabulary,
} from "../language/protocol.ts";

const Manager = S.Struct({
  phase: S.Literal("idle", "trying", "confirming", "cancelling", "confirmed", "cancelled"),
  /** Branches that have done what this phase asks of them. */
  done: S.ReadonlySet(NodeId),
});

/** An account, and the row of the transaction in the fence: one database commits both together. */
const Branch = S.Struct({
  available: int(0, 3),
  reserved: int(0, 1),
  spent: int(0, 3),
  fence: S.Literal("none", "tried", "committed", "rollbacked", "suspended"),
});
type Branch = typeof Branch.Type;

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({ branches: int(1, 9) }),
  roles: {
    manager: {
      state: Manager,
      durable: ["phase"],
      receives: { Reserved: {}, Refused: {}, Done: {} },
      timers: { TryTimeout: {}, Retry: {} },
      requests: { Begin: {} },
    },
    branch: {
      state: Branch,
      durable: ["available", "reserved", "spent", "fence"],
      receives: { Try: {}, Confirm: {}, Cancel: {} },
    },
  },
});

// ── Rules ───────────────────────────────────────────────────────────────────────────────────────

const manager = rules.manager({
  Begin: cite("1", (node, _, { nodes }) =>
    node.phase === "idle" ? become({ ...node, phase: "trying" }, to(nodes.branch, "Try")) : null,
  ),
  Reserved: cite("1.1", (node, { from }, { nodes }) => {
    if (node.phase !== "trying") return null;
    const done = add(node.done, from);
    return done.size === nodes.branch.length
      ? become({ phase: "confirming", done: empty }, to(nodes.branch, "Confirm"))
      : become({ ...node, done });
  }),
  Refused: cite("1.2", (node, _, { nodes }) =>
    node.phase === "trying"
      ? become({ phase: "cancelling", done: empty }, to(nodes.branch, "Cancel"))
      : null,
  ),
  TryTimeout: cite("4.2", (node, _, { nodes }) =>
    node.phase === "trying"
      ? become({ phase: "cancelling", done: empty }, to(nodes.branch, "Cancel"))
      : null,
  ),
  Done: cite("4.1", (node, { from }, { nodes }) => {
    const done = add(node.done, from);
    const finish = (phase: "confirmed" | "cancelled") =>
      done.size < nodes.branch.length ? become({ ...node, done }) : become({ phase, done: empty });
    return match(node.phase)
      .with("confirming", () => finish("confirmed"))
      .with("cancelling", () => finish("cancelled"))
      .with("idle", "trying", "confirmed", "cancelled", () => null)
      .exhaustive();
  }),
  Retry: cite("4.1", (node, _, { nodes }) => {
    const missing = nodes.branch.filter((id) => !node.done.has(id));
    return match(node.phase)
      .with("confirming", () => become(node, to(missing, "Confirm")))
      .with("cancelling", () => become(node, to(missing, "Cancel")))
      .with("idle", "trying", "confirmed", "cancelled", () => null)
      .exhaustive();
  }),
});

const reserve = (node: Branch, from: NodeId) =>
  node.available === 0
    ? become(node, to(from, "Refused"))
    : become<Branch>(
        { ...node, available: node.available - 1, reserved: 1, fence: "tried" },
        to(from, "Reserved"),
      );

const spend = (node: Branch): Branch => ({
  ...node,
  reserved: 0,
  spent: node.spent + 1,
  fence: "committed",
});

const release = (node: Branch): Branch => ({
  ...node,
  available: node.available + 1,
  reserved: 0,
  fence: "rollbacked",
});

const branch = rules.branch({
  // The key of the row is unique, so a try fails if the fence has one. A try that finds no money
  // leaves no row, since its local transaction is undone.
  Try: cite("prepareFence", (node, { from }) =>
    node.fence === "none" ? reserve(node, from) : null,
  ),
  Confirm: cite("commitFence", (node, { from }) =>
    match(node.fence)
      .with("tried", () => become(spend(node), to(from, "Done")))
      .with("committed", () => become(node, to(from, "Done")))
      .with("none", "rollbacked", "suspended", () => null)
      .exhaustive(),
  ),
  // There may be nothing to cancel yet. The row keeps out a try that comes later.
  Cancel: cite("rollbackFence", (node, { from }) =>
    match(node.fence)
      .with("none", () => become({ ...node, fence: "suspended" }, to(from, "Done")))
      .with("tried", () => become(release(node), to(from, "Done")))
      .with("rollbacked", "suspended", () => become(node, to(from, "Done")))
      .with("committed", () => null)
      .exhaustive(),
  ),
});

// ── Properties ──────────────────────────────────────────────────────────────────────────────────

const fences = observe({ branch: ({ fence }) => fence });

const totals = observe({
  branch: ({ available, reserved, spent }) => available + reserved + spent,
});

const accounts = observe({
  manager: ({ phase }) => phase,
  branch: ({ reserved, spent }) => ({ reserved, spent }),
});

export default model({
  name: "try-confirm-cancel",
  source: "Zhu Jinjun 2022; apache/incubator-seata",
  population: ({ branches }) => ({ manager: 1, branch: branches }),
  initial: {
    manager: () => [become({ phase: "idle", done: empty })],
    branch: () =>
      [1, 0].map((available) => become({ available, reserved: 0, spent: 0, fence: "none" })),
  },
  rules: { manager, branch },
  properties: {
    /** In each account, what is available, reserved and spent always adds up to the same. */
    conserved: alwaysStep(totals, (before, after) =>
      before.branch.every((total, at) => total === after.branch[at]),
    ),
    /** No branch confirms while another one cancels. */
    atomic: always(
      fences,
      ({ branch }) =>
        !branch.includes("committed") ||
        !(branch.includes("rollbacked") || branch.includes("suspended")),
    ),
    /** A transaction ends when all have paid, or when nothing is spent or reserved any more. */
    final: always(accounts, ({ manager: [phase], branch }) => {
      if (phase === "confirmed") return branch.every(({ spent }) => spent === 1);
      return phase !== "cancelled" || branch.every(({ reserved, spent }) => reserved + spent === 0);
    }),
    /** Money does not stay reserved: it is spent or given back. */
    "nothing-stays-reserved": infinitelyOften(accounts, ({ branch }) =>
      branch.every(({ reserved }) => reserved === 0),
    ),
    /** Every transaction that has begun is confirmed or cancelled by all. */
    ends: leadsTo(
      accounts,
      ({ manager }) => manager.includes("trying"),
      ({ manager: [phase] }) => phase === "confirmed" || phase === "cancelled",
    ),
    confirms: sometimes(accounts, ({ manager: [phase] }) => phase === "confirmed"),
    /** A branch has cancelled what it had never reserved. */
    "cancels-nothing": sometimes(fences, ({ branch }) => branch.includes("suspended")),
    /** Somebody who reads both accounts may find that one has paid, and the other has not yet. */
    "half-paid": sometimes(
      accounts,
      ({ branch }) =>
        branch.some(({ spent }) => spent > 0) && branch.some(({ reserved }) => reserved > 0),
    ),
  },
  scenarios: {
    /** The manager may stop in the middle of its calls, and start again with its phase alone. */
    "two-branches": {
      parameters: { branches: 2 },
      network: "set",
      faults: { crashMidStep: { manager: 1 }, restart: 1 },
      expect: { verdict: "holds-within-bounds", states: 963, generated: 4_373, depth: 11 },
    },
    "one-branch": {
      parameters: { branches: 1 },
      network: "set",
      outOfReach: ["half-paid"],
      expect: { verdict: "holds-within-bounds", states: 21, generated: 46, depth: 6 },
    },
    "calls-are-lost": {
      parameters: { branches: 1 },
      network: "latest",
      faults: { drop: 2 },
      outOfReach: ["half-paid"],
      expect: { verdict: "holds-within-bounds", states: 183, generated: 411, depth: 12 },
    },
    /** No branch may decide alone, since another one may have been told to confirm. */
    "manager-stays-down": {
      parameters: { branches: 2 },
      network: "set",
      faults: { crash: { manager: 1 } },
      expect: { verdict: "violated", property: "nothing-stays-reserved", length: 4 },
    },
  },
  bugs: {
    /** A cancel that overtakes its try gives back what was never reserved. */
    "no-fence": {
      breaks: "conserved",
      in: "one-branch",
      length: 3,
      rules: { branch: { Cancel: (node, { from }) => become(release(node), to(from, "Done")) } },
    },
    /** Nothing keeps out the try that comes after its cancel, and nobody cancels it again. */
    "empty-cancel-leaves-no-row": {
      breaks: "final",
      in: "one-branch",
      length: 5,
      rules: {
        branch: {
          Cancel: (node, { from }) =>
            become(node.fence === "tried" ? release(node) : node, to(from, "Done")),
        },
      },
    },
    "confirms-again": {
      breaks: "conserved",
      in: "one-branch",
      length: 5,
      rules: { branch: { Confirm: (node, { from }) => become(spend(node), to(from, "Done")) } },
    },
    "cancels-again": {
      breaks: "conserved",
      in: "one-branch",
      length: 5,
      rules: {
        branch: {
          Cancel: (node, { from }) =>
            match(node.fence)
              .with("none", "suspended", () =>
                become({ ...node, fence: "suspended" }, to(from, "Done")),
              )
              .with("tried", "committed", "rollbacked", () =>
                become(release(node), to(from, "Done")),
              )
              .exhaustive(),
        },
      },
    },
    /** Seata does so whatever the row says. Here it was the row of what the first try reserved. */
    "refused-try-deletes-the-row": {
      breaks: "final",
      in: "one-branch",
      length: 6,
      rules: {
        branch: {
          Try: (node, { from }) =>
            node.fence === "none" ? reserve(node, from) : become({ ...node, fence: "none" }),
        },
      },
    },
    "does-not-repeat-calls": {
      breaks: "nothing-stays-reserved",
      in: "calls-are-lost",
      length: 4,
      rules: { manager: { Retry: () => null } },
    },
    /** It begins anew after a crash, and calls of both attempts are on their way. */
    "manager-forgets": {
      breaks: "atomic",
      in: "two-branches",
      length: 10,
      durable: { manager: [] },
    },
  },
});
