/** Type-level tests of time and connections: inferred types, and expected compile errors. */
import {
  become,
  cite,
  countdown,
  deadline,
  int,
  NodeId,
  Peer,
  put,
  Schema as S,
  sometimes,
  timeout,
  vocabulary,
} from "../../models/language/protocol.ts";

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({ ttl: int(1, 9) }),
  roles: {
    node: {
      state: S.Struct({
        phase: S.Literal("idle", "holding"),
        lease: countdown("ttl"),
        heard: S.ReadonlyMap({ key: NodeId, value: countdown("ttl") }),
      }),
      receives: { Hello: {} },
      timers: { Expire: {}, Suspect: { peer: Peer } },
    },
  },
});

const node = rules.node({
  Hello: (node, { from }, { parameters }) =>
    become({ ...node, heard: put(node.heard, from, parameters.ttl) }),
  Expire: cite(
    "1",
    timeout(
      ({ lease }) => lease,
      (node) => (node.phase === "holding" ? become({ ...node, phase: "idle" }) : null),
    ),
  ),
  Suspect: deadline(
    ({ heard }, { peer }) => heard.get(peer),
    cite("2", (node, { peer }, { parameters }) =>
      become({ ...node, heard: put(node.heard, peer, parameters.ttl) }, to(peer, "Hello")),
    ),
  ),
  Disconnected: cite("3", (node, { from }) => become({ ...node, heard: put(node.heard, from, 0) })),
  Reconnected: (node, { from }) => become(node, to(from, "Hello")),
});

// A timed rule can be called, and wrapped again.
rules.node({ ...node, Expire: deadline(({ lease }) => lease, node.Expire) });

// @ts-expect-error: the state has no such countdown
rules.node({ ...node, Expire: timeout(({ leese }) => leese, node.Expire) });

// @ts-expect-error: a phase is no countdown
rules.node({ ...node, Expire: timeout(({ phase }) => phase, node.Expire) });

rules.node({
  ...node,
  Expire: timeout(
    ({ lease }) => lease,
    // @ts-expect-error: the schema has no such phase
    (node) => become({ ...node, phase: "expired" }),
  ),
  Suspect: deadline(
    // @ts-expect-error: the timer has no such field
    ({ heard }, { from }) => heard.get(from),
    // @ts-expect-error: a countdown is a number
    (node) => become({ ...node, lease: "never" }),
  ),
  // @ts-expect-error: a notice names its peer as `from`
  Disconnected: (node, { peer }) => become(node, to(peer, "Hello")),
});

// @ts-expect-error: the notice is `Reconnected`
rules.node({ ...node, Connected: () => null });

const parameters = { ttl: 3 };

model({
  name: "leases",
  source: "Nobody 2001",
  population: () => ({ node: 2 }),
  initial: { node: () => [become({ phase: "idle", lease: 0, heard: new Map() })] },
  rules: { node },
  properties: {
    holds: sometimes(observe({ node: ({ lease }) => lease }), ({ node }) => node[0]! > 0),
  },
  scenarios: {
    timed: { parameters, delay: "ttl", timely: "eventually", faults: { drift: "ttl", pause: 1 } },
    broken: { parameters, faults: { disconnect: { node: 1 } }, unfair: ["Reconnected"] },
    // @ts-expect-error: no such role
    pause: { parameters, faults: { pause: { server: 1 } } },
    // @ts-expect-error: a network with a delay is always timely, unless this is "eventually"
    timely: { parameters, delay: 1, timely: true },
  },
  bugs: {
    early: {
      breaks: "holds",
      in: "timed",
      length: 1,
      rules: {
        node: {
          Expire: timeout(
            ({ lease }) => lease - 1,
            (node, _, { peers }) => become({ ...node, phase: "idle" }, to(peers, "Hello")),
          ),
          // @ts-expect-error: the state has no such countdown
          Suspect: deadline(({ herd }) => herd, node.Suspect),
          Reconnected: (node, { from }) => become({ ...node, heard: put(node.heard, from, 0) }),
        },
      },
    },
  },
});
