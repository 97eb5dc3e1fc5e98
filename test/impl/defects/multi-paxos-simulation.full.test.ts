/** Bugs planted in Multi-Paxos code that the model omits. Fault simulation must detect them. */
import type { Options } from "../../../impl/consensus/multi-paxos.ts";
import { PARTITIONS_ONLY } from "../random-schedule.ts";
import { testPlantedBugs } from "./planted-bugs.ts";

const STALE = /serves stale read \d+/;
const DIVERGES = /applies .*, where .* was applied/;
const LEASES = { options: { leaseReads: true }, probabilities: PARTITIONS_ONLY, shows: STALE };
/** Makes deposed leaders keep proposals that are never chosen. */
const BUSY = { ...PARTITIONS_ONLY, writeProbability: 0.6 };

testPlantedBugs<Options>("multi-paxos", [
  {
    name: "promise-leaves-out-what-a-snapshot-covers",
    find: `if (first <= this.log.snapshot.slot) return;`,
    replace: ``,
    options: { preVote: false },
    shows: DIVERGES,
  },
  {
    name: "promise-counts-before-its-last-page",
    find: `if (!hasMore) this.#promises.add(from);`,
    replace: `this.#promises.add(from); hasMore = false;`,
    options: { preVote: false, batchLengthMax: 100 },
    shows: DIVERGES,
  },
  {
    name: "leader-counts-its-vote-before-the-sync",
    find: `this.#outbox.sendToPeers({ kind: "accept", ...proposal });`,
    replace: `this.#outbox.sendToPeers({ kind: "accept", ...proposal }); this.synced(Infinity);`,
    size: 3,
    probabilities: { diskStallProbability: 0.5, crashProbability: 0.05, writeProbability: 0.6 },
    shows: DIVERGES,
  },
  {
    name: "older-proposal-is-taken-for-the-chosen-one",
    find: ` && proposal.ballot >= message.ballot`,
    replace: ``,
    size: 3,
    probabilities: BUSY,
    shows: DIVERGES,
  },
  {
    name: "older-proposal-is-recorded-as-chosen",
    find: `this.acceptor.accepted.get(slot)?.batch !== batch`,
    replace: `!this.acceptor.accepted.has(slot)`,
    size: 3,
    probabilities: {
      ...BUSY,
      partitionProbability: 0.02,
      crashProbability: 0.02,
      packetLossProbability: 0.1,
    },
    shows: DIVERGES,
  },
  {
    name: "snapshot-forgets-which-requests-were-applied",
    find: `JSON.stringify(clients.entries)`,
    replace: `"[]"`,
    options: { identify: (command) => [0, Math.ceil(Number(command.slice(1)) / 4)] },
    shows: DIVERGES,
  },
  {
    name: "server-that-lags-behind-gets-no-snapshot",
    find: `return this.#sendSnapshot(site, this.#senderFor(site, needs));`,
    replace: `return;`,
    options: { tailLength: 0 },
    shows: /did not converge/,
  },
  {
    name: "reads-without-asking-who-leads",
    find: `isLeased ? ackedRound : this.#reads.beginRound()`,
    replace: `ackedRound`,
    probabilities: PARTITIONS_ONLY,
    shows: STALE,
  },
  {
    name: "new-leader-reads-before-it-knows-what-was-chosen",
    knownRun: 9,
    find: `Math.max(lastChosen, this.#inherited)`,
    replace: `lastChosen`,
    size: 3,
    probabilities: {
      ...BUSY,
      partitionProbability: 0,
      crashProbability: 0.05,
      packetLossProbability: 0.3,
    },
    shows: STALE,
  },
  {
    name: "lease-does-not-end",
    find: `ackedRound > 0 && ackedRound >= freshFrom`,
    replace: `ackedRound > 0`,
    ...LEASES,
  },
  {
    name: "follower-promises-in-spite-of-a-lease",
    knownRun: 9,
    find: `|| (this.#options.checkQuorum && this.#inLease)`,
    replace: ``,
    ...LEASES,
    options: { leaseReads: true, preVote: false },
    size: 3,
    probabilities: BUSY,
  },
]);
