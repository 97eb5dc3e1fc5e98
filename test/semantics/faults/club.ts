/** Toy model in which nodes greet each other, for testing nodes that start down or partitioned. */
import {
  add,
  become,
  empty,
  int,
  NodeId,
  Schema as S,
  vocabulary,
  type Model,
  type Scenario,
} from "../../../models/language/protocol.ts";

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({ members: int(1, 3) }),
  roles: {
    member: {
      state: S.Struct({ heard: S.ReadonlySet(NodeId) }),
      durable: [],
      receives: { Hello: {} },
      timers: { Gone: { peer: NodeId } },
    },
  },
});
/** Observes the number of greetings each node has received, and whether the node is up. */
export const seen = observe({ member: ({ heard }, { up }) => ({ heard: heard.size, up }) });

export type Bounds = Pick<Scenario, "apart" | "down" | "faults" | "resetsLinks" | "symmetric"> & {
  readonly parameters?: { readonly members: number };
  readonly limits?: { readonly Gone: number };
  readonly perfect?: readonly ["Gone"];
  readonly silence?: readonly ["Gone"];
};

/** Builds the toy model, in which nodes broadcast Hello on startup and after a restart. */
export const club = (
  bounds: Bounds,
  more: Partial<Pick<Model, "properties" | "initially">> = {},
): Model =>
  model({
    name: "club",
    source: "a door",
    population: ({ members }) => ({ member: members }),
    initial: { member: ({ peers }) => [become({ heard: empty }, to(peers, "Hello"))] },
    rules: {
      member: rules.member({
        Hello: ({ heard }, { from }) => become({ heard: add(heard, from) }),
        Gone: ({ heard }, { peer }, { self }) =>
          peer !== self && !heard.has(self) ? become({ heard: add(heard, self) }) : null,
        Restart: (node, _, { peers }) => become(node, to(peers, "Hello")),
      }),
    },
    properties: {},
    scenarios: { only: { parameters: { members: 2 }, limits: { Gone: 0 }, ...bounds } },
    ...more,
  });
