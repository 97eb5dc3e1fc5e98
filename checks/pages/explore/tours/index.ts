/** Lists the guided tours of the browser playground, in the order in which it offers them. */
import { cap } from "./cap.ts";
import { commit } from "./commit.ts";
import { generals } from "./generals.ts";
import { paxos } from "./paxos.ts";
import { pbft } from "./pbft.ts";
import { raft } from "./raft.ts";
import { signatures } from "./signatures.ts";
import { splitBrain } from "./split-brain.ts";
import type { Tour } from "./tour.ts";
import { zookeeper } from "./zookeeper.ts";

export const TOURS: readonly Tour[] = [
  generals,
  signatures,
  commit,
  paxos,
  raft,
  pbft,
  zookeeper,
  splitBrain,
  cap,
];
