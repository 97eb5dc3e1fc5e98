import { describe, expect, it } from "vitest";
import {
  Coordinator,
  type CoordinatorRecord,
  type Kind,
  type Message,
  Participant,
  type ParticipantRecord,
} from "../../impl/commit/presumed-abort.ts";
import { NOTHING, type Step, send } from "../../impl/step.ts";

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
  /** Runs with FIFO delivery, restarting one site from its log after `after` messages. */
  const phasesOf = (site: number, after: number): readonly string[] => {
    let coordinator = new Coordinator(3);
    const participants = [1, 2, 3].map((self) => new Participant(self, 3));
    const log: CoordinatorRecord[] = [];
    const logs: ParticipantRecord[][] = [[], [], []];
    const inFlight: (() => void)[] = [];

    const post = (from: number, { messages }: Step<Message, unknown>): void => {
      for (const { to, kind } of messages)
        for (const site of to) inFlight.push(() => deliver(site, from, kind));
    };
    const deliver = (to: number, from: number, kind: Kind): void => {
      if (to === 0) return lead(coordinator.receive(from, kind));
      const output = participants[to - 1]!.receive(from, kind);
      logs[to - 1]!.push(...output.records);
      post(to, output);
    };
    const lead = (output: Step<Message, CoordinatorRecord>): void => {
      log.push(...output.records);
      post(0, output);
    };
    const restart = (): void => {
      if (site === 0) coordinator = Coordinator.recover(3, log);
      else participants[site - 1] = Participant.recover(site, 3, logs[site - 1]!);
      post(site, (site === 0 ? coordinator : participants[site - 1]!).wake());
    };

    lead(coordinator.begin());
    for (let time = 0, idle = 0; idle < 3; time++) {
      if (time === after) restart();
      inFlight.shift()?.();
      if (inFlight.length > 0) continue;
      idle++;
      lead(coordinator.voteTimeout());
      for (const [index, node] of participants.entries()) post(index + 1, node.wake());
    }
    return participants.map(({ phase }) => phase);
  };

  it("ends atomically, whichever site restarts and whenever", () => {
    const ends = new Set<string>();
    for (let site = 0; site <= 3; site++)
      for (let after = 0; after < 12; after++) {
        const phases = new Set(phasesOf(site, after));
        expect([...phases]).toHaveLength(1);
        for (const phase of phases) ends.add(phase);
      }
    expect([...ends].toSorted()).toEqual(["aborted", "committed"]);
  });
});
