/** Type-level tests of the shared store. */
import type { AdapterOf, NodeOf, SendOf, StateOf } from "../../impl/adapter.ts";
import { become, int, Schema as S, vocabulary } from "../../models/language/protocol.ts";

const parameters = S.Struct({});
const roles = { client: { state: S.Struct({ seen: int(0, 9) }) } };
const row = { key: S.Literal("a", "b"), value: S.Struct({ balance: int(0, 9) }) };
const { model, observe, rules, store } = vocabulary({
  parameters,
  store: { ...row, updates: { Debit: { amount: int(1, 2) } } },
  roles,
});

// @ts-expect-error a key that is not declared
store.read("c");

// @ts-expect-error a value of the wrong type
store.write("a", { balanse: 1 });

// @ts-expect-error this store compares versions
store.compareAndSwap("a", { balance: 1 }, { balance: 2 });

// @ts-expect-error an update without its fields
store.update("a", "Debit");

const client = rules.client({
  Found: (_, { key, value, version }) =>
    become({ seen: value.balance }, store.compareAndSwap(key, version, value)),
  // @ts-expect-error a conflict has no value
  Conflict: (_, { value }) => become({ seen: Number(value) }),
});

// @ts-expect-error a misspelt reply
rules.client({ Fond: () => null });

const updates = rules.store({
  Debit: ({ balance }, { amount }) => (balance < amount ? null : { balance: balance - amount }),
});

observe({ store: ({ values }) => values.get("a")?.balance ?? 0 });

const rest = {
  name: "rows",
  source: "",
  population: () => ({ client: 1 }),
  initial: { client: () => [become({ seen: 0 })] },
  properties: {},
  scenarios: {},
};
const rows = model({ ...rest, rules: { client, store: updates } });

// @ts-expect-error an update without its function
model({ ...rest, rules: { client } });

const read: SendOf<typeof rows> = { to: "store", tag: "Read", fields: { key: "a" } };
export const adapter: AdapterOf<typeof rows> = {
  roles: {
    store: "model",
    client: () => ({
      take: (event) => (event.tag === "Found" && event.fields.version > 1 ? [read] : []),
      state: () => ({ seen: 0 }),
    }),
  },
};

const durable = { client: { ...roles.client, durable: [] } };
const restarting = vocabulary({ parameters, store: row, roles: durable }).model({
  ...rest,
  rules: { client: {} },
});
export const restarted: NodeOf<typeof restarting, "client"> = {
  // @ts-expect-error the count of restarts is hidden from an adapter
  take: (event) => (event.fields.incarnation === 1 ? [] : [read]),
  state: (): StateOf<typeof restarting, "client"> => ({ seen: 0 }),
};

const byValue = vocabulary({ parameters, store: { ...row, compare: "value" }, roles });
byValue.rules.client({
  Found: (node, { key, value }) => become(node, byValue.store.compareAndSwap(key, value, value)),
  // @ts-expect-error this store has no versions
  Written: (_, { version }) => become({ seen: Number(version) }),
});

// @ts-expect-error without a store, there are no replies
vocabulary({ parameters, roles }).rules.client({ Found: () => null });
