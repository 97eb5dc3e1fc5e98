/** The Raft of `impl`, unchanged, with reads, snapshots, learners, joint changes and transfers. */
import { consensus } from "strategos/sim";
import raft from "../../impl/consensus/raft.ts";
import { idOf, numberOf } from "./glue/core.ts";
import { runLog, statusOf, TINY_LOG } from "./glue/log.ts";

const protocol = raft({ ...TINY_LOG, window: 2 });

export default consensus({
  name: "raft",
  electionTimeout: TINY_LOG.electionTimeout,
  spares: 1,
  minVoters: 1,
  atMostOnce: true,
  start(node) {
    const { replica, view, perform } = runLog(node, protocol, ["n4"]);
    /** Gives the nodes `voters` and `learners` these roles, and removes the nodes `removed`. */
    const change = (voters: string[], learners: string[], removed: string[]) => {
      const changed = new Set([...voters, ...learners, ...removed].map(numberOf));
      const withRole = (current: readonly number[], ids: string[]) => [
        ...current.filter((member) => !changed.has(member)),
        ...ids.map(numberOf),
      ];
      const [first, ...rest] = withRole(view().voters, voters);
      return (
        first !== undefined &&
        perform({
          kind: "change-members",
          voters: [first, ...rest],
          learners: withRole(view().learners, learners),
        })
      );
    };

    return {
      ...replica,
      status: () => ({
        ...statusOf(view()),
        voters: view().voters.map(idOf),
        learners: view().learners.map(idOf),
      }),
      addMember: (id) => change([id], [], []),
      addLearner: (id) => change([], [id], []),
      removeMember: (id) => change([], [], [id]),
      changeMembers: (added, removed) => change(added, [], removed),
      transferLeadership: (id) => perform({ kind: "transfer-leadership", to: numberOf(id) }),
    };
  },
});
