/** Turns the answers that are not `done` into HTTP responses. */
import type { Answer } from "../../core.ts";
import { failure, type HttpResponse } from "../../services/api.ts";
import { addressText, type ClusterConfig } from "../config.ts";

const EXPLANATIONS = new Map([
  ["not-leader", "this node is not the leader"],
  ["no-leader", "this node knows no leader: an election is under way, or too few nodes are up"],
  ["busy", "too many requests are waiting"],
  ["timeout", "the request was not completed in time"],
  ["unavailable", "a node that the request needs cannot be reached"],
  ["stopped", "this node has stopped"],
  ["too-large", "the request is too large"],
  ["unsupported", "this protocol does not support the request"],
  ["invalid-members", "a node may be named only once, as a voter or as a learner"],
  ["unreachable", "too few of the new voters are connected to the leader"],
  ["not-a-voter", "only a voter can lead"],
]);

/** The statuses of refusals that a retry would not change. */
const PERMANENT = new Map([
  ["too-large", 413],
  ["unsupported", 501],
  ["invalid-members", 400],
  ["not-a-voter", 409],
]);

export const responseTo = (
  { outcome, reason }: Exclude<Answer, { outcome: "done" }>,
  node: {
    readonly config: ClusterConfig;
    readonly self: number;
    readonly core: { view(): object };
  },
): HttpResponse => {
  const explanation = EXPLANATIONS.get(reason) ?? `the request ended with ${reason}`;
  if (outcome === "unknown")
    return failure(504, reason, `${explanation}; it may or may not take effect`, "unknown");
  const status = PERMANENT.get(reason);
  if (status !== undefined) return failure(status, reason, explanation);
  const { leader, role } = node.core.view() as { leader?: unknown; role?: unknown };
  if (role === "removed")
    return failure(
      503,
      reason,
      "this node is no member; the request had no effect, so try another",
    );
  const other = typeof leader === "number" && leader !== node.self && node.config.nodes[leader];
  const advice = other
    ? `try the leader, node ${leader} at http://${addressText({ ...other, port: other.httpPort })}`
    : "try again";
  return failure(503, reason, `${explanation}; the request had no effect, so ${advice}`);
};
