/**
 * Derives the facts that causal analysis needs from the model instance: network kinds, failure
 * detectors and signatures.
 */
import type { Instance, Node } from "../../model/instance.ts";
import type { Input } from "../../model/instance/inputs.ts";
import { toJson } from "../../model/schema/to-json.ts";
import type { Step } from "../../results/trace.ts";
import type { Circumstances, DetectedPeer } from "./causality.ts";
import { signatureTracer } from "./reused-signatures.ts";

export const circumstancesOf = (instance: Instance, steps: readonly Step[]): Circumstances => {
  const { nodes, indexOf, ends, inRounds } = instance;
  const nodeOf = (id: string | null) => nodes[indexOf.get(id ?? "") ?? -1];
  const typeOf = (to: string, tag: string) => nodeOf(to)?.receives.find((type) => type.tag === tag);
  return {
    // Synchronous rounds deliver each message exactly once, so treat their network as a `bag`, the
    // plain kind that never repeats a message.
    network: (to, tag) => (inRounds ? undefined : typeOf(to, tag)?.network) ?? "bag",
    resetsLinks: instance.scenario.resetsLinks === true,
    peersOf: (node) => (ends[indexOf.get(node) ?? -1] ?? []).map(({ peer }) => nodes[peer]!.id),
    areSigned: !instance.signatures.isEmpty,
    isSignedVote: (to, tag) => typeof typeOf(to, tag)?.votes?.has === "object",
    traceSignatures: signatureTracer(instance),
    waits: steps.map(({ action, node, message }) =>
      action === "timer" ? detectedBy(nodeOf(node), message) : null,
    ),
  };
};

/** The peer that a node's timer suspects; null if the timer is no failure detector. */
const detectedBy = (node: Node | undefined, timer: Step["message"]): DetectedPeer | null => {
  const isTimer = ({ tag, payload }: Input): boolean =>
    JSON.stringify({ tag, payload: toJson(payload) }) === JSON.stringify(timer);
  return node?.inputs.find((input) => input.detects !== null && isTimer(input))?.detects ?? null;
};
