/** Bugs planted in Multi-Paxos code that the model omits. Fault simulation must detect them. */
import type { Options } from "../../../impl/consensus/multi-paxos/options.ts";
import { prngOf } from "../../fuzz/prng.ts";
import { type Probabilities, PARTITIONS_ONLY, Simulator } from "../multi-paxos/simulator.ts";
import { type PlantedBug, testPlantedBugs } from "./planted-bugs.ts";

const STALE = /serves stale read \d+/;

const BUGS: readonly PlantedBug<Options, Probabilities>[] = [
  {
    name: "promise-leaves-out-what-a-snapshot-covers",
    part: "server.ts",
    find: `first <= this.log.snapshot.slot ? this.log.snapshot : null`,
    replace: `null`,
    shows: /applies .*, where .* was applied/,
  },
  {
    name: "snapshot-forgets-which-requests-were-applied",
    part: "log.ts",
    find: `clients: clients.entries`,
    replace: `clients: []`,
    shows: /applies .* twice|where .* was applied/,
  },
  {
    name: "server-that-lags-behind-gets-no-snapshot",
    part: "server.ts",
    find: `return this.outbox.send(site, { kind: "install", snapshot });`,
    replace: `return;`,
    shows: /did not converge/,
  },
  {
    name: "reads-without-asking-who-leads",
    part: "rounds.ts",
    find: `isLeased ? ackedRound : this.#reads.beginRound()`,
    replace: `ackedRound`,
    probabilities: PARTITIONS_ONLY,
    shows: STALE,
  },
  {
    name: "new-leader-reads-before-it-knows-what-was-chosen",
    part: "leadership.ts",
    find: `Math.max(lastChosen, this.#inherited)`,
    replace: `lastChosen`,
    shows: STALE,
  },
  {
    name: "lease-does-not-end",
    part: "rounds.ts",
    find: `ackedRound > 0 && ackedRound >= freshFrom`,
    replace: `ackedRound > 0`,
    probabilities: PARTITIONS_ONLY,
    shows: STALE,
  },
  {
    name: "follower-promises-in-spite-of-a-lease",
    part: "server.ts",
    find: `|| (this.#options.checkQuorum && this.inLease)`,
    replace: ``,
    probabilities: PARTITIONS_ONLY,
    shows: STALE,
  },
];

testPlantedBugs(
  "multi-paxos",
  BUGS,
  (run, { MultiPaxos }, options) => new Simulator(prngOf(1, run), options, MultiPaxos),
);
