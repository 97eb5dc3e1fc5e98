/**
 * Eureka, a leaderless service registry: each instance renews its lease at one server, which
 * replicates the renewal to the others. A server evicts instances whose leases expire. If so many
 * renewals are missing that the network seems to have failed, it enters self-preservation and
 * evicts nothing, not even dead instances.
 *
 * Source    Netflix/eureka, AbstractInstanceRegistry.java and Lease.java.
 * Network   none. In each tick, every instance renews its lease, and the servers replicate the
 *           renewals and evict expired leases. Servers may be partitioned from each other, and an
 *           instance from all servers.
 * Left out  Explicit deregistration, which is sent once and may be lost. Client caches. Eviction in
 *           batches: here a server evicts all expired leases in one step.
 * Claims    Articles state that a silent instance is evicted after one lease of 90 seconds. It
 *           stays for two leases, because a renewal adds the lease duration twice, or forever if
 *           too few other instances renew.
 */
import {
  always,
  become,
  cite,
  infinitelyOften,
  int,
  NodeId,
  Schema as S,
  sometimes,
  type Together,
  vocabulary,
} from "../language/protocol.ts";

const Server = S.Struct({
  /** The remaining ticks of each registered instance's lease. */
  leases: S.ReadonlyMap({ key: NodeId, value: int(0, 9) }),
});
type Server = typeof Server.Type;

const Instance = S.Struct({
  phase: S.Literal("running", "cut-off", "stopped"),
  /** The server at which this instance renews its lease. */
  home: NodeId,
  /** The ticks spent in the current phase, capped to keep the state space finite. */
  since: int(0, 9),
});
type Instance = typeof Instance.Type;

const Network = S.Struct({ isCut: S.Boolean });
type Network = typeof Network.Type;

const { model, observe, rules } = vocabulary({
  parameters: S.Struct({
    servers: int(1, 3),
    instances: int(1, 4),
    /** The lease duration, in ticks. */
    lease: int(1, 3),
    /**
     * The self-preservation threshold: a server evicts only if more than this percentage of its
     * instances renew their leases. Eureka uses 85; 0 disables self-preservation.
     */
    percent: int(0, 100),
  }),
  roles: {
    server: { state: Server },
    instance: { state: Instance, requests: { Stop: {}, LoseTouch: {}, Return: {} } },
    network: { state: Network, requests: { Cut: {}, Heal: {} } },
  },
});

// ── Rules ───────────────────────────────────────────────────────────────────────────────────────

/** Moves an instance from phase `from` to `phase`, and resets its tick count. */
const enter = (node: Instance, from: Instance["phase"], phase: Instance["phase"]) =>
  node.phase === from ? become<Instance>({ ...node, phase, since: 0 }) : null;

const instance = rules.instance({
  /** The instance stops without deregistering. */
  Stop: cite("Lease", (node) => (node.since > 0 ? enter(node, "running", "stopped") : null)),
  LoseTouch: cite("Lease", (node) => (node.since > 0 ? enter(node, "running", "cut-off") : null)),
  Return: cite("renew", (node) => enter(node, "cut-off", "running")),
});

const network = rules.network({
  Cut: cite("isReplication", ({ isCut }) => (isCut ? null : become({ isCut: true }))),
  Heal: cite("isReplication", ({ isCut }) => (isCut ? become({ isCut: false }) : null)),
});

/** The lease duration after a renewal: Eureka adds the duration twice, on renewal and on expiry. */
const afterRenewal = (lease: number): number => 2 * lease;

type Limits = { readonly lease: number; readonly percent: number };

/**
 * One tick of a server: registers or renews the instances that sent a heartbeat, then evicts
 * expired leases, unless so few were renewed that self-preservation applies.
 */
const tick = ({ leases }: Server, heartbeats: readonly NodeId[], limits: Limits): Server => {
  const { lease, percent } = limits;
  const renewed = heartbeats.filter((id) => leases.has(id));
  const next = new Map([
    ...[...leases].map(([id, left]) => [id, Math.max(0, left - 1)] as const),
    ...heartbeats.map((id) => [id, leases.has(id) ? afterRenewal(lease) : lease] as const),
  ]);
  const isSelfPreserving = percent > 0 && 100 * renewed.length <= percent * next.size;
  return { leases: isSelfPreserving ? next : new Map([...next].filter(([, left]) => left > 0)) };
};

/** Ages an instance by one tick, capped at two leases if it has stopped and at 1 otherwise. */
const older = (node: Instance, { lease }: Limits): Instance => {
  const longest = node.phase === "stopped" ? afterRenewal(lease) : 1;
  return { ...node, since: Math.min(node.since + 1, longest) };
};

type Node = Server | Instance | Network;
/** All servers and instances, with their ids. */
type Others = readonly { readonly id: NodeId; readonly state: Node }[];
type HeartbeatsAt = (server: NodeId, others: Others, isCut: boolean) => readonly NodeId[];

/** The instances whose renewals reach this server, directly or replicated from a reachable peer. */
const heartbeatsAt: HeartbeatsAt = (server, others, isCut) =>
  others.flatMap(({ id, state }) =>
    "home" in state && state.phase === "running" && (state.home === server || !isCut) ? [id] : [],
  );

const tickAll = (
  network: Network,
  others: Others,
  limits: Limits,
  receivedAt: HeartbeatsAt = heartbeatsAt,
) => ({
  node: become(network),
  partners: others.map(({ id, state }) => {
    if ("leases" in state)
      return become(tick(state, receivedAt(id, others, network.isCut), limits));
    return become("home" in state ? older(state, limits) : state);
  }),
});

const named = (states: readonly Node[], { partners }: Together): Others =>
  states.map((state, at) => ({ id: partners[at]!, state }));

// ── Properties ──────────────────────────────────────────────────────────────────────────────────

const registry = observe({
  server: ({ leases }, { self }) => ({ self, listed: [...leases.keys()] }),
  instance: ({ phase, home, since }, { self, parameters: { lease } }) => ({
    self,
    home,
    isRunning: phase === "running" || phase === "cut-off",
    isStopped: phase === "stopped",
    since,
    longest: afterRenewal(lease),
  }),
});

const small = { servers: 2, instances: 2, lease: 2 } as const;
const upTo = (limits: {
  readonly Stop: number;
  readonly Cut: number;
  readonly LoseTouch: number;
}) => ({ limits, unfair: ["Stop", "Cut", "LoseTouch"] }) as const;

export default model({
  name: "eureka",
  source: "Netflix/eureka",
  population: ({ servers, instances }) => ({ server: servers, instance: instances, network: 1 }),
  initial: {
    server: () => [become({ leases: new Map() })],
    instance: ({ nodes }) =>
      nodes.server.map((home) => become({ phase: "running", home, since: 0 })),
    network: () => [become({ isCut: false })],
  },
  rules: { server: {}, instance, network },
  joint: {
    Tick: {
      role: "network",
      with: "*",
      partners: "all",
      rule: cite("renew and evict", (network, states, together, { parameters }) =>
        tickAll(network, named(states, together), parameters),
      ),
    },
  },
  properties: {
    /** A running instance stays registered at its home server, regardless of partitions. */
    "lists-the-living": always(registry, ({ server, instance }) =>
      instance.every(
        ({ self, home, isRunning, since }) =>
          !isRunning ||
          since === 0 ||
          server.every((peer) => peer.self !== home || peer.listed.includes(self)),
      ),
    ),
    /** A stopped instance is evicted within two lease durations. */
    "forgets-the-dead": always(registry, ({ server, instance }) =>
      instance.every(
        ({ self, isStopped, since, longest }) =>
          !isStopped || since < longest || server.every(({ listed }) => !listed.includes(self)),
      ),
    ),
    /** Once changes stop, all servers list the same instances. */
    converges: infinitelyOften(registry, ({ server }) =>
      server.every(
        ({ listed }) =>
          listed.length === server[0]!.listed.length &&
          listed.every((id) => server[0]!.listed.includes(id)),
      ),
    ),
    /** A stopped instance is still listed one tick before the second lease duration ends. */
    "stays-for-two-leases": sometimes(registry, ({ server, instance }) =>
      instance.some(
        ({ self, isStopped, since, longest }) =>
          isStopped && since === longest - 1 && server.some(({ listed }) => listed.includes(self)),
      ),
    ),
    /** Two servers list different numbers of instances, so clients see inconsistent registries. */
    "servers-differ": sometimes(
      registry,
      ({ server }) => new Set(server.map(({ listed }) => listed.length)).size > 1,
    ),
  },
  scenarios: {
    /** Partitioned servers each keep serving their own instances, and their registries diverge. */
    "servers-cut-off": {
      parameters: { ...small, percent: 0 },
      ...upTo({ Stop: 1, Cut: 1, LoseTouch: 0 }),
      expect: { verdict: "holds-within-bounds", states: 828 },
    },
    /** A running instance that cannot reach any server is evicted. */
    "instance-cut-off": {
      parameters: { ...small, percent: 0 },
      ...upTo({ Stop: 0, Cut: 0, LoseTouch: 1 }),
      expect: { verdict: "violated", property: "lists-the-living", length: 4 },
    },
    /** With self-preservation, a running instance stays listed while it is unreachable. */
    "self-preservation": {
      parameters: { ...small, percent: 85 },
      ...upTo({ Stop: 0, Cut: 1, LoseTouch: 1 }),
      outOfReach: ["stays-for-two-leases"],
      expect: { verdict: "holds-within-bounds", states: 1_568 },
    },
    /** One of two instances stops, which triggers self-preservation, so it stays listed forever. */
    "one-of-two-stops": {
      parameters: { ...small, percent: 85 },
      ...upTo({ Stop: 1, Cut: 0, LoseTouch: 0 }),
      expect: { verdict: "violated", property: "forgets-the-dead", length: 6 },
    },
    /** A stopped instance is evicted, because enough other instances renew their leases. */
    "one-of-three-stops": {
      parameters: { ...small, instances: 3, percent: 50 },
      ...upTo({ Stop: 1, Cut: 0, LoseTouch: 0 }),
      outOfReach: ["servers-differ"],
      expect: { verdict: "holds-within-bounds", states: 240 },
    },
  },
  bugs: {
    /** A server needs its peer, as a CP store would, so it registers nothing during a partition. */
    "needs-the-other-server": {
      breaks: "lists-the-living",
      in: "servers-cut-off",
      length: 2,
      joint: {
        Tick: {
          role: "network",
          with: "*",
          rule: (network, states, together, { parameters }) =>
            tickAll(network, named(states, together), parameters, (server, others, isCut) =>
              isCut ? [] : heartbeatsAt(server, others, isCut),
            ),
        },
      },
    },
    /**
     * Servers forward replicated renewals again, which keeps the leases of dead instances alive.
     */
    "passes-renewals-on": {
      breaks: "forgets-the-dead",
      in: "servers-cut-off",
      length: 6,
      joint: {
        Tick: {
          role: "network",
          with: "*",
          rule: (network, states, together, { parameters }) =>
            tickAll(network, named(states, together), parameters, (server, others, isCut) => {
              const forwarded = others.flatMap(({ id, state }) =>
                "leases" in state && id !== server && !isCut ? [...state.leases.keys()] : [],
              );
              return [...new Set([...heartbeatsAt(server, others, isCut), ...forwarded])];
            }),
        },
      },
    },
  },
});
