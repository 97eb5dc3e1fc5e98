import { describe, expect, it } from "vitest";
import messageTable, { Inbox, type Letter, Outbox } from "../../impl/commit/message-table.ts";
import { NOTHING } from "../../impl/step.ts";
import { Cluster } from "./cluster.ts";
import { afterEveryRestart } from "./interrupted-run.ts";

const letter = (id: string): Letter => ({ id, content: `order ${id}` });
const [first, second, third] = [letter("a"), letter("b"), letter("c")];

const relayed = (outbox: Outbox, limit = 9): readonly Letter[] =>
  outbox.relay(limit).messages.map((message) => message.letter);

describe("a transactional outbox", () => {
  it("publishes a transaction's messages only after it commits", () => {
    const outbox = new Outbox();
    outbox.write(first);
    outbox.write(second);
    expect(relayed(outbox)).toEqual([]);
    expect(outbox.commit()).toEqual({
      records: [
        { kind: "insert", letter: first },
        { kind: "insert", letter: second },
      ],
      messages: [],
    });
    expect(relayed(outbox)).toEqual([first, second]);
  });

  it("discards rolled-back messages, and keeps committed ones", () => {
    const outbox = new Outbox([first]);
    outbox.write(second);
    outbox.rollBack();
    expect(outbox.commit()).toEqual(NOTHING);
    expect(relayed(outbox)).toEqual([first]);
  });

  it("republishes messages, oldest first, until the broker acknowledges them", () => {
    const outbox = new Outbox([first, second, third]);
    expect(relayed(outbox, 2)).toEqual([first, second]);
    expect(relayed(outbox, 2)).toEqual([first, second]);
    expect(outbox.stored("a").records).toEqual([{ kind: "delete", id: "a" }]);
    expect(relayed(outbox, 2)).toEqual([second, third]);
  });

  it("deletes a row once, despite duplicate acknowledgements", () => {
    const outbox = new Outbox([first]);
    outbox.stored("a");
    expect([outbox.stored("a"), outbox.stored("unknown")]).toEqual([NOTHING, NOTHING]);
  });
});

describe("an inbox", () => {
  it("processes each message once, in any order and across restarts", () => {
    const inbox = new Inbox();
    const effects = [second, first, second, first].flatMap((order) => inbox.receive(order).records);
    expect(effects).toEqual([second, first]);
    const restarted = new Inbox(effects.map(({ id }) => id));
    expect([restarted.receive(first), restarted.receive(third).records]).toEqual([
      NOTHING,
      [third],
    ]);
  });
});

describe("a producer, a broker and a consumer", () => {
  const [CONSUMER, PRODUCER] = [1, 2];
  const committed = (letters: readonly Letter[], cluster = new Cluster(messageTable())) => {
    const producer = cluster.node(PRODUCER);
    for (const one of letters) producer.request({ kind: "write", letter: one });
    producer.request({ kind: "commit", letters: letters.length });
    cluster.settle();
    return cluster;
  };

  it("deliver each letter once, whichever restarts and whenever", () => {
    for (const relaying of [PRODUCER, 0]) {
      const begin = () => {
        const cluster = committed([first, second]);
        if (relaying === 0) cluster.run(50);
        cluster.node(relaying).fire("relay");
        return cluster;
      };
      for (const cluster of afterEveryRestart(begin, 5))
        expect(cluster.node(CONSUMER).applied.map(String).toSorted()).toEqual([
          first.content,
          second.content,
        ]);
    }
  });

  it("refuse to commit a transaction that a restart has rolled back", () => {
    const cluster = new Cluster(messageTable());
    cluster.node(PRODUCER).request({ kind: "write", letter: first });
    cluster.restart(PRODUCER);
    const answer = cluster.node(PRODUCER).request({ kind: "commit", letters: 1 });
    cluster.run(1_000);
    expect([answer()?.outcome, cluster.node(CONSUMER).applied]).toEqual(["refused", []]);
  });

  it("keep all of a transaction or none in a crash", () => {
    const cluster = committed([]);
    cluster.node(PRODUCER).isDiskStalled = true;
    committed([first, second], cluster).restart(PRODUCER, 1);
    expect(cluster.node(PRODUCER).core.view().ids).toEqual(["a", "b"]);
  });

  it("push back while the consumer is away, and lose nothing", () => {
    const cluster = new Cluster(messageTable({ rowsMax: 1 }));
    cluster.isolate(CONSUMER);
    for (const one of [first, second]) committed([one], cluster).run(200);
    const answer = cluster.node(PRODUCER).request({ kind: "write", letter: third });
    cluster.heal();
    cluster.run(500);
    expect(answer()).toMatchObject({ outcome: "refused", reason: "busy" });
    expect(cluster.node(CONSUMER).applied).toEqual([first.content, second.content]);
  });

  it("compact the log of an outbox without losing a row", () => {
    const cluster = new Cluster(messageTable({ rowsMax: 10_000 }));
    cluster.isolate(PRODUCER);
    const ids = Array.from({ length: 1_100 }, (_, at) => String(at));
    const before = cluster.node(PRODUCER).disk;
    for (const id of ids) committed([letter(id)], cluster);
    expect(cluster.node(PRODUCER).disk).not.toBe(before);
    cluster.restart(PRODUCER);
    expect(cluster.node(PRODUCER).core.view().ids).toEqual(ids);
  });
});
