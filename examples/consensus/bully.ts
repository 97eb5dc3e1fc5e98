/** The bully election of `impl`, unchanged, with heartbeats as its failure detector. */
import { consensus, type ConsensusOptions } from "strategos/sim";
import bully from "../../impl/elections/bully.ts";
import { idOf, runCore } from "./glue/core.ts";

const TIMEOUT = 150;
const protocol = bully({ timeout: TIMEOUT });

const options: ConsensusOptions = {
  contract: "election",
  electionTimeout: TIMEOUT,
  links: "reliable",
  start(node) {
    const { core, receive, link } = runCore(node, protocol);
    const suspected = new Set<string>();
    const suspect = (peer: string) => {
      suspected.add(peer);
      link(peer, false);
    };
    const timers = new Map(node.peers.map((peer) => [peer, setTimeout(suspect, TIMEOUT, peer)]));
    setInterval(
      () => node.peers.forEach((peer) => node.send(peer, { kind: "heartbeat" })),
      TIMEOUT / 2,
    );

    return {
      receive(from, message) {
        timers.get(from)!.refresh();
        if (suspected.delete(from)) link(from, true);
        if (message.kind !== "heartbeat") receive(from, message);
      },
      status() {
        const leader = core.contender.leader === null ? null : idOf(core.contender.leader);
        return { leader, isLeader: leader === node.id };
      },
    };
  },
};

/** Bully assumes that messages arrive in time, and that a crashed node stays down. */
export default consensus({
  ...options,
  name: "bully",
  storage: "none",
  faults: { partition: 0, pause: 0 },
  delays: [TIMEOUT / 10],
  exclusiveLeader: true,
});

/** Otherwise an old victory can arrive last, and its receiver follows the wrong node forever. */
export const staleVictory = consensus({ ...options, name: "bully with late messages" });

/** Bully has no quorum, so each side of a partition elects a leader. */
export const splitBrain = consensus({
  ...options,
  name: "bully in a partition",
  exclusiveLeader: true,
});
