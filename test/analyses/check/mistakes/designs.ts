/** The sources of small designs that each have a real bug. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

const root = fileURLToPath(new URL("../../../..", import.meta.url));

/** Replaces the first occurrence of a text, which must be there. */
export type Edit = readonly [from: string, to: string];

export const edited = (source: string, ...edits: readonly Edit[]): string =>
  edits.reduce((text, [from, to]) => {
    if (!text.includes(from)) throw new Error(`the source has no ${from}`);
    return text.replace(from, () => to);
  }, source);

/** The file that a page of the manual asks its reader to save. */
const savedFrom = (page: string, file: string): string =>
  readFileSync(join(root, page), "utf8").split(`\`\`\`ts ${file}\n`)[1]!.split("```")[0]!;

/** A sender retries until it is acknowledged, and the receiver remembers what it has applied. */
export const WEBHOOK = `\
import { add, always, become, empty, int, Schema as S, sometimes, vocabulary } from "strategos/model";

const id = int(1, "events");
const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({ events: int(1, 9) }),
  roles: {
    sender: {
      state: S.Struct({ phase: S.Literal("idle", "sending"), last: int(0, "events") }),
      requests: { Emit: {} },
      timers: { Retry: {} },
      receives: { Ack: { id } },
    },
    receiver: {
      state: S.Struct({ seen: S.ReadonlySet(id), applied: int(0, 20) }),
      durable: ["seen", "applied"],
      receives: { Hook: { id } },
    },
  },
});

const sender = rules.sender({
  Emit: ({ phase, last }, _, { nodes, parameters }) =>
    phase === "idle" && last < parameters.events
      ? become({ phase: "sending", last: last + 1 }, to(nodes.receiver, "Hook", { id: last + 1 }))
      : null,
  Retry: (node, _, { nodes }) => (node.phase === "sending" ? become(node, to(nodes.receiver, "Hook", { id: node.last })) : null),
  Ack: (node, { id }) => (id === node.last ? become({ ...node, phase: "idle" }) : become(node)),
});
const receiver = rules.receiver({
  Hook: (node, { from, id }) => {
    if (node.seen.has(id)) return become(node, to(from, "Ack", { id }));
    return become({ seen: add(node.seen, id), applied: node.applied + 1 }, to(from, "Ack", { id }));
  },
});

const counts = observe({ sender: ({ last }) => last, receiver: ({ applied }) => applied });
export default model({
  name: "webhook",
  source: "a design note",
  population: () => ({ sender: 1, receiver: 1 }),
  initial: {
    sender: () => [become({ phase: "idle", last: 0 })],
    receiver: () => [become({ seen: empty, applied: 0 })],
  },
  rules: { sender, receiver },
  properties: {
    once: always(counts, ({ sender, receiver }) => receiver[0] <= sender[0]),
    applies: sometimes(counts, ({ receiver }) => receiver[0] === 2),
  },
  scenarios: { two: { parameters: { events: 2 }, limits: { Retry: 2 }, faults: { drop: 1 } } },
});
`;

/** A refund may overtake its charge, which is then never refunded. */
export const SAGA = `\
import { add, always, atQuiescence, become, empty, int, put, Schema as S, sometimes, vocabulary } from "strategos/model";

const order = int(1, "orders");
const Status = S.Literal("reserving", "charging", "done", "cancelled");
const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({ orders: int(1, 5) }),
  roles: {
    saga: {
      state: S.Struct({ status: S.ReadonlyMap({ key: order, value: Status }) }),
      durable: ["status"],
      requests: { Place: { order } },
      timers: { Retry: { order }, GiveUp: { order } },
      receives: { Reserved: { order }, Charged: { order } },
    },
    stock: {
      state: S.Struct({ held: S.ReadonlySet(order), released: S.ReadonlySet(order) }),
      receives: { Reserve: { order }, Release: { order } },
    },
    bank: {
      state: S.Struct({ charged: S.ReadonlySet(order), refunded: S.ReadonlySet(order) }),
      receives: { Charge: { order }, Refund: { order } },
    },
  },
});

const saga = rules.saga({
  Place: ({ status }, { order }, { nodes }) =>
    status.has(order) ? null : become({ status: put(status, order, "reserving") }, to(nodes.stock, "Reserve", { order })),
  Reserved: (node, { order }, { nodes }) =>
    node.status.get(order) === "reserving"
      ? become({ status: put(node.status, order, "charging") }, to(nodes.bank, "Charge", { order }))
      : become(node),
  Charged: (node, { order }) =>
    node.status.get(order) === "charging" ? become({ status: put(node.status, order, "done") }) : become(node),
  Retry: (node, { order }, { nodes }) => {
    const at = node.status.get(order);
    if (at === "reserving") return become(node, to(nodes.stock, "Reserve", { order }));
    if (at === "charging") return become(node, to(nodes.bank, "Charge", { order }));
    return null;
  },
  GiveUp: ({ status }, { order }, { nodes }) =>
    status.get(order) === "reserving" || status.get(order) === "charging"
      ? become({ status: put(status, order, "cancelled") }, to(nodes.stock, "Release", { order }), to(nodes.bank, "Refund", { order }))
      : null,
});
const stock = rules.stock({
  Reserve: (node, { from, order }) => become({ ...node, held: add(node.held, order) }, to(from, "Reserved", { order })),
  Release: (node, { order }) => become({ ...node, released: add(node.released, order) }),
});
const bank = rules.bank({
  Charge: (node, { from, order }) => become({ ...node, charged: add(node.charged, order) }, to(from, "Charged", { order })),
  Refund: (node, { order }) => (node.charged.has(order) ? become({ ...node, refunded: add(node.refunded, order) }) : become(node)),
});

const money = observe({
  saga: ({ status }) => status,
  bank: ({ charged, refunded }) => [...charged].filter((order) => !refunded.has(order)),
});
export default model({
  name: "saga",
  source: "a design note",
  population: () => ({ saga: 1, stock: 1, bank: 1 }),
  initial: {
    saga: () => [become({ status: new Map() })],
    stock: () => [become({ held: empty, released: empty })],
    bank: () => [become({ charged: empty, refunded: empty })],
  },
  rules: { saga, stock, bank },
  properties: {
    "done-is-paid": always(money, ({ saga, bank }) => [...saga[0]].every(([order, at]) => at !== "done" || bank[0].includes(order))),
    "cancelled-is-free": atQuiescence(money, ({ saga, bank }) => bank[0].every((order) => saga[0].get(order) === "done")),
    completes: sometimes(money, ({ saga }) => [...saga[0].values()].includes("done")),
  },
  scenarios: { one: { parameters: { orders: 1 }, limits: { Retry: 1 } } },
});
`;

/** The receiver applies a retried webhook twice. */
export const NO_DEDUPLICATION = edited(WEBHOOK, [
  '    if (node.seen.has(id)) return become(node, to(from, "Ack", { id }));\n',
  "",
]);

/** The sender keeps its last id in memory. */
export const FORGETFUL_SENDER = edited(
  WEBHOOK,
  ["requests: { Emit: {} },", "durable: [],\n      requests: { Emit: {} },"],
  ["{ drop: 1 }", "{ crash: 1, restart: 1 }"],
);

/** The tutorial's lease, which a client counts from the grant. */
export const LEASE = savedFrom("docs/start/tutorial.md", "models/lease.ts");

/** The election of the agents' guide, whose vote is not durable. */
export const ELECTION = savedFrom("SKILL.md", "election.ts");

/** The lock that `init` writes, without its fence, and with an invariant that notices this. */
export const LOCK = edited(
  readFileSync(join(root, "checks/templates/models/lock.ts"), "utf8"),
  ["rules: { server, client, store },", "rules: { server, client, store: unfenced },"],
  ["{ alwaysStep,", "{ always, alwaysStep,"],
  ["const saves =", "const stores = observe({ store: (node) => node });\nconst saves ="],
  [
    "alwaysStep(saves, (old, now) => Math.max(...now.store) >= Math.max(...old.store))",
    "always(stores, ({ store }) => store.every(({ fence, saved }) => saved === fence))",
  ],
);

/** Only its bug deletes, and the bug's search ends before the reply arrives. */
export const CLEANER = `\
import { always, become, int, Schema as S, vocabulary } from "strategos/model";

const { model, observe, store } = vocabulary({
  parameters: S.Struct({}),
  store: { key: S.Literal("live"), value: int(0, 1) },
  roles: { cleaner: { state: S.Struct({ done: S.Boolean }) } },
});
const done = () => become({ done: true });
export default model({
  name: "cleaner",
  source: "a design note",
  population: () => ({ cleaner: 1 }),
  initial: { store: () => [["live", 1]], cleaner: () => [become({ done: false }, store.read("live"))] },
  rules: { cleaner: { Found: done, Deleted: done } },
  properties: { kept: always(observe({ store: ({ values }) => values.has("live") }), ({ store }) => store[0]) },
  scenarios: { one: { parameters: {} } },
  bugs: { deletes: { breaks: "kept", in: "one", length: 3, rules: { cleaner: { Found: (node) => become(node, store.delete("live")) } } } },
});
`;
