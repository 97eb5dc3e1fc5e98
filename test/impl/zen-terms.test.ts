import { describe, expect, it } from "vitest";
import zenTerms, { Coordinator } from "../../impl/elections/zen-terms.ts";
import { NOTHING } from "../../impl/step.ts";
import { Cluster } from "./cluster.ts";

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

describe("an Elasticsearch cluster", () => {
  const elected = (size: number) => {
    const cluster = new Cluster(zenTerms(), { size });
    cluster.run(3000);
    const masters = () => cluster.nodes.filter(({ core }) => core.coordinator.published !== null);
    return { cluster, masters, old: masters()[0]! };
  };
  const publish = (contents: string) => ({ kind: "publish", contents }) as const;

  it.each([1, 3])("of %i commits a state, even if messages are lost at first", (size) => {
    const { cluster, old } = elected(size);
    cluster.passes = () => false;
    const answer = old.request(publish("index"));
    cluster.run(150);
    cluster.heal();
    cluster.run(300);
    expect(answer()).toMatchObject({ outcome: "done" });
  });

  it("replaces an isolated master, which acknowledges nothing, and keeps the last state", () => {
    const { cluster, masters, old } = elected(3);
    const kept = old.request(publish("kept"));
    cluster.settle();
    cluster.isolate(old.self);
    const lost = old.request(publish("lost"));
    cluster.run(5000);
    cluster.restart(old.self);
    cluster.run(3000);
    expect([kept()?.outcome, lost()?.outcome, masters().length]).toEqual(["done", "unknown", 1]);
    for (const { core } of cluster.nodes)
      expect(core.coordinator.saved.state.contents).toBe("kept");
  });
});
