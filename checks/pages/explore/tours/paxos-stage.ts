/**
 * What the tour of Paxos draws of a proposer. Its state has only the value that it wants, so the
 * value that it proposes is read from its last Accept.
 */
import { isRecord } from "../../../base/values.ts";
import type { Tour } from "./tour.ts";

export const paxosStage: NonNullable<Tour["stage"]> = {
  node: (state, sent) => {
    if (!isRecord(state) || !Object.hasOwn(state, "promises")) return null;
    const { phase = null, ballot = null, value = null, promises = null } = state;
    const accept = sent.findLast(({ tag }) => tag === "Accept")?.payload;
    const proposes = phase === "proposing" && isRecord(accept) ? accept["value"]! : null;
    return { phase, ballot, wants: value, proposes, promises };
  },
};
