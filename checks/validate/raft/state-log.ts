/** Presents the steps that are inferred from Raft states as a log for `validate`. */
import type { LogSource } from "../../results/log.ts";
import type { ValidateOptions } from "../../results/validate-report.ts";
import { inferRaftSteps, type InferredSteps } from "./inferred-steps.ts";
import type { LogEnd, RaftSample } from "./samples.ts";

/** The fields of a server of `raft-open` that are compared. */
interface Server {
  readonly term: number;
  readonly votedFor: string | null;
  readonly runs: readonly LogEnd[];
  readonly last: number;
  readonly commit: number;
}

interface StateLog {
  readonly source: LogSource;
  readonly options: ValidateOptions;
  /** What each line of the source stands for. */
  readonly origins: readonly InferredSteps[];
}

const view = ({ term, votedFor, runs, last, commit }: Server) => ({
  term,
  votedFor,
  commit,
  end: { index: last, term: runs.at(-1)?.term ?? 0 },
});

export const raftStateLogOf = (samples: readonly RaftSample[]): StateLog => {
  const { members } = samples[0]!;
  const inferred = inferRaftSteps(samples);
  const lines = inferred
    // The inference has already left out what crashes lose, so no restart may undo a step.
    .flatMap(({ sample, steps }) =>
      steps.map((step) => ({ node: sample.host, ...step, synced: true })),
    )
    .map((value, at) => ({ number: at + 1, value }));

  return {
    source: { name: "inferred", batches: lines.length > 0 ? [lines] : [] },
    options: { nodes: members, parameters: { servers: members.length }, mapping: { view } },
    origins: inferred.flatMap((origin) => origin.steps.map(() => origin)),
  };
};
