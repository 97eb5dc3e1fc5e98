/** Lists the assumptions under which a run was compared with its serial orders. */
import { serviceLogOf } from "../app/service.ts";
import type { WorldAssumption } from "../kernel/caveats.ts";
import type { Run } from "../kernel/interfaces.ts";
import { readEndpointsOf, undoingEndpointsOf } from "./calls.ts";
import type { Omission } from "./omissions.ts";
import type { RaceJudgement } from "./oracle.ts";

export const assumptionsOfJudgement = (
  { orders, doubt, ignored }: RaceJudgement,
  run: Run,
): readonly WorldAssumption[] => {
  if (orders === null || doubt !== null) return [];
  const { calls } = serviceLogOf(run);
  const partsOf = (reason: Omission): readonly string[] =>
    ignored.flatMap(([part, omission]) => (omission === reason ? part : []));
  return [
    ...orders.refused.map((request) => ({ kind: "always-refused", request }) as const),
    ...orders.redirected.map((request) => ({ kind: "always-redirected", request }) as const),
    ...orders.background.jobParts.map((part) => ({ kind: "scheduled-writes", part }) as const),
    ...[...orders.background.endless].map((table) => ({ kind: "endless-work", table }) as const),
    ...partsOf("tally").map((part) => ({ kind: "request-tally", part }) as const),
    ...[...orders.cached].map((table) => ({ kind: "cached-keys", table }) as const),
    ...partsOf("unknown").map((part) => ({ kind: "uncompared-values", part }) as const),
    ...undoingEndpointsOf(calls).map((endpoint) => ({ kind: "undoing-call", endpoint }) as const),
    ...readEndpointsOf(calls).map((endpoint) => ({ kind: "harmless-call", endpoint }) as const),
  ];
};
