import { describe, expect, it } from "vitest";
import { NOTHING, type Step, send } from "../../impl/step.ts";
import {
  BLANK,
  Coordinator,
  type Copy,
  type Message,
  type Options,
  Replica,
} from "../../impl/replication/quorum-register.ts";
import {
  linearizable,
  type NodeId,
  register,
  registerOf,
  Schema as S,
} from "../../models/language/protocol.ts";
import { prngOf } from "../fuzz/prng.ts";
import { sized } from "../support/tiers.ts";
import { PacketSimulator, type PacketSimulatorOptions } from "./packet-simulator.ts";

const OPTIONS: Options = { replicas: [3, 4, 5], read: 2, write: 2, repair: "before" };

describe("a quorum register coordinator", () => {
  const holds = { kind: "holds", call: 1, copy: BLANK } as const;

  it("ignores duplicate responses and responses from unknown sites", () => {
    const coordinator = new Coordinator(0, OPTIONS);
    coordinator.write("x");
    for (const site of [3, 3, 1]) expect(coordinator.receive(site, holds)).toEqual(NOTHING);
    const copy: Copy = { number: 1, by: 0, value: "x" };
    expect(coordinator.receive(5, holds)).toEqual(
      send({ to: [3, 4, 5], kind: "store", call: 1, copy }),
    );
  });

  it("retries only the replicas that have not responded, and none when idle", () => {
    const coordinator = new Coordinator(0, OPTIONS);
    expect(coordinator.retry()).toEqual(NOTHING);
    coordinator.read();
    coordinator.receive(4, holds);
    expect(coordinator.retry()).toEqual(send({ to: [3, 5], kind: "ask", call: 1 }));
  });

  it("ignores a second operation while the first is pending", () => {
    const coordinator = new Coordinator(0, OPTIONS);
    coordinator.read();
    expect(coordinator.write("x")).toEqual(NOTHING);
    expect(coordinator.isWriting).toBe(false);
  });
});

const COORDINATORS = [0, 1, 2] as const;
const networkOptions: PacketSimulatorOptions = {
  packetLossProbability: 0.2,
  packetDelayProbability: 0.2,
  packetReplayProbability: 0.2,
};
const clients = linearizable(register<string | null>(null), registerOf(S.NullOr(S.String)));

/** Runs three clients against restarting replicas, and checks the history for linearizability. */
const play = (run: number, options: Options) => {
  const prng = prngOf(1, run);
  const network = new PacketSimulator<Message>(prng);
  const coordinators = COORDINATORS.map((site) => new Coordinator(site, options));
  const logs: Copy[][] = options.replicas.map(() => []);
  const replicas = logs.map((log) => Replica.recover(log));
  let history = clients.initial;
  let responses = 0;

  const post = (from: number, { messages }: Step<Message, Copy>, now: number): void => {
    for (const message of messages) network.post(from, message, now, networkOptions);
  };
  const call = (site: number, now: number): void => {
    const [core, id] = [coordinators[site]!, String(site) as NodeId];
    const value = `${site} at ${now}`;
    const isRead = prng.chance(0.6);
    history = clients.called(history, id, isRead ? { do: "read" } : { do: "write", value });
    post(site, isRead ? core.read() : core.write(value), now);
  };
  const deliver = (from: number, site: number, message: Message, now: number): void => {
    const core = coordinators[site];
    if (core === undefined) {
      const output = replicas[site - COORDINATORS.length]!.receive(from, message);
      logs[site - COORDINATORS.length]!.push(...output.records);
      return post(site, output, now);
    }
    const { phase } = core;
    post(site, core.receive(from, message), now);
    if (phase === "idle" || core.phase !== "idle") return;
    responses++;
    const response = core.isWriting ? null : core.copy.value;
    history = clients.answered(history, String(site) as NodeId, response);
  };

  for (let now = 0; now < 400; now++) {
    for (const site of COORDINATORS)
      if (coordinators[site]!.phase === "idle") call(site, now);
      else if (prng.chance(0.1)) post(site, coordinators[site]!.retry(), now);
    for (const [index, log] of logs.entries())
      if (prng.chance(0.05)) replicas[index] = Replica.recover(log);
    for (const { from, to, message, arrives } of network.takeReady(now))
      if (arrives) deliver(from, to, message, now);
  }
  return { unexplained: history.unexplained, answers: responses };
};

describe("register clients on a faulty network", () => {
  const runs = Array.from({ length: sized(5, 200) }, (_, run) => run);

  it.each(runs)("observe a linearizable history, in run %i", (run) => {
    const { unexplained, answers: responses } = play(run, OPTIONS);
    expect(unexplained).toBeNull();
    expect(responses).toBeGreaterThan(25);
  });

  it("observe stale reads if read and write quorums need not intersect", () => {
    const seen = runs.map((run) => play(run, { ...OPTIONS, read: 1 }).unexplained);
    expect(seen.some((unexplained) => unexplained !== null)).toBe(true);
  });
});
