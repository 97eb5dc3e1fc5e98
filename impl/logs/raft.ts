/**
 * Maps the trace of our Raft to the model `raft-open`. After each input it compares the phase, the
 * term, the vote, the end of the log, the commit index and the voters, the commands that are
 * applied, and all messages but those that forward writes. It takes the founders on trust.
 */
import type { Server } from "../../models/consensus/raft-open.ts";
import type { LogMapping, LogStep } from "../../models/language/protocol.ts";
import { type Line, type Memory, stateOf, Steps } from "./raft/steps.ts";

/** The most servers that the model allows. Those without a trace take no steps. */
const SERVERS = 10;

const INCOMPLETE = "a trace must begin with the node's first start";

/** The state that a node has read from its disk. A single voter goes on to win an election. */
const recovered = ({ view, records = [], later = [] }: Line) => {
  if (!records.some(({ kind }) => kind === "ballot")) return { ...view, state: stateOf(view) };

  const last =
    [...records, ...later].find((record) => record.kind === "entries")?.after ?? view.last;
  const term = view.term - 1;
  const commit = view.commit > last ? view.snapshot : view.commit;
  return { role: "follower", term, last, commit, state: { term } };
};

/** A checkpoint may never reach the disk, so the model compacts only what a restart has read. */
const restart = (line: Line): readonly LogStep[] => {
  const { last, commit, state } = recovered(line);
  const index = line.view.snapshot;
  return [
    { on: "Restart" },
    { on: "Recover", fields: { last, commit }, state, synced: true },
    ...(index > 0 ? [{ on: "Compact", fields: { index }, synced: true }] : []),
  ];
};

const mapping: LogMapping<Line, Server, Memory> = {
  parameters: { servers: SERVERS },
  nodes: [...Array(SERVERS).keys()],
  unchecked: [
    "reads",
    "leases",
    "answers to clients",
    "that a client has sent each command",
    "the contents of snapshots",
    "fsyncs whose loss no peer sees",
  ],
  node: (line) => (line?.input === undefined ? null : line.node),
  steps: (line, { before, memory }) => {
    const { input } = line;
    if (input.kind !== "start") {
      if (before === undefined) throw new Error(INCOMPLETE);
      return new Steps(line, before.view, memory).all();
    }

    if (input.version !== 1)
      throw new Error(`this trace has version ${String(input.version)}: run a newer Strategos`);

    memory.marks = [];
    const steps = new Steps(line, recovered(line), memory).all();
    if (before !== undefined) return [...restart(line), ...steps];
    if (recovered(line).term > 0) throw new Error(INCOMPLETE);
    return [{ initial: { configs: [{ index: 0, voters: input.peers, outgoing: [] }] } }, ...steps];
  },
  view: ({ phase, term, votedFor, snapshot, runs, last, commit, configs }) => {
    const lastTerm = (runs.at(-1) ?? snapshot).term;
    const { voters, outgoing } = configs.at(-1)!;
    return { phase, term, votedFor, last, lastTerm, commit, voters, outgoing };
  },
  // A snapshot does not say at which index its configuration was appended.
  shown: (fields: object) => fields,
};

export default mapping;
