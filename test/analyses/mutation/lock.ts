/** A lock whose rules have a line for each outcome of `mutate`. */
import {
  always,
  become,
  int,
  NodeId,
  Schema as S,
  sometimes,
  vocabulary,
} from "../../../models/language/protocol.ts";
import { isInside } from "./phases.ts";

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({}),
  roles: {
    server: {
      state: S.Struct({ holder: S.NullOr(NodeId), grants: int(0, 9) }),
      durable: ["holder", "grants"],
      receives: { Acquire: {}, Release: {} },
    },
    client: {
      state: S.Struct({ phase: S.Literal("idle", "waiting", "inside", "done") }),
      receives: { Granted: {} },
      requests: { Lock: {}, Unlock: {} },
    },
  },
});

const server = rules.server({
  Acquire: (node, { from }) => {
    if (node.holder !== null) return null;
    return become({ holder: from, grants: node.grants + 1 }, to(from, "Granted"));
  },
  Release: (node, { from }) => {
    if (node.holder !== from) return become(node);
    return become({ ...node, holder: null });
  },
});
const client = rules.client({
  Lock: ({ phase }, _, { nodes }) =>
    phase === "idle" ? become({ phase: "waiting" }, to(nodes.server, "Acquire")) : null,
  Granted: ({ phase }) => (phase === "waiting" ? become({ phase: "inside" }) : null),
  Unlock: ({ phase }, _, { nodes }) =>
    isInside(phase) ? become({ phase: "done" }, to(nodes.server, "Release")) : null,
});

const phases = observe({ client: ({ phase }) => phase });
export default model({
  name: "lock",
  source: "a test",
  population: () => ({ server: 1, client: 2 }),
  initial: {
    server: () => [become({ holder: null, grants: 0 })],
    client: () => [become({ phase: "idle" })],
  },
  rules: { server, client },
  properties: {
    exclusive: always(phases, ({ client }) => client.filter(isInside).length <= 1),
    "has-clients": always(phases, ({ client }) => client.length > 0 || client.includes("idle")),
    finishes: sometimes(phases, ({ client }) => client.every((phase) => phase === "done")),
  },
  scenarios: { two: { parameters: {}, accepts: ["always-true"] } },
});
