import { describe, expect, it } from "vitest";
import proofOfWork, {
  type Block,
  hashOf,
  Miner,
  solved,
  START,
} from "../../impl/traitors/proof-of-work.ts";
import { Cluster } from "./cluster.ts";

const rules = { zeros: 2, switchesOnTies: false };
const findersOf = (miner: Miner): readonly number[] =>
  miner.chainTo(miner.last).map(({ finder }) => finder);
const found = (miner: Miner): Block => miner.find().messages[0]!.block;

describe("a miner", () => {
  it("mines blocks that meet the difficulty, each linked to its parent's hash", () => {
    const miner = new Miner(0, [1, 2], rules);
    const [first, second] = [found(miner), found(miner)];
    expect([hashOf(first), hashOf(second)].map((hash) => hash.slice(0, 2))).toEqual(["00", "00"]);
    expect([first.previous, second.previous]).toEqual([START, hashOf(first)]);
    expect(miner.find().messages[0]!.to).toEqual([1, 2]);
  });

  it("abandons its own chain only for a longer one", () => {
    const [miner, other] = [new Miner(0, [1], rules), new Miner(1, [0], rules)];
    miner.find();
    miner.receive(found(other));
    expect(findersOf(miner)).toEqual([0]);
    miner.receive(found(other));
    expect(findersOf(miner)).toEqual([1, 1]);
    miner.find();
    expect(findersOf(miner)).toEqual([1, 1, 0]);
  });

  it("rejects a block with an invalid nonce, and a tampered block", () => {
    const miner = new Miner(0, [1], rules);
    const block = solved(START, 1, rules.zeros);
    const stolen = { ...block, finder: 2 };
    const cheap = { ...block, nonce: block.nonce - 1 };
    for (const odd of [stolen, cheap]) miner.receive(odd);
    expect(miner.known).toEqual([START]);
    miner.receive(block);
    expect(miner.last).toBe(hashOf(block));
  });

  it("ignores a block until its parent has arrived", () => {
    const [miner, other] = [new Miner(0, [1], rules), new Miner(1, [0], rules)];
    const [first, second] = [found(other), found(other)];
    miner.receive(second);
    expect(miner.known).toEqual([START]);
    for (const block of [first, second]) miner.receive(block);
    expect(findersOf(miner)).toEqual([1, 1]);
  });
});

it("a miner leaves its fork for a chain that takes several batches, and keeps that", () => {
  const cluster = new Cluster(proofOfWork({ zeros: 0, interval: 1e9 }), { size: 2 });
  cluster.isolate(1);
  for (let count = 0; count < 520; count++) cluster.node(0).request({ kind: "find" });
  for (let count = 0; count < 510; count++) cluster.node(1).request({ kind: "find" });
  cluster.heal();
  cluster.run(100);
  cluster.restart(1);
  expect(cluster.node(1).core.view()).toEqual({
    last: cluster.node(0).core.miner.last,
    height: 520,
  });
});
