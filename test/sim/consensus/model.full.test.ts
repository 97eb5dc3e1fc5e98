/** The model `raft-open` as the second stage of a consensus test. */
import { expect, test } from "vitest";
import {
  consensus,
  explainedBy,
  logRaft,
  simulate,
  type WorldBuilder,
} from "../../../checks/sim.ts";
import { runLog, statusOf, TINY_LOG } from "../../../examples/consensus/glue/log.ts";
import { smallRaft } from "../../../examples/consensus/small-raft.ts";
import raft from "../../../impl/consensus/raft.ts";
import raftOpen from "../../../models/consensus/raft-open.ts";
import { runs } from "../../support/tiers.ts";
import { replayFirstViolation } from "../search/unshrunk.ts";

const setup = (w: WorldBuilder) => w.logs("follows Raft", explainedBy(raftOpen));

/** Our full Raft, which has pre-votes and snapshots, and replicates before its own fsync. */
const fullRaft = (operations = {}) =>
  consensus({
    electionTimeout: TINY_LOG.electionTimeout,
    setup,
    start(node) {
      const { replica, core } = runLog(node, raft(TINY_LOG));
      logRaft(node, () => {
        const view = core.view();
        const votedFor = statusOf(view).votedFor as string | null;
        return { ...view, votedFor, isLeader: view.role === "leader", lastIndex: view.last };
      });
      return { ...replica, ...operations };
    },
  });

test.for([
  ["a small Raft of five nodes", smallRaft(undefined, { setup, nodes: 5 })],
  ["a Raft with snapshots", fullRaft()],
] as const)("explains the runs of %s under faults", async ([, subject]) => {
  const report = await simulate(subject, { runs: runs({ usual: 25, nightly: 1_000 }) });
  expect(report).toMatchObject({ verdict: "nothing-found", reason: null });
  expect(report.assumptions.join()).toContain("the model sees no messages");
});

test("rejects a forgotten vote in a run that satisfies the contract", async () => {
  const { property, reason, schedule } = await replayFirstViolation(
    smallRaft("vote-not-saved", { setup }),
    {
      runs: 300,
    },
  );
  expect(property).toBe("follows Raft");
  expect(reason).toContain("restarts without the vote");

  const replayed = await simulate(smallRaft("vote-not-saved"), { replay: schedule!.token });
  expect(replayed).toMatchObject({ property: null, problem: null });
});

test("shows the nodes as they are at the rejected step", async () => {
  const subject = consensus({
    electionTimeout: TINY_LOG.electionTimeout,
    setup,
    start(node) {
      const state = { term: 1, votedFor: node.id, lastIndex: 0, lastTerm: 0, commit: 0 };
      logRaft(node, () => ({ ...state, isLeader: node.id === "n3" }));
      return runLog(node, raft(TINY_LOG)).replica;
    },
  });
  const { reason, counterexample } = await simulate(subject, { replay: "1" });
  expect(reason).toContain("n3 leads term 1");
  expect(counterexample?.cluster?.nodes.map(({ applied }) => applied)).toEqual([[], [], []]);
});

test("says that it stops at a membership change", async () => {
  const { assumptions } = await simulate(fullRaft({ removeMember: () => false }), { runs: 20 });
  expect(assumptions.join()).toContain("after its first request to change the members");
});
