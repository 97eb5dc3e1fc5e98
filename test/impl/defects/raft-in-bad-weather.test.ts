/** Bugs planted in Raft code that the model omits. Fault simulation must detect them. */
import type { Options } from "../../../impl/consensus/raft/options.ts";
import { diceOf } from "../../fuzz/dice.ts";
import { type Climate, RIVALRY, Weather } from "../raft/weather.ts";
import { type Flaw, noticesFlaws } from "./bad-weather.ts";

const STALE = /serves stale read \d+/;

const FLAWS: readonly Flaw<Options, Climate>[] = [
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
    find: `isLeased ? answered : this.#reads.beginRound()`,
    replace: `answered`,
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
    find: `answered > 0 && answered >= freshFrom`,
    replace: `answered > 0`,
    climate: RIVALRY,
    shows: STALE,
  },
  {
    name: "follower-votes-in-spite-of-a-lease",
    part: "voter.ts",
    find: `isConcerned && this.hearsLeader`,
    replace: `false`,
    climate: RIVALRY,
    shows: STALE,
  },
  {
    name: "hands-over-with-its-lease",
    part: "leadership.ts",
    find: `    this.#hasLease = false;\n`,
    replace: ``,
    climate: { ...RIVALRY, loss: 0.1, handOver: 0.05, write: 0.2 },
    shows: STALE,
  },
];

noticesFlaws("raft", FLAWS, (run, { Raft }, options) => new Weather(diceOf(1, run), options, Raft));
