/**
 * Redlock: a client holds the lock once a majority of servers have set its key, for as long as the
 * keys live, less a margin for clock drift.
 *
 * Source    node-redlock #369 and #296: `acquire` returns a lock whose validity has already run out.
 * Network   delivers each message at most once, in any order, after any time.
 * Left out  Releasing and extending a lock. A server refuses nobody: the request waits instead, which
 *           stands for retries.
 */
import {
  add,
  always,
  become,
  countdown,
  empty,
  int,
  NodeId,
  Schema as S,
  sometimes,
  timeout,
  vocabulary,
} from "../../models/language/protocol.ts";

const Client = S.Struct({
  phase: S.Literal("idle", "asked", "holding", "done"),
  validity: countdown("ttl"),
  granted: S.ReadonlySet(NodeId),
});

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({ servers: int(1, 5), ttl: int(3, 9), margin: int(0, 2) }),
  roles: {
    redis: { state: S.Struct({ key: countdown("ttl") }), receives: { Set: {} } },
    client: {
      state: Client,
      receives: { Ok: {} },
      timers: { Expire: {} },
      requests: { Acquire: {} },
    },
  },
});

const redis = rules.redis({
  Set: ({ key }, { from }, { parameters: { ttl } }) =>
    key === 0 ? become({ key: ttl }, to(from, "Ok")) : null,
});

const client = (checksValidity: boolean) =>
  rules.client({
    Acquire: (node, _, { nodes, parameters: { ttl, margin } }) =>
      node.phase === "idle"
        ? become({ ...node, phase: "asked", validity: ttl - margin }, to(nodes.redis, "Set"))
        : null,
    Ok: (node, { from }, { nodes, quorum }) => {
      if (node.phase !== "asked") return become(node);
      const granted = add(node.granted, from);
      if (!quorum(granted, nodes.redis)) return become({ ...node, granted });
      const isTooLate = checksValidity && node.validity === 0;
      return become({ ...node, granted: empty, phase: isTooLate ? "done" : "holding" });
    },
    Expire: timeout(
      ({ validity }) => validity,
      (node) => (node.phase === "holding" ? become({ ...node, phase: "done" }) : null),
    ),
  });

const holding = observe({ client: ({ phase }) => phase === "holding" });

const three = { parameters: { servers: 3, ttl: 3, margin: 2 }, symmetric: true } as const;
const violated = { verdict: "violated", property: "exclusive" } as const;
const skipsTheCheck = { breaks: "exclusive", rules: { client: client(false) } } as const;

export default model({
  name: "redlock-expired",
  source: "node-redlock #369",
  population: ({ servers }) => ({ redis: servers, client: 2 }),
  initial: {
    redis: () => [become({ key: 0 })],
    client: () => [become({ phase: "idle", validity: 0, granted: empty })],
  },
  rules: { redis, client: client(true) },
  properties: {
    exclusive: always(holding, ({ client }) => client.filter(Boolean).length <= 1),
    locks: sometimes(holding, ({ client }) => client.includes(true)),
  },
  scenarios: {
    three,
    "one-is-down": { ...three, down: ["redis3"] },
    /** The margin covers any smaller drift. */
    drifts: { ...three, faults: { drift: 1 } },
    /** A server's clock jumps ahead, and its key expires early. */
    "clock-jumps": { ...three, faults: { drift: { redis: 2 } }, expect: violated },
    /** No margin covers a pause of the holder, as for garbage collection. */
    "holder-pauses": { ...three, faults: { pause: { client: 1 } }, expect: violated },
  },
  bugs: {
    "skips-the-check": { ...skipsTheCheck, in: "three", length: 12 },
    "skips-the-check-with-one-down": { ...skipsTheCheck, in: "one-is-down", length: 12 },
  },
});
