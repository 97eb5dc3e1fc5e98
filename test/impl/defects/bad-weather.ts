/** Mistakes in parts of a core that its model leaves out, which random runs have to notice. */
import { join } from "node:path";
import { expect, it } from "vitest";
import type { MultiPaxos } from "../../../impl/consensus/multi-paxos/multi-paxos.ts";
import type { Raft } from "../../../impl/consensus/raft/raft.ts";
import { temporaryFolder } from "../../cli/strategos.ts";
import { copyOf, type Mistake } from "./defect.ts";

export interface Flaw<Options, Climate> extends Mistake {
  readonly options?: Partial<Options>;
  /** Otherwise each run draws its own. */
  readonly climate?: Climate;
  /** What goes wrong first. */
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

/** The cores of a copy of the implementations that has a flaw in one of them. */
const coresIn = async (folder: string, model: string, flaw: Mistake): Promise<Cores> => {
  const consensus = join(copyOf(folder, model, flaw), "../../../consensus");
  return {
    ...(await import(join(consensus, "raft/raft.ts"))),
    ...(await import(join(consensus, "multi-paxos/multi-paxos.ts"))),
  };
};

/**
 * Tests that each flaw is noticed within 50 runs.
 *
 * @param begin starts a run with its number
 */
export const noticesFlaws = <Options, Climate>(
  model: string,
  flaws: readonly Flaw<Options, Climate>[],
  begin: (run: number, cores: Cores, options: Partial<Options>) => Weather<Climate>,
): void => {
  const folder = temporaryFolder();
  it.each(flaws.map((flaw) => [flaw.name, flaw] as const))(
    `${model} in bad weather shows that one place is wrong: %s`,
    async (_, flaw) => {
      const cores = await coresIn(folder, model, flaw);
      expect(() => {
        for (let run = 0; run < 50; run++) {
          const weather = begin(run, cores, flaw.options ?? {});
          weather.storm(600, flaw.climate);
          if (!weather.clear(2_000)) throw new Error("they never agree again");
        }
      }).toThrow(flaw.shows);
    },
  );
};
