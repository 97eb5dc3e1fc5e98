/**
 * The Raft model equivalent to `spin/raft.pml`: no symmetry reduction, pruning of obsolete messages
 * or history variable.
 */
import raft from "../models/consensus/raft.ts";
import type { Model } from "../models/language/protocol.ts";

const { obsolete: _, ...rest } = raft;
const { symmetric: __, expect: ___, outOfReach: ____, ...bounds } = raft.scenarios["two-terms"]!;

const model: Model = {
  ...rest,
  properties: {
    "log-matching": raft.properties["log-matching"]!,
    "votes-once": raft.properties["votes-once"]!,
  },
  scenarios: {
    "two-terms": bounds,
    "one-term": { ...bounds, limits: { ...bounds.limits, ElectionTimeout: 1 } },
  },
  bugs: {},
};
export default model;
