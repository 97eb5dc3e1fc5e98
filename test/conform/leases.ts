/** A toy lease server: its model, and an asynchronous implementation with bugs to switch on. */
import type * as files from "node:fs/promises";
import { asyncAdapter, type AsyncAdapter, type StartAsyncNode } from "../../checks/sim.ts";
import {
  become,
  type Model,
  NodeId,
  type Scenario,
  Schema as S,
  vocabulary,
} from "../../models/language/protocol.ts";

const { model, rules, to } = vocabulary({
  parameters: S.Struct({}),
  roles: {
    client: {
      state: S.Struct({ hasAsked: S.Boolean }),
      receives: { Grant: {} },
      requests: { Want: {} },
    },
    server: {
      state: S.Struct({ holder: S.NullOr(NodeId) }),
      durable: ["holder"],
      receives: { Acquire: {} },
      timers: { Expire: {} },
    },
  },
});

export const leases = (scenario: Partial<Scenario> = {}): Model =>
  model({
    name: "leases",
    source: "a toy",
    population: () => ({ client: 2, server: 1 }),
    initial: {
      client: () => [become({ hasAsked: false })],
      server: () => [become({ holder: null })],
    },
    rules: {
      client: rules.client({
        Want: ({ hasAsked }, _, { nodes }) =>
          hasAsked ? null : become({ hasAsked: true }, to(nodes.server, "Acquire")),
        Grant: (node) => become(node),
      }),
      server: rules.server({
        Acquire: ({ holder }, { from }) =>
          holder === null ? become({ holder: from }, to(from, "Grant")) : null,
        Expire: ({ holder }) => (holder === null ? null : become({ holder: null })),
      }),
    },
    properties: {},
    scenarios: { only: { ...scenario, parameters: {} } } as never,
    bugs: {},
  });

export type LeaseBug = "no lock" | "late send" | "write not awaited" | "no timer" | "no write";

const LEASE = 1000;

/** Keeps the holder in a file, and handles one operation at a time. */
const server =
  (bug: LeaseBug | null): StartAsyncNode =>
  async (_, __, host) => {
    const fs = await host.import<typeof files>("node:fs/promises");
    let holder = (await fs.readFile("/holder", "utf8").catch(() => "")) as NodeId | "";
    let queue = Promise.resolve();
    const locked = (work: () => Promise<void>): Promise<void> =>
      bug === "no lock" ? work() : (queue = queue.then(work));
    const store = async (next: NodeId | ""): Promise<void> => {
      const written = bug === "no write" ? null : fs.writeFile("/holder", next);
      if (bug !== "write not awaited") await written;
      holder = next;
    };
    const expireLater = (): void => {
      if (bug !== "no timer") setTimeout(() => void locked(() => store("")), LEASE);
    };
    const acquire = async (client: NodeId): Promise<void> => {
      if (holder !== "") return;
      await store(client);
      expireLater();
      setTimeout(() => host.send(client, "Grant"), bug === "late send" ? 50 : 0);
    };
    if (holder !== "") expireLater();
    return {
      take: ({ from }) =>
        from === null ? void host.fireTimer((ms) => ms === LEASE) : locked(() => acquire(from)),
      state: async () => ({ holder: holder === "" ? null : holder }),
    };
  };

export const leaseServer = (
  bug: LeaseBug | null,
  options: Pick<AsyncAdapter, "shortSleep" | "overlap"> = {},
): AsyncAdapter => asyncAdapter({ roles: { client: "model", server: server(bug) }, ...options });
