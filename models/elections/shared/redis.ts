/** What the failovers of Redis Sentinel and Redis Cluster share: epochs, and one client's write. */
import { empty, int, NodeId, Schema as S } from "../../language/protocol.ts";

export const Epoch = int(0, 9);

export const History = S.Struct({
  /** The elections that were won. */
  won: S.ReadonlySet(S.Struct({ epoch: Epoch, by: NodeId })),
  /** Whether a master has acknowledged the write. */
  acknowledged: S.Boolean,
});

export const initialHistory: typeof History.Type = { won: empty, acknowledged: false };

interface Server {
  /** The master of this node's configuration. A server that names itself is a master. */
  readonly master: NodeId;
  readonly configEpoch: number;
  readonly hasWrite: boolean;
}

/** A replica takes the data of its master, and discards its own. */
export const replicate = <Node extends Server>(replica: Node, master: Node, id: NodeId) =>
  replica.master === id && master.master === id && replica.hasWrite !== master.hasWrite
    ? {
        node: { state: { ...replica, hasWrite: master.hasWrite }, sends: [] },
        partners: [{ state: master, sends: [] }],
      }
    : null;

/** Whether a failover is over, and no running server has the write. Null is a crashed server. */
export const isLost = (servers: readonly (Omit<Server, "master"> | null)[]): boolean =>
  servers.some((server) => server !== null && server.configEpoch > 0) &&
  !servers.some((server) => server?.hasWrite === true);

export const areDistinct = (epochs: readonly number[]): boolean =>
  new Set(epochs).size === epochs.length;
