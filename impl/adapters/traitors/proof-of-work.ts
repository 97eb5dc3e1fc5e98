/**
 * Conformance adapter for a proof-of-work miner. The model identifies a block by the list of miners
 * along its chain, not by a hash. The attacker follows the model's rules.
 */
import type { NodeId } from "../../../models/language/protocol.ts";
import type { Adapter, StartNode } from "../../adapter.ts";
import { carryOut, sitesOf } from "../../sites.ts";
import { type Block, hashOf, Miner, solved, START } from "../../traitors/proof-of-work.ts";

/** Mining difficulty: one leading hex zero takes 16 hashes on average. */
const ZEROS = 1;

const miner: StartNode<{ tie: string }> = (context) => {
  const { ids, siteOf, idsOf } = sitesOf(context, "miner", "attacker");
  const others = context.peers.map(siteOf);
  const switchesOnTies = context.parameters.tie === "switches";
  const core = new Miner(siteOf(context.self), others, { zeros: ZEROS, switchesOnTies });

  const chainTo = (hash: string): readonly NodeId[] =>
    core.chainTo(hash).map(({ finder }) => ids[finder]!);
  /** Re-mines the last block of a blockchain. Mining is deterministic, so the nonce is the same. */
  const blockOf = (chain: readonly NodeId[]): Block => {
    const before = chain.slice(0, -1);
    const previous = before.length === 0 ? START : hashOf(blockOf(before));
    return solved(previous, siteOf(chain.at(-1)), ZEROS);
  };
  return {
    take: ({ tag, fields }) =>
      carryOut(
        tag === "Find" ? core.find() : core.receive(blockOf(fields["chain"] as readonly NodeId[])),
        [],
        ({ to, block }) => ({
          to: idsOf(to),
          tag: "Block",
          payload: { chain: chainTo(hashOf(block)) },
        }),
      ),
    state: () => ({ chain: chainTo(core.last), blocks: new Set(core.known.map(chainTo)) }),
  };
};

const adapter: Adapter = { roles: { miner, attacker: "model" } };
export default adapter;
