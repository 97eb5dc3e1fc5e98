/** PBFT's thresholds as functions, beside the formulas that the model states. */
import { restateThresholds } from "../../language/restated-defaults.ts";
import { quorumOf } from "./views.ts";

/** For programs that call `pbft.defaults.quorum`. The checker reads `thresholds` instead. */
export const callableThresholds = restateThresholds({
  quorum: quorumOf,
  prepare: ({ quorum }) => quorum,
  commit: ({ quorum }) => quorum,
  change: ({ quorum }) => quorum,
  proof: ({ prepare }) => prepare,
  replies: ({ traitors }) => traitors + 1,
});
