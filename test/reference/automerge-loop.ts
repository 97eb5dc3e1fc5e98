/**
 * Automerge's sync protocol: a server sends a change once, and remembers that it has.
 *
 * Source    automerge-repo #206: the change is lost with a socket. The server keeps its sync state
 *           for the new connection, and both sides talk forever.
 * Network   delivers in order, on a connection that may break.
 * Left out  Documents of more than one change, and Bloom filters.
 */
import { become, eventually, Schema as S, vocabulary } from "../../models/language/protocol.ts";

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({}),
  roles: {
    server: { state: S.Struct({ hasSent: S.Boolean }), receives: { Sync: {} } },
    client: { state: S.Struct({ has: S.Boolean }), receives: { Reply: { change: S.Boolean } } },
  },
});

const server = rules.server({
  Sync: ({ hasSent }, { from }) =>
    become({ hasSent: true }, to(from, "Reply", { change: !hasSent })),
  Disconnected: () => become({ hasSent: false }),
});
const client = rules.client({
  Reply: (node, { from, change }) =>
    change ? become({ has: true }) : become(node, to(from, "Sync")),
  Reconnected: (node, { from }) => (node.has ? null : become(node, to(from, "Sync"))),
});

const has = observe({ client: ({ has }) => has });

export default model({
  name: "automerge-loop",
  source: "automerge-repo #206",
  population: () => ({ server: 1, client: 1 }),
  initial: {
    server: () => [become({ hasSent: false })],
    client: ({ nodes }) => [become({ has: false }, to(nodes.server, "Sync"))],
  },
  rules: { server, client },
  properties: { converges: eventually(has, ({ client }) => client.every(Boolean)) },
  scenarios: {
    "breaks-twice": {
      parameters: {},
      network: "fifo",
      faults: { disconnect: 2 },
      connections: { halfOpen: [], readsAfterClose: [], reroutesReplies: false },
    },
  },
  bugs: {
    "keeps-sync-state": {
      breaks: "converges",
      in: "breaks-twice",
      length: 8,
      rules: { server: { Disconnected: () => null } },
    },
  },
});
