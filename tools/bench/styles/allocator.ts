/**
 * An allocator grants sets of ten devices to clients, and never gives one device to two of them.
 * An application may ask for any set, but its client passes on only adjacent devices within its quota.
 */
import {
  always,
  become,
  empty,
  int,
  NodeId,
  put,
  remove,
  Schema as S,
  sometimes,
  vocabulary,
} from "../../../models/language/protocol.ts";

const Devices = S.ReadonlySet(int(1, "devices"));

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({ clients: int(1, 4), devices: int(1, 12), quota: int(1, "devices") }),
  roles: {
    allocator: {
      state: S.Struct({ granted: S.ReadonlyMap({ key: NodeId, value: Devices }) }),
      receives: { Acquire: { wanted: Devices }, Release: {} },
    },
    client: {
      state: S.Struct({
        phase: S.Literal("idle", "waiting", "holding", "releasing"),
        held: Devices,
      }),
      receives: { Granted: { held: Devices }, Released: {} },
      requests: { Open: { wanted: Devices }, Close: {} },
    },
  },
});

const allocator = rules.allocator({
  // A request that overlaps a grant stays in flight until the devices are free.
  Acquire: ({ granted }, { from, wanted }) =>
    [...granted.values()].every((taken) => taken.isDisjointFrom(wanted))
      ? become({ granted: put(granted, from, wanted) }, to(from, "Granted", { held: wanted }))
      : null,
  Release: ({ granted }, { from }) =>
    become({ granted: remove(granted, from) }, to(from, "Released")),
});

const client = rules.client({
  Open: (node, { wanted }, { nodes, parameters }) => {
    if (node.phase !== "idle" || wanted.size === 0 || wanted.size > parameters.quota) return null;
    if (Math.max(...wanted) - Math.min(...wanted) + 1 !== wanted.size) return null;
    return become({ ...node, phase: "waiting" }, to(nodes.allocator, "Acquire", { wanted }));
  },
  Granted: (_, { held }) => become({ phase: "holding", held }),
  Close: ({ phase }, _, { nodes }) =>
    phase === "holding"
      ? become({ phase: "releasing", held: empty }, to(nodes.allocator, "Release"))
      : null,
  Released: (node) => become({ ...node, phase: "idle" }),
});

const holdings = observe({ client: ({ held }) => held });

export default model({
  name: "allocator",
  population: ({ clients }) => ({ allocator: 1, client: clients }),
  initial: {
    allocator: () => [become({ granted: new Map() })],
    client: () => [become({ phase: "idle", held: empty })],
  },
  rules: { allocator, client },
  properties: {
    exclusive: always(holdings, ({ client }) =>
      client.every((held, index) =>
        client.slice(index + 1).every((other) => held.isDisjointFrom(other)),
      ),
    ),
    "all-hold": sometimes(holdings, ({ client }) => client.every((held) => held.size > 0)),
  },
  scenarios: {
    tiny: { parameters: { clients: 2, devices: 10, quota: 2 } },
    small: { parameters: { clients: 3, devices: 10, quota: 1 } },
    full: { parameters: { clients: 3, devices: 10, quota: 3 } },
  },
});
