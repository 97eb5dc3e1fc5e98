/** Merging gossip versions must be commutative, associative and idempotent, or replicas diverge. */
import * as fc from "fast-check";
import { describe, it } from "vitest";
import { instanceOf } from "../../checks/model/instance.ts";
import model from "../../models/replication/gossip.ts";

interface Version {
  readonly number: number;
  readonly by: string;
  readonly isDeleted: boolean;
}

const { nodes } = instanceOf(model, { scenario: "mail-and-comparison" });

/** Arbitrary versions. The number and the writer's id identify a version uniquely. */
const versions = fc
  .record({
    number: fc.integer({ min: 1, max: 3 }),
    by: fc.constantFrom(...nodes.map(({ id }) => id)),
  })
  .map((version): Version => ({ ...version, isDeleted: version.number === 2 }));

/** The version that a node holding `version` has after it receives `other` by direct mail. */
const merge = (version: Version, other: Version): Version => {
  const [self, peer] = nodes;
  const mail = { from: peer!.id, version: other };
  const outcome = model.rules["node"]!["Mail"]!({ version }, mail, self!.context);
  return (outcome!.state as { readonly version: Version }).version;
};

const areEqual = (one: Version, other: Version): boolean =>
  one.number === other.number && one.by === other.by;

describe("merging gossip versions", () => {
  it("is commutative and associative", async () => {
    await fc.assert(
      fc.property(
        versions,
        versions,
        versions,
        (a, b, c) =>
          areEqual(merge(a, b), merge(b, a)) &&
          areEqual(merge(merge(a, b), c), merge(a, merge(b, c))),
      ),
    );
  });

  it("is idempotent", async () => {
    await fc.assert(
      fc.property(versions, versions, (a, b) => areEqual(merge(merge(a, b), b), merge(a, b))),
    );
  });
});
