import { describe, expect, it } from "vitest";
import { Coordinator } from "../../impl/elections/zen-terms.ts";
import { NOTHING } from "../../impl/step.ts";

const first = { term: 0, version: 0, contents: "none" };

/** Returns node 0 of three, as the master of term 1. */
const master = () => {
  const node = new Coordinator(0, [0, 1, 2], { term: 0, state: first });
  node.join(0, 1);
  node.receive(1, { kind: "join", term: 1, last: first });
  return node;
};

describe("an Elasticsearch master", () => {
  it("commits a cluster state once a majority has accepted it", () => {
    const node = master();
    const [message] = node.publish("index").messages;
    expect(message).toMatchObject({ to: [0, 1, 2], state: { term: 1, version: 1 } });
    node.receive(1, { kind: "accepted", term: 1, version: 1 });
    expect(node.isCommitted).toBe(false);
    node.receive(2, { kind: "accepted", term: 1, version: 1 });
    expect(node.isCommitted).toBe(true);
  });

  it("ignores acknowledgements from non-voters", () => {
    const node = master();
    node.publish("index");
    for (const unknownSite of [7, 8])
      node.receive(unknownSite, { kind: "accepted", term: 1, version: 1 });
    expect(node.isCommitted).toBe(false);
  });

  it("publishes nothing after a restart, until it is elected again", () => {
    const { saved } = master();
    expect(new Coordinator(0, [0, 1, 2], saved).publish("index")).toEqual(NOTHING);
  });
});
