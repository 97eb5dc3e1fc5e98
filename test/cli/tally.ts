/** A model as a newcomer writes it. It holds, unless a message is duplicated or there are more users. */
export const TALLY = `
import { always, become, int, Schema as S, sometimes, vocabulary } from "strategos/model";

const count = int(0, 9);
const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({ users: int(1, 3) }),
  roles: {
    server: { state: S.Struct({ count }), receives: { Add: { amount: count }, Thanks: {} } },
    user: {
      state: S.Struct({ acked: count, waiting: S.Boolean }),
      receives: { Ack: {} },
      requests: { Click: {} },
    },
  },
});
const all = observe({ server: (node) => node.count, user: (node) => node.acked });
export default model({
  name: "tally",
  source: "a test",
  population: ({ users }) => ({ server: 1, user: users }),
  initial: {
    server: () => [become({ count: 0 })],
    user: () => [become({ acked: 0, waiting: false })],
  },
  rules: {
    server: rules.server({
      Add: (node, { from, amount }) => become({ count: node.count + amount }, to(from, "Ack")),
      Thanks: (node) => become(node),
    }),
    user: rules.user({
      Click: (node, _, { nodes }) =>
        node.waiting ? null : become({ ...node, waiting: true }, to(nodes.server, "Add", { amount: 1 })),
      Ack: (node, { from }) => become({ acked: node.acked + 1, waiting: false }, to(from, "Thanks")),
    }),
  },
  properties: {
    counted: always(all, ({ server, user }) => server[0] >= user[0] && server[0] <= user[0] + 1),
    acks: sometimes(all, ({ user }) => user[0] > 0),
  },
  scenarios: { small: { parameters: { users: 1 }, limits: { Click: 2 } } },
});
`.trimStart();
