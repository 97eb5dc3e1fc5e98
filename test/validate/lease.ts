/** A lease lock with a fenced store, for the tests of `validate` with time. */
import {
  always,
  alwaysStep,
  become,
  countdown,
  int,
  Schema as S,
  timeout,
  vocabulary,
} from "../../models/language/protocol.ts";

const Token = int(0, 3);
const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({ ttl: int(2, 9), margin: int(0, 2) }),
  roles: {
    server: {
      state: S.Struct({ left: countdown("ttl"), token: Token }),
      durable: ["left", "token"],
      receives: { Acquire: {} },
    },
    client: {
      state: S.Struct({
        phase: S.Literal("idle", "asked", "holding"),
        left: countdown("ttl"),
        token: Token,
      }),
      receives: { Grant: { token: Token } },
      requests: { Lock: {}, Use: {} },
      timers: { Expire: {} },
    },
    store: { state: S.Struct({ token: Token }), receives: { Write: { token: Token } } },
  },
});

const parameters = { ttl: 5, margin: 1 };

/** `Use` reads no countdown: only the deadline of `Expire` keeps it within the lease. */
export const lease = model({
  name: "lease",
  source: "a test",
  population: () => ({ server: 1, client: 2, store: 1 }),
  initial: {
    server: () => [become({ left: 0, token: 0 })],
    client: () => [become({ phase: "idle", left: 0, token: 0 })],
    store: () => [become({ token: 0 })],
  },
  rules: {
    server: rules.server({
      Acquire: ({ left, token }, { from }, { parameters: { ttl } }) =>
        left > 0
          ? null
          : become({ left: ttl, token: token + 1 }, to(from, "Grant", { token: token + 1 })),
    }),
    client: rules.client({
      Lock: (node, _, { nodes, parameters: { ttl, margin } }) =>
        node.phase === "idle"
          ? become({ ...node, phase: "asked", left: ttl - margin }, to(nodes.server, "Acquire"))
          : null,
      Grant: (node, { token }) =>
        node.phase === "asked" && node.left > 0
          ? become({ ...node, phase: "holding", token })
          : null,
      Use: (node, _, { nodes }) =>
        node.phase === "holding"
          ? become(node, to(nodes.store, "Write", { token: node.token }))
          : null,
      Expire: timeout(
        ({ left }) => left,
        (node) => (node.phase === "idle" ? null : become({ ...node, phase: "idle" })),
      ),
    }),
    store: rules.store({
      Write: (node, { token }) => (token < node.token ? null : become({ token })),
    }),
  },
  properties: {
    exclusive: always(
      observe({ client: ({ phase }) => phase === "holding" }),
      ({ client }) => client.filter(Boolean).length <= 1,
    ),
    unexpired: always(
      observe({ client: ({ phase, left }) => phase === "holding" && left > 0 }),
      ({ client }) => client.filter(Boolean).length <= 1,
    ),
    fenced: alwaysStep(
      observe({ store: ({ token }) => token }),
      (before, after) => before.store[0]! <= after.store[0]!,
    ),
  },
  scenarios: {
    drifts: { parameters, faults: { drift: 1 }, delay: 2 },
    pauses: { parameters, faults: { pause: { client: 1 } } },
    ticks: { parameters, discrete: true },
  },
  bugs: {
    unfenced: {
      breaks: "fenced",
      in: "pauses",
      length: 12,
      rules: { store: { Write: (_, { token }) => become({ token }) } },
    },
    "grants-always": {
      breaks: "exclusive",
      in: "drifts",
      length: 6,
      rules: {
        server: {
          Acquire: ({ token }, { from }) =>
            become({ left: 0, token: token + 1 }, to(from, "Grant", { token: token + 1 })),
        },
      },
    },
  },
});
