/** The default faults and times of a consensus test, derived from what the code assumes. */
import type { WorldBounds, WorldFaults } from "../../results/world-report.ts";
import type { ContractSettings } from "./settings.ts";

const LINK_FAULTS: Readonly<Record<ContractSettings["links"], WorldFaults>> = {
  unreliable: { drop: 50, duplicate: 800 },
  ordered: { drop: 50 },
  reliable: {},
  tcp: { disconnect: 12 },
};

const crashesOf = ({ storage, nodes, byzantine }: ContractSettings): WorldFaults => {
  if (storage !== "none") return { crash: 20 };
  // A node that stays down counts against the same bound as a Byzantine node.
  return { crash: byzantine === 0 && nodes >= 3 ? 1 : 0, restart: 0 };
};

export const defaultBoundsOf = (settings: ContractSettings): WorldBounds => {
  const timeouts = (count: number): number => Math.ceil(count * settings.electionTimeout);
  return {
    faults: { ...crashesOf(settings), partition: 20, pause: 2, ...LINK_FAULTS[settings.links] },
    duration: timeouts(30),
    settle: timeouts(100),
    delays: [0.05, 0.5, 3].map(timeouts),
    outages: [1, 3, 6].map(timeouts),
  };
};
