import * as fc from "fast-check";
import { expect, it } from "vitest";
import { NodeId, Schema as S, session } from "../../../models/language/protocol.ts";
import { decoderOf } from "../../../models/language/schema-codec.ts";

interface Operation {
  readonly client: number;
  readonly does: "read" | "write";
  readonly version: number;
}

/** Each session guarantee, with the earlier and the later operation of a client that it orders. */
const guarantees = [
  ["read-your-writes", "write", "read"],
  ["monotonic-reads", "read", "read"],
  ["monotonic-writes", "write", "write"],
  ["writes-follow-reads", "read", "write"],
] as const;

const clients = ["client1", "client2"].map((name) => decoderOf(NodeId)(name));
const operations = fc.array(
  fc.record({
    client: fc.integer({ min: 0, max: 1 }),
    does: fc.constantFrom("read" as const, "write" as const),
    version: fc.integer({ min: 0, max: 3 }),
  }),
  { maxLength: 6 },
);

it.each(guarantees)("%s: no %s is followed by an older %s", async (guarantee, first, second) => {
  const { initial, read, wrote } = session(guarantee, S.Int);
  const holds = (all: readonly Operation[]): boolean =>
    all.every((one, at) =>
      all
        .slice(at + 1)
        .every(
          (other) =>
            other.client !== one.client ||
            one.does !== first ||
            other.does !== second ||
            other.version >= one.version,
        ),
    );
  await fc.assert(
    fc.property(operations, (all) => {
      const end = all.reduce(
        (history, { client, does, version }) =>
          (does === "read" ? read : wrote)(history, clients[client]!, version),
        initial,
      );
      expect(end.outdated === null).toBe(holds(all));
    }),
  );
});
