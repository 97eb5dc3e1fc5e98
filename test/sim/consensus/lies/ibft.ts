/** The IBFT of the starter, with a liar, and with glue that a test can change. */
import {
  consensus,
  type ConsensusNode,
  type ConsensusOptions,
  type Replica,
} from "../../../../checks/sim.ts";
import { createBft } from "../../../../checks/templates/sim/bft.ts";

// oxlint-disable-next-line no-explicit-any
type Loose = any;

export interface Glue {
  /** Replaces parts of what the code gets from its node. */
  readonly node?: (node: ConsensusNode) => Partial<ConsensusNode>;
  /** Gets each message first, and returns the message for the code, if any. */
  readonly receive?: (message: Loose, node: ConsensusNode) => Loose;
}

export const ibft = (glue: Glue = {}, options: Partial<ConsensusOptions> = {}) =>
  consensus({
    liars: 1,
    electionTimeout: 100,
    duration: 800,
    storage: "none",
    links: "reliable",
    faults: { pause: 0 },
    accepts: ["shared-module"],
    start(node): Replica {
      const bft = createBft({ ...node, ...glue.node?.(node), timeout: node.electionTimeout });
      const { receive = (message) => message } = glue;
      return {
        receive: (_, message) => bft.receive(receive(message, node)),
        status: () => ({ term: `${bft.height()}.${bft.round()}`, isLeader: bft.isProposer() }),
      };
    },
    ...options,
  });

/** Glue that sends each message in an encoding, and drops what it cannot decode. */
export const encoded = (
  encode: (message: Loose) => unknown,
  decode: (wire: Loose) => unknown,
): Glue => ({
  node: ({ send }) => ({ send: (to, message) => send(to, encode(message)) }),
  receive: (wire) => {
    try {
      return decode(wire);
    } catch {
      return undefined;
    }
  },
});
