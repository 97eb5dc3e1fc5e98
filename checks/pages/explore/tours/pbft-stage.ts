/**
 * What the tour of PBFT draws of replicas and messages. It has one slot and no checkpoints, so most
 * fields come down to the name of a request.
 */
import { isRecord } from "../../../base/values.ts";
import { isList } from "../../../model/schema/to-json.ts";
import type { Json } from "../../../results/trace.ts";
import type { Tour } from "./tour.ts";

/** The first request that occurs anywhere in a value, or null. */
const requestIn = (value: Json = null): string | null => {
  if (value === "a" || value === "b") return value;
  const parts = isRecord(value) ? Object.values(value) : isList(value) ? value : [];
  return parts.map((part) => requestIn(part)).find((request) => request !== null) ?? null;
};

export const pbftStage: NonNullable<Tour["stage"]> = {
  node: (state) => {
    const { executed, view, phase, accepted, prepared } = isRecord(state) ? state : {};
    return {
      executed: requestIn(executed),
      certificate: requestIn(prepared),
      accepted: requestIn(accepted),
      view: phase === "changing" ? `→ ${Number(view)}` : Number(view),
    };
  },
  payload: ({ tag, payload }) =>
    tag === "ViewChange" || tag === "NewView"
      ? { certificate: requestIn(payload) ?? "none" }
      : { request: requestIn(payload) },
};
