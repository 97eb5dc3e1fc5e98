/** Bugs planted in Raft code that the model omits. Fault simulation must detect them. */
import type { RaftOptions } from "../../../impl/consensus/raft.ts";
import { PARTITIONS_ONLY } from "../random-schedule.ts";
import { type PlantedBug, testPlantedBugs } from "./planted-bugs.ts";

const STALE = /serves stale read \d+/;
const LEASES = { leaseReads: true };

const BUGS: readonly PlantedBug<RaftOptions>[] = [
  {
    name: "snapshot-erases-what-is-behind-it",
    part: "log.ts",
    find: `this.#begin({ index, term, membership, chunks }, base);`,
    replace: `this.#begin({ index, term, membership, chunks }, base);
      this.#replaceAfter(this.#commit, []);`,
    shows: /conflicts with a committed entry|was applied|before it applies it/,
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
    probabilities: PARTITIONS_ONLY,
    shows: STALE,
  },
  {
    name: "old-leader-is-not-told-of-a-newer-term",
    knownRun: 10,
    part: "server.ts",
    find: `if (message.term < this.voter.term) return [this.#newerTerm(from)];`,
    replace: `if (message.term < this.voter.term) return [];`,
    options: { preVote: false },
    shows: /did not converge/,
  },
  {
    name: "lease-does-not-end",
    part: "leadership.ts",
    find: `ackedRound > 0 && ackedRound >= freshFrom`,
    replace: `ackedRound > 0`,
    options: LEASES,
    probabilities: PARTITIONS_ONLY,
    shows: STALE,
  },
  {
    name: "follower-votes-in-spite-of-a-lease",
    knownRun: 121,
    part: "voter.ts",
    find: `respectsLease && this.inLease`,
    replace: `false`,
    options: LEASES,
    probabilities: PARTITIONS_ONLY,
    shows: STALE,
  },
  {
    name: "hands-over-with-its-lease",
    knownRun: 30,
    part: "leadership.ts",
    find: `    this.#hasLease = false;\n`,
    replace: ``,
    options: LEASES,
    probabilities: {
      ...PARTITIONS_ONLY,
      packetLossProbability: 0.1,
      transferProbability: 0.05,
      writeProbability: 0.2,
    },
    shows: STALE,
  },
  {
    name: "acknowledges-an-overwritten-proposal",
    knownRun: 11,
    part: "requests.ts",
    find: `if (pending.kind === "entry" && pending.term < term) this.refuse(id, "overwritten");`,
    replace: `if (pending.kind === "entry" && pending.term < term) this.complete(id);`,
    shows: /acknowledges c\d+ before it applies it/,
  },
];

testPlantedBugs("raft", BUGS);
