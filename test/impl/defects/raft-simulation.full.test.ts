/** Bugs planted in Raft code that the model omits. Fault simulation must detect them. */
import type { Options } from "../../../impl/consensus/raft/options.ts";
import { prngOf } from "../../fuzz/prng.ts";
import { type Probabilities, PARTITIONS_ONLY, Simulator } from "../raft/simulator.ts";
import { type PlantedBug, testPlantedBugs } from "./planted-bugs.ts";

const STALE = /serves stale read \d+/;

const BUGS: readonly PlantedBug<Options, Probabilities>[] = [
  {
    name: "snapshot-erases-what-is-behind-it",
    part: "log.ts",
    find: `const isContinued = this.termAt(snapshot.index) === snapshot.term;`,
    replace: `const isContinued = false;`,
    shows: /conflicts with a committed entry|was applied/,
  },
  {
    name: "new-leader-reads-before-it-commits",
    part: "leadership.ts",
    find: `Math.max(this.#log.commit, this.#start)`,
    replace: `this.#log.commit`,
    shows: STALE,
  },
  {
    name: "reads-without-asking-who-leads",
    part: "leadership.ts",
    find: `isLeased ? ackedRound : this.#reads.beginRound()`,
    replace: `ackedRound`,
    options: { preVote: false, checkQuorum: false },
    shows: STALE,
  },
  {
    name: "old-leader-is-not-told-of-a-newer-term",
    part: "server.ts",
    find: `if (message.term < this.voter.term) return [this.#to(from, { kind: "newer-term" })];`,
    replace: `if (message.term < this.voter.term) return [];`,
    options: { preVote: false },
    shows: /did not converge/,
  },
  {
    name: "lease-does-not-end",
    part: "leadership.ts",
    find: `ackedRound > 0 && ackedRound >= freshFrom`,
    replace: `ackedRound > 0`,
    probabilities: PARTITIONS_ONLY,
    shows: STALE,
  },
  {
    name: "follower-votes-in-spite-of-a-lease",
    part: "voter.ts",
    find: `respectsLease && this.inLease`,
    replace: `false`,
    probabilities: PARTITIONS_ONLY,
    shows: STALE,
  },
  {
    name: "hands-over-with-its-lease",
    part: "leadership.ts",
    find: `    this.#hasLease = false;\n`,
    replace: ``,
    probabilities: {
      ...PARTITIONS_ONLY,
      packetLossProbability: 0.1,
      transferProbability: 0.05,
      writeProbability: 0.2,
    },
    shows: STALE,
  },
];

testPlantedBugs(
  "raft",
  BUGS,
  (run, { Raft }, options) => new Simulator(prngOf(1, run), options, Raft),
);
