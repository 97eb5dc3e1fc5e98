import { describe, expect, it } from "vitest";
import { Inbox, type Letter, Outbox } from "../../impl/commit/message-table.ts";
import { NOTHING } from "../../impl/step.ts";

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
    const effects = [second, first, second, first].flatMap((one) => inbox.receive(one).records);
    expect(effects).toEqual([second, first]);
    const restarted = new Inbox(effects.map(({ id }) => id));
    expect([restarted.receive(first), restarted.receive(third).records]).toEqual([
      NOTHING,
      [third],
    ]);
  });
});
