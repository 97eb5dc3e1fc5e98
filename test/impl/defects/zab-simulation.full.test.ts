/** Bugs planted in ZAB code that the model omits. Fault simulation must detect them. */
import type { ZabOptions } from "../../../impl/consensus/zab.ts";
import { PARTITIONS_ONLY } from "../random-schedule.ts";
import { type PlantedBug, testPlantedBugs } from "./planted-bugs.ts";

const STALE = /serves stale read \d+/;
const SMALL = { batchLengthMax: 1, windowLengthMax: 1, tailLength: 1, tailLengthMax: 500 };
const WRITES = { ...PARTITIONS_ONLY, writeProbability: 0.6 };

const BUGS: readonly PlantedBug<ZabOptions>[] = [
  {
    name: "reads-without-asking-who-leads",
    part: "leadership.ts",
    find: `this.#reads.round + 1`,
    replace: `0`,
    // A successor must be elected and commit while the leader is paused.
    options: { heartbeat: 25, electionTimeout: 200 },
    probabilities: { ...WRITES, partitionProbability: 0, pauseProbability: 0.05 },
    shows: STALE,
  },
  {
    name: "follower-reads-before-it-catches-up",
    part: "server.ts",
    find: `takeReady(ledger.delivered)`,
    replace: `takeReady(Infinity)`,
    options: SMALL,
    probabilities: WRITES,
    shows: STALE,
  },
  {
    name: "proposals-outlast-their-leader",
    part: "server.ts",
    find: `this.#proposals.takeUpTo(Infinity)`,
    replace: `[]`,
    probabilities: WRITES,
    shows: /acknowledges \w+ before it applies it/,
  },
  {
    name: "checkpoint-ends-at-the-snapshot",
    part: "ledger.ts",
    find: `let from = this.#snapshot.index`,
    replace: `let from = history.length`,
    probabilities: { ...WRITES, crashProbability: 0.05, compactionProbability: 0.3 },
    shows: /is not in the log|was applied|lacks delivered/,
  },
  {
    name: "snapshot-erases-a-log-that-reaches-it",
    knownRun: 27,
    part: "follower.ts",
    find: `!this.#ledger.history.has(zxid)`,
    replace: `true`,
    probabilities: { ...PARTITIONS_ONLY, partitionProbability: 0.1, compactionProbability: 0.3 },
    shows: /goes back from index/,
  },
  {
    name: "commits-beyond-the-window",
    part: "feed.ts",
    find: `Math.min(this.#ledger.delivered, this.#sent)`,
    replace: `this.#ledger.delivered`,
    options: SMALL,
    probabilities: WRITES,
    shows: /is committed, but is not/,
  },
  {
    name: "session-outlasts-its-connection",
    part: "server.ts",
    find: `if (this.zab.following?.leader === peer) this.zab.resign();
    this.zab.disconnect(peer);`,
    replace: ``,
    probabilities: { ...WRITES, packetLossProbability: 0.3 },
    shows: /is proposed after|is committed, but is not/,
  },
];

testPlantedBugs(
  "zab",
  BUGS.map((bug) => ({ size: 3, ...bug })),
);
