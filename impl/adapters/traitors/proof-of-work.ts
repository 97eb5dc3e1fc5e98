/**
 * Conformance adapter for a proof-of-work miner. The model identifies a block by the list of miners
 * along its chain, not by a hash. The attacker follows the model's rules.
 */
import { adapt, type ModelNode } from "../../adapter.ts";
import proofOfWork, {
  type Block,
  hashOf,
  type Miner,
  solved,
  START,
} from "../../traitors/proof-of-work.ts";

/** Mining difficulty: one leading hex zero takes 16 hashes on average. */
const zeros = 1;

const protocolOf = ({ parameters }: ModelNode<{ tie: string }>) =>
  proofOfWork({ zeros, switchesOnTies: parameters.tie === "switches" });

/** Re-mines the last block of a chain. Mining is deterministic, so the nonce is the same. */
const blockOf = (finders: readonly number[]): Block => {
  const before = finders.slice(0, -1);
  return solved(before.length === 0 ? START : hashOf(blockOf(before)), finders.at(-1)!, zeros);
};

const chainTo = (hash: string, miner: Miner, { idsOf }: ModelNode) =>
  idsOf(miner.chainTo(hash).map(({ finder }) => finder));

export default adapt(protocolOf, {
  peers: ({ numbersIn }) => numbersIn("miner"),
  receives: {
    Block: ({ chain }, { numbersOf }) => ({ kind: "block", block: blockOf(numbersOf(chain)) }),
  },
  sends: {
    block: ({ block }, node, { core }) => ({ chain: chainTo(hashOf(block), core.miner, node) }),
  },
  roles: {
    miner: ({ miner }, node) => ({
      chain: chainTo(miner.last, miner, node),
      blocks: new Set(miner.known.map((hash) => chainTo(hash, miner, node))),
    }),
    attacker: "model",
  },
});
