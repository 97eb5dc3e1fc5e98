import { describe, expect, it } from "vitest";
import { simulate } from "../../checks/sim.ts";
import {
  HARMLESS_FLAW,
  RAFT_FLAWS,
  RAFT_TESTS,
  type RaftFlaw,
} from "../../examples/consensus/full-raft/flaws.ts";
import { flawedRaft, fullRaft } from "../../examples/consensus/full-raft/world.ts";
import { firstViolation } from "../sim/search/unshrunk.ts";
import { runs, SEED } from "../support/tiers.ts";

/** For each harmful flaw: a property that it violates, and for the rarer ones a random run that shows it. */
const KNOWN: Partial<Record<RaftFlaw, readonly [property: string, run?: number]>> = {
  "needs-every-vote": ["progress"],
  "needs-every-copy": ["progress"],
  "vote-set-after-await": ["one leader in a term", 36],
  "reply-before-write": ["agreement", 16],
  "endless-rejections": ["progress"],
  "no-sessions": ["at most once"],
  "torn-tail-kept": ["agreement", 245],
  "trim-before-snapshot": ["agreement", 183],
  "old-snapshot-installed": ["agreement", 13],
  "transfer-in-same-term": ["one leader in a term"],
  "stuck-change": ["progress"],
  "change-before-commit": ["agreement", 135],
  "config-not-rolled-back": ["progress"],
  "removed-leader-counts": ["agreement"],
  "lone-read": ["linearizable reads", 329],
  "lease-from-reply": ["linearizable reads", 34],
  "lease-without-margin": ["linearizable reads", 241],
  "lease-on-wall-clock": ["linearizable reads", 23],
  "lease-forgotten": ["linearizable reads", 54],
};

describe("the full Raft", { timeout: 600_000 }, () => {
  it.each(Object.entries(KNOWN))("shows the flaw %s", async (flaw, [property, run]) => {
    const found = await firstViolation(flawedRaft(flaw as RaftFlaw), { runs: 10_000 }, run);
    expect(found.property).toBe(property);
  });

  it("has one harmless flaw", () => {
    expect(Object.keys(RAFT_FLAWS).filter((flaw) => !(flaw in KNOWN))).toEqual([HARMLESS_FLAW]);
  });

  it.each(Object.entries(RAFT_TESTS))("passes the test %s without a flaw", async (_, test) => {
    const options = { runs: runs({ usual: 30, nightly: 600 }), seed: SEED };
    expect(await simulate(fullRaft(test), options)).toMatchObject({ reason: null, problem: null });
  });
});
