/** Bugs planted in code that the model does not cover, which fault simulation must detect. */
import { join } from "node:path";
import { expect, it } from "vitest";
import type { MultiPaxos } from "../../../impl/consensus/multi-paxos/multi-paxos.ts";
import type { Raft } from "../../../impl/consensus/raft/raft.ts";
import { temporaryFolder } from "../../cli/strategos.ts";
import { copyOf, type Mistake } from "./defect.ts";

export interface Flaw<Options, Climate> extends Mistake {
  readonly options?: Partial<Options>;
  /** Fixed fault probabilities. By default, each run draws them at random. */
  readonly climate?: Climate;
  /** Matches the error message of the first violation. */
  readonly shows: RegExp;
}

interface Weather<Climate> {
  storm(time: number, climate?: Climate): void;
  clear(time: number): boolean;
}

interface Cores {
  readonly Raft: typeof Raft;
  readonly MultiPaxos: typeof MultiPaxos;
}

/** Imports Raft and Multi-Paxos from a copy of the implementations with one planted bug. */
const coresIn = async (folder: string, model: string, flaw: Mistake): Promise<Cores> => {
  const consensus = join(copyOf(folder, model, flaw), "../../../consensus");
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
export const noticesFlaws = <Options, Climate>(
  model: string,
  flaws: readonly Flaw<Options, Climate>[],
  begin: (run: number, cores: Cores, options: Partial<Options>) => Weather<Climate>,
): void => {
  const folder = temporaryFolder();
  it.each(flaws.map((flaw) => [flaw.name, flaw] as const))(
    `${model} simulation detects the planted bug: %s`,
    async (_, flaw) => {
      const cores = await coresIn(folder, model, flaw);
      expect(() => {
        for (let run = 0; run < 50; run++) {
          const weather = begin(run, cores, flaw.options ?? {});
          weather.storm(600, flaw.climate);
          if (!weather.clear(2_000)) throw new Error("the cluster did not converge");
        }
      }).toThrow(flaw.shows);
    },
  );
};
