/**
 * Derives the facts that causal analysis needs from the model instance: network kinds, failure
 * detectors and signatures.
 */
import type { Instance } from "../../model/instance.ts";
import { toJson } from "../../model/schema/to-json.ts";
import type { Step } from "../../results/trace.ts";
import type { Circumstances, DetectedPeer } from "./causality.ts";

export const circumstancesOf = (instance: Instance, steps: readonly Step[]): Circumstances => {
  const { nodes, indexOf, ends, inRounds } = instance;
  const kindOf = (to: string, tag: string) =>
    nodes[indexOf.get(to) ?? -1]?.receives.find((one) => one.tag === tag)?.network;
  const reasons = reasonsIn(instance);
  return {
    // In synchronous rounds each message is delivered exactly once.
    network: (to, tag) => (inRounds ? undefined : kindOf(to, tag)) ?? "bag",
    resetsLinks: instance.scenario.resetsLinks === true,
    peersOf: (node) => (ends[indexOf.get(node) ?? -1] ?? []).map(({ peer }) => nodes[peer]!.id),
    areSigned: !instance.signatures.isEmpty,
    waits: steps.map(({ action, node, message }) =>
      action === "timer" ? (reasons.get(keyOf(node, message)) ?? null) : null,
    ),
  };
};

/** Returns the failure detector timers, keyed by node, tag and fields. */
const reasonsIn = ({ nodes }: Instance): ReadonlyMap<string, DetectedPeer> =>
  new Map(
    nodes.flatMap(({ id, inputs }) =>
      inputs.flatMap(({ tag, payload, detects }) =>
        detects === null ? [] : [[keyOf(id, { tag, payload: toJson(payload) }), detects] as const],
      ),
    ),
  );

const keyOf = (node: Step["node"], message: Step["message"]): string =>
  JSON.stringify([node, message]);
