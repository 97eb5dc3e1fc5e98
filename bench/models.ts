/** The benchmarked models, keyed by the names used in benchmark cases. */
import multiPaxos from "../models/consensus/multi-paxos.ts";
import raft from "../models/consensus/raft.ts";
import zab from "../models/consensus/zab.ts";
import type { Model } from "../models/language/protocol.ts";
import kafka from "../models/replication/kafka-isr.ts";
import pbft from "../models/traitors/pbft.ts";
import paxos from "../test/reference/paxos.ts";
import readIndex from "../test/reference/read-index.ts";
import twoPhase from "../test/reference/two-phase.ts";
import { stressModels } from "./stress-models.ts";
import { unreducedMultiPaxos, unreducedRaft } from "./unreduced.ts";

const models = {
  kafka,
  "multi-paxos": multiPaxos,
  paxos,
  pbft,
  raft,
  "read-index": readIndex,
  "two-phase": twoPhase,
  "unreduced-multi-paxos": unreducedMultiPaxos,
  "unreduced-raft": unreducedRaft,
  zab,
  ...stressModels,
};

export type ModelName = keyof typeof models;
export const MODELS: Readonly<Record<ModelName, Model>> = models;
