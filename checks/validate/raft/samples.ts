/** Reads the states of Raft nodes from what their hosts have printed, as `logRaft` does. */
import { unlessThrows, UsageError } from "../../base/errors.ts";
import type { PrintedLog } from "../../sim/world/world.ts";
import { withLineLocation } from "../lines/dispatcher.ts";
import { wrongValue } from "../lines/values.ts";

/** The last entry of a log. By Raft's log matching property, it determines the whole log. */
export interface LogEnd {
  readonly index: number;
  readonly term: number;
}

/** One logged state of a node. */
export interface RaftSample {
  readonly host: string;
  readonly line: number;
  /** The position among the lines of all hosts. */
  readonly order: number;
  readonly members: readonly string[];
  readonly term: number;
  readonly votedFor: string | null;
  readonly isLeader: boolean;
  readonly end: LogEnd;
  readonly commit: number;
  readonly previous: RaftSample | undefined;
  /** Whether this is the first state after a restart. */
  readonly isRecovered: boolean;
  /** Whether a crash has cut the step short, so that the fields may not fit together. */
  readonly isTorn: boolean;
}

export const EMPTY_LOG_END: LogEnd = { index: 0, term: 0 };

/** Raft's order of logs: whether `a` is at least as up to date as `b`. */
export const isAsUpToDate = (a: LogEnd, b: LogEnd): boolean =>
  (a.term - b.term || a.index - b.index) >= 0;

const STATE_LINE = /\{"raftState": ?\{.*\}/;

/**
 * Returns the states of the voters in their order, up to the first request to change the members.
 * @throws UsageError for a malformed state.
 */
export const raftSamplesOf = (logs: readonly PrintedLog[]): readonly RaftSample[] => {
  const samples = logs
    .flatMap(samplesOfHost)
    .filter(({ host, members }) => members.includes(host))
    .toSorted((a, b) => a.order - b.order);

  // A node that starts later may already have a leader's entries in its first state.
  const first = samples.find(({ isTorn }) => !isTorn);
  if (first !== undefined && first.end.index > 0 && !first.isLeader)
    withLineLocation(first.host, first.line, () => {
      const expected = "0 at the first start (subtract the entries that a new log has)";
      throw wrongValue("lastIndex of a Raft state", expected, first.end.index);
    });
  return samples;
};

const samplesOfHost = ({ host, lines, stamps }: PrintedLog): readonly RaftSample[] => {
  const samples: RaftSample[] = [];
  let fault: string | null = null;
  for (const [at, text] of lines.entries()) {
    if (stamps[at]!.followsMembershipRequest) break;
    if (typeof text !== "string") fault = text.fault;
    const json = typeof text === "string" ? STATE_LINE.exec(text)?.[0] : undefined;
    if (json === undefined) continue;

    const previous = samples.at(-1);
    const isTorn = fault === "Crash";
    const parse = () => parseState(json);
    const state = isTorn ? unlessThrows(UsageError, parse) : withLineLocation(host, at + 1, parse);
    if (!state) continue;

    // The step may have been replacing the log. The restart will show what is really lost.
    const end =
      isTorn && previous && isAsUpToDate(previous.end, state.end) ? previous.end : state.end;
    const place = { host, line: at + 1, order: stamps[at]!.order };
    samples.push({ ...state, ...place, end, previous, isTorn, isRecovered: fault === "Restart" });
    fault = null;
  }
  return samples;
};

const parseState = (json: string) => {
  const state = fieldsOf(json);
  const wrong = (name: string, expected: string) =>
    wrongValue(`${name} of a Raft state`, expected, state[name]);
  const whole = (name: string): number => {
    const value = state[name] as number;
    if (Number.isSafeInteger(value) && value >= 0) return value;
    throw wrong(name, "a whole number of at least 0");
  };

  const { members, votedFor, isLeader } = state;
  if (!Array.isArray(members)) throw wrong("members", "a list of host names");
  if (votedFor !== null && !members.includes(votedFor))
    throw wrong("votedFor", `null or one of ${members.join(", ")}`);
  if (typeof isLeader !== "boolean") throw wrong("isLeader", "true or false");
  const index = whole("lastIndex");

  return {
    members: members as string[],
    term: whole("term"),
    votedFor: votedFor as string | null,
    isLeader,
    end: index === 0 ? EMPTY_LOG_END : { index, term: whole("lastTerm") },
    commit: whole("commit"),
  };
};

const fieldsOf = (json: string): Readonly<Record<string, unknown>> => {
  try {
    return JSON.parse(json).raftState;
  } catch (cause) {
    throw new UsageError("the Raft state is not valid JSON", { cause });
  }
};
