/** Property-based tests of inboxes against naive reference definitions. */
import * as fc from "fast-check";
import { expect, test } from "vitest";
import {
  deliverable,
  withMessage,
  withoutDelivered,
  withoutMessageAt,
  type Envelopes,
} from "../../../checks/semantics/network/inbox.ts";
import type { NetworkKind } from "../../../models/language/protocol.ts";

/**
 * Sender and rank are scrambled functions of the message id, to detect code that orders messages by
 * id.
 */
const sender = (envelope: number): number => (envelope * 7) % 3;
const compare = (a: number, b: number): number =>
  sender(a) - sender(b) || ((a * 5) % 12) - ((b * 5) % 12) || a - b;
const envelopesOf = (kindOf: (envelope: number) => NetworkKind): Envelopes => ({
  sender,
  compare,
  tag: (envelope) => envelope % 4,
  kind: kindOf,
  isLossy: false,
  hasNotices: false,
  receiver: () => 0,
  notice: () => null,
  late: () => 0,
  isAwaited: () => false,
  endOf: () => undefined,
});
const arrivals = fc.array(fc.nat(11), { maxLength: 12 });
const plain = fc.constantFrom<NetworkKind>("bag", "set", "fifo");
const nets = fc.constantFrom<NetworkKind>("bag", "set", "fifo", "latest");

const filledBy = (envelopes: Envelopes, sent: readonly number[]): readonly number[] =>
  sent.reduce<readonly number[]>(
    (inbox, envelope) => [...withMessage(inbox, envelope, envelopes)],
    [],
  );
const filled = (network: NetworkKind, sent: readonly number[]): readonly number[] =>
  filledBy(
    envelopesOf(() => network),
    sent,
  );
const mayLeave = (network: NetworkKind, inbox: readonly number[]): readonly number[] =>
  deliverable(
    inbox,
    envelopesOf(() => network),
  ).map((at) => inbox[at]!);

test("a bag network holds the multiset of sent messages, in canonical order", async () => {
  await fc.assert(
    fc.property(arrivals, (sent) => {
      expect(filled("bag", sent)).toEqual(sent.toSorted(compare));
    }),
  );
});

test("a set network holds the set of sent messages, in canonical order", async () => {
  await fc.assert(
    fc.property(arrivals, (sent) => {
      expect(filled("set", sent)).toEqual([...new Set(sent)].toSorted(compare));
    }),
  );
});

test("FIFO is one queue for each sender, in the order of senders", async () => {
  await fc.assert(
    fc.property(arrivals, (sent) => {
      const queues = [0, 1, 2].flatMap((from) =>
        sent.filter((message) => sender(message) === from),
      );
      expect(filled("fifo", sent)).toEqual(queues);
    }),
  );
});

test("arrival orders that no receiver can distinguish give equal inboxes", async () => {
  await fc.assert(
    fc.property(
      arrivals.chain((sent) => fc.tuple(fc.constant(sent), shuffled(sent))),
      ([sent, other]) => {
        expect(filled("bag", other)).toEqual(filled("bag", sent));
        expect(filled("set", other)).toEqual(filled("set", sent));
      },
    ),
  );
});
const shuffled = (sent: readonly number[]) =>
  fc.shuffledSubarray([...sent], { minLength: sent.length });

test("a bag or set network makes each distinct message deliverable once", async () => {
  await fc.assert(
    fc.property(fc.constantFrom<NetworkKind>("bag", "set"), arrivals, (network, sent) => {
      const different = [...new Set(sent)].toSorted(compare);
      expect(mayLeave(network, filled(network, sent))).toEqual(different);
    }),
  );
});

test("a FIFO network makes only the oldest message of each sender deliverable", async () => {
  await fc.assert(
    fc.property(arrivals, (sent) => {
      const heads = [0, 1, 2].flatMap(
        (from) => sent.find((message) => sender(message) === from) ?? [],
      );
      expect(mayLeave("fifo", filled("fifo", sent))).toEqual(heads);
    }),
  );
});

test("a latest network keeps the newest message per sender and tag, in canonical order", async () => {
  await fc.assert(
    fc.property(arrivals, (sent) => {
      const register = (one: number): string => `${sender(one)} ${one % 4}`;
      const newest = new Map(sent.map((message) => [register(message), message]));
      const inOrder = [...newest.values()].toSorted(compare);
      expect(filled("latest", sent)).toEqual(inOrder);
      expect(mayLeave("latest", inOrder)).toEqual(inOrder);
    }),
  );
});

test("with mixed networks, a sender's FIFO queue comes after its unordered messages", async () => {
  const kindOf = (envelope: number): NetworkKind =>
    (["bag", "set", "fifo", "latest"] as const)[envelope % 4]!;
  const envelopes = envelopesOf(kindOf);
  await fc.assert(
    fc.property(arrivals, (sent) => {
      const inbox = filledBy(envelopes, sent);
      const expected = [0, 1, 2].flatMap((from) => {
        const own = sent.filter((message) => sender(message) === from);
        const of = (kind: NetworkKind) => own.filter((message) => kindOf(message) === kind);
        const loose = [...of("bag"), ...new Set(of("set")), ...of("latest").slice(-1)];
        return [...loose.toSorted(compare), ...of("fifo")];
      });
      expect(inbox).toEqual(expected);
      const heads = expected.filter((one, at) =>
        kindOf(one) === "fifo"
          ? expected.findIndex((it) => kindOf(it) === "fifo" && sender(it) === sender(one)) === at
          : expected.indexOf(one) === at,
      );
      expect(deliverable(inbox, envelopes).map((at) => inbox[at]!)).toEqual(heads);
    }),
  );
});

test("delivery removes one copy, except in a set network", async () => {
  await fc.assert(
    fc.property(plain, arrivals, fc.nat(), (network, sent, choice) => {
      const envelopes = envelopesOf(() => network);
      const inbox = filled(network, sent);
      const places = deliverable(inbox, envelopes);
      expect(places.length > 0).toBe(sent.length > 0);
      if (places.length === 0) return;
      const at = places[choice % places.length]!;
      // Equal copies are interchangeable, so remove the earliest from the sent list.
      const earliest = sent.indexOf(inbox[at]!);
      const others = filled(
        network,
        sent.filter((_, i) => i !== earliest),
      );
      expect([...withoutDelivered(inbox, at, envelopes)]).toEqual(
        network === "set" ? inbox : others,
      );
      if (network !== "set") expect([...withoutMessageAt(inbox, at)]).toEqual(others);
    }),
  );
});

test("a drop removes a message, even from a set", async () => {
  await fc.assert(
    fc.property(nets, arrivals, fc.nat(), (network, sent, choice) => {
      const inbox = filled(network, sent);
      if (inbox.length === 0) return;
      const at = choice % inbox.length;
      expect([...withoutMessageAt(inbox, at)]).toEqual(inbox.toSpliced(at, 1));
    }),
  );
});

test("inboxes are never mutated", async () => {
  await fc.assert(
    fc.property(nets, arrivals, fc.nat(11), (network, sent, envelope) => {
      const envelopes = envelopesOf(() => network);
      const inbox = Object.freeze(filled(network, sent));
      withMessage(inbox, envelope, envelopes);
      if (inbox.length > 0) {
        withoutDelivered(inbox, 0, envelopes);
        withoutMessageAt(inbox, 0);
      }
      expect(inbox).toEqual(filled(network, sent));
    }),
  );
});
