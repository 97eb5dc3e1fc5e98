/** Raft with five servers, at the sizes that the benchmark of lemmas adds to the catalogue's. */
import raft from "../../models/consensus/raft.ts";

const { expect: _, ...replicates } = raft.scenarios["replicates"]!;

const fiveServers = (terms: number, commands: number) => ({
  ...replicates,
  parameters: { servers: 5 },
  limits: { ...replicates.limits, ElectionTimeout: terms, Command: commands },
});

export default {
  ...raft,
  scenarios: {
    restarts: { ...fiveServers(2, 2), faults: { crash: Infinity, restart: Infinity } },
    "three-terms": { ...fiveServers(3, 1), outOfReach: ["commits-for-another"] },
    "three-terms-two-commands": fiveServers(3, 2),
  },
  bugs: {},
};
