/** The Multi-Paxos of `impl`, unchanged, with reads and snapshots. */
import { consensus } from "strategos/sim";
import multiPaxos from "../../impl/consensus/multi-paxos.ts";
import { runLog, TINY_LOG } from "./glue/log.ts";

const protocol = multiPaxos({ ...TINY_LOG, window: 2, commandsPerSlot: 2 });

export default consensus({
  name: "multi-paxos",
  electionTimeout: TINY_LOG.electionTimeout,
  atMostOnce: true,
  start: (node) => runLog(node, protocol).replica,
});
