/**
 * Failure detectors: timers that expire only if a peer is down or partitioned away, apart from
 * false suspicions.
 */
import type { Node } from "../../model/instance.ts";
import type { Detection } from "../../model/instance/inputs.ts";
import { NO_GATE, type Gate } from "../memos/environment.ts";
import type { MemoSources } from "../memos/sources.ts";
import type { OfferWriter } from "./offers.ts";

/** A condition under which a failure detector correctly suspects its peer. */
interface Reason {
  readonly kind: "timer" | "induced";
  readonly gate: number;
}

/** The guards of a failure detector, given what its node's state and inbox show of the peer. */
interface Suspicions {
  /**
   * The conditions for a correct suspicion: the peer is down, partitioned away, or a traitor that
   * stays silent. At most one of them holds in any state.
   */
  readonly reasons: readonly Reason[];
  /**
   * The condition for a false suspicion: the peer is up and reachable. Null if the peer is a
   * traitor, since suspecting a traitor is always correct.
   */
  readonly noReason: number | null;
}

export class Detector {
  readonly #sources: MemoSources;
  readonly #peer: number;
  readonly #ofTraitor: Suspicions;
  /** For a loyal peer with a message in the node's inbox, and for one without. */
  readonly #ofHeard: Suspicions;
  readonly #ofSilent: Suspicions;

  constructor(sources: MemoSources, node: Node, { peer, detectsPartitions }: Detection) {
    const { instance, environment } = sources;
    const index = instance.indexOf.get(peer)!;
    const link = index * instance.nodes.length + node.index;
    const reason = (kind: Reason["kind"], gate: Gate): Reason => ({
      kind,
      gate: environment.gate(gate),
    });
    const ofLoyal = (isHeard: boolean): Suspicions => {
      const away = {
        ...(!isHeard && { isDown: index }),
        ...(detectsPartitions && { isCut: link }),
      };
      const near = { ...(!isHeard && { isUp: index }), ...(detectsPartitions && { open: [link] }) };
      // A peer with a message in flight cannot be detected as down.
      const reasons = isHeard && !detectsPartitions ? [] : [reason("timer", away)];
      return { reasons, noReason: environment.gate(near) };
    };
    const reasons: readonly Reason[] = detectsPartitions
      ? [reason("timer", { isCut: link }), reason("induced", { open: [link] })]
      : [{ kind: "induced", gate: NO_GATE }];
    this.#sources = sources;
    this.#peer = index;
    this.#ofTraitor = { reasons, noReason: null };
    this.#ofHeard = ofLoyal(true);
    this.#ofSilent = ofLoyal(false);
  }

  /** Returns the guards in the cell whose list is being written. */
  suspicions({ node, traitors, messages, messageCount }: OfferWriter): Suspicions {
    // A traitor's shadow is a loyal node in its place, so it does not play dead to itself.
    if (traitors.has(this.#peer) && this.#peer !== node.index) return this.#ofTraitor;
    const { sender, isOrdinary } = this.#sources.envelopes;
    for (let at = 0; at < messageCount; at++)
      if (sender(messages[at]!) === this.#peer && isOrdinary(messages[at]!)) return this.#ofHeard;
    return this.#ofSilent;
  }
}
