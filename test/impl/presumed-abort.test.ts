import { describe, expect, it } from "vitest";
import presumedAbort, { Coordinator, Participant } from "../../impl/commit/presumed-abort.ts";
import { NOTHING, send } from "../../impl/step.ts";
import { Cluster } from "./cluster.ts";
import { afterEveryRestart } from "./interrupted-run.ts";

const committed = (participants: number): Coordinator => {
  const node = new Coordinator(participants);
  node.begin();
  for (let site = 1; site <= participants; site++) node.receive(site, "yes");
  return node;
};

describe("a presumed-abort coordinator", () => {
  it("logs nothing until it commits, and logs the commit before sending it", () => {
    const node = new Coordinator(2);
    expect(node.begin()).toEqual(send({ to: [1, 2], kind: "prepare" }));
    expect(node.receive(2, "yes")).toEqual(NOTHING);
    expect(node.receive(1, "yes")).toEqual({
      records: ["commit"],
      messages: [{ to: [1, 2], kind: "commit" }],
    });
  });

  it.each([
    ["a no vote", (node: Coordinator) => node.receive(2, "no")],
    ["the timeout", (node: Coordinator) => node.voteTimeout()],
  ])("aborts without a log record on %s", (_, refuse) => {
    const node = new Coordinator(2);
    node.begin();
    expect(refuse(node)).toEqual(send({ to: [1, 2], kind: "abort" }));
    expect(node.phase).toBe("aborted");
  });

  it("forgets the transaction after the last ack, and then presumes abort", () => {
    const node = committed(2);
    expect(node.receive(1, "inquiry")).toEqual(send({ to: [1], kind: "commit" }));
    for (let time = 0; time < 3; time++) expect(node.receive(1, "ack")).toEqual(NOTHING);
    expect(node.receive(2, "ack")).toEqual({ records: ["end"], messages: [] });
    expect(node.receive(1, "inquiry")).toEqual(send({ to: [1], kind: "abort" }));
  });

  it("ignores an inquiry while it is collecting votes", () => {
    const node = new Coordinator(1);
    node.begin();
    expect(node.receive(1, "inquiry")).toEqual(NOTHING);
  });

  it.each([
    [[], "forgotten", NOTHING],
    [["commit"], "committed", send({ to: [1, 2], kind: "commit" })],
    [["commit", "end"], "forgotten", NOTHING],
  ] as const)("recovers from the log %j as %s", (log, phase, output) => {
    const node = Coordinator.recover(2, log);
    expect([node.phase, node.wake()]).toEqual([phase, output]);
    expect([node.begin(), node.voteTimeout()]).toEqual([NOTHING, NOTHING]);
  });

  it("ignores unknown sites, and votes after its decision", () => {
    const node = committed(1);
    for (const unknownSite of [-1, 0, 2, Number.NaN])
      expect(node.receive(unknownSite, "inquiry")).toEqual(NOTHING);
    expect([node.receive(1, "no"), node.receive(1, "yes"), node.begin()]).toEqual(
      Array.from({ length: 3 }, () => NOTHING),
    );
    expect(node.phase).toBe("committed");
  });
});

describe("a presumed-abort participant", () => {
  const ready = (): Participant => {
    const node = new Participant(1, 2);
    node.receive(0, "prepare");
    return node;
  };

  it("logs its yes vote, then queries all other sites until it learns the decision", () => {
    const node = new Participant(1, 2);
    const yes = { to: [0], kind: "yes" };
    expect(node.receive(0, "prepare")).toEqual({ records: ["yes"], messages: [yes] });
    expect(node.wake()).toEqual(send({ to: [0, 2], kind: "inquiry" }));
    expect(node.receive(2, "commit").records).toEqual(["commit"]);
    expect(node.wake()).toEqual(NOTHING);
  });

  it("acknowledges every commit to the coordinator, and logs it once", () => {
    const node = ready();
    const ack = { to: [0], kind: "ack" };
    expect(node.receive(2, "commit")).toEqual({ records: ["commit"], messages: [ack] });
    expect(node.receive(0, "commit")).toEqual(send(ack));
    expect(node.receive(0, "abort")).toEqual(NOTHING);
    expect(node.phase).toBe("committed");
  });

  it("aborts on a peer's inquiry before voting, and ignores one while uncertain", () => {
    const node = new Participant(1, 2);
    expect(node.receive(2, "inquiry")).toEqual(send({ to: [2], kind: "abort" }));
    expect(node.receive(0, "prepare")).toEqual(send({ to: [0], kind: "no" }));
    expect(ready().receive(2, "inquiry")).toEqual(NOTHING);
  });

  it("cannot abort unilaterally after voting yes", () => {
    const node = ready();
    expect(node.giveUp()).toEqual(NOTHING);
    expect(node.phase).toBe("ready");
  });

  it.each([
    [[], "aborted"],
    [["yes"], "ready"],
    [["yes", "commit"], "committed"],
    [["yes", "abort"], "aborted"],
  ] as const)("recovers from the log %j as %s", (log, phase) => {
    const node = Participant.recover(1, 2, log);
    expect(node.phase).toBe(phase);
    expect(node.wake()).toEqual(
      phase === "ready" ? send({ to: [0, 2], kind: "inquiry" }) : NOTHING,
    );
  });

  it("ignores unknown sites", () => {
    const node = ready();
    for (const unknownSite of [-1, 1, 3])
      expect(node.receive(unknownSite, "commit")).toEqual(NOTHING);
    expect(node.receive(2, "prepare")).toEqual(NOTHING);
  });
});

describe("a presumed-abort transaction", () => {
  const begun = () => {
    const cluster = new Cluster(presumedAbort(), { size: 4 });
    cluster.node(0).request({ kind: "begin" });
    return cluster;
  };
  /** The different answers of the given nodes. */
  const outcomesOf = (cluster: ReturnType<typeof begun>, nodes = cluster.peers): string => {
    const answers = nodes.map((self) => cluster.node(self).request({ kind: "outcome" }));
    cluster.settle();
    const results = answers
      .map((answer) => answer())
      .map((reply) => (reply?.outcome === "done" ? reply.result : "none"));
    return [...new Set(results)].join();
  };

  it("ends atomically on all nodes, whichever restarts and whenever", () => {
    const ends = new Set(afterEveryRestart(begun, 13).map((cluster) => outcomesOf(cluster)));
    expect([...ends].toSorted()).toEqual(["aborted", "committed"]);
  });

  it("repeats a commit until it is acknowledged", () => {
    const cluster = begun();
    cluster.passes = ({ message }) => message.kind !== "ack";
    cluster.run(1_000);
    expect(cluster.node(0).core.view().phase).toBe("committed");
    cluster.heal();
    cluster.run(200);
    expect([cluster.node(0).core.view().phase, outcomesOf(cluster)]).toEqual([
      "forgotten",
      "committed",
    ]);
  });

  it("ends without the coordinator if one participant knows the decision", () => {
    const cluster = begun();
    cluster.passes = ({ from, to, message }) => message.kind !== "commit" || from > 0 || to === 1;
    cluster.settle();
    cluster.isolate(0);
    expect(outcomesOf(cluster, [1, 2, 3])).toBe("committed,none");
    cluster.run(1_000);
    expect(outcomesOf(cluster, [1, 2, 3])).toBe("committed");
  });
});
