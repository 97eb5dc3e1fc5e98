/** Raft with five servers, two terms, two commands and unlimited restarts. No search finishes it. */
import raft from "../../models/consensus/raft.ts";

const { expect: _, ...replicates } = raft.scenarios["replicates"]!;
const faults = { crash: Infinity, restart: Infinity };

export default {
  ...raft,
  scenarios: { restarts: { ...replicates, parameters: { servers: 5 }, faults } },
  bugs: {},
};
