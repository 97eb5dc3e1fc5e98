/** Bugs planted in Multi-Paxos code that the model omits. Fault simulation must detect them. */
import type { Options } from "../../../impl/consensus/multi-paxos/options.ts";
import { diceOf } from "../../fuzz/dice.ts";
import { type Climate, RIVALRY, Weather } from "../multi-paxos/weather.ts";
import { type Flaw, noticesFlaws } from "./bad-weather.ts";

const STALE = /serves stale read \d+/;

const FLAWS: readonly Flaw<Options, Climate>[] = [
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
    find: `isLeased ? answered : this.#reads.beginRound()`,
    replace: `answered`,
    climate: RIVALRY,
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
    find: `answered > 0 && answered >= freshFrom`,
    replace: `answered > 0`,
    climate: RIVALRY,
    shows: STALE,
  },
  {
    name: "follower-promises-in-spite-of-a-lease",
    part: "server.ts",
    find: `|| (this.#options.checkQuorum && this.hearsLeader)`,
    replace: ``,
    climate: RIVALRY,
    shows: STALE,
  },
];

noticesFlaws(
  "multi-paxos",
  FLAWS,
  (run, { MultiPaxos }, options) => new Weather(diceOf(1, run), options, MultiPaxos),
);
