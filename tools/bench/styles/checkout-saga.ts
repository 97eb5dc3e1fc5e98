/**
 * An orchestrated saga checks out an order: it reserves stock, charges the card and books a courier.
 * A step that times out is retried. If a step is refused or runs out of attempts, the saga compensates
 * in reverse order. Each service keeps one record for each order, which makes its operations idempotent.
 */
import {
  always,
  become,
  int,
  NodeId,
  oneOf,
  put,
  Schema as S,
  sometimes,
  vocabulary,
} from "../../../models/language/protocol.ts";

const STEPS = ["warehouse", "payments", "courier"] as const;
type Step = (typeof STEPS)[number];

const Step = S.Literal(...STEPS);
const Attempts = int(1, 4);
const Saga = S.Union(
  S.Struct({ status: S.Literal("new") }),
  S.Struct({ status: S.Literal("running"), step: Step, attempt: Attempts }),
  S.Struct({
    status: S.Literal("compensating"),
    step: Step,
    reason: S.Literal("refused", "timeout"),
  }),
  S.Struct({ status: S.Literal("completed") }),
  S.Struct({ status: S.Literal("aborted"), reason: S.Literal("refused", "timeout") }),
);
const Records = S.ReadonlyMap({ key: NodeId, value: S.Literal("done", "refused", "undone") });
type Records = typeof Records.Type;
const commands = { Execute: {}, Compensate: {} };

const { model, observe, rules, to } = vocabulary({
  // Services differ in how reliable they are, so each has its own number of attempts.
  parameters: S.Struct({
    orders: int(1, 4),
    stock: int(1, 4),
    warehouse: Attempts,
    payments: Attempts,
    courier: Attempts,
  }),
  roles: {
    order: {
      state: S.Struct({ saga: Saga }),
      requests: { Checkout: {} },
      timers: { Timeout: {} },
      receives: { Result: { step: Step, ok: S.Boolean }, Compensated: { step: Step } },
    },
    warehouse: {
      state: S.Struct({ available: int(0, "stock"), records: Records }),
      receives: commands,
    },
    payments: { state: S.Struct({ records: Records }), receives: commands },
    courier: { state: S.Struct({ records: Records }), receives: commands },
  },
});

const after = (step: Step): Step | undefined => STEPS[STEPS.indexOf(step) + 1];
const before = (step: Step): Step | undefined => STEPS[STEPS.indexOf(step) - 1];

const order = rules.order({
  Checkout: ({ saga }, _, { nodes }) =>
    saga.status === "new"
      ? become(
          { saga: { status: "running", step: "warehouse", attempt: 1 } },
          to(nodes.warehouse, "Execute"),
        )
      : null,

  Result: (node, { step, ok }, { nodes }) => {
    const { saga } = node;
    if (saga.status !== "running" || saga.step !== step) return become(node);
    if (ok) {
      const next = after(step);
      if (!next) return become({ saga: { status: "completed" } });
      return become(
        { saga: { status: "running", step: next, attempt: 1 } },
        to(nodes[next], "Execute"),
      );
    }
    // A refused step has had no effect, so compensation starts with the step before it.
    const previous = before(step);
    if (!previous) return become({ saga: { status: "aborted", reason: "refused" } });
    return become(
      { saga: { status: "compensating", step: previous, reason: "refused" } },
      to(nodes[previous], "Compensate"),
    );
  },

  Timeout: ({ saga }, _, { nodes, parameters }) => {
    if (saga.status !== "running") return null;
    if (saga.attempt < parameters[saga.step]) {
      return become(
        { saga: { ...saga, attempt: saga.attempt + 1 } },
        to(nodes[saga.step], "Execute"),
      );
    }
    // The outcome is unknown, so this step must be compensated too.
    return become(
      { saga: { status: "compensating", step: saga.step, reason: "timeout" } },
      to(nodes[saga.step], "Compensate"),
    );
  },

  Compensated: (node, { step }, { nodes }) => {
    const { saga } = node;
    if (saga.status !== "compensating" || saga.step !== step) return become(node);
    const previous = before(step);
    if (!previous) return become({ saga: { status: "aborted", reason: saga.reason } });
    return become({ saga: { ...saga, step: previous } }, to(nodes[previous], "Compensate"));
  },
});

const result = (orderId: NodeId, step: Step, ok: boolean) => to(orderId, "Result", { step, ok });

// A compensation always leaves a record, so that a command that it has overtaken is refused.
const undo = (records: Records, orderId: NodeId): Records => put(records, orderId, "undone");

const warehouse = rules.warehouse({
  Execute: (node, { from }) => {
    const known = node.records.get(from);
    if (known) return become(node, result(from, "warehouse", known === "done"));
    if (node.available === 0) {
      return become(
        { ...node, records: put(node.records, from, "refused") },
        result(from, "warehouse", false),
      );
    }
    return become(
      { available: node.available - 1, records: put(node.records, from, "done") },
      result(from, "warehouse", true),
    );
  },
  Compensate: ({ available, records }, { from }) =>
    become(
      {
        available: records.get(from) === "done" ? available + 1 : available,
        records: undo(records, from),
      },
      to(from, "Compensated", { step: "warehouse" }),
    ),
});

const payments = rules.payments({
  Execute: ({ records }, { from }) => {
    if (records.has(from))
      return become({ records }, result(from, "payments", records.get(from) === "done"));
    return oneOf({
      charged: become({ records: put(records, from, "done") }, result(from, "payments", true)),
      declined: become({ records: put(records, from, "refused") }, result(from, "payments", false)),
    });
  },
  Compensate: ({ records }, { from }) =>
    become({ records: undo(records, from) }, to(from, "Compensated", { step: "payments" })),
});

const courier = rules.courier({
  Execute: ({ records }, { from }) =>
    records.has(from)
      ? become({ records }, result(from, "courier", records.get(from) === "done"))
      : become({ records: put(records, from, "done") }, result(from, "courier", true)),
  Compensate: ({ records }, { from }) =>
    become({ records: undo(records, from) }, to(from, "Compensated", { step: "courier" })),
});

const inEffect = ({ records }: { records: Records }) =>
  new Set([...records.keys()].filter((id) => records.get(id) === "done"));
const effects = observe({
  order: ({ saga }, { self }) => ({ id: self, status: saga.status }),
  warehouse: inEffect,
  payments: inEffect,
  courier: inEffect,
});
const inventory = observe({
  warehouse: (node, { parameters }) => ({
    stock: parameters.stock,
    available: node.available,
    reserved: inEffect(node).size,
  }),
});

export default model({
  name: "checkout-saga",
  source: "Garcia-Molina and Salem, Sagas",
  population: ({ orders }) => ({ order: orders, warehouse: 1, payments: 1, courier: 1 }),
  initial: {
    order: () => [become({ saga: { status: "new" } })],
    warehouse: ({ parameters }) => [become({ available: parameters.stock, records: new Map() })],
    payments: () => [become({ records: new Map() })],
    courier: () => [become({ records: new Map() })],
  },
  rules: { order, warehouse, payments, courier },
  properties: {
    "all-or-nothing": always(effects, (world) =>
      world.order.every(({ id, status }) => {
        const applied = STEPS.filter((step) => world[step].some((orders) => orders.has(id)));
        switch (status) {
          case "completed":
            return applied.length === STEPS.length;
          case "new":
          case "aborted":
            return applied.length === 0;
          case "running":
          case "compensating":
            return true;
        }
      }),
    ),
    "stock-adds-up": always(inventory, ({ warehouse }) =>
      warehouse.every(({ stock, available, reserved }) => available + reserved === stock),
    ),
    completes: sometimes(effects, ({ order }) =>
      order.some(({ status }) => status === "completed"),
    ),
    "compensates-a-charge": sometimes(effects, ({ order, payments }) =>
      order.some(({ id, status }) => status === "compensating" && payments[0]!.has(id)),
    ),
  },
  scenarios: {
    tiny: { parameters: { orders: 2, stock: 1, warehouse: 1, payments: 1, courier: 1 } },
    small: { parameters: { orders: 2, stock: 1, warehouse: 1, payments: 2, courier: 2 } },
    full: { parameters: { orders: 2, stock: 1, warehouse: 2, payments: 2, courier: 2 } },
  },
});
