/** The status page at `/` of a node, and `/cluster`, from which the page refreshes itself. */
import type { Route, RunningNode } from "../../../impl/runtime.ts";
import { htmlOf } from "../../reports/render/html.ts";
import type { ClusterState } from "../../reports/render/page-document.ts";
import { urlOf } from "./addresses.ts";
import { leaderOf, statusOf } from "./statuses.ts";

export const statusPage = ({ config, self }: RunningNode): string =>
  htmlOf({ kind: "cluster", title: `${config.protocol} cluster`, bounds: [], self });

/** Concurrent requests share one state, since each state takes a connection to every other node. */
export const clusterRoute = (node: RunningNode): Route => {
  let state: Promise<ClusterState> | null = null;
  return ({ method, path }) => {
    if (method !== "GET" || path.join("/") !== "cluster") return null;
    state ??= stateOf(node).finally(() => (state = null));
    return state.then((body) => ({ status: 200, body }));
  };
};

const stateOf = async (running: RunningNode): Promise<ClusterState> => {
  const { config, self } = running;
  const statuses = await Promise.all(
    config.nodes.map(async (_, node) =>
      node === self ? running.status() : statusOf(config, node),
    ),
  );
  const linked = statuses.map((status) =>
    (status?.links ?? []).filter(({ up }) => up).map(({ peer }) => peer),
  );
  return {
    leader: leaderOf(statuses),
    nodes: statuses.map((status, node) => ({
      node,
      url: urlOf(config.nodes[node]!),
      state: status !== null ? "up" : linked[self]!.includes(node) ? "no-status" : "down",
      view: { ...status?.view },
      links: linked[node]!,
    })),
  };
};
