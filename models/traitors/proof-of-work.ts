/**
 * Proof of work: miners agree on a chain of blocks without knowing who participates. Each block
 * costs work and references its predecessor by hash, and the longest chain wins. A payment is
 * considered final after enough confirmations, counting its own block and the blocks on top of it.
 *
 * Source    Nakamoto, "Bitcoin: A Peer-to-Peer Electronic Cash System" (2008), sections 4, 5, 11.
 * Network   delivers each block once to every miner, with unbounded delay and in any order.
 * Left out  Payments: the first honest block represents the one with the payment. Difficulty: the
 *           search tries every order in which miners can find blocks, however unlikely. The
 *           attacker forks before the payment, and never abandons its fork.
 * Claims    "A block that all have verified is final" is false: a block with one confirmation has
 *           been verified by all, and two late blocks revert it (`one-confirmation`). No number of
 *           confirmations gives certainty. Confirmations make an attack unlikely, and only while
 *           the attacker has less than half of the hash power: with 51 per cent it always wins
 *           eventually.
 * Figures   The probability that the attacker catches up (ties, rather than leads) after a given
 *           number of confirmations. Rosenfeld, "Analysis of Hashrate-Based Double Spending"
 *           (2012), gives the exact value. Nakamoto's section 11 approximates it, and gets less
 *           than half of that value for a tenth of the hash power and six confirmations.
 */
import {
  add,
  alwaysStep,
  atQuiescence,
  become,
  cite,
  int,
  list,
  NodeId,
  Schema as S,
  sometimes,
  vocabulary,
} from "../language/protocol.ts";

/** A chain, as the miner of each block, oldest first. Like a hash, it identifies all ancestors. */
const Chain = list(NodeId, 20);
type Chain = typeof Chain.Type;

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({
    /** The confirmations that make a payment final, counting the payment's own block. */
    confirmations: int(1, 6),
    /** The number of blocks that the attacker can mine; 0 means that there is no attacker. */
    blocks: int(0, 7),
    /** The number of honest miners. Each represents a group that shares its blocks instantly. */
    miners: int(1, 3),
    /** Whether a miner switches to a competing chain of equal length. */
    tie: S.Literal("stays", "switches"),
    /** The attacker's share of the hash power, in per cent. Used for the probabilities only. */
    share: int(0, 100),
  }),
  roles: {
    miner: {
      state: S.Struct({ chain: Chain, blocks: S.ReadonlySet(Chain) }),
      receives: { Block: { chain: Chain } },
      requests: { Find: {} },
    },
    attacker: { state: S.Struct({ fork: Chain }), requests: { FindForFork: {} } },
  },
});

// ── Rules ───────────────────────────────────────────────────────────────────────────────────────

const areSame = (one: Chain, other: Chain): boolean =>
  one.length === other.length && one.every((finder, at) => finder === other[at]);

const miner = rules.miner({
  Find: cite("5, steps 3 and 4", ({ chain, blocks }, _, { self, peers }) => {
    const longer = [...chain, self];
    return become(
      { chain: longer, blocks: add(blocks, longer) },
      to(peers, "Block", { chain: longer }),
    );
  }),
  // An orphan block stays in flight until its parent has arrived.
  Block: cite("5, steps 5 and 6", (node, { chain }, { parameters: { tie } }) => {
    const previous = chain.slice(0, -1);
    if (![...node.blocks].some((block) => areSame(block, previous))) return null;
    const isBetter =
      chain.length > node.chain.length ||
      (tie === "switches" && chain.length === node.chain.length);
    return become({ chain: isBetter ? chain : node.chain, blocks: add(node.blocks, chain) });
  }),
});

const attacker = rules.attacker({
  FindForFork: cite("11", ({ fork }, _, { self, nodes, parameters }) => {
    if (fork.length === parameters.blocks) return null;
    const longer = [...fork, self];
    return become({ fork: longer }, to(nodes.miner, "Block", { chain: longer }));
  }),
});

// ── Properties ──────────────────────────────────────────────────────────────────────────────────

const chains = observe({
  miner: ({ chain }, { parameters: { confirmations } }) => ({
    chain,
    confirmed: chain.slice(0, Math.max(0, chain.length - confirmations + 1)),
  }),
});

// ── Attack probabilities ────────────────────────────────────────────────────────────────────────

const sum = (count: number, term: (index: number) => number): number =>
  Array.from({ length: count }, (_, index) => term(index)).reduce((all, one) => all + one, 0);

/** The binomial coefficient: the number of ways to choose `count` of `from` items. */
const choose = (from: number, count: number): number =>
  count === 0 ? 1 : (choose(from - 1, count - 1) * from) / count;

interface Race {
  readonly confirmations: number;
  readonly share: number;
}

/**
 * The probability that the attacker catches up, by Rosenfeld's formula. It is twice the probability
 * that the attacker mines `confirmations` blocks before the honest miners do, because catching up
 * from behind is exactly as likely as being ahead.
 */
const catchesUp = ({ confirmations, share }: Race): number => {
  const [q, p] = [share / 100, 1 - share / 100];
  if (q >= p) return 1;
  return (
    2 * sum(confirmations, (i) => choose(i + confirmations - 1, i) * p ** i * q ** confirmations)
  );
};

/**
 * Nakamoto's catch-up probability, which treats the attacker's block count as Poisson-distributed.
 */
const approximated = ({ confirmations, share }: Race): number => {
  const [q, p] = [share / 100, 1 - share / 100];
  if (q >= p) return 1;
  const mean = (confirmations * q) / p;
  const factorial = (of: number): number => (of === 0 ? 1 : of * factorial(of - 1));
  const found = (blocks: number): number => (mean ** blocks * Math.exp(-mean)) / factorial(blocks);
  return 1 - sum(confirmations, (i) => found(i) * (1 - (q / p) ** (confirmations - i)));
};

export default model({
  name: "proof-of-work",
  source: "Nakamoto 2008",
  defaults: {
    blocks: ({ confirmations }) => confirmations + 1,
    miners: () => 1,
    tie: () => "stays",
    share: () => 10,
  },
  population: ({ miners, blocks }) => ({ miner: miners, attacker: blocks > 0 ? 1 : 0 }),
  predicts: ({ confirmations, blocks, miners, tie }) => {
    const needed = tie === "switches" ? confirmations : confirmations + 1;
    return miners > 1 || blocks >= needed ? "violated" : "holds";
  },
  grid: { confirmations: "1..6", blocks: "1..7" },
  figures: {
    "attacker with share % draws level": catchesUp,
    "as Nakamoto approximates it": approximated,
  },
  initial: {
    miner: () => [become({ chain: [], blocks: new Set([[]]) })],
    attacker: () => [become({ fork: [] })],
  },
  rules: { miner, attacker },
  properties: {
    /** Finality: a block with enough confirmations is never removed from a miner's chain. */
    final: alwaysStep(chains, (before, after) =>
      before.miner.every(({ confirmed }, at) =>
        areSame(confirmed, after.miner[at]!.chain.slice(0, confirmed.length)),
      ),
    ),
    /** A miner's chain never gets shorter. */
    grows: alwaysStep(chains, (before, after) =>
      before.miner.every(({ chain }, at) => chain.length <= after.miner[at]!.chain.length),
    ),
    /** Once all blocks have been delivered, all miners' chains have the same length. */
    "equally-long": atQuiescence(
      chains,
      ({ miner }) => new Set(miner.map(({ chain }) => chain.length)).size <= 1,
    ),
    confirmed: sometimes(chains, ({ miner }) =>
      miner.some(({ confirmed }) => confirmed.length > 0),
    ),
  },
  scenarios: {
    /**
     * An attacker that mines one block more than the confirmations wins, whatever its hash power.
     */
    "four-blocks-against-three": {
      parameters: { confirmations: 3 },
      limits: { Find: 6 },
      expect: { verdict: "violated", property: "final", length: 11 },
    },
    /** The attacker mines as many blocks as the payment has confirmations, which is one too few. */
    "three-blocks-against-three": {
      parameters: { confirmations: 3, blocks: 3 },
      limits: { Find: 6 },
      expect: { verdict: "holds-within-bounds", states: 159, generated: 276, depth: 13 },
    },
    /** If miners switch to a chain of equal length, the attacker only needs a tie. */
    "ties-go-to-the-attacker": {
      parameters: { confirmations: 3, blocks: 3, tie: "switches" },
      limits: { Find: 6 },
      expect: { verdict: "violated", property: "final", length: 9 },
    },
    /**
     * A block that every miner has verified is still reverted. The one miner represents them all.
     */
    "one-confirmation": {
      parameters: { confirmations: 1 },
      limits: { Find: 6 },
      expect: { verdict: "violated", property: "final", length: 5 },
    },
    /** Without any attacker, delayed blocks of an honest miner also revert a confirmed block. */
    "two-honest-miners": {
      parameters: { confirmations: 2, blocks: 0, miners: 2 },
      limits: { Find: 5 },
      expect: { verdict: "violated", property: "final", length: 8 },
    },
    /** Two honest forks with four blocks in total: one too few to revert a confirmed block. */
    "two-honest-miners-and-four-blocks": {
      parameters: { confirmations: 2, blocks: 0, miners: 2 },
      limits: { Find: 4 },
      expect: { verdict: "holds-within-bounds", states: 180, generated: 285, depth: 9 },
    },
  },
  bugs: {
    "follows-the-latest-block": {
      breaks: "grows",
      in: "three-blocks-against-three",
      length: 4,
      rules: {
        miner: {
          Block: ({ blocks }, { chain }) => become({ chain, blocks: add(blocks, chain) }),
        },
      },
    },
    /** A block that arrives before its parent is dropped, so its descendants are never accepted. */
    "loses-early-blocks": {
      breaks: "equally-long",
      in: "two-honest-miners-and-four-blocks",
      length: 8,
      rules: {
        miner: { Block: (...args) => miner.Block(...args) ?? become(args[0]) },
      },
    },
  },
});
