/**
 * Try-Confirm-Cancel (TCC): an atomic payment across services that share no database. Each branch
 * first reserves its amount in a local transaction. The transaction manager then confirms all
 * reservations or cancels all of them. A fence row in each branch's database rejects late and
 * duplicate calls. An account starts with funds for one payment, or with none, in which case its
 * try fails. Use TCC if any service may reject the transaction and all can reserve and release
 * resources. If other services cannot reject it, a message is enough: `message-table` or
 * `transactional-messages`.
 *
 * Source    Zhu Jinjun, "Alibaba Seata Resolves Idempotence, Dangling, and Empty Rollback Issues in
 *           TCC Mode" (2022), and SpringFenceHandler.java of Apache Seata. Rules cite a section of
 *           the article, or a method of the code.
 * Network   may delay, reorder and duplicate calls. One scenario loses calls instead, so the
 *           manager has to retry.
 * Left out  Other transactions on the same accounts. Branch crashes: all state of a branch is in
 *           its database, so a crash is only a delay. Garbage collection of fence rows, which is
 *           safe once no try can still be in flight.
 * Claims    The article says that the fence solves its three problems "perfectly". But Seata
 *           deletes the fence row after rejecting a try. If a try is delivered twice, its
 *           reservation is never released: `refused-try-deletes-the-row`. The article also says
 *           that TCC does not block, since it takes no locks. But reservations are held until the
 *           manager recovers: `manager-stays-down`. Another article calls TCC an application-level
 *           two-phase commit. It decides like one, but has no isolation, so a partial payment is
 *           visible: `half-paid`.
 * Figures   A separate search written for this protocol found 85 states with one branch and one
 *           duplicate of a call, and 307 with two; test/reference/try-confirm-cancel.ts reproduces
 *           both. That search numbers duplicates, so states differ in whether a call or its
 *           duplicate is still in flight. Here equal calls are identical, and `one-branch` has 21
 *           states with any number of duplicates.
 */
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
  Schema as S,
  sometimes,
  vocabulary,
} from "../language/protocol.ts";

const Manager = S.Struct({
  phase: S.Literal("idle", "trying", "confirming", "cancelling", "confirmed", "cancelled"),
  /** Branches that have acknowledged the try, confirm or cancel of the current phase. */
  done: S.ReadonlySet(NodeId),
});

/** A TCC branch: an account and the transaction's fence row, which are updated atomically. */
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
  // The fence row has a unique key, so a try fails if the row exists. A try with insufficient funds
  // leaves no row, since its local transaction is rolled back.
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
  // Empty rollback: a cancel may overtake its try. The `suspended` row rejects the late try.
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
    /** In each account, the sum of available, reserved and spent money never changes. */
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
    /**
     * All branches have paid in a confirmed transaction; a cancelled one leaves no money spent or
     * reserved.
     */
    final: always(accounts, ({ manager: [phase], branch }) => {
      if (phase === "confirmed") return branch.every(({ spent }) => spent === 1);
      return phase !== "cancelled" || branch.every(({ reserved, spent }) => reserved + spent === 0);
    }),
    /** Reserved money is eventually spent or released. */
    "nothing-stays-reserved": infinitelyOften(accounts, ({ branch }) =>
      branch.every(({ reserved }) => reserved === 0),
    ),
    /** Every transaction that starts is eventually confirmed or cancelled by all branches. */
    ends: leadsTo(
      accounts,
      ({ manager }) => manager.includes("trying"),
      ({ manager: [phase] }) => phase === "confirmed" || phase === "cancelled",
    ),
    confirms: sometimes(accounts, ({ manager: [phase] }) => phase === "confirmed"),
    /** Empty rollback: a branch cancels without having reserved anything. */
    "cancels-nothing": sometimes(fences, ({ branch }) => branch.includes("suspended")),
    /** No isolation: a reader of both accounts can see that one has paid and the other has not. */
    "half-paid": sometimes(
      accounts,
      ({ branch }) =>
        branch.some(({ spent }) => spent > 0) && branch.some(({ reserved }) => reserved > 0),
    ),
  },
  scenarios: {
    /** The manager may crash in the middle of a broadcast, and restarts with only its phase. */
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
    /**
     * Branches block while the manager is down, since another branch may have received a confirm.
     */
    "manager-stays-down": {
      parameters: { branches: 2 },
      network: "set",
      faults: { crash: { manager: 1 } },
      expect: { verdict: "violated", property: "nothing-stays-reserved", length: 4 },
    },
  },
  bugs: {
    /** A cancel that overtakes its try releases money that was never reserved. */
    "no-fence": {
      breaks: "conserved",
      in: "one-branch",
      length: 3,
      rules: { branch: { Cancel: (node, { from }) => become(release(node), to(from, "Done")) } },
    },
    /**
     * An empty rollback writes no fence row, so a late try reserves money that is never released.
     */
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
    /** Like Seata, a rejected try deletes the fence row in any status, here the first try's row. */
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
    /**
     * The manager starts over after a crash, while calls of its first attempt are still in flight.
     */
    "manager-forgets": {
      breaks: "atomic",
      in: "two-branches",
      length: 10,
      durable: { manager: [] },
    },
  },
});
