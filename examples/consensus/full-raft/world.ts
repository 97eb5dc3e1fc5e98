/** Tests the full Raft. `FLAW=lone-read strategos simulate world.ts` plants one of its flaws. */
import { consensus, type Replica } from "strategos/sim";
import { RAFT_FLAWS, RAFT_TESTS, type RaftFlaw, type RaftTest } from "./flaws.ts";
import { Raft } from "./raft.ts";
import { openFile, openStore } from "./stores.ts";

export const fullRaft = (test: RaftTest, flaw?: RaftFlaw) => {
  const { offers = [], hasLeases = false, usesFiles = false, ...options } = test;
  return consensus({
    electionTimeout: 100,
    ...options,
    async start(node) {
      const store = await (usesFiles ? openFile(node, flaw === "torn-tail-kept") : openStore(node));
      const raft: Replica = new Raft(node, store, { flaw, hasLeases });
      const names = ["receive", "propose", "status", ...offers] as const;
      return Object.fromEntries(names.map((name) => [name, raft[name]?.bind(raft)]));
    },
  });
};

export const flawedRaft = (flaw: RaftFlaw) => fullRaft(RAFT_TESTS[RAFT_FLAWS[flaw][0]], flaw);

const flaw = process.env["FLAW"] as RaftFlaw | undefined;

export default flaw === undefined ? fullRaft(RAFT_TESTS.members) : flawedRaft(flaw);
