/** The ZAB of `impl`, unchanged, with Fast Leader Election, reads and snapshots. */
import { consensus } from "strategos/sim";
import zab from "../../impl/consensus/zab.ts";
import { runLog, TINY_LOG } from "./glue/log.ts";

const protocol = zab(TINY_LOG);

export default consensus({
  name: "zab",
  electionTimeout: TINY_LOG.electionTimeout,
  links: "ordered",
  atMostOnce: true,
  start: (node) => runLog(node, protocol).replica,
});
