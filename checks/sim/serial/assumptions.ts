/** Lists the assumptions under which a run was compared with its serial orders. */
import { serviceLogOf } from "../app/service.ts";
import type { WorldAssumption } from "../kernel/caveats.ts";
import type { Run } from "../kernel/interfaces.ts";
import { readEndpointsOf, undoingEndpointsOf } from "./calls.ts";
import type { RaceJudgement } from "./oracle.ts";

export const assumptionsOfJudgement = (
  { orders, doubt }: RaceJudgement,
  run: Run,
): readonly WorldAssumption[] => {
  if (orders === null || doubt !== null) return [];
  const { calls } = serviceLogOf(run);
  return [
    ...orders.refused.map((request) => ({ kind: "always-refused", request }) as const),
    ...orders.background.jobParts.map((part) => ({ kind: "scheduled-writes", part }) as const),
    ...[...orders.background.endless].map((table) => ({ kind: "endless-work", table }) as const),
    ...undoingEndpointsOf(calls).map((endpoint) => ({ kind: "undoing-call", endpoint }) as const),
    ...readEndpointsOf(calls).map((endpoint) => ({ kind: "harmless-call", endpoint }) as const),
  ];
};
