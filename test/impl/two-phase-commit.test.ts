import { describe, expect, it } from "vitest";
import twoPhaseCommit, {
  Coordinator,
  type Options,
  Participant,
} from "../../impl/commit/two-phase-commit.ts";
import { NOTHING } from "../../impl/step.ts";
import { Cluster } from "./cluster.ts";
import { afterEveryRestart } from "./interrupted-run.ts";

type Reaction = ReturnType<Participant["receive"]>;

/** Feeds inputs to a new participant. Returns the participant, its log and its last output. */
const participantAfter = (...steps: readonly ((node: Participant) => Reaction)[]) => {
  const node = new Participant();
  const outputs = steps.map((step) => step(node));
  return { node, log: recordsOf(outputs), last: outputs.at(-1) ?? NOTHING };
};

const recordsOf = <R>(outputs: readonly { readonly records: readonly R[] }[]): readonly R[] =>
  outputs.flatMap(({ records }) => records);

const prepared = (node: Participant) => node.receive(0, "prepare");
const yes = (node: Participant) => node.castVote(true);
const no = (node: Participant) => node.castVote(false);
const committed = (node: Participant) => node.receive(0, "commit");
const aborted = (node: Participant) => node.receive(0, "abort");
const timedOut = (node: Participant) => node.prepareTimeout();

describe("a two-phase commit coordinator", () => {
  const collecting = (participants: number): Coordinator => {
    const node = new Coordinator(participants);
    node.begin();
    return node;
  };

  it("commits on the last yes vote, and may forget the transaction after the last ack", () => {
    const node = new Coordinator(2);
    expect(node.begin()).toEqual({
      records: ["begin"],
      messages: [{ to: [1, 2], kind: "prepare" }],
    });
    expect(node.receive(2, "yes")).toEqual(NOTHING);
    expect(node.receive(1, "yes")).toEqual({
      records: ["commit"],
      messages: [{ to: [1, 2], kind: "commit" }],
    });
    node.receive(1, "ack");
    expect([node.phase, node.yes, node.acknowledged]).toEqual(["committed", [1, 2], [1]]);
    expect(node.isForgettable).toBe(false);
    node.receive(2, "ack");
    expect(node.isForgettable).toBe(true);
  });

  it.each([
    ["a no vote", (node: Coordinator) => node.receive(2, "no")],
    ["the timeout", (node: Coordinator) => node.voteTimeout()],
  ])("sends abort to all participants on %s, despite earlier yes votes", (_, refuse) => {
    const node = collecting(3);
    node.receive(1, "yes");
    expect(refuse(node)).toEqual({
      records: ["abort"],
      messages: [{ to: [1, 2, 3], kind: "abort" }],
    });
    expect(node.phase).toBe("aborted");
  });

  it("counts a duplicate yes vote once", () => {
    const node = collecting(2);
    for (let time = 0; time < 3; time++) expect(node.receive(1, "yes")).toEqual(NOTHING);
    expect(node.phase).toBe("collecting");
  });

  it("ignores votes from unknown sites", () => {
    const node = collecting(1);
    for (const unknownSite of [-1, 0, 2, 1.5])
      for (const kind of ["yes", "no", "ack"] as const)
        expect(node.receive(unknownSite, kind)).toEqual(NOTHING);
    expect([node.phase, node.yes, node.acknowledged]).toEqual(["collecting", [], []]);
  });

  it("decides once, and ignores votes before it has sent prepare", () => {
    const idle = new Coordinator(1);
    expect([idle.receive(1, "yes"), idle.receive(1, "no"), idle.voteTimeout()]).toEqual(
      Array.from({ length: 3 }, () => NOTHING),
    );
    const decided = collecting(1);
    decided.receive(1, "yes");
    expect([decided.begin(), decided.receive(1, "no"), decided.voteTimeout()]).toEqual(
      Array.from({ length: 3 }, () => NOTHING),
    );
    expect(decided.phase).toBe("committed");
  });

  it("counts the votes of thousands of participants", () => {
    const node = collecting(5_000);
    for (let site = 5_000; site > 1; site--) node.receive(site, "yes");
    expect(node.phase).toBe("collecting");
    expect(node.receive(1, "yes").records).toEqual(["commit"]);
  });

  it("recovers from every prefix of its log", () => {
    const node = new Coordinator(2);
    const log = recordsOf([node.begin(), node.receive(1, "yes"), node.receive(2, "yes")]);
    const phases = [...log.keys(), log.length].map(
      (length) => Coordinator.recover(2, log.slice(0, length)).phase,
    );
    expect(phases).toEqual(["idle", "collecting", "committed"]);
  });

  it("aborts after a crash that lost the collected votes", () => {
    const node = Coordinator.recover(2, ["begin"]);
    node.receive(1, "yes");
    expect(node.voteTimeout().messages).toEqual([{ to: [1, 2], kind: "abort" }]);
  });
});

describe("a two-phase commit participant", () => {
  it("logs its yes vote, then commits and acknowledges", () => {
    const { node, log, last } = participantAfter(prepared, yes, committed);
    expect(log).toEqual(["asked", "yes", "commit"]);
    expect(last.messages).toEqual([{ to: [0], kind: "ack" }]);
    expect([node.phase, node.vote]).toEqual(["committed", true]);
  });

  it("aborts immediately when it votes no", () => {
    const { node, last } = participantAfter(prepared, no);
    expect(last).toEqual({ records: ["no"], messages: [{ to: [0], kind: "no" }] });
    expect([node.phase, node.vote]).toEqual(["aborted", false]);
  });

  it("acknowledges an abort after its no vote, without logging again", () => {
    const { log, last } = participantAfter(prepared, no, aborted);
    expect(log).toEqual(["asked", "no"]);
    expect(last).toEqual({ records: [], messages: [{ to: [0], kind: "ack" }] });
  });

  it("may abort unilaterally before prepare, and blocks after voting yes", () => {
    expect(participantAfter(timedOut).node.phase).toBe("aborted");
    const { node, last } = participantAfter(prepared, yes, timedOut);
    expect([node.phase, last]).toEqual(["uncertain", NOTHING]);
  });

  it.each([
    ["a vote before prepare", [yes]],
    ["a second vote", [prepared, yes, no]],
    ["a vote after an abort", [prepared, aborted, yes]],
    ["a commit without its vote", [prepared, committed]],
    ["an abort after the commit", [prepared, yes, committed, aborted]],
    ["a prepare after the abort", [aborted, prepared]],
  ])("ignores %s", (_, steps) => {
    const before = participantAfter(...steps.slice(0, -1)).node;
    const { node, last } = participantAfter(...steps);
    expect(last).toEqual(NOTHING);
    expect([node.phase, node.vote]).toEqual([before.phase, before.vote]);
  });

  it("ignores messages from any site but the coordinator", () => {
    const node = new Participant();
    expect([node.receive(1, "prepare"), node.receive(-1, "abort")]).toEqual([NOTHING, NOTHING]);
    expect(node.phase).toBe("working");
  });

  it.each([
    [
      ["asked", "yes", "commit"],
      ["working", "asked", "uncertain", "committed"],
    ],
    [
      ["asked", "yes", "abort"],
      ["working", "asked", "uncertain", "aborted"],
    ],
    [
      ["asked", "no"],
      ["working", "asked", "aborted"],
    ],
    [["abort"], ["working", "aborted"]],
  ] as const)("recovers from every prefix of %j", (log, phases) => {
    const recovered = [...log.keys(), log.length].map((length) =>
      Participant.recover(log.slice(0, length)),
    );
    expect(recovered.map(({ phase }) => phase)).toEqual(phases);
    const votes = { yes: true, no: false } as Readonly<Record<string, boolean>>;
    expect(recovered.at(-1)?.vote).toEqual(votes[log[1] ?? "none"] ?? null);
  });
});

describe("a two-phase commit transaction", () => {
  const begun = (options: Partial<Options> = {}) => {
    const cluster = new Cluster(twoPhaseCommit(options), { size: 4 });
    return Object.assign(cluster, { answer: cluster.node(0).request({ kind: "begin" }) });
  };
  const phasesOf = ({ nodes }: Pick<ReturnType<typeof begun>, "nodes">) =>
    [...new Set(nodes.map(({ core }) => core.view().phase))].join();

  it.each([
    [true, "committed"],
    [false, "aborted"],
  ])("waits for the votes, of which the last is %s", (isYes, result) => {
    const cluster = begun({ votes: "on-request" });
    const early = cluster.node(1).request({ kind: "vote", isYes });
    cluster.settle();
    const answers = [true, true, isYes].map((vote, at) =>
      cluster.node(at + 1).request({ kind: "vote", isYes: vote }),
    );
    cluster.settle();
    expect(early()).toMatchObject({ outcome: "refused", reason: "not-asked" });
    for (const answer of [cluster.answer, ...answers]) expect(answer()).toMatchObject({ result });
  });

  it("ends atomically on all nodes, whichever restarts and whenever", () => {
    const ends = new Set(afterEveryRestart(begun, 13).map(phasesOf));
    expect([...ends].toSorted()).toEqual(["aborted", "committed"]);
  });

  it("repeats a logged decision after a restart", () => {
    const cluster = begun();
    cluster.passes = ({ message }) => message.kind !== "commit";
    cluster.settle();
    expect(phasesOf(cluster)).toBe("committed,uncertain");
    cluster.restart(0);
    cluster.heal();
    cluster.run(200);
    expect(phasesOf(cluster)).toBe("committed");
  });

  it.each([
    [true, [1, 2, 3], 4],
    [false, [2, 3], 8],
  ])(
    "with acknowledgesRepeats: %s and a lost ack, hears from %j",
    (acknowledgesRepeats, acknowledged, commits) => {
      const cluster = begun({ acknowledgesRepeats });
      const sent: string[] = [];
      cluster.passes = ({ message: { kind } }) => {
        const isFirstAck = kind === "ack" && !sent.includes(kind);
        sent.push(kind);
        return !isFirstAck;
      };
      cluster.run(1_000);
      expect(cluster.node(0).core.view()).toMatchObject({ acknowledged });
      expect(sent.filter((kind) => kind === "commit")).toHaveLength(commits);
    },
  );

  it("refuses another role's request, and a restart among other nodes", () => {
    const cluster = begun();
    const answer = cluster.node(1).request({ kind: "begin" });
    cluster.settle();
    expect(answer()).toMatchObject({ outcome: "refused", reason: "wrong-role" });
    const boot = { self: 0, peers: [0, 1], incarnation: 2, records: cluster.node(0).disk };
    expect(() => twoPhaseCommit().start(boot)).toThrow(
      "the log is of node 0 of 4, not of node 0 of 2",
    );
  });
});
