/** A server that lends a lease to one client at a time, under every fault of time and connections. */
import {
  always,
  become,
  countdown,
  eventually,
  int,
  Schema as S,
  sometimes,
  timeout,
  vocabulary,
} from "../../models/language/protocol.ts";

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({ ttl: int(1, 1000), drift: int(0, 3) }),
  roles: {
    server: { state: S.Struct({ left: countdown("ttl + 1") }), receives: { Ask: {} } },
    client: {
      state: S.Struct({ phase: S.Literal("idle", "asked", "holding"), left: countdown("ttl") }),
      receives: { Grant: {} },
      requests: { Want: {} },
      timers: { Expire: {} },
    },
  },
});

const server = rules.server({
  Ask: ({ left }, { from }, { parameters: { ttl } }) =>
    left > 0 ? null : become({ left: ttl + 1 }, to(from, "Grant")),
});

const client = rules.client({
  Want: ({ phase }, _, { nodes, parameters: { ttl } }) =>
    phase === "idle" ? become({ phase: "asked", left: ttl }, to(nodes.server, "Ask")) : null,
  Grant: ({ left }) => become({ phase: left > 0 ? "holding" : "idle", left }),
  Expire: timeout(
    ({ left }) => left,
    (node) => (node.phase === "holding" ? become({ ...node, phase: "idle" }) : null),
  ),
  Reconnected: (node) => (node.phase === "asked" ? become({ ...node, phase: "idle" }) : null),
});

const holding = observe({ client: ({ phase }) => phase === "holding" });
const parameters = { ttl: 3, drift: 2 };

export default model({
  name: "lease",
  source: "Gray and Cheriton, Leases, 1989",
  population: () => ({ server: 1, client: 2 }),
  initial: {
    server: () => [become({ left: 0 })],
    client: () => [become({ phase: "idle", left: 0 })],
  },
  rules: { server, client },
  properties: {
    exclusive: always(holding, ({ client }) => client.includes(false)),
    held: sometimes(holding, ({ client }) => client.includes(true)),
    granted: eventually(holding, ({ client }) => client.includes(true)),
  },
  scenarios: {
    paused: { parameters, delay: 2, faults: { pause: 1 } },
    drifting: { parameters, delay: 2, faults: { drift: "drift" } },
    late: { parameters, delay: 2, timely: "eventually" },
    broken: { parameters, faults: { disconnect: 1 } },
    everything: {
      parameters,
      delay: 2,
      timely: "eventually",
      faults: { disconnect: 2, drift: 2, pause: 1 },
    },
  },
});
