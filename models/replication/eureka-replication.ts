/**
 * Peer replication in Eureka: a server forwards each update of an instance to all other servers,
 * once. Peers do not forward it again, and lost messages are not retransmitted. The instance's next
 * lease renewal repairs any loss.
 *
 * Source    Netflix/eureka, PeerAwareInstanceRegistryImpl.java and AbstractInstanceRegistry.java.
 * Network   delivers a message at most once, in any order.
 * Left out  All instances but one. Time and lease expiry, which the model `eureka` has. Every
 *           renewal carries the full state of the instance, whereas Eureka sends it only if a
 *           server lacks it.
 * Claims    Articles describe this as incremental backup. Servers never compare their registries,
 *           and converge only through renewals.
 */
import {
  alwaysStep,
  become,
  cite,
  infinitelyOften,
  int,
  Schema as S,
  sometimes,
  vocabulary,
} from "../language/protocol.ts";

/**
 * The version of an instance's state (`lastDirtyTimestamp` in Eureka); 0 before the first update.
 */
const Change = int(0, 9);

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({
    servers: int(2, 3),
    /** Whether the instance renews its lease periodically. */
    renews: S.Boolean,
  }),
  roles: {
    server: {
      state: S.Struct({ change: Change }),
      receives: { Register: { change: Change }, Replicate: { change: Change } },
      ordered: "the instance registers at the first server",
    },
    instance: {
      state: S.Struct({ change: Change }),
      timers: { Renew: {} },
      requests: { Update: {} },
    },
  },
});

const server = rules.server({
  Register: cite("register", (node, { change }, { peers }) =>
    become({ change: Math.max(node.change, change) }, to(peers, "Replicate", { change })),
  ),
  Replicate: cite("isReplication", (node, { change }) =>
    become({ change: Math.max(node.change, change) }),
  ),
});

const instance = rules.instance({
  Update: cite("register", ({ change }, _, { nodes }) =>
    become({ change: change + 1 }, to(nodes.server[0]!, "Register", { change: change + 1 })),
  ),
  Renew: cite("renew", (node, _, { nodes, parameters: { renews } }) =>
    !renews || node.change === 0 ? null : become(node, to(nodes.server[0]!, "Register", node)),
  ),
});

const known = observe({
  server: ({ change }) => change,
  instance: ({ change }) => change,
});
const traffic = observe({
  server: (_, { inboxEmpty }) => inboxEmpty,
  instance: (_, { parameters: { renews } }) => renews,
});

const updates = { limits: { Update: 2 }, unfair: ["Update"] } as const;

export default model({
  name: "eureka-replication",
  source: "Netflix/eureka",
  population: ({ servers }) => ({ server: servers, instance: 1 }),
  initial: { server: () => [become({ change: 0 })], instance: () => [become({ change: 0 })] },
  rules: { server, instance },
  properties: {
    /** No server reverts to an older version of the instance's state. */
    "never-goes-back": alwaysStep(known, (before, after) =>
      before.server.every((change, at) => change <= after.server[at]!),
    ),
    /** Once the instance stops changing, all servers converge to its latest state. */
    converges: infinitelyOften(known, ({ server, instance: [last] }) =>
      server.every((change) => change === last),
    ),
    /** Replication traffic eventually stops, unless the instance keeps renewing its lease. */
    "comes-to-rest": infinitelyOften(
      traffic,
      ({ server, instance: [renews] }) => Boolean(renews) || server.every((isEmpty) => isEmpty),
    ),
    "servers-differ": sometimes(known, ({ server: [one, other] }) => one !== other),
  },
  scenarios: {
    "nothing-is-lost": {
      parameters: { servers: 2, renews: false },
      ...updates,
      expect: { verdict: "holds-within-bounds", states: 13 },
    },
    /** Without lease renewals, a lost replication message is never detected or resent. */
    "lost-without-renewals": {
      parameters: { servers: 2, renews: false },
      ...updates,
      faults: { drop: { Replicate: 1 } },
      expect: { verdict: "violated", property: "converges", length: 3 },
    },
    "lost-and-renewed": {
      parameters: { servers: 3, renews: true },
      ...updates,
      network: "latest",
      faults: { drop: { Replicate: 1 } },
      expect: { verdict: "holds-within-bounds", states: 171 },
    },
  },
  bugs: {
    /** Servers forward replicated updates again, so an update circulates forever. */
    "passes-on-again": {
      breaks: "comes-to-rest",
      in: "nothing-is-lost",
      length: 5,
      rules: {
        server: {
          Replicate: (node, { change }, { peers }) =>
            become({ change: Math.max(node.change, change) }, to(peers, "Replicate", { change })),
        },
      },
    },
    /** Versions are not compared, so a delayed message restores an older state of the instance. */
    "ignores-the-time-of-changes": {
      breaks: "never-goes-back",
      in: "nothing-is-lost",
      length: 6,
      rules: { server: { Replicate: (_, { change }) => become({ change }) } },
    },
  },
});
