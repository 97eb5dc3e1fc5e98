/** Clients that repeat their requests, on any node, while messages are lost and nodes restart. */
import { describe, expect, it } from "vitest";
import multiPaxos from "../../impl/consensus/multi-paxos.ts";
import raft from "../../impl/consensus/raft.ts";
import type { ReplicatedLog } from "../../impl/consensus/replicated-log.ts";
import { replicated } from "../../impl/services/replicated.ts";
import { inSession, OPEN_SESSION, withSessions } from "../../impl/services/sessions.ts";
import type { StateMachine } from "../../impl/services/state-machine.ts";
import { type Prng, prngOf } from "../fuzz/prng.ts";
import { sized } from "../support/tiers.ts";
import { Cluster } from "./cluster.ts";

const WORDS = ["a", "b", "c", "d"];
const LOGS: Readonly<Record<string, ReplicatedLog>> = { Raft: raft(), "Multi-Paxos": multiPaxos() };

/** A command appends a word to a text, and returns the text. */
const appender = (): StateMachine => {
  let text = "";
  return withSessions({
    apply: (word) => (text += word),
    query: () => text,
    snapshot: () => [text],
    restore: (chunks) => void (text = chunks.join("")),
  });
};

/** Returns three responses for each word: the client sends it until it has that many. */
const serve = (log: ReplicatedLog, prng: Prng, packetLossProbability: number) => {
  const cluster = new Cluster(replicated(log, appender));
  cluster.passes = () => !prng.chance(packetLossProbability);
  const call = (command: string): string => {
    for (let attempt = 0; attempt < 1_000; attempt++) {
      const answered = prng.pick(cluster.nodes).request({ kind: "write", command });
      cluster.run(prng.below(200));
      if (prng.chance(0.1)) cluster.restart(prng.pick(cluster.peers));
      const answer = answered();
      if (answer?.outcome === "done") return answer.result;
    }
    throw new Error(`no response to ${command}`);
  };
  const id = Number(call(OPEN_SESSION));
  return WORDS.map((word, at) =>
    Array.from({ length: 3 }, () => call(inSession(word, { id, sequence: at + 1 }))),
  );
};

describe.each([0, 0.1, 0.3])("a client that retries, at packet loss probability %d", (loss) => {
  it.each(Object.keys(LOGS))("has each command applied once by %s", (name) => {
    const expected = ["a", "ab", "abc", "abcd"].map((text) => [text, text, text]);
    for (let run = 0; run < sized(2, 500); run++)
      expect(serve(LOGS[name]!, prngOf(1, run), loss), `run ${run}`).toEqual(expected);
  });
});
