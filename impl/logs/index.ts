/** The built-in mappings of `strategos validate`, by the name that `--mapping` takes. */
import type { LogMapping } from "../../models/language/protocol.ts";
import { startsTraceOf } from "../trace.ts";
import { eventOf } from "./etcd/event.ts";

export interface BuiltInMapping {
  /** The name of the catalogue's model to which it translates. */
  readonly model: string;
  /** Whether a log whose first line of JSON has this value is in the mapping's format. */
  readonly recognises: (first: unknown) => boolean;
  readonly load: () => Promise<{ readonly default: LogMapping }>;
}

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
};

/** Returns the name of the mapping that recognises a first line, if there is one. */
export const mappingOf = (first: unknown): string | undefined =>
  Object.keys(MAPPINGS).find((name) => MAPPINGS[name]!.recognises(first));
