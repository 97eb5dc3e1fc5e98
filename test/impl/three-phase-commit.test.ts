import { describe, expect, it } from "vitest";
import threePhaseCommit, {
  Coordinator,
  Participant,
} from "../../impl/commit/three-phase-commit.ts";
import type { Kind, Message } from "../../impl/commit/three-phase-commit/roles.ts";
import { NOTHING, type Step, send } from "../../impl/step.ts";
import { Cluster } from "./cluster.ts";
import { afterEveryRestart, deliverSome } from "./interrupted-run.ts";

const reply = (to: number, kind: Kind) => send({ to: [to], kind });
const announce = (to: readonly number[], kind: Kind) => send({ to, kind });

describe("a three-phase commit coordinator", () => {
  const waiting = (participants: number): Coordinator => {
    const node = new Coordinator(participants);
    node.begin();
    return node;
  };
  const preparing = (): Coordinator => {
    const node = waiting(2);
    node.receive(1, "yes");
    node.receive(2, "yes");
    return node;
  };

  it("sends canCommit, preCommit and commit, each after all participants have responded", () => {
    const node = new Coordinator(2);
    expect(node.begin()).toEqual(announce([1, 2], "canCommit"));
    expect(node.receive(1, "yes")).toEqual(NOTHING);
    expect(node.receive(2, "yes")).toEqual(announce([1, 2], "preCommit"));
    expect(node.receive(2, "ack")).toEqual(NOTHING);
    expect(node.heard).toEqual([2]);
    expect(node.receive(1, "ack")).toEqual(announce([1, 2], "commit"));
    expect([node.phase, node.heard]).toEqual(["committed", []]);
  });

  it("aborts on a no vote, or if a participant crashes before voting", () => {
    expect(waiting(2).receive(2, "no")).toEqual(announce([1, 2], "abort"));
    expect(waiting(2).stopped(2)).toEqual(announce([1, 2], "abort"));
  });

  it("commits without the ack of a crashed participant", () => {
    const node = preparing();
    expect([node.stopped(1), node.stopped(1)]).toEqual([NOTHING, NOTHING]);
    expect(node.receive(2, "ack")).toEqual(announce([1, 2], "commit"));
  });

  it("counts the vote of a participant that crashed after voting", () => {
    const node = waiting(2);
    node.receive(1, "yes");
    expect(node.stopped(1)).toEqual(NOTHING);
    expect(node.receive(2, "yes")).toEqual(announce([1, 2], "preCommit"));
  });

  it("ignores duplicate votes and unknown sites", () => {
    const node = waiting(2);
    for (const site of [1, 1, 0, 3, -1]) expect(node.receive(site, "yes")).toEqual(NOTHING);
    expect([node.stopped(0), node.stopped(3), node.begin()]).toEqual([NOTHING, NOTHING, NOTHING]);
    expect(node.heard).toEqual([1]);
  });
});

describe("a three-phase commit participant", () => {
  const after = (self: number, ...steps: readonly ((node: Participant) => Step<Message>)[]) => {
    const node = new Participant(self, 3);
    for (const step of steps) step(node);
    return node;
  };
  const voted = (node: Participant) => node.receive(0, "canCommit");
  const prepared = (node: Participant) => node.receive(0, "preCommit");
  const alone = (node: Participant) => node.stopped(0);

  it("follows its coordinator through all phases", () => {
    const node = new Participant(1, 3);
    expect(voted(node)).toEqual(reply(0, "yes"));
    expect(prepared(node)).toEqual(reply(0, "ack"));
    expect(node.receive(0, "commit")).toEqual(NOTHING);
    expect(node.phase).toBe("committed");
  });

  it("may abort unilaterally until it has voted", () => {
    const node = after(1, (it) => it.refuse());
    expect([voted(node), node.phase]).toEqual([reply(0, "no"), "aborted"]);
    expect(after(1, voted, (it) => it.refuse()).phase).toBe("waiting");
  });

  it("takes over as the first backup coordinator, and moves the others to its phase", () => {
    expect(alone(after(1, voted))).toEqual(announce([2, 3], "moveToWaiting"));
    expect(alone(after(1, voted, prepared))).toEqual(announce([2, 3], "moveToPrepared"));
    expect(alone(after(1))).toEqual(announce([2, 3], "abort"));
  });

  it.each([
    ["commits", [voted, prepared], "commit"],
    ["aborts", [voted], "abort"],
  ] as const)(
    "%s as backup coordinator once all others have moved or crashed",
    (_, steps, decision) => {
      const node = after(1, ...steps, alone);
      expect([node.receive(3, "moved"), node.moved]).toEqual([NOTHING, [3]]);
      expect(node.stopped(2)).toEqual(announce([2, 3], decision));
    },
  );

  it("as backup coordinator adopts and broadcasts another site's decision", () => {
    const node = after(1, voted, alone);
    expect(node.receive(2, "commit")).toEqual(announce([2, 3], "commit"));
  });

  it("moves to the backup coordinator's phase, or replies with its decision", () => {
    expect(after(2, voted).receive(1, "moveToPrepared")).toEqual(reply(1, "moved"));
    expect(after(2, voted, prepared).receive(1, "moveToWaiting")).toEqual(reply(1, "moved"));
    const committed = after(2, voted, prepared, (it) => it.receive(0, "commit"));
    expect(committed.receive(1, "moveToWaiting")).toEqual(reply(1, "commit"));
  });

  it("ignores a former coordinator", () => {
    const node = after(3, voted, (it) => it.receive(2, "moveToWaiting"));
    expect([prepared(node), node.receive(1, "moveToPrepared")]).toEqual([NOTHING, NOTHING]);
    expect([node.phase, node.leader]).toEqual(["waiting", 2]);
  });

  it("monitors each coordinator in turn, and decides alone as the last survivor", () => {
    const node = after(3, voted, prepared);
    expect([node.stopped(1), node.leader]).toEqual([NOTHING, 0]);
    expect([node.stopped(0), node.stopped(1), node.leader]).toEqual([NOTHING, NOTHING, 2]);
    expect([node.stopped(2), node.phase]).toEqual([NOTHING, "committed"]);
  });
});

describe("a three-phase commit transaction", () => {
  const begun = () => {
    const cluster = new Cluster(threePhaseCommit(), { size: 4 });
    cluster.node(0).request({ kind: "begin" });
    return cluster;
  };
  const phasesOf = ({ nodes }: ReturnType<typeof begun>): string => {
    const survivors = nodes.map(({ core }) => core.view()).filter(({ role }) => role !== "stopped");
    return [...new Set(survivors.map(({ phase }) => phase))].join();
  };

  it("ends atomically on the survivors, whichever node crashes and whenever", () => {
    const ends = afterEveryRestart(begun, 16).map(phasesOf);
    expect([...new Set(ends)].toSorted()).toEqual(["aborted", "committed"]);
    // The seventh message is the first pre-commit.
    expect(ends.indexOf("committed")).toBe(7);
  });

  it("ends when the first backup coordinator has crashed before the coordinator", () => {
    const cluster = begun();
    deliverSome(cluster, 9);
    for (const self of [1, 0]) cluster.restart(self);
    cluster.run(1_000);
    expect(phasesOf(cluster)).toBe("committed");
  });

  it("does not begin without all its connections", () => {
    const cluster = new Cluster(threePhaseCommit());
    cluster.link(0, 2, false);
    const answer = cluster.node(0).request({ kind: "begin" });
    cluster.settle();
    expect(answer()).toMatchObject({ outcome: "refused", reason: "not-connected" });
  });
});
