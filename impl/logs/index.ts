/** The built-in mappings of `strategos validate`, by the name that `--mapping` takes. */
import type { LogMapping } from "../../models/language/protocol.ts";
import { startsTraceOf, type TraceStart } from "../trace.ts";
import { eventOf } from "./etcd/event.ts";

export interface BuiltInMapping {
  /** The name of the catalogue's model to which it translates. */
  readonly model: string;
  /** Whether a log whose first line of JSON has this value is in the mapping's format. */
  readonly recognises: (first: unknown) => boolean;
  /** @param first such a value, if it is known: it says how many nodes a cluster has. */
  readonly load: (first?: unknown) => Promise<{ readonly default: LogMapping }>;
}

/** The mapping of a cluster whose members are fixed. */
const ofCluster = (
  protocol: string,
  model: string,
  load: () => Promise<{ readonly default: (nodes?: number) => LogMapping }>,
): BuiltInMapping => ({
  model,
  recognises: (first) => startsTraceOf(protocol, first),
  load: async (first) => {
    const { peers } = (first as { readonly input: Partial<TraceStart> } | undefined)?.input ?? {};
    return { default: (await load()).default(peers?.length) };
  },
});

export const MAPPINGS: Readonly<Record<string, BuiltInMapping>> = {
  etcd: {
    model: "raft-open",
    recognises: (first) => eventOf(first)?.conf !== undefined,
    load: () => import("./etcd.ts"),
  },
  raft: {
    model: "raft-open",
    recognises: (first) => startsTraceOf("raft", first),
    load: () => import("./raft.ts"),
  },
  "multi-paxos": ofCluster("multi-paxos", "multi-paxos-open", () => import("./multi-paxos.ts")),
  zab: ofCluster("zab", "zab-open", () => import("./zab.ts")),
  pbft: ofCluster("pbft", "pbft", () => import("./pbft.ts")),
  "presumed-abort": {
    model: "presumed-abort-open",
    recognises: (first) => startsTraceOf("bank", first),
    load: () => import("./bank.ts"),
  },
};

/** Returns the name of the mapping that recognises a first line, if there is one. */
export const mappingOf = (first: unknown): string | undefined =>
  Object.keys(MAPPINGS).find((name) => MAPPINGS[name]!.recognises(first));
