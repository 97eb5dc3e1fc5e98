/** The Raft of `impl`, unchanged, with reads, snapshots and membership changes. */
import { consensus } from "strategos/sim";
import raft from "../../impl/consensus/raft.ts";
import { numberOf } from "./glue/core.ts";
import { runLog, TINY_LOG } from "./glue/log.ts";

const protocol = raft({ ...TINY_LOG, window: 2 });

export default consensus({
  name: "raft",
  electionTimeout: TINY_LOG.electionTimeout,
  spares: 1,
  atMostOnce: true,
  start(node) {
    const { replica, core, perform } = runLog(node, protocol, ["n4"]);
    const votersWithout = (id: string) =>
      core.view().voters.filter((voter) => voter !== numberOf(id));
    const changeTo = ([first, ...rest]: number[]) =>
      first !== undefined &&
      perform({ kind: "change-members", voters: [first, ...rest], learners: [] });

    return {
      ...replica,
      addMember: (id) => changeTo([...votersWithout(id), numberOf(id)]),
      removeMember: (id) => changeTo(votersWithout(id)),
    };
  },
});
