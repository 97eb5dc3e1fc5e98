/** Unit tests of what the consensus protocols share. */
import { describe, expect, it } from "vitest";
import { LEASE_DEFAULTS, LeaseClock } from "../../impl/consensus/lease.ts";
import { ConfirmedReads, Reads } from "../../impl/consensus/reads.ts";
import {
  piecesOf,
  SnapshotReceiver,
  SnapshotSender,
} from "../../impl/consensus/snapshot-transfer.ts";
import { prngOf } from "../fuzz/prng.ts";

describe("a snapshot transfer", () => {
  it.each([[[]], [[""]], [["a", "", "b"]], [["a", "😀b".repeat(2 ** 20), "c"]]])(
    "preserves the chunks, in pieces of bounded length: case %#",
    (chunks: string[]) => {
      const [pieces, receiver] = [piecesOf(7, chunks), new SnapshotReceiver()];
      expect(Math.max(...pieces.map(({ text }) => text.length))).toBeLessThanOrEqual(2 ** 20);
      const results = pieces.map((piece) => receiver.restore(piece));
      expect(results.pop()).toEqual(chunks);
      expect(results.filter((result) => result !== null)).toEqual([]);
    },
  );

  it("finishes although pieces are lost, repeated and reordered, and the receiver restarts", () => {
    const chunks = Array.from("abcdef");
    for (let run = 0; run < 100; run++) {
      const [prng, sender] = [prngOf(1, run), new SnapshotSender(7, chunks)];
      let [receiver, installed] = [new SnapshotReceiver(), null as readonly string[] | null];
      const sent = [...sender.take()];
      for (let step = 0; step < 2_000 && installed === null; step++) {
        if (prng.chance(0.02)) receiver = new SnapshotReceiver();
        if (prng.chance(0.2)) sender.retry();
        const receipt = receiver.receive(1, prng.pick(sent.slice(-3)));
        if (prng.chance(0.7)) sender.acknowledge(receipt.received);
        sent.push(...sender.take());
        installed = receipt.chunks;
      }
      expect(installed, `run ${run}`).toEqual(chunks);
    }
  });

  it("never mixes the pieces of two senders, nor those of records before and after a crash", () => {
    const [one, other] = [piecesOf(7, ["ab", "c"]), piecesOf(7, ["a", "bc"])];
    const receiver = new SnapshotReceiver();
    receiver.receive(1, one[0]!);
    expect(receiver.receive(2, other[1]!)).toEqual({ received: 0, chunks: null });
    const restored = [one[0]!, ...other].map((piece) => receiver.restore(piece));
    expect(restored).toEqual([null, null, ["a", "bc"]]);
  });
});

describe("waiting reads", () => {
  it("cost a constant number of comparisons each", () => {
    const [count, reads, confirmed] = [1_000, new Reads(), new ConfirmedReads()];
    let comparisons = 0;
    const counting = (value: number) =>
      ({ valueOf: () => (comparisons++, value) }) as unknown as number;
    for (let id = 1; id <= count; id++) {
      reads.add({ site: 0, incarnation: 1, id, index: id }, id);
      confirmed.add({ id, index: id });
    }
    for (let id = 1; id <= count; id++) {
      expect(reads.takeConfirmed(counting(id))).toMatchObject([{ id }]);
      expect(confirmed.takeReady(counting(id))).toEqual([id]);
    }
    expect(comparisons).toBeLessThanOrEqual(4 * count);
  });

  it("do not wait behind one with a higher index", () => {
    const confirmed = new ConfirmedReads();
    for (const [id, index] of [9, 2, 5, 2].entries()) confirmed.add({ id, index });
    expect([confirmed.takeReady(5), confirmed.takeReady(9)]).toEqual([[1, 3, 2], [0]]);
  });
});

describe("a lease clock", () => {
  it("counts from the start of a round, allows for drift, and forgets earlier terms", () => {
    const clock = new LeaseClock(300, { ...LEASE_DEFAULTS, leaseReads: true, clockDrift: 0.2 });
    clock.noteRound(1, 1, 0);
    clock.noteRound(1, 1, 90);
    clock.noteRound(1, 2, 100);
    expect([clock.freshFrom(199), clock.freshFrom(200)]).toEqual([1, 2]);
    clock.noteRound(2, 1, 250);
    expect([clock.freshFrom(250), clock.freshFrom(450)]).toEqual([1, Infinity]);
  });
});
