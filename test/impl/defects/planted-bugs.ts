/** Bugs planted in code that the model does not cover, which fault simulation must detect. */
import { join } from "node:path";
import { expect, it } from "vitest";
import type { MultiPaxos } from "../../../impl/consensus/multi-paxos/multi-paxos.ts";
import type { Raft } from "../../../impl/consensus/raft/raft.ts";
import { temporaryFolder } from "../../cli/strategos.ts";
import { copyOf, type Mutation } from "./defect.ts";

export interface PlantedBug<Options, Probabilities> extends Mutation {
  readonly options?: Partial<Options>;
  /** Fixed fault probabilities. By default, each run draws them at random. */
  readonly probabilities?: Probabilities;
  /** Matches the error message of the first invariant violation that the planted bug causes. */
  readonly shows: RegExp;
}

interface Simulator<Probabilities> {
  runWithFaults(time: number, probabilities?: Probabilities): void;
  runUntilConverged(time: number): boolean;
}

interface Cores {
  readonly Raft: typeof Raft;
  readonly MultiPaxos: typeof MultiPaxos;
}

/** Imports Raft and Multi-Paxos from a copy of the implementations with one planted bug. */
const coresIn = async (folder: string, model: string, bug: Mutation): Promise<Cores> => {
  const consensus = join(copyOf(folder, model, bug), "../../../consensus");
  return {
    ...(await import(join(consensus, "raft/raft.ts"))),
    ...(await import(join(consensus, "multi-paxos/multi-paxos.ts"))),
  };
};

/**
 * Defines tests that the simulation detects each planted bug within 50 runs.
 *
 * @param begin creates the simulator for a run number
 */
export const testPlantedBugs = <Options, Probabilities>(
  model: string,
  bugs: readonly PlantedBug<Options, Probabilities>[],
  begin: (run: number, cores: Cores, options: Partial<Options>) => Simulator<Probabilities>,
): void => {
  const folder = temporaryFolder();
  it.each(bugs.map((bug) => [bug.name, bug] as const))(
    `${model} simulation detects the planted bug: %s`,
    async (_, bug) => {
      const cores = await coresIn(folder, model, bug);
      expect(() => {
        for (let run = 0; run < 50; run++) {
          const simulator = begin(run, cores, bug.options ?? {});
          simulator.runWithFaults(600, bug.probabilities);
          if (!simulator.runUntilConverged(2_000)) throw new Error("the cluster did not converge");
        }
      }).toThrow(bug.shows);
    },
  );
};
