/** The benchmarked models, keyed by the names used in benchmark cases. */
import type { Model } from "../models/language/protocol.ts";
import pbft from "../models/traitors/pbft.ts";
import paxos from "../test/reference/paxos.ts";
import twoPhase from "../test/reference/two-phase.ts";
import { stressModels } from "./stress-models.ts";
import raft from "./raft.ts";

export const MODELS: Readonly<Record<string, Model>> = {
  paxos,
  pbft,
  raft,
  "two-phase": twoPhase,
  ...stressModels,
};
